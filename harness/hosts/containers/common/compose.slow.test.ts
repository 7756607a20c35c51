/** What the keys of a compose file do, as shell scripts inside the containers see it. */

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { installedFiles, shellFiles, type TestImage } from "../../images/testing/build.ts";
import { project } from "../../live/testing/project.ts";
import { composeProject, script } from "./testing/compose-project.ts";

function toolsImage(): TestImage {
  const source = "#include <netdb.h>\nint main(int n, char **names) { return !gethostbyname(names[1]); }";
  execFileSync("musl-gcc", ["-xc", "-", "-o", join(own.folder, "lookup")], { input: source });
  const tools = installedFiles(["gosu", "tini", "flock", "/lib/ld-musl-x86_64.so.1"]);
  const lookup = { name: "lookup", mode: 0o755, body: readFileSync(join(own.folder, "lookup")) };
  return { name: "tools", layers: [shellFiles(), [...tools, lookup]] };
}

function versionImage(version: string): TestImage {
  const files = [
    { name: "opt/version", body: version },
    { name: `opt/only-${version}/file`, body: "here" },
  ];
  return {
    name: `db:${version}`,
    layers: [shellFiles(), files],
    settings: { User: "store", WorkingDir: "/opt", Env: ["A=image", "B=image"], Cmd: ["true"] },
  };
}

const own = composeProject(() => [toolsImage(), versionImage("1"), versionImage("2")]);
const { write, read, seedquake, folder } = own;

async function passes(compose: object, scenario?: object): Promise<string> {
  own.describe(compose, scenario);
  const { status, said } = await seedquake();
  // Without a fault, a test that has succeeded is inconclusive.
  if (scenario !== undefined && ("faults" in scenario || "workload" in scenario)) expect(status, said).toBe(0);
  else expect(said).toContain("needs a fault that has an effect before the program ends");
  return said;
}

const completed = (...names: string[]): object =>
  Object.fromEntries(names.map((name) => [name, { condition: "service_completed_successfully" }]));
const strike = (fault: string, node: string): object => ({
  faults: [{ [fault]: node, at: "500ms", between: "handlers", for: "10ms" }],
});

