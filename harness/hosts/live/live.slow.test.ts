/** Live runs of small programs under Node. Every address here is a listener of the test itself, on loopback. */

import { createSocket } from "node:dgram";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { serve } from "./inside/guard.ts";
import { project } from "./testing/project.ts";

const { folder, write, start, run, read, leftOver } = project();

write(
  "counter.ts",
  `import { createServer } from "node:http";`,
  `import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";`,
  `let total: number = process.env.FORGET || !existsSync("/data/total") ? 0 : Number(readFileSync("/data/total", "utf8"));`,
  `process.on("SIGTERM", () => { console.log("goodbye"); process.exit(0); });`,
  `createServer(({ url }, response) => {`,
  `  writeFileSync("/data/next", String((total += Number(url!.slice(1)))));`,
  `  renameSync("/data/next", "/data/total");`,
  `  response.end(String(total));`,
  `}).listen(3000, () => console.log("listening"));`,
);
const app = (name: string, roles: string): string =>
  write(
    name,
    `import { defineApp } from "seedquake/app";`,
    `export default defineApp({ roles: { ${roles} },`,
    "  async operate(op, { servers, signal }) {",
    '    const total = await (await fetch("http://" + servers[0] + ":3000/" + (op.value ?? 0), { signal })).json();',
    '    return op.f === "read" ? total : null;',
    "} });",
  );
const scenario = (name: string, file: string, ...more: string[]): string =>
  write(name, `app: ./${file}`, "clients: 1", "runs: 1", "settle: 60s", ...more);
const counting = (within: string): string => `workload: { counter: { operations: 30, within: ${within} } }`;
const counter = app("counter.app.ts", 'api: { entry: "./counter.ts" }');

describe("an ordinary app with --live", () => {
  it("keeps its files through each fault, and every run is kept with its logs", async () => {
    const faults = ["partition: api", "pause: api", "slow-link: api", "terminate: api", "kill: api"];
    const items = faults.map((fault, i) => `  - { ${fault}, at: ${i * 1200 + 100}ms, for: 600ms }`);
    const { status, said } = await run(scenario("faults.yaml", counter, counting("6s"), "faults:", ...items), "--live");
    expect([status, said]).toEqual([0, expect.stringMatching(/do not repeat exactly.*5 of 5 faults had an effect/)]);
    expect(read("reports/live/faults-1/logs/api.log")).toMatch(/^listening\ngoodbye\n(listening\n)+$/);
    expect(read("reports/live/faults-1/history.jsonl")).toContain('"type":"ok"');
    expect([leftOver(), existsSync(join(folder, "data"))]).toEqual([[], false]);
  });

  it("has its bug found, and the counterexample of a simulation is confirmed", async () => {
    const file = scenario(
      "forgets.yaml",
      counter,
      counting("1s"),
      "env: { FORGET: 1 }",
      "faults: [{ kill: api, at: 900ms, for: 50ms }]",
    );
    expect((await run(file, "--live", "--shrink", "none")).said).toMatch(/linearizable is violated.*counterexample.yaml --live/);
    expect((await run(file, "--shrink", "none", "--out", "simulated")).status).toBe(1);
    const { said } = await start("replay", "simulated", "--live", "--runs", "2").ended;
    expect(said).toMatch(/the violation occurred in [12] of 2 tries on real processes/);
  });

  it("is refused the faults and moments that real processes cannot get", async () => {
    const faults = "faults: [{ power-cut: api }, { clock-jump: api }, { kill: api, before: { send: any } }]";
    const { status, said } = await run(scenario("refused.yaml", counter, counting("1s"), faults), "--live");
    const reasons =
      /support the fault power-cut; write kill.*support the fault clock-jump; the supported faults are partition.*the moment "send"/;
    expect([status, said]).toEqual([2, expect.stringMatching(reasons)]);
  });

  it("reaches its roles by their hosts, and nothing else", async () => {
    let reached = 0;
    const [tcp, local] = [createServer(() => reached++), createServer(() => reached++)];
    const udp = createSocket("udp4", () => reached++);
    onTestFinished(() => [tcp, local, udp].forEach((server) => void server.close()));
    const port = await serve(tcp, 0);
    await new Promise<void>((done) => local.listen(join(folder, "socket"), done));
    await new Promise<void>((done) => udp.bind(0, "127.0.0.1", done));
    write(
      "pay.js",
      `import { createServer } from "node:http";`,
      `createServer((_, response) => response.end("paid")).listen(8080, "127.0.0.1");`,
    );
    write(
      "tries.js",
      `import dgram from "node:dgram"; import dns from "node:dns"; import http from "node:http"; import https from "node:https";`,
      `import net from "node:net"; import tls from "node:tls"; import { once } from "node:events"; import { text } from "node:stream/consumers";`,
      `import { execFileSync } from "node:child_process"; import { promisify } from "node:util";`,
      "// Without the guard, each name would lead to the listeners of the test.",
      `const lookup = (_name, { all }, done) => (all ? done(null, [{ address: "127.0.0.1", family: 4 }]) : done(null, "127.0.0.1", 4));`,
      "const resolver = new dns.promises.Resolver({ timeout: 200, tries: 1 });",
      `resolver.setServers(["127.0.0.1:${udp.address().port}"]);`,
      'const udp = dgram.createSocket("udp4");',
      "const tries = {",
      `  address: () => fetch("http://127.0.0.1:${port}", { signal: AbortSignal.timeout(5000) }),`,
      `  name: () => once(net.connect({ host: "real.invalid", port: ${port}, lookup }), "connect"),`,
      `  tls: () => once(tls.connect({ host: "real.invalid", port: ${port}, lookup }), "connect"),`,
      `  path: () => once(net.connect(${JSON.stringify(join(folder, "socket"))}), "connect"),`,
      '  dns: () => resolver.resolve4("real.invalid"),',
      `  udp: () => promisify(udp.send.bind(udp))("x", ${udp.address().port}, "127.0.0.1"),`,
      `  child: async () => String(execFileSync(process.execPath, ["-e", "net.connect(${port}, '127.0.0.1').on('connect', process.exit).on('error', (e) => console.log(e.code))"])).trim(),`,
      `  hosts: async () => text((await once(https.get("https://pay.invalid:${port}/", { lookup }), "response"))[0]),`,
      "};",
      "for (const [name, one] of Object.entries(tries)) console.log(name, await one().catch((error) => (error.cause ?? error).code));",
      "http.createServer((_, response) => response.end('0')).listen(3000, '127.0.0.2', function () { console.log('on', this.address().address); });",
    );
    const roles = `api: { entry: "./tries.js" }, pay: { entry: "./pay.js", hosts: ["pay.invalid:${port}"] }`;
    // Its clients dial nothing, as a role's name would go to a name server without the guard.
    const guarded = write(
      "guard.app.ts",
      `import { defineApp } from "seedquake/app";`,
      `export default defineApp({ roles: { ${roles} }, operate: () => 0 });`,
    );
    await run(
      scenario("guard.yaml", guarded, "workload: { counter: { operations: 1, within: 1ms } }"),
      "--live",
      "--shrink",
      "none",
    );
    const lines = read("reports/live/guard-1/logs/api.log").trim().split("\n");
    expect(lines.filter((line) => !line.startsWith("seedquake:"))).toEqual([
      "address ECONNREFUSED",
      "name ENOTFOUND",
      "tls ENOTFOUND",
      "path ENOENT",
      "dns ENOTFOUND",
      "udp ENETUNREACH",
      "child ECONNREFUSED",
      "hosts paid",
      "on 127.0.0.1",
    ]);
    expect(lines).toContain(`seedquake: refused a connection to real.invalid:${port}, which is not part of this run`);
    expect(reached).toBe(0);
  });
});

