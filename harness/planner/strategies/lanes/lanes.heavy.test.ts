import { expect, test } from "vitest";
import { protocols } from "../../../../protocols/index.ts";
import type { PlannedFault } from "../../../faults/fault.ts";
import { faults } from "../../../faults/index.ts";
import { prepare } from "../../../run/prepare.ts";
import type { Prepared } from "../../../run/prepared.ts";
import { runOnce } from "../../../run/simulate.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { itemOf } from "../../common/groups.ts";

const catalogue = { protocols, workloads, faults };
const raft = "protocol: raft\nnodes: 3\nworkload: { key-value: { operations: 24, within: 1s, keys: 3 } }";
const seeds = Array.from({ length: 30 }, (_, i) => i + 1);

const prepareText = (text: string): Prepared => prepare(loadScenario(`${text}\nstrategy: lanes`, "x.yaml", catalogue), catalogue);
const addedTo = (plan: Plan): PlannedFault[] => plan.faults.filter(({ id }) => itemOf(id) === "search-lane");
const addedBy = (prepared: Prepared): PlannedFault[] => seeds.flatMap((seed) => addedTo(prepared.plan(seed)));
const valuesOf = (added: readonly PlannedFault[], key: string): Set<unknown> =>
  new Set(added.flatMap(({ params }) => params[key]));
const wordsOf = (added: readonly PlannedFault[]): string[] => [...new Set(added.map(({ fault }) => fault))].sort();

const tolerated = prepareText(`${raft}\nfaults: [tolerated]`);

test("loses and delays single types for the whole run, and cuts one link at a time", () => {
  expect(wordsOf(addedBy(tolerated))).toEqual(["loss", "partition", "slow-lane"]);
  for (const plan of seeds.map((seed) => tolerated.plan(seed))) {
    let healedUs = 0;
    for (const { fault, atUs, forUs, params } of addedTo(plan)) {
      if (fault !== "partition") {
        expect({ atUs, forUs, types: params["types"] }).toEqual({ atUs: 0, forUs: plan.healAtUs, types: [expect.any(String)] });
        continue;
      }
      expect(params["links"]).toHaveLength(1);
      expect(atUs).toBeGreaterThanOrEqual(healedUs);
      healedUs = atUs + forUs!;
    }
  }
});

test("its faults have an effect, and do not count for the required share of responses", () => {
  const effective: PlannedFault[] = [];
  for (const seed of seeds.slice(0, 10)) {
    const [run, added] = [runOnce(tolerated, seed), addedTo(tolerated.plan(seed))];
    expect(run.verdict).toBe("valid");
    expect(run.hasAddedFaults).toBe(seed === 1 ? undefined : true);
    effective.push(...added.filter(({ id }) => (run.effects[id] ?? 0) > 0));
  }
  expect(wordsOf(effective)).toEqual(["loss", "partition", "slow-lane"]);
});

test("varies the number of keys, and gives most runs more clients", () => {
  const operations = seeds.map((seed) => tolerated.plan(seed).operations);
  expect(new Set(operations.map((all) => new Set(all.map(({ op }) => op.key)).size))).toEqual(new Set([1, 2, 3]));
  expect(operations.filter((all) => new Set(all.map(({ client }) => client)).size > 5)).toHaveLength(20);
});

test("adds nothing to a scenario whose network loses and delays nothing", () => {
  const items = "[{ crash: any, every: 300ms, for: 50ms }, { partition: any, every: 300ms, for: 50ms }]";
  expect(addedBy(prepareText(`${raft}\nnetwork: { latency: 1ms }\nfaults: ${items}`))).toEqual([]);
});

test("keeps to the links, types and durations of the listed faults", () => {
  const loss = "{ loss: n1 -> n2, every: 300ms, for: 50ms }";
  const hold = "{ hold: any, message: AppendEntries, every: 300ms, for: 10ms..90ms }";
  const added = addedBy(prepareText(`${raft}\nnetwork: { latency: 1ms }\nfaults: [${loss}, ${hold}]`));
  expect(wordsOf(added)).toEqual(["loss", "slow-lane"]);
  const [lost, late] = ["loss", "slow-lane"].map((word) => added.filter(({ fault }) => fault === word));
  expect(valuesOf(lost!, "links")).toEqual(new Set(["n1 -> n2"]));
  expect(valuesOf(late!, "types")).toEqual(new Set(["AppendEntries"]));
  for (const extraUs of valuesOf(late!, "extraUs")) expect(extraUs).toBeLessThanOrEqual(90_000);
});

test("loses nothing on streams", () => {
  const text = "protocol: load-balancer-on-streams\nworkload: { requests: { operations: 10, within: 1s } }\nfaults: [tolerated]";
  expect(wordsOf(addedBy(prepareText(text)))).toEqual(["partition", "slow-lane"]);
});