describe("a container", () => {
  it("has users, process 1, and the settings of its image", async () => {
    const a = script(
      `is "$$ $PPID" "1 0"; kill -TERM 1; kill -KILL 1
      (sleep 5 & echo $! > /tmp/orphan); is "$(cut -d' ' -f4 /proc/$(cat /tmp/orphan)/stat)" 1
      is "$(gosu store id -G)" "999 34"
      gosu store touch /tmp/a; is "$(stat -c %U:%G /tmp/a /etc | xargs)" "store:store root:root"
      is "$(gosu store chown nobody /tmp/a || gosu store gosu root true || echo refused)" refused
      chown -R nobody /etc; mv /etc /old; is "$(stat -c %u /old/group)" 65534; echo x >> /old/group; is "$(wc -l < /old/group)" 5
      kill $(cat /tmp/orphan); sleep 1`,
      { image: "tools", depends_on: completed("init", "tini", "settings") },
    );
    const init = script("is $PPID 1; trap 'exit 0' TERM; kill 1; exit 1", { init: true });
    const tini = script("is $PPID 1", { image: "tools", entrypoint: ["tini", "--"] });
    const settings = script('is "$(id -u) $PWD $HOME $A $B" "999 /opt /data image own"', {
      image: "db:1",
      environment: { B: "own" },
    });
    expect(await passes({ services: { a, init, tini, settings } })).not.toMatch(/warning|had to be killed/);
  });

  it("is found by all its names and at its address, once it is healthy", async () => {
    const server = script("is $(hostname) box; is $(hostname -i) 172.20.0.2; sleep 3; touch /up; exec nc -ll -p 80 -e echo hi", {
      hostname: "box",
      container_name: "named",
      healthcheck: { test: "test -e /up", interval: "1s", retries: 9 },
      networks: { default: { aliases: ["db.example"], ipv4_address: "172.20.0.2" } },
    });
    const a = script(
      `is $(hostname -i) 172.20.0.3; is "$(/lookup nobody || echo unknown)" unknown
      for name in my.server box named db.example linked extra named.test_default 172.20.0.2; do /lookup $name; is $(nc $name 80) hi; done`,
      {
        image: "tools",
        links: ["my.server:linked"],
        extra_hosts: ["extra:172.20.0.2"],
        depends_on: { "my.server": { condition: "service_healthy" } },
      },
    );
    await passes({
      services: { a, "my.server": server },
      networks: { default: { ipam: { config: [{ subnet: "172.20.0.0/24" }] } } },
    });
  });

  it("resolves a name to the running replicas on its networks, also at 127.0.0.11", async () => {
    const server = (more: object): object => script("exec nc -ll -p 80 -e hostname", more);
    const a = script(
      `count() { nslookup -type=a "$@" | grep -A1 ^Name: | grep ^Address | sort -u | wc -l; }
      grep -q 127.0.0.11 /etc/resolv.conf; is "$(tail -1 /etc/hosts | cut -f2)" "one.cluster.test one"
      is "$(count db.) $(count db. 127.0.0.11) $(count db.test_default) $(count job.) $(count hidden.)" "3 3 3 0 0"
      is "$(nc backend 80) $(nc shared 80)" "near near"
      is "$(for i in $(seq 20); do nc db 80; done | sort -u | xargs)" "db-1 db-2 db-3"
      sleep 1; is "$(count db.) $(count near.)" "2 1"; nc near 80; sleep 2; is $(count db.) 3`,
      { hostname: "one.cluster.test", links: ["near:backend"], depends_on: completed("job") },
    );
    const services = {
      a,
      db: server({ scale: 3 }),
      hidden: server({ networks: { back: { aliases: ["shared"] } } }),
      job: script("true", { links: ["hidden:backend"], networks: ["back", "default"] }),
      near: server({ networks: { default: { aliases: ["shared"] } } }),
    };
    const faults = [
      { kill: "db-2", at: "900ms", between: "handlers", for: "1s" },
      { pause: "near", at: "900ms", for: "1s" },
    ];
    write(
      "a.app.ts",
      'import { defineApp } from "seedquake/app";',
      'export default defineApp({ compose: "compose.yaml", images: ["images.tar"], roles: { a: { services: ["a"] } } });',
    );
    await passes({ services, networks: { back: {} } }, { app: "./a.app.ts", faults });
  });

  it("may stop because the name of a stopped container does not resolve", async () => {
    const b = script("sleep 0.6; nslookup -type=a db > /dev/null; sleep 100000");
    const services = { a: script("sleep 3"), b, db: script("exec nc -ll -p 80") };
    const faults = [{ kill: "db", at: "500ms", between: "handlers", for: "200ms" }];
    expect(await passes({ services }, { faults })).toContain("after the name of db did not resolve");
  });

  it("has Docker's limits on open files, and its image's command in place of an empty one", async () => {
    const limits = (expected: string, more = {}): object => script(`is "$(ulimit -n) $(ulimit -Hn)" "${expected}"`, more);
    const services = {
      a: script("ulimit -n 100000; is $(ulimit -n) 100000", {
        depends_on: completed("usual", "own", "unlimited", "empty"),
      }),
      usual: limits("65536 524288"),
      own: limits("20 82920", { ulimits: { nofile: { soft: 20, hard: 82_920 } } }),
      unlimited: limits("1048576 1048576", { ulimits: { nofile: -1 } }),
      empty: { image: "db:1", entrypoint: [], command: [] },
    };
    await passes({ services });
  });

  it("has the limits and the name server of Docker, and is not blamed for probing a terminal", async () => {
    const facts =
      "$(ulimit -Hn) $(head -1 /etc/resolv.conf) $([ $ANTITHESIS_STOP_FAULTS ] && echo quiet || echo none) $(cat /proc/self/cgroup 2>/dev/null || echo -)";
    own.describe({ services: { a: script(`setsid -c true || true; echo ${facts}; exit 1`) } });
    const { said } = await seedquake();
    expect(said).toContain("a exits with code 1: 524288 nameserver 127.0.0.11 quiet 0::/");
    expect(said).not.toContain("ioctl");
  });

  it("runs its post_start hooks once, before the services that depend on it", async () => {
    const volumes = ["data:/v"];
    const hooks = [
      {
        command: ["sh", "-c", "sleep 1; echo $$(id -un) $$PWD $$A $$B >> /v/log"],
        user: "root",
        working_dir: "/tmp",
        environment: { B: "hook" },
      },
      { command: "sh -c 'echo $$(id -un) >> /v/log'" },
    ];
    const db = script("sleep 1000", { image: "db:1", post_start: hooks, volumes });
    const check = 'is "$(xargs < /v/log)" "root /tmp image hook store"';
    const a = script(`${check}; sleep 3; ${check}`, { volumes, depends_on: ["db"] });
    await passes({ services: { a, db }, volumes: { data: {} } }, strike("kill", "db"));
    const failing = { a: script("sleep 1", { post_start: [{ command: "sh -c 'echo no luck; exit 3'" }] }) };
    own.describe({ services: failing });
    expect((await seedquake()).said).toContain("the post_start hook sh of a exits with code 3: no luck");
    await passes({ services: failing }, { compose: { file: "./compose.yaml", ignore: ["post_start"] } });
  });

  it("does not start if a service that it needs is unhealthy", async () => {
    const b = script("sleep 1000", { healthcheck: { test: "sleep 9", interval: "1s", timeout: "1s" } });
    own.describe({ services: { a: script("true", { depends_on: { b: { condition: "service_healthy" } } }), b } });
    expect((await seedquake()).said).toMatch(/unknown.*a cannot start, because b is unhealthy: its health check times out/);
  });

  it("gets its stop signal, and restarts with its files but without its tmpfs", async () => {
    const a = script(
      `if [ -e /first ]; then is "$(cat /stopped)$(ls /run/a)" yes; exit; fi
      touch /first /run/a/x; trap 'echo yes > /stopped; exit' USR1; sleep 9 & wait; exit 1`,
      { stop_signal: "SIGUSR1", tmpfs: "/run/a" },
    );
    await passes({ services: { a } }, { faults: [{ terminate: "a", at: "200ms", grace: "100ms", for: "10ms" }] });
  });

  it("does the long work of its entry script once for all runs and commands", async () => {
    const a = script(
      `i=0; while [ $i -lt 1000 ]; do echo $i > /dev/null; i=$((i+1)); done
      mkdir /initialized; echo $i >> /etc/group; sleep 2; cd /tmp; umask 077; export MADE=yes
      exec gosu store sh -c 'echo "$(tail -1 /etc/group) $PWD $(umask) $MADE $(id -u)" /init*; exit 1'`,
      { image: "tools" },
    );
    own.describe({ services: { a } });
    const variables = { SEEDQUAKE_STRACE: "calls" };
    expect((await seedquake(undefined, variables)).said).toContain("a exits with code 1: 1000 /tmp 0077 yes 999 /initialized");
    expect((await seedquake("replay reports/s-1/counterexample.yaml", variables)).said).toContain("the digest matches");
    expect(read("calls")).toContain("exit_group");
    expect(read("calls")).not.toContain("mkdir");
    own.describe({ services: { a } }, { start: "first" });
    expect((await seedquake(undefined, variables)).said).toContain("a exits with code 1: 1000 /tmp 0077 yes 999 /initialized");
    expect(read("calls")).toContain("mkdir");
  });

  it("reports an assertion from the long work of its entry script, also with a read-only root", async () => {
    const record = JSON.stringify({ antithesis_assert: { message: "the set-up is whole", condition: false } });
    const lines = `echo '${record}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; for i in $(seq 1000); do echo > /dev/null; done; exec /bin/true`;
    own.describe({ services: { a: script(lines, { read_only: true }) } });
    expect((await seedquake()).said).toMatch(/is violated.*the set-up is whole/);
  });

  it("gives Go's FIPS mode the jitter that it takes its entropy from", async () => {
    write("fips.go", 'package main; import "crypto/rand"; func main() { rand.Read(make([]byte, 8)) }');
    execFileSync("go", ["build", "fips.go"], { cwd: folder, env: { ...process.env, CGO_ENABLED: "0" } });
    await passes({ services: { a: script("GODEBUG=fips140=on /fips", { volumes: ["./fips:/fips"] }) } });
  });

  it("stays unharmed by its label if others are listed, but not if none are", async () => {
    const services = {
      a: script("true"),
      b: script("true", { labels: { "com.antithesis.exclude_from_faults": "network,kill,pause,stop" } }),
      c: script("true"),
    };
    expect(await passes({ services }, { compose: { file: "./compose.yaml", unharmed: ["c"] } })).toContain("unharmed: b, c");
    expect(await passes({ services }, { compose: { file: "./compose.yaml", unharmed: [] } })).not.toContain("unharmed");
  });

  it("runs again after a success only with restart: always", async () => {
    const volumes = ["data:/v"];
    const a = script("sleep 2; is $(wc -l < /v/once) 1; [ $(wc -l < /v/again) -gt 1 ]", { volumes });
    const services = {
      a,
      once: script("echo >> /v/once", { volumes }),
      worker: script("echo >> /v/again", { volumes, restart: "always" }),
    };
    await passes({ services, volumes: { data: {} } }, strike("power-cut", "once"));
  });
});

