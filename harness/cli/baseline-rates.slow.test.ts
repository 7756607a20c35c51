/** A baseline on real campaigns: a worse bug of a known check fails the gate, and an unchanged system passes with any base seed. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { compareWithBaseline, isFailureEntry, updateBaseline } from "../campaign/baseline/index.ts";
import { runInProcess } from "../campaign/in-process.ts";
import { type } from "../dev/testing/command.ts";
import { catalogueFor } from "../project/load.ts";
import { loadScenario } from "../scenario/index.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-rates-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Writes a scenario for a counter that never syncs, or that does not even write. */
function writeCounter(name: string, writes: boolean): string {
  const protocol = `export const protocol = {
  name: "tally", description: "A counter.", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }], workloads: ["counter"],
  client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create: (ctx) => ({
    onRequest(request) {
      const sum = ctx.disk.read("sum") ?? 0;
      if (${writes} && request.op.f === "add") ctx.disk.write("sum", sum + request.op.value);
      ctx.reply(request, request.op.f === "read" ? sum : null);
    },
    onMessage() {},
  }),
};`;
  writeFileSync(join(folder, `${name}.js`), protocol);
  const crash = "faults: [{ crash: any, at: 100ms..300ms, for: 10ms }]";
  writeFileSync(
    join(folder, "s.yaml"),
    `protocol: ./${name}.js\nworkload: { counter: { operations: 4, within: 2s } }\n${crash}\nruns: 40\n`,
  );
  return join(folder, "s.yaml");
}

it("a change that makes every run fail is new, also without shrinking", async () => {
  const gate = (...more: string[]) =>
    type(folder, "run", "s.yaml", "--workers", "1", "--shrink", "none", "--baseline", "b.json", ...more);
  writeCounter("unsynced", true);
  expect((await gate("--update-baseline")).status).toBe(0);
  expect((await gate()).status).toBe(0);
  writeCounter("unwritten", false);
  expect(await gate()).toMatchObject({ status: 1, out: expect.stringMatching(/much more frequent: .* in 40 of 40 runs/) });
});

it("the baseline of any of 50 base seeds accepts the campaigns of the other 49", async () => {
  const file = writeCounter("unsynced", true);
  const catalogue = await catalogueFor(new URL("../registry.ts", import.meta.url).href, [file]);
  const scenario = loadScenario(readFileSync(file, "utf8"), file, catalogue);
  const campaigns = Array.from({ length: 50 }, (_, i) =>
    runInProcess(scenario, catalogue, { baseSeed: 1 + 40 * i, shrinkBudget: 0 }),
  );
  expect(new Set(campaigns.map(({ invalid }) => invalid)).size).toBeGreaterThan(5);
  for (const recorded of campaigns) {
    const entries = updateBaseline([], [recorded]);
    expect(entries.filter(isFailureEntry)).toMatchObject([{ failed: recorded.invalid, runs: 40 }]);
    expect(compareWithBaseline("b.json", campaigns, entries, false).known.size).toBe(50);
  }
});