describe("a role with a command", () => {
  const commanding = (name: string, words: string): string =>
    scenario(
      `commands/${name}.yaml`,
      `../${app(`${name}.app.ts`, `api: { ports: { http: 3000 }, command: (node) => ${words} }`)}`,
      counting("60s"),
    );

  it("is skipped in a folder without --live, and says how to install a program that is missing", async () => {
    const file = commanding("missing", '["./bin/server"]');
    expect((await run("commands")).said).toContain("skipping 1 live scenario; --live runs");
    const { status, said } = await run(file);
    expect([status, said]).toEqual([
      3,
      expect.stringMatching(/needs the program .\/bin\/server, and \S+ does not exist; build it/),
    ]);
  });

  it("that cannot start is named with its last words", async () => {
    const { status, said } = await run(commanding("broken", '["sh", "-c", "echo bad flag >&2; exit 7"]'));
    expect([status, said]).toEqual([
      3,
      expect.stringContaining("api exited with code 7 while it was starting; its last output was: bad flag"),
    ]);
  });

  write(
    "family.cjs",
    `const { pid } = require("node:child_process").spawn("sleep", ["600"], { detached: true, stdio: "ignore" });`,
    `const note = () => require("node:fs").writeFileSync(process.argv[3], JSON.stringify([process.pid, pid, process.ppid]));`,
    `require("node:http").createServer((_, response) => response.end("0", note)).listen(process.argv[2], "127.0.0.1");`,
  );
  const isAlive = (pid: number): boolean =>
    existsSync(`/proc/${pid}`) && !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z");

  it.each([["SIGKILL"], ["SIGINT", "SIGINT"]] as const)("leaves no process and no folder behind after %s", async (...signals) => {
    const noted = join(folder, `${signals[0]}.pids`);
    const words = `[process.execPath, ${JSON.stringify(join(folder, "family.cjs"))}, node.port(), ${JSON.stringify(noted)}]`;
    const { child, ended } = start(
      "run",
      commanding(signals[0], words.replace("process.execPath", JSON.stringify(process.execPath))),
      // The server notes its processes in a file of the project.
      "--no-isolation",
    );
    const patiently = { timeout: 90_000, interval: 100 };
    const pids = await vi.waitFor(() => JSON.parse(readFileSync(noted, "utf8")) as number[], patiently);
    expect([pids.filter(isAlive).length, leftOver().length > 0]).toEqual([3, true]);
    let errors = "";
    child.stderr!.on("data", (text) => (errors += text));
    for (const [i, signal] of signals.entries()) {
      // Two signals count as one unless the first has been handled.
      if (i > 0) await expect.poll(() => errors).toContain("press Ctrl-C again");
      child.kill(signal);
    }
    await ended;
    await vi.waitFor(() => expect([pids.filter(isAlive), leftOver()]).toEqual([[], []]), patiently);
    expect(readdirSync(folder)).not.toContain("data");
  });
});
