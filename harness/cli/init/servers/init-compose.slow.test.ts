import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { installedFiles, shellFiles, writeArchive } from "../../../hosts/images/testing/build.ts";
import { project } from "../../../hosts/live/testing/project.ts";

/** The script hides the protocol. */
const store = 'services: { store: { image: "store:1", command: "/start" } }';
const startScript = { name: "start", mode: 0o755, body: "#!/bin/sh\nexec redis-server --protected-mode no\n" };

/** Variables with which Docker and Podman have no image, whatever this computer has. */
function withoutEngines({ folder, write }: ReturnType<typeof project>): Record<string, string> {
  const compose = spawnSync("sh", ["-c", "command -v docker"], { encoding: "utf8" }).stdout.trim() || "false";
  write("engines/docker", "#!/bin/sh", `[ "$1" = compose ] && exec ${compose} "$@"`, "echo No such image >&2", "exit 1");
  write("engines/podman", "#!/bin/sh", "echo image not known >&2", "exit 1");
  return { PATH: `${join(folder, "engines")}:${process.env["PATH"]}` };
}

describe("a compose file with a server that a built-in client recognizes", () => {
  const own = project();
  const { folder, write, read, start, startWith } = own;

  it("gets a connection string without the password, and is tried once its images are there", async () => {
    write(".env", "CACHE_PASSWORD=p@ss/w0rd");
    write(
      "compose.yaml",
      `services: { cache: { image: "store:1", command: "redis-server --port 7000 --requirepass \${CACHE_PASSWORD}" } }`,
    );
    const written = await startWith(withoutEngines(own), "init", "--app", "compose.yaml").ended;
    expect(written.said).toMatch(/recognized Redis.*still needed: the image store:1.* pull /);
    expect(read("scenarios/services.yaml")).toContain(`connect: redis://:\${CACHE_PASSWORD}@cache:7000\n`);

    await writeArchive(join(folder, "images.tar"), [
      { name: "store:1", layers: [shellFiles(), installedFiles(["redis-server"])] },
    ]);
    const tried = await start("init", "--app", "compose.yaml", "--time", "10m").ended;
    expect(tried.said).toMatch(/converges is violated.*lost/);
    expect(tried.said).toMatch(/seed 1 has ended disruption .* violation .*not shrunk/);
    expect(tried.said).not.toContain("w0rd");
  });
});

describe("a compose file whose settings mislead", () => {
  const { folder, write, read, start } = project();

  it("gets the port and the replica that a start shows, and runs without the services that the store does not need", async () => {
    const server = (more: string): string => `[sh, -c, "exec redis-server --protected-mode no --port $((6999 + 1)) ${more}"]`;
    write(
      "compose.yaml",
      "services:",
      `  db: { image: "store:1", command: ${server("").replace("$", "$$$$")}, volumes: [/data] }`,
      `  copy: { image: "store:1", command: ${server("--replicaof db 7000").replace("$", "$$$$")} }`,
      '  router: { image: "absent:1", network_mode: host, volumes: ["/var/run/docker.sock:/var/run/docker.sock"] }',
    );
    await writeArchive(join(folder, "images.tar"), [
      { name: "store:1", layers: [shellFiles(), installedFiles(["redis-server"])] },
    ]);
    const { status, said } = await start("init", "--no-search", "--time", "10m").ended;
    expect(status, said).toBe(0);
    expect(said).toMatch(/db \(primary\).*no server took over.*left out: router/);
    expect(read("scenarios/services.yaml")).toMatch(
      /connect: redis:\/\/copy:7000,db:7000\nsupports: \[persistence, recreation, maintenance\] /,
    );
  });
});

