/** `redis()` as a user meets it: a hosted program speaks RESP to it over node:net. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { RedisOptions } from "../../common/define.ts";
import { prepareFile, writeFiles } from "../../nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "redis-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Sends commands on a new connection, and gives the first line of the responses. It gives nothing unless all come within 300 ms. */
const client = `const ask = (...commands) => new Promise((done) => {
  const socket = require("node:net").connect(6379, "cache", () => socket.write(commands.join("\\r\\n") + "\\r\\n"));
  let heard = "";
  socket.on("error", () => {}).on("close", () => done()).setTimeout(300, () => socket.destroy());
  socket.on("data", (data) => {
    const lines = (heard += data).split("\\r\\n");
    if (lines.length > commands.length) done(lines[0]), socket.destroy();
  });
});
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));`;

let projects = 0;
async function runs(options: RedisOptions, program: string, faults = "[]", seeds = [1]) {
  const project = join(folder, String(++projects));
  writeFiles(project, {
    "main.cjs": `${client} (async () => { ${program} })();`,
    "app.js": `import { defineApp, redis } from "seedquake/app";
      export default defineApp({
        roles: { app: { entry: "./main.cjs" }, cache: redis(${JSON.stringify(options)}) },
        timeoutMs: 5000,
        operate: () => new Promise((done) => setTimeout(done, 4000)),
      });`,
    "test.yaml": `app: ./app.js\nclients: 1\nworkload: { counter: { operations: 1, within: 2s } }\ncheck: invariants\nstrategy: random\nfaults: ${faults}\n`,
  });
  const prepared = await prepareFile(join(project, "test.yaml"));
  const all = [];
  for (const seed of seeds) {
    const run = await inMacrotask(() => runTraced(prepared, seed, { sites: false }));
    const lines = run.trace.flatMap((one) => (one.kind === "log" && one.node === "app" ? [one.message] : []));
    all.push({ ...run, lines });
  }
  return all;
}

describe("a Redis role", () => {
  it.each<[string, RedisOptions, boolean, string]>([
    ["kill", {}, false, "loses"],
    ["kill", { appendfsync: "no" }, false, "keeps"],
    ["power-cut", { appendfsync: "everysec" }, false, "loses"],
    ["power-cut", { appendfsync: "always" }, false, "keeps"],
    ["fail-over", { appendfsync: "always", replicas: 1 }, false, "loses"],
    ["fail-over", { replicas: 1 }, true, "keeps"],
  ])("under %s, with %j and WAIT %s, %s acknowledged writes", async (fault, options, waits, outcome) => {
    const program = `let acknowledged = 0;
      while ((await ask("incr n"${waits ? ', "wait 1 0"' : ""})) === ":" + (acknowledged + 1)) acknowledged++;
      await sleep(1000);
      console.log(acknowledged, (await ask("incrby n 0")).slice(1));`;
    const faults = `[{ ${fault}: cache, at: 500ms, ${fault === "fail-over" ? "for" : "for"}: 400ms }]`;
    const counts = (await runs(options, program, faults, [1, 2, 3])).map(({ lines }) => lines[0]!.split(" ").map(Number));
    for (const [acknowledged, found] of counts) expect([acknowledged! > 2, found! >= 0]).toEqual([true, true]);
    expect(counts.some(([acknowledged, found]) => found! < acknowledged!) ? "loses" : "keeps").toBe(outcome);
  });

  it("expires keys and ends waits in simulated time, and states each command", async () => {
    const [run] = await runs({}, 'await ask("set lock a px 100"); await ask("blpop jobs 0.2"); await ask("get lock");');
    expect(run!.trace.filter(({ kind }) => kind === "statement")).toMatchObject([
      { from: "app", verb: "SET", text: "SET lock a px 100", result: "OK", rowCount: 1, writes: ["lock"] },
      { verb: "BLPOP", result: "blocks", blocked: true },
      { verb: "BLPOP", result: "nil", rowCount: 0 },
      { verb: "GET", result: "nil", rowCount: 0, reads: ["lock"] },
    ]);
  });

  it("answers an endless recursion with an error of the script", async () => {
    const [run] = await runs({}, `console.log(await ask('eval "local function f() return 1 + f() end return f()" 0'));`);
    expect(run!.lines).toEqual([expect.stringContaining("-ERR user_script:1: stack overflow")]);
  });

  it("ends the run without a verdict at a command that it does not have", async () => {
    const [run] = await runs({}, 'await ask("geoadd places 1 1 a");');
    expect(run).toMatchObject({ verdict: "unknown", unknownCode: "cannot-host", unknown: expect.stringContaining("GEOADD") });
  });

  it("refuses an option that Redis does not have", async () => {
    await expect(runs({ appendfsync: "yes" as "no" }, "")).rejects.toThrow('expected "always", "everysec" or "no"');
  });
});
