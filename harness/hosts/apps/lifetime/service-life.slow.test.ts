/** The verdicts on a web server that keeps one connection to its database. */

import { expect, it } from "vitest";
import { composeProject } from "../../containers/common/testing/compose-project.ts";
import { object } from "../../containers/kubernetes/manifests/testing/samples.ts";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";

const { write, describe, seedquake } = composeProject(() => [{ name: "perl", layers: [shellFiles(), installedFiles(["perl"])] }]);

const listen = 'socket(L, 2, 1, 0); setsockopt(L, 1, 2, 1); bind(L, pack("Snx12", 2, 80)); listen(L, 99);';

function perl(program: string): object {
  const signals = '$SIG{PIPE} = "IGNORE"; $SIG{TERM} = sub { exit 3 };';
  return { image: "perl", command: ["perl", "-e", `${signals} ${program}`.replaceAll("$", () => "$$")] };
}

const db = perl(`${listen} while (accept(D, L)) { syswrite(D, $x) while sysread(D, $x, 1) }`);

/** It cannot start without its database. `onLoss` runs when a query fails, and `always` before each response. */
function web(onLoss: string, always = ""): object {
  return perl(`sub dial { $a = gethostbyname("db"); socket(D, 2, 1, 0); $a && connect(D, pack("Sna4x8", 2, 80, $a)) }
    dial() or die "no database\\n"; ${listen}
    while (accept(C, L)) {
      sysread(C, $x, 9999); $status = 200; $count++;
      unless (syswrite(D, "q") && sysread(D, $x, 1)) { $status = 500; ${onLoss} }
      ${always};
      syswrite(C, "HTTP/1.1 $status X\\r\\nConnection: close\\r\\nContent-Length: 0\\r\\n\\r\\n"); close C;
    }`);
}

const quit = (code: number): string => `warn "lost the database\\n"; exit ${code}`;
const crash = 'unpack("p", pack("Q", 8))';
const outage = { kill: "db", at: "1s", for: "3s" };
const scenario = { connect: "http://web/", workload: { requests: { operations: 20, within: "6s" } }, faults: [outage] };

function run(server: object, more: object = {}, line?: string) {
  const job = { image: "shell", command: ["true"] };
  describe({ services: { db, job, web: { ...server, depends_on: ["db"] } } }, { ...scenario, ...more });
  return seedquake(line);
}

it.each<[string, object, number, RegExp]>([
  ["reconnects", web("dial()"), 0, /1 run/],
  [
    "fails one request in four",
    web("dial(); $bad = 1", "$status = 503 if $bad && $count % 4 == 0"),
    1,
    /8 of the last 32 requests failed.*503/,
  ],
  ["has a rate limit", web("dial()", "$status = 429 if $count > 60"), 3, /first run.*failed without any fault.*429/],
  ["exits with 0", { ...web(quit(0)), restart: "on-failure" }, 1, /code 0 and stays down, because it has `restart: on-failure`/],
  ["runs out of restarts", { ...web(quit(1)), restart: "on-failure:2" }, 1, /used up those restarts.*no database/],
  ["crashes and is restarted", { ...web(crash), restart: "always" }, 1, /web died of SIGSEGV/],
  ["exits and is restarted", { ...web(quit(1)), restart: "always" }, 0, /code 1 and was restarted by its policy/],
  ["crashes without any fault", { ...web("dial()", `${crash} if $count == 9`), restart: "always" }, 1, /web died of SIGSEGV/],
  [
    "loses a worker",
    web("kill ALRM, $child; wait; dial()", `$child ||= fork || do { close C; $SIG{ALRM} = sub { ${crash} }; sleep 9999 }`),
    1,
    /a child process of web, died of SIGSEGV/,
  ],
])("judges a server that %s", async (_name, server, status, pattern) => {
  const result = await run(server);
  expect(result.said).toMatch(pattern);
  expect(result.status, result.said).toBe(status);
});

it.each([
  [crash, 1, /a child process on web, died of SIGSEGV/],
  ["die", 0, /1 run/],
])("judges a health check whose first try ends with %s", async (failure, status, pattern) => {
  const check = `exit if -e "/tmp/checked"; open(F, ">/tmp/checked"); ${failure}`;
  const healthcheck = { test: ["CMD", "perl", "-e", check], interval: "1s" };
  const result = await run({ ...web("dial()"), healthcheck }, { faults: [] });
  expect(result.said).toMatch(pattern);
  expect(result.status, result.said).toBe(status);
});

it("blames no fault for a limit that only a long run reaches", async () => {
  const workload = { requests: { operations: 220, within: "6s" } };
  const { status, said } = await run(web("dial()", "$status = 429 if $count > 200"), { workload });
  expect(said).toMatch(/also fail without any fault.*429/);
  expect(status).toBe(3);
});

it("repeats its own start of a server whose database is still down", async () => {
  const faults = [{ terminate: "web", at: "500ms", for: "1s" }, outage];
  const { status, said } = await run(web(quit(1)), { faults });
  expect(said).toMatch(/only seedquake restarted it/);
  expect(status, said).toBe(0);
});

it("says never in the row of a server that stays down", async () => {
  const { status, said } = await run(web(quit(1)), { faults: ["tolerated"], supports: ["persistence"] });
  expect(said).toMatch(/db: stops and starts never/);
  expect(said).toMatch(/web exits with code 1 and stays down, because it has no `restart` policy; it last printed: lost the/);
  expect(status).toBe(1);
});

