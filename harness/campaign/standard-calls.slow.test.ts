/** A user's protocols in the built package that use standard timers, the console and refused calls, also through packages from npm. */

import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { installSet, packageSets } from "../dev/testing/packages.ts";
import { project } from "../hosts/live/testing/project.ts";
import { protocolThat, scenarioOf } from "./testing/toys.ts";

const { folder, write, run, read } = project();

/** Servers that get unique numbers from n1, through a queue with a rate limit, with retries and a timeout. */
const tickets = (concurrency: number): string => `import PQueue from "p-queue";
import pRetry from "p-retry";
import { setTimeout as sleep } from "node:timers/promises";
export const protocol = {
  name: "tickets", description: "", transport: "datagram", roles: [{ name: "server", default: 3, min: 1 }], workloads: ["echo"],
  client: { target: "any", tryMs: 2000, timeoutMs: 2000, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  goals: ["retried"],
  create(ctx) {
    const queue = new PQueue({ concurrency: ${concurrency}, interval: 10, intervalCap: 5, timeout: 500 });
    const take = async () => {
      const number = (ctx.disk.read("last") ?? 0) + 1;
      await sleep(Math.random() * 10);
      ctx.disk.write("last", number);
      ctx.disk.sync();
      return number;
    };
    return {
      onMessage: () => queue.add(take),
      async onRequest(request) {
        const number = await pRetry(() => ctx.rpc("n1", { type: "take", id: crypto.getRandomValues(new Uint8Array(2)) }, { timeoutMs: 100 }), {
          minTimeout: 20, randomize: true, signal: AbortSignal.timeout(1500), onFailedAttempt: () => ctx.sometimes("retried"),
        }).catch(() => undefined);
        if (number === undefined) return;
        console.log("ticket %d", number);
        ctx.fact("given", { number, to: request.id });
        ctx.reply(request, request.op.value);
      },
    };
  },
};`;

it("p-retry and p-queue pass under faults, and a race behind them is found and explained", async () => {
  installSet(packageSets.promises, join(folder, "npm"));
  const rest = [
    "workload: { echo: { operations: 40, within: 1s } }",
    "invariants: [{ agree: given.to, per: number }]",
    "runs: 10",
  ];
  for (const [name, concurrency] of Object.entries({ right: 1, wrong: 2 })) {
    write(`npm/${name}.mjs`, tickets(concurrency));
    write(`npm/${name}.yaml`, `protocol: ./${name}.mjs`, "faults: [tolerated]", ...rest);
  }
  const right = await run("npm/right.yaml");
  expect([right.status, /ticket \d|not reached/.test(right.said)], right.said).toEqual([0, false]);
  const wrong = await run("npm/wrong.yaml");
  expect(wrong.status, wrong.said).toBe(1);
  const report = `reports/${readdirSync(join(folder, "reports")).find((name) => name.includes("wrong"))}`;
  expect(read(`${report}/run.log`)).toMatch(/"vt":[\d.]+,"node":"n\d".*"msg":"ticket 1"/);
  expect(read(`${report}/trace.jsonl`)).toMatch(/"id":"bytes:[\da-f]{4}"/);
  expect(read(`${report}/trace.jsonl`)).toMatch(/"name":"setTimeout".*"site":"npm\/wrong.mjs:12"/);
});

it("a refused call that is caught makes the scenario inconclusive", async () => {
  write("caught.js", protocolThat('try { fetch("data:,x"); } catch { return; }'));
  const { status, said } = await run(write("caught.yaml", scenarioOf("caught.js")));
  expect(said).toMatch(/n1 caught the error of a refused call at \S*caught.js:6, in request, .* fetch was used/);
  expect([status, /explain .*ambient/.test(said)], said).toEqual([3, true]);
});

it("never fires a module's timer, and has no verdict only for the protocols that import that module", async () => {
  write("gauge.js", "await new Promise((done) => setTimeout(done, 1));", "setInterval(() => process.exit(9), 1).unref();");
  write("first.js", 'import "./gauge.js";', protocolThat(""));
  write("second.js", 'import "./gauge.js";', protocolThat(""));
  write(
    "later.js",
    'import { setTimeout as sleep } from "node:timers/promises";',
    "Promise.resolve().then(() => sleep(5));",
    protocolThat(""),
  );
  write("node_modules/cache/index.js", "setInterval(() => process.exit(9), 1).unref();");
  write("tidy.js", 'import "cache";', "clearTimeout(setTimeout(() => {}, 5));", "setTimeout(() => {});", protocolThat(""));
  const scenarios = ["first", "second", "later", "tidy"].map((name) => write(`timer-${name}.yaml`, scenarioOf(`${name}.js`)));
  const allowed = write("timer-with-allow.yaml", scenarioOf("first.js"), "allow: [module-timer]");
  const { said } = await run(...scenarios, allowed);
  const { campaigns } = JSON.parse(read("reports/summary.json"));
  const reasons = campaigns.map(({ reason = "" }) => /\w+\.js:\d+(?= sets a timer)/.exec(reason)?.[0]);
  expect(reasons.filter(Boolean).sort(), said).toEqual(["gauge.js:2", "gauge.js:2", "later.js:2"]);
  expect(said).toContain("2 as expected");
  expect(said).toContain("the timer that the package cache sets while it is imported never fires");
});

it("a test for a feature of fetch, which makes Node load that, is not a violation", () => {
  const built = pathToFileURL(join(import.meta.dirname, "../../dist/harness/sim/testing/async-world.js")).href;
  // The first reading in a process is the one that matters.
  const code = `import { alone } from ${JSON.stringify(built)};
    console.log((await alone(async () => void typeof Response)).stop?.sentence ?? "no violation");`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", code], { encoding: "utf8" });
  expect(stdout, stderr).toBe("no violation\n");
});