describe("a shared volume", () => {
  const volumes = { data: {} };

  it("suffers the power cuts of its one server, and others see that", async () => {
    const job = script("echo job >> /v/prepared; chown store /v", { volumes: ["data:/v"] });
    const db = script(
      `is $(stat -c %U /data) store; cd /data
      [ -e kept ] || { sleep 0.1; echo kept > kept; sync; for i in 1 2 3 4 5 6 7 8; do echo lost > lost$i; done; }
      until grep -q request prepared; do sleep 0.5; done; echo response >> prepared; sleep 1000`,
      { volumes: ["data:/data"], depends_on: completed("job") },
    );
    const a = script(
      `cd /mnt/db; sleep 0.2; is $(cat lost* | grep -c lost) 8; sleep 1; is $(cat kept) kept; [ $(cat lost* | grep -c lost) -lt 8 ]
      echo request >> prepared; sleep 1; is "$(xargs < prepared)" "job request response"; mkdir x; mv x y; mv kept y; is $(cat y/kept) kept`,
      { volumes: ["data:/mnt/db"] },
    );
    write(
      "a.app.ts",
      'import { defineApp } from "seedquake/app";',
      'export default defineApp({ compose: { file: "compose.yaml", unharmed: ["a"] }, images: ["images.tar"], roles: { a: { services: ["a"] } } });',
    );
    const faults = ["all", "job"].map((node) => ({ "power-cut": node, at: "500ms", between: "handlers", for: "10ms" }));
    await passes({ services: { a, db, job }, volumes }, { app: "./a.app.ts", faults });
  });

  it.each(["", ":ro"])("can be mounted again inside data:/data%s", async (access) => {
    const a = script(
      "echo 1 > /data/files/x; is $(cat /data/x) 1; is \"$(ls /data/files | xargs)\" 'files x'; [ ! -e /data/files/files/x ]",
      {
        volumes: ["data:/data/files", `data:/data${access}`],
      },
    );
    await passes({ services: { a }, volumes });
  });

  it("gives no verdict if only an undeclared job keeps faults away from it", async () => {
    const perm = script("true", { image: "db:1", volumes: ["data:/opt"] });
    const a = script("is $(cat /v/version) 1; nc -l -p 80 & sleep 1; echo x > /v/x", {
      volumes: ["data:/v"],
      depends_on: ["perm"],
    });
    own.describe({ services: { a, perm }, volumes }, strike("power-cut", "a"));
    expect((await seedquake()).said).toMatch(/could not be judged.*because perm may write to it too/);
    await passes({ services: { a, perm }, volumes }, { faults: [{ pause: "a", at: "500ms", for: "600ms" }] });
  });

  it("has locks between several writers, which a power cut releases", async () => {
    const more = { image: "tools", volumes: ["data:/v"] };
    const a = script(
      `sleep 0.1; flock /v/lock sh -c 'n=$(cat /v/n); sleep 0.1; echo $((n+1)) > /v/n'; sleep 2; is $(cat /v/n) 2`,
      { ...more, scale: 2 },
    );
    const holder = script("[ -e /v/n ] || { echo 0 > /v/n; flock /v/lock sleep 1000; }", more);
    expect(await passes({ services: { a, holder }, volumes }, strike("power-cut", "holder"))).toContain(
      "writes to the shared volume /v, on which power cuts",
    );
  });
});

