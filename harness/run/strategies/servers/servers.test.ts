import { describe, expect, test } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import { pickRange } from "../../../faults/delay-goroutine.ts";
import { faults } from "../../../faults/index.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { simulated } from "../../../worlds/simulated.ts";
import { prepare } from "../../prepare.ts";
import { itemOf } from "../groups.ts";

const register = protocols.find(({ name }) => name === "abd-register")!;
const world = { ...simulated, goRoles: register.roles.map(({ name }) => name) };
const small = { ...register, name: "small", world };
const complete = {
  ...register,
  name: "complete",
  world: { ...world, hasProcesses: true as const, hasCompleteServers: true as const },
};
const catalogue = { protocols: [small, complete], workloads, faults };

function plans(protocol: string, items: string, count: number) {
  const text = `protocol: ${protocol}\nworkload: { ${register.workloads[0]}: { operations: 10, within: 1s } }\nfaults: [${items}]`;
  const prepared = prepare(loadScenario(text, "x.yaml", catalogue), catalogue);
  return Array.from({ length: count }, (_, i) => prepared.plan(i + 1));
}

const itemsOf = (protocol: string) =>
  plans(protocol, "tolerated", 100).map(
    (plan) => new Set(plan.faults.map(({ id }) => itemOf(id)).filter((id) => id.startsWith("tolerated"))),
  );

describe("the default strategy for complete servers", () => {
  test("gives most runs at most five kinds of fault", () => {
    const countFew = (protocol: string) => itemsOf(protocol).filter(({ size }) => size <= 5).length;
    expect(countFew("complete")).toBeGreaterThanOrEqual(85);
    expect(countFew("small")).toBeLessThan(75);
  });

  test("leaves out no kind of fault in a campaign", () => {
    const all = (protocol: string) => [...new Set(itemsOf(protocol).flatMap((items) => [...items]))].sort();
    expect(all("complete")).toEqual(all("small"));
  });

  test("gives most fifth seeds nothing but delays", () => {
    const all = plans("complete", "tolerated, { name: mine, delay-goroutine: any, every: 100ms..200ms, for: 10ms }", 50);
    const isOnlyDelays = all.map(({ faults }) => faults.length > 0 && faults.every(({ fault }) => fault === "delay-goroutine"));
    // A plan that has only a few kinds of fault anyway is left as it is.
    expect(isOnlyDelays.filter((is, i) => is && (i + 1) % 5 === 0).length).toBeGreaterThanOrEqual(7);
    expect(isOnlyDelays.filter((is, i) => is && (i + 1) % 5 !== 0).length).toBeLessThan(7);
  });

  test("keeps a fault that has a time of its own", () => {
    for (const plan of plans("complete", "tolerated, { name: mine, pause: any, at: 100ms, for: 10ms }", 30))
      expect(plan.faults.filter(({ id }) => id === "mine")).toMatchObject([{ atUs: 100_000 }]);
  });
});

describe("the lines of delays", () => {
  const picksOf = (options: string, count: number) =>
    plans("complete", `{ delay-goroutine: any, at: 100ms, for: 10ms ${options} }`, count).map(({ faults }) =>
      Number(faults.find(({ params }) => "pick" in params)!.params["pick"]),
    );

  test("are spread evenly over successive seeds", () => {
    const picks = picksOf("", 100).sort((a, b) => a - b);
    const gaps = picks.map((pick, i) => (picks[i + 1] ?? picks[0]! + pickRange) - pick);
    // With random picks, the largest gap is about five times the mean.
    expect(Math.max(...gaps)).toBeLessThan((2 * pickRange) / picks.length);
  });

  test("stay as the scenario states them", () => {
    expect(picksOf(", pick: 7", 3)).toEqual([7, 7, 7]);
  });
});
