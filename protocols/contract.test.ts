/** One suite that every protocol passes by being registered. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { harshScenario } from "../harness/campaign/studies/mutants.ts";
import { faults } from "../harness/faults/index.ts";
import type { Protocol } from "../harness/protocol.ts";
import { prepare } from "../harness/run/prepare.ts";
import { runOnce, runTraced } from "../harness/run/simulate.ts";
import { relay } from "../harness/run/testing/relay.ts";
import { type Catalogue, loadScenario } from "../harness/scenario/index.ts";
import { inMacrotask } from "../harness/sim/tasks/drain.ts";
import { workloads } from "../harness/workloads/index.ts";
import type { Scenario } from "../harness/worlds/scenario.ts";
import { protocols } from "./index.ts";

/** With one on streams that is there for the tests. */
const all = [...protocols, relay];
const catalogue: Catalogue = { protocols: all, workloads, faults };
const scenariosFolder = join(import.meta.dirname, "..", "scenarios");

/** A test that runs a protocol, which may use promises. */
const itRuns = (title: string, body: () => void) => it(title, () => inMacrotask(body));

/** The protocol without faults, under its first workload. */
function calm(protocol: Protocol, more = ""): Scenario {
  const [workload] = protocol.workloads;
  const count = workload === "bank" ? "transfers" : "operations";
  const text = `protocol: ${protocol.name}\nstrategy: random\nclients: 3\nworkload: { ${workload}: { ${count}: 30, within: 5s } }\n${more}`;
  return loadScenario(text, `${protocol.name}.yaml`, catalogue);
}

it.each(["cache", "cassandra", "chain-replication", "file-system", "sharded-store", "stream-processor"])(
  "%s has at least six mutants with a source, and says of the others that they are made up",
  (name) => {
    const { mutants } = protocols.find((protocol) => protocol.name === name)!;
    const real = mutants.filter(({ breaks }) => !breaks.endsWith("(made up)."));
    for (const { breaks } of real) expect(breaks).toMatch(/\([^()]*(?:[A-Z]-|issues? |pull request |§)\d[^()]*\)\.$/);
    expect(real.length).toBeGreaterThanOrEqual(6);
  },
);

describe.each(all.map((protocol) => [protocol.name, protocol] as const))("%s", (name, protocol) => {
  itRuns("boots, and answers everything without faults", () => {
    const prepared = prepare(calm(protocol), catalogue);
    for (let seed = 1; seed <= 10; seed++) {
      const run = runOnce(prepared, seed);
      expect(run.violation?.sentence ?? run.unknown).toBeUndefined();
      expect(run.operations.info).toBe(0);
      expect(run.operations.ok + run.operations.fail).toBe(run.operations.asked);
    }
  });

  itRuns("comes back after each of its nodes has been restarted", () => {
    const crashes = calm(protocol).servers.map(({ id }, i) => `  - { crash: ${id}, at: ${500 + i * 800}ms, for: 200ms }`);
    const scenario = { ...calm(protocol, `faults:\n${crashes.join("\n")}`), check: [] };
    const prepared = prepare(scenario, catalogue);
    for (let seed = 1; seed <= 10; seed++) {
      const run = runOnce(prepared, seed);
      expect(run.violation?.sentence ?? run.unknown).toBeUndefined();
      expect(Object.values(run.effects).every((effects) => effects > 0)).toBe(true);
    }
  });

  itRuns("gives the same digest for the same seed, with and without its trace, and another for another", () => {
    const prepared = prepare(calm(protocol), catalogue);
    const digests = [1, 2, 3].map((seed) => runOnce(prepared, seed).digest);
    expect([1, 2, 3].map((seed) => runOnce(prepared, seed).digest)).toEqual(digests);
    expect(runTraced(prepared, 1).digest).toEqual(digests[0]);
    expect(new Set(digests).size).toBe(3);
  });

  it("says of every mutant what it breaks, once", () => {
    const names = protocol.mutants.flatMap((mutant) => [mutant.name, ...(mutant.id === undefined ? [] : [mutant.id])]);
    expect(new Set(names).size).toBe(names.length);
    for (const { breaks } of protocol.mutants) expect(breaks).toMatch(/\S.{20,}/);
  });

  if (protocol.mutants.length === 0) return;

  it("has a general harsh scenario", () => {
    expect(existsSync(join(scenariosFolder, harshScenario(name)))).toBe(true);
  });
});