describe("a compose file without test commands", () => {
  const { folder, write, read, start, run } = project();
  const check = () => run("scenarios", "--runs", "2", "--bail", "--workers", "1", "--shrink", "none");
  const edit = (file: string, change: (text: string) => string) => write(file, change(read(file)));

  it("gets a set-up that is inconclusive until it is filled in", async () => {
    write("compose.yaml", store);
    await writeArchive(join(folder, "images.tar"), [
      { name: "store:1", layers: [shellFiles(), installedFiles(["redis-server", "redis-cli"]), [startScript]] },
    ]);
    expect((await start("init").ended).said).toContain("wrote scenarios/services.yaml");
    edit("scenarios/services.yaml", (text) =>
      text.replace("# images", "images").replace("operations: 20, within: 10s", "operations: 4, within: 2s"),
    );
    expect(await check()).toMatchObject({
      status: 3,
      said: expect.stringContaining('never reached the goal "a write succeeds"'),
    });

    for (const name of ["parallel_driver_write.sh", "helper_check.sh"])
      edit(`scenarios/commands/${name}`, (text) => text.replace(/such as: (.*)(\n.*)false/, "$2$1"));
    renameSync(join(folder, "scenarios/commands/helper_check.sh"), join(folder, "scenarios/commands/eventually_check.sh"));
    expect((await start("init").ended).said).toContain("kept scenarios/services.yaml");
    const passed = await check();
    expect(passed.status, passed.said).toBe(0);

    edit("scenarios/services.yaml", (text) => text.replace("[tolerated]", "[{ kill: store, at: 1s, for: 10ms }]"));
    expect(await check()).toMatchObject({ status: 1, said: expect.stringContaining("an acknowledged write is lost") });
  });
});

describe("other projects", () => {
  const own = project();
  const { folder, write, startWith } = own;
  async function initWith(name: string, files: Readonly<Record<string, string>>): Promise<string> {
    mkdirSync(join(folder, name));
    for (const [file, text] of Object.entries({ "compose.yaml": store, ...files })) write(`${name}/${file}`, text);
    return (await startWith(withoutEngines(own), "init", name, "--no-search").ended).said;
  }

  it("get only a scenario if an image has test commands", async () => {
    expect(await initWith("own", { Dockerfile: "COPY tests /opt/antithesis/test/v1/main" })).toContain("services.yaml");
    expect(existsSync(join(folder, "own/scenarios/commands"))).toBe(false);
  });

  it("get nothing if Compose rejects their file", async () => {
    expect(await initWith("broken", { "compose.yaml": "services:\n\tdb: {}" })).toMatch(/rejects it: .*nothing was written/);
    expect(readdirSync(join(folder, "broken"))).toEqual(["compose.yaml"]);
  });

  it("get a scenario for their second store, and need no image of the application", async () => {
    write(
      "stack/compose.YAML",
      "services:",
      "  shop: { image: shop, restart: always, depends_on: [db, cache] }",
      "  db: { image: postgres, environment: { POSTGRES_DB: shop, POSTGRES_PASSWORD_FILE: /run/secrets/a }, secrets: [a], volumes: [/d] }",
      "  cache: { image: redis }",
      "  queue: { image: redis, command: [sh, -c, 'redis-server --requirepass $$(cat /run/secrets/auth)'], secrets: [auth] }",
      "secrets: { a: { file: ./password }, auth: { file: ./auth } }",
    );
    write("stack/requirements.txt", "psycopg2");
    write("stack/tests/a.py", 'app.test_client().post("/")');
    write("stack/auth", "battery-staple");
    write("stack/password", "correct-horse");
    await writeArchive(join(folder, "stack/images.tar"), [{ name: "other:1", layers: [[startScript]] }]);
    const { said } = await startWith(withoutEngines(own), "init", "stack", "--app", "compose.YAML", "--no-search").ended;
    expect(own.read("stack/scenarios/services-queue.yaml")).toContain(`:\${SEEDQUAKE_PASSWORD}@queue`);
    expect(said).not.toContain("seedquake race");
    expect(said.match(/are a guess/g)).toHaveLength(3);
    expect(said).toMatch(/left out: cache, queue, shop.*recognized Redis.*pull --ignore-buildable db cache queue &&/);
    expect(said.match(/ pull --|save it under/g)).toHaveLength(2);
    expect(own.read("stack/scenarios/services.yaml")).toContain(`postgres:\${POSTGRES_PASSWORD}@db/shop`);
    expect(own.read("stack/scenarios/services-cache.yaml")).toMatch(/services: \[cache\].*\nconnect: redis:..cache\n/s);
  });

  it("keep the set-up of a web back end", async () => {
    expect(await initWith("python", { "requirements.txt": "flask" })).toMatch(
      /nothing was written.*--command.*--app compose.yaml/,
    );
    const manifest = JSON.stringify({ dependencies: { express: "5", seedquake: "*" } });
    expect(await initWith("node", { "package.json": manifest })).not.toContain("compose");
  });
});
