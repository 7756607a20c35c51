import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { policies } from "../../worlds/policy.ts";
import { simulated } from "../../worlds/simulated.ts";
import { itemOf } from "../common/groups.ts";

const register = protocols.find(({ name }) => name === "abd-register")!;
const program = {
  ...register,
  name: "program",
  world: { ...simulated, nodeKind: "processes" as const, policy: policies.program },
};
const goProgram = { ...program, name: "go", world: { ...program.world, goRoles: register.roles.map(({ name }) => name) } };
const catalogue = { protocols: [register, program, goProgram], workloads, faults };

/** For each of 40 seeds, the items of the scenario that its plan has. */
function itemsOf(protocol: string, items: string): Set<string>[] {
  const text = `protocol: ${protocol}\nclients: 3\nworkload: { ${register.workloads[0]}: { operations: 10, within: 1s } }\nfaults: [${items}]`;
  const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  const ids = new Set(prepared.scenario.faults.map(({ id }) => id));
  return Array.from({ length: 40 }, (_, i) => {
    const planned = prepared.plan(i + 1).faults.filter(({ moment }) => moment?.delayUs === undefined);
    return new Set(planned.map(({ id }) => itemOf(id)).filter((id) => ids.has(id)));
  });
}

test("a program has about half as many runs with many kinds of tolerated fault", () => {
  const [ofProgram, ofProtocol] = ["program", "abd-register"].map((name) =>
    itemsOf(name, "tolerated").filter(({ size }) => size > 5),
  );
  expect(ofProgram!.length / ofProtocol!.length).toBeGreaterThan(0.3);
  expect(ofProgram!.length / ofProtocol!.length).toBeLessThan(0.7);
});

test("some runs of a Go program have only delays, and the faults that its scenario lists", () => {
  const runs = itemsOf("go", "tolerated, { name: own, pause: any, at: 100ms, for: 10ms }");
  const onlyDelays = runs.filter((items) => items.size > 1 && [...items].every((id) => id === "own" || id.includes("delay")));
  expect(onlyDelays.length).toBeGreaterThanOrEqual(4);
  expect(onlyDelays.every((items) => items.has("own"))).toBe(true);
});

test("the faults that its scenario lists are not thinned out", () => {
  const own = itemsOf("program", "tolerated, { name: own, pause: any, every: 100ms..200ms, for: 10ms }");
  expect(own.filter((items) => items.has("own")).length).toBeGreaterThanOrEqual(30);
});

test("only a program has messages disturbed for the message that they react to", () => {
  const triggersOf = (protocol: string) => {
    const text = `protocol: ${protocol}\nstrategy: fates\nnetwork: { loss: 1% }\nworkload: { ${register.workloads[0]}: { operations: 10, within: 1s } }`;
    const { faults: planned } = prepare(loadScenario(text, "x.yaml", catalogue), catalogue).plan(1);
    return [...new Set(planned.map(({ moment }) => moment?.what))].sort();
  };
  expect([triggersOf("program"), triggersOf("abd-register")]).toEqual([["receive", "send"], ["send"]]);
});
