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

it("warns once of a timer that is still pending after the import", async () => {
  const timers = "await new Promise((done) => setTimeout(done, 1));\nsetInterval(() => {}, 1000).unref();";
  write("early.js", timers, protocolThat(""));
  const { status, said } = await run(write("early.yaml", scenarioOf("early.js")));
  expect([status, said.match(/early.js:\d+ calls \w+ while it is imported/g)]).toEqual([
    0,
    ["early.js:2 calls setInterval while it is imported"],
  ]);
});

it("a test for a feature of fetch, which makes Node load that, is no violation", () => {
  const built = pathToFileURL(join(import.meta.dirname, "../../dist/harness/sim/testing/async-world.js")).href;
  // The first reading in a process is the one that matters.
  const code = `import { alone } from ${JSON.stringify(built)};
    console.log((await alone(async () => void typeof Response)).stop?.sentence ?? "no violation");`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", code], { encoding: "utf8" });
  expect(stdout, stderr).toBe("no violation\n");
});