it("counts from the end of the last fault, and prints no table directly before the result", async () => {
  const { said } = await run(
    web(""),
    { faults: ["tolerated"], supports: ["persistence"] },
    "run s.yaml --workers 1 --shrink none",
  );
  expect(said).toMatch(/failed, 1\d\d s after the last fault had ended/);
  expect(said).toMatch(/Since the last fault ended at [1-9]\.\d{3} s/);
  expect(said).not.toContain("all rows so far");
});

it("shrinks an outage to its fault", async () => {
  const { status, said } = await run(web(""), {}, "run s.yaml --workers 1");
  expect(said).toMatch(/32 of the last 32 requests failed/);
  expect(said).toMatch(/0 operations.* 1 fault/);
  expect(status).toBe(1);
  const replay = await seedquake("replay reports/s-1/counterexample.yaml");
  expect(replay.said).toMatch(/32 of the last 32 requests failed/);
});

function runPods(restartPolicy: string, faults: object[], more: object = {}, line?: string) {
  const objects = Object.entries({ db, web: web(quit(1)) }).flatMap(([name, container]) => [
    object("Service", name, { spec: { clusterIP: "None", selector: { name }, ports: [{ port: 80 }] } }),
    {
      ...object("Pod", name, { spec: { restartPolicy, containers: [{ name, ...container }] } }),
      metadata: { name, labels: { name } },
    },
  ]);
  write("m.yaml", objects.map((one) => JSON.stringify(one)).join("\n---\n"));
  const system = { kubernetes: "./m.yaml", images: ["./images.tar"], runs: 1 };
  write("s.yaml", JSON.stringify({ ...scenario, ...system, faults, ...more }));
  return seedquake(line);
}

it.each([
  ["Always", 0, /restarted by its policy/],
  ["Never", 1, /stays down, because it has `restartPolicy: Never`/],
])("follows the restartPolicy %s of a pod through a long outage", async (restartPolicy, status, pattern) => {
  const result = await runPods(restartPolicy, [{ ...outage, for: "330s" }]);
  expect(result.said).toMatch(pattern);
  expect(result.status, result.said).toBe(status);
});

const minute = { requests: { operations: 100, within: "60s" } };

it("resets the back-off of a pod with each fault", async () => {
  const faults = ["1s", "50s"].map((at) => ({ ...outage, at }));
  const { said } = await runPods("Always", faults, { workload: minute }, "replay s.yaml --seed 1 --log-level debug");
  expect(said.match(/web waits 10s for its restart/g)).toHaveLength(2);
});

it("does not excuse an exit by an early start that the server has survived", async () => {
  const faults = [outage, { kill: "web", at: "1s", for: "4s" }, { ...outage, at: "50s" }];
  expect((await run(web(quit(1)), { faults, workload: minute })).said).toMatch(/web exits with code 1 and stays down/);
});

const limited = { faults: ["tolerated"], supports: ["persistence"], limits: { "failed-requests": 5 } };

it("blames no row for failures that need no fault", async () => {
  const { status, said } = await run(web("dial()", "$status = 503 if $count > 320 && $count < 330"), {
    ...limited,
    limits: { ...limited.limits, "requests-resume": "9s" },
  });
  expect(said).toMatch(/not tested: \d+ of its requests also fail without any fault/);
  expect(status, said).toBe(3);
});

it("fails the replay of a row that exceeds a limit", async () => {
  const { status, said } = await run(web("dial(); $bad = 9", "$status = 503 if $bad-- > 0"), limited, "replay s.yaml --seed 1");
  expect(said).toMatch(/over limit: /);
  expect(status, said).toBe(1);
});

it("names the crash of a child whose wrapper passes its exit code on", async () => {
  const { command } = web(crash) as { command: string[] };
  const { said } = await run({ image: "perl", command: ["sh", "-c", '"$$@"; exit $$?', "sh", ...command] });
  expect(said).toMatch(/web dies of SIGSEGV[^;]* and stays down, because/);
});

it("has a second service that stays down although the baseline knows the first", async () => {
  const worker = perl(`sub dial { $a = gethostbyname("db"); socket(D, 2, 1, 0); $a && connect(D, pack("Sna4x8", 2, 81, $a)) }
    dial() or die "no database\\n"; sysread(D, $x, 1); ${quit(1)}`);
  const store = perl(`socket(Q, 2, 1, 0); setsockopt(Q, 1, 2, 1); bind(Q, pack("Snx12", 2, 81)); listen(Q, 99);
    ${listen} while (accept(D, L)) { syswrite(D, $x) while sysread(D, $x, 1) }`);
  const gate = (restart: string, flags = "") => {
    const services = {
      db: store,
      web: { ...web(quit(1)), depends_on: ["db"] },
      worker: { ...worker, depends_on: ["db"], restart },
    };
    describe({ services }, { ...scenario, runs: 1 });
    return seedquake(`run s.yaml --workers 1 --shrink none --baseline known.json${flags}`);
  };
  await gate("always", " --update-baseline");
  expect((await gate("always")).status).toBe(0);
  const { status, said } = await gate("no");
  expect(said).toMatch(/worker exits with code 1 and stays down.*\(new\)/);
  expect(status, said).toBe(1);
});