describe("the user's files", () => {
  const outside = project();

  it("are copies, whose links stay inside the container", async () => {
    write("conf/a", "mine");
    write("conf/b", "mine");
    symlinkSync(join(outside.folder, "package.json"), join(folder, "conf/link"));
    const b = script("echo nested > /out/c", { volumes: ["./conf/inner:/out"] });
    const a = script(
      `[ $(stat -c %d /) != $(stat -c %d /new) ]; echo theirs > /conf/a; rm /conf/b; touch /new/x; is "$(cat /conf/a /conf/inner/c | xargs)" "theirs nested"; [ ! -e /conf/link ]
      is "$(touch /x || echo x > /single || cat /single)" mine`,
      { volumes: ["./conf:/conf", "./conf/b:/single:ro", "./absent:/new"], read_only: true, depends_on: completed("b") },
    );
    await passes({ services: { a, b } });
    expect([read("conf/a"), readdirSync(join(folder, "conf")), existsSync(join(folder, "absent"))]).toEqual([
      "mine\n",
      ["a", "b", "link"],
      false,
    ]);
  });

  it("come from outside the project only if the scenario allows it", async () => {
    symlinkSync(outside.folder, join(folder, "elsewhere"));
    const services = { a: script("test -e /x/package.json", { volumes: ["./elsewhere:/x"] }) };
    own.describe({ services });
    expect((await seedquake()).said).toMatch(/the service a mounts \S+elsewhere, which leads outside the project/);
    await passes({ services }, { compose: { file: "./compose.yaml", readable: [outside.folder] } });
  });

  it("do not include the reports, or the secrets of included and large files", async () => {
    write("sub/values", "INCLUDED=hidden-in-include");
    write("creds", "USER=bob", "PASSWORD=hidden-in-line");
    write("large", randomBytes(40_000).toString("base64"));
    write("earlier/summary.json", '{ "schemaVersion": 1, "campaigns": [] }');
    const command = ["sh", "-c", ". /app/creds; test -e /app/earlier -o -e /app/fresh || echo $INCLUDED $$PASSWORD; exit 1"];
    write(
      "sub/c.yaml",
      JSON.stringify({ services: { a: { image: "shell", command, volumes: ["..:/app"], secrets: ["creds", "large"] } } }),
    );
    own.describe({
      include: [{ path: "sub/c.yaml", env_file: "sub/values" }],
      secrets: { creds: { file: "creds" }, large: { file: "large" } },
    });
    expect((await seedquake("run s.yaml --workers 1 --shrink none --out fresh")).said).toContain(
      "a exits with code 1: $INCLUDED $PASSWORD",
    );
    expect(read("fresh/s-1/counterexample.yaml")).not.toContain("creds");
  });

  it("keep their secrets out of reports and caches", async () => {
    write("db.env", "FROM_FILE=hidden-in-file");
    write(".env", "BASE=hidden", "DOTTED=$BASE-in-dotenv");
    write("token", "hidden-in-secret");
    const environment = ["PASSED", "URL=db://$DOTTED/$OUTER", "PLAIN=written-in-the-file"];
    const a = script("env > /saved; echo $FROM_FILE $PASSED $URL $PLAIN $(cat /run/secrets/token); exit 1", {
      env_file: "db.env",
      environment,
      secrets: ["token"],
    });
    own.describe({ services: { a }, secrets: { token: { file: "token" } } });
    const { said } = await seedquake(undefined, {
      PASSED: "hidden-in-passing",
      OUTER: "hidden-in-shell",
      SEEDQUAKE_CACHE: join(folder, "cache"),
    });
    expect(said).toContain("$FROM_FILE $PASSED db://$DOTTED/$OUTER written-in-the-file $SECRET_token");
    expect((said + own.textOf("reports") + own.textOf("cache")).match(/hidden-in-\w+/g)).toBeNull();
    write("db.env", 'BROKEN="hidden-in-file');
    const broken = await seedquake();
    expect(broken.said).toContain("db.env");
    expect(broken.said).not.toContain("hidden-in");
  });
});

