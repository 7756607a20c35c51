/** The rule for crashes, on a Node.js server that keeps a connection to a database. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { allowanceFor } from "../../observations/allow.ts";
import { withKnown } from "../../run/known-findings.ts";
import { runOnce } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "./testing/project.ts";

const db = `import net from "node:net";
net.createServer((socket) => socket.on("data", (data) => socket.write(data)).on("error", () => {})).listen(5432);`;

/** `code` runs 300 ms after each start. `dial` opens a connection that ignores its errors. */
const api = (code: string, atStart: string): string => `import fs from "node:fs";
import net from "node:net";
import http from "node:http";
const isRestart = fs.existsSync("/data/started");
fs.writeFileSync("/data/started", "");
const dial = () => net.connect(5432, "db").on("error", () => {}).resume();
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
${atStart}
http.createServer((_, response) => response.end("0")).listen(3000);
setTimeout(async () => {
${code}
}, 300);`;

interface Options {
  readonly fault?: object;
  readonly atStart?: string;
  readonly role?: string;
  readonly allow?: readonly object[];
}

const outage = { kill: "db", at: "1s", for: "500ms" };
const restart = { kill: "api", at: "1s", for: "100ms" };

async function run(code: string, { fault = outage, atStart = "", role = "", allow }: Options = {}) {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-crash-"));
  const workload = { counter: { operations: 4, within: "3s" } };
  const faults = [fault, { pause: "db", at: "2900ms", for: "1ms" }];
  writeFiles(join(folder, "app"), {
    "package.json": '{ "type": "module" }',
    "api.js": api(code, atStart),
    "db.js": db,
    "test.app.js": `export default { roles: { api: { entry: "./api.js", ${role} }, db: { entry: "./db.js" } }, operate: () => 0 };`,
    "test.yaml": JSON.stringify({ app: "./test.app.js", workload, check: "invariants", strategy: "random", faults, allow }),
  });
  try {
    const prepared = await prepareFile(join(folder, "app/test.yaml"));
    const result = await inMacrotask(() => runOnce(prepared, 2));
    const scenario = withKnown(prepared.scenario, result.violation ? [result.violation] : []);
    const known = result.violation && (await inMacrotask(() => runOnce({ ...prepared, scenario }, 2)));
    return { ...result, verdictIfKnown: known?.verdict, codes: (result.observations ?? []).map((one) => one.code) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

it.each([
  ["a driver's own error for a closed connection", 'dial().on("close", () => { throw new Error("Connection terminated"); });'],
  [
    "a failed fetch that it wraps and throws much later",
    `if (isRestart) return; await sleep(800); const error = await fetch("http://db:5432/").catch((error) => error);
     await sleep(100); await sleep(100); throw new Error("no data", { cause: new AggregateError([error]) });`,
  ],
  [
    "a pool's timeout after refused connections",
    'if (isRestart) return; await sleep(800); setTimeout(dial, 50); await sleep(200); throw new Error("no connection");',
  ],
])("excuses a server that dies of %s", async (_name, code) => {
  const { verdict, violation, codes } = await run(code);
  expect(verdict, violation?.sentence).toBe("valid");
  expect(codes).toContain("unplanned-exit");
});

it("excuses the timeout of a query to a database that is paused", async () => {
  const code =
    'if (isRestart) return; const link = dial(); await sleep(800); link.write("q"); await sleep(200); throw new Error("late");';
  const { verdict, codes } = await run(code, { fault: { pause: "db", at: "1s", for: "500ms" } });
  expect([verdict, codes.includes("unplanned-exit")]).toEqual(["valid", true]);
});

it.each([
  ["a programming error when it loses a connection", 'dial().on("close", () => undefined.retry());'],
  [
    "its own error long after it has lost one",
    'dial().on("close", async () => { await sleep(99); await sleep(99); throw new Error("x"); });',
  ],
])("blames a server that dies of %s", async (_name, code) => {
  const { violation, verdictIfKnown } = await run(code);
  expect(violation).toMatchObject({ check: "contract", code: "handler-threw" });
  expect(violation!.atUs).toBeGreaterThan(1_000_000);
  expect(verdictIfKnown).not.toBe("invalid");
});

it.each([
  ["100ms", "invalid"],
  ["2s", "valid"],
])("excuses the abort of a timer only during a fault: one of %s", async (duration, expected) => {
  const code = `if (isRestart) return; await sleep(1500); const timers = await import("node:timers/promises");
    const own = new AbortController(); timers.setTimeout(9000, null, { signal: own.signal }); own.abort();`;
  const { verdict, codes } = await run(code, { fault: { pause: "db", at: "100ms", for: duration } });
  expect([verdict, codes.includes("unplanned-exit")]).toEqual([expected, expected === "valid"]);
});

const once = 'if (isRestart && !fs.existsSync("/data/once")) { fs.writeFileSync("/data/once", ""); undefined.count++; }';

it.each([
  ["after a restart", once],
  ["before any fault", 'if (!isRestart) throw new Error("count");'],
])("accepts a crash %s by the entry of allow that it prints, or by expectedExits", async (_name, code) => {
  const { verdict, observations } = await run(code, { fault: restart });
  expect(verdict).toBe("invalid");
  const entry = allowanceFor(observations!.find((one) => one.code === "crash")!);
  expect(entry).toEqual({ code: "crash", at: expect.stringMatching(/^api\.js:\d+$/) });
  expect((await run(code, { fault: restart, allow: [entry] })).verdict).toBe("valid");
  expect((await run(code, { fault: restart, role: "expectedExits: [/count/]" })).verdict).toBe("valid");
});

it("still reports a crash loop as a server that cannot start, and as nothing else", async () => {
  const { violation, verdictIfKnown } = await run("", { fault: restart, atStart: 'if (isRestart) JSON.parse("");' });
  expect(violation).toMatchObject({ check: "starts", code: "cannot-start" });
  expect(verdictIfKnown).toBe("valid");
});