it("refuses unsupported keys by name, and --live", async () => {
  const services = {
    a: script("true", { privileged: true, network_mode: "host", "x-note": 1, ports: ["80:80"] }),
    b: script("true"),
  };
  own.describe({ services });
  expect((await seedquake()).said).toContain("does not support `network_mode` of the service a. For `network_mode`");
  expect((await seedquake("run s.yaml --live")).said).toContain("run only in the simulation");
  const said = await passes({ services }, { compose: { file: "./compose.yaml", ignore: ["privileged", "network_mode"] } });
  expect(said).toContain("what `compose.ignore` lists: privileged, network_mode");
});

describe("a register in a file", () => {
  const server =
    "mkdir -p /data; exec nc -ll -p 80 -e sh -c 'read v; f=/data/$(cat /opt/version /opt/only-*/file); [ $v = r ] || echo $v > $f; cat $f || echo null' 2> /dev/null";
  const app = (fields: object): string => `import { connect } from "node:net";
    import { once } from "node:events";
    import { defineApp } from "seedquake/app";
    export default defineApp({ images: ["./images.tar"], ...${JSON.stringify(fields)},
      async operate(op, { server, signal }) {
        const [data] = await once(connect(80, server).on("error", () => {}).end((op.value ?? "r") + "\\n"), "data", { signal });
        if (op.f === "read") return JSON.parse(data);
      },
    });`;
  const workload = { register: { operations: 12, within: "1s", mix: { read: 3, write: 1 } } };

  it("is lost by an upgrade to an image that looks for it elsewhere, and kept by one that does not", async () => {
    const role = (image: string, text: string): string =>
      app({ roles: { db: { image, entrypoint: ["sh", "-c"], args: [text] } } });
    const scenario = { app: "./new.app.ts", old: { app: "./old.app.ts" }, workload, clients: 1, runs: 4 };
    write("old.app.ts", role("db:1", server));
    write("new.app.ts", role("db:2", server));
    own.describe({}, scenario);
    expect((await seedquake("run s.yaml --workers 1 --shrink none --out upgrade")).said).toContain("linearizable is violated");
    expect(own.textOf("upgrade")).toContain("the image of db (old)");
    write("new.app.ts", role("db:2", `[ -e /data/2here ] || ln -s 1here /data/2here; ${server}`));
    await passes({}, scenario);
  });

  it("survives an upgrade from git, in a folder that only the old image has", async () => {
    const text = "f=/opt/only-1/x; read v; [ $v = r ] || echo $v > $f; cat $f 2> /dev/null || echo null";
    const compose = (image: string): object => ({
      services: { db: script(`nc -ll -p 80 -e sh -c '${text}'`, { image, init: true, volumes: ["/opt"] }) },
    });
    write("a.app.ts", app({ compose: "./compose.yaml", images: [join(folder, "images.tar")] }));
    own.describe(compose("db:1"));
    const commit =
      "git init -q && git add a.app.ts compose.yaml package.json && git -c user.name=test -c user.email=test@example.com commit -qm first";
    execFileSync("sh", ["-c", commit], { cwd: folder });
    const scenario = { app: "./a.app.ts", old: { git: "HEAD" }, workload, clients: 1, runs: 4 };
    expect(await passes(compose("db:2"), scenario)).not.toContain("a change of image");
    expect(await passes(compose("db:1"), { ...scenario, env: { A: 1 }, old: { git: "HEAD", env: { A: 2 } } })).toContain(
      "not tested: a change of image",
    );
  });

  it("has no verdict if its client crashes, and a gap if operations fail without faults", async () => {
    const text = app({ roles: { db: { image: "db:1", entrypoint: ["sh", "-c"], args: [server] } } });
    const scenario = { app: "./a.app.ts", workload, clients: 1 };
    write("a.app.ts", text.replace("const [data]", 'setTimeout(() => { throw new Error("my own"); }); const [data]'));
    own.describe({}, scenario);
    const { status, said } = await seedquake();
    expect(said).toContain("the client c1 died of an uncaught error: my own");
    expect(status).not.toBe(1);
    write("a.app.ts", `let n = 0; ${text.replace("const [data]", 'if (n++ % 2) throw new Error("busy"); const [data]')}`);
    expect(await passes({}, scenario)).toContain("failed without any fault, the last with: busy");
  });

  it("is not used before a job that nothing waits for has ended", async () => {
    const db = script(`mkdir /data; echo 77 > /data/1here; nc -l -p 81 -e rm /data/1here & ${server}`, { image: "db:1" });
    write("a.app.ts", app({ compose: "./compose.yaml" }));
    const services = { db, form: script("sleep 40; nc db 81"), idle: script("sleep 100000") };
    expect(await passes({ services }, { app: "./a.app.ts", workload, clients: 1 })).not.toContain("has waited");
  });
});
