/** The cause of a violation, on real runs of protocols with planted bugs, and on states made by hand. */

import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import { runTraced } from "../../run/simulate.ts";
import { loadScenarios } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { run as sample, words as sampleWords } from "../testing/sample.ts";
import { causeOf } from "./cause.ts";
import { describeChange, stateChanges } from "./state-changes.ts";

const catalogue = { protocols, workloads, faults };

/** A lock server that keeps its lock in memory is restarted while c1 holds it. */
const forgets = `
protocol: lock-redis
nodes: { redis: 1, resource: 1 }
clients: 2
workload: { lock: { operations: 2, within: 100ms, lease: 5s, hold: 1s } }
faults: [{ crash: redis, at: 150ms, for: 1ms }]
network: { latency: { constant: 3ms } }
mutant: lock-only-in-memory
`;

describe("the cause of a violation", () => {
  const [scenario] = loadScenarios(forgets, "forgets.yaml", catalogue);
  const { mutant: _mutant, ...right } = scenario!;
  const words = workloads.find(({ name }) => name === "lock")!;
  const run = runTraced(prepare(scenario!, catalogue), 1);
  const cause = causeOf(run, words, runTraced(prepare(right, catalogue), 1))!;

  it("names the state that a crash lost, and the node that then misbehaved", () => {
    expect(run.violation?.check).toBe("mutual-exclusion");
    const crash = cause.steps.find(({ weight }) => weight === "fault")!;
    expect(crash.who).toBe("redis");
    expect(crash.changes.join()).toMatch(/holder c\d#\d\.\d -> null/);
    const granted = cause.steps.filter(({ text }) => text.includes("records granted"));
    expect(granted.length).toBeGreaterThanOrEqual(2);
    expect(cause.steps.at(-1)!.text).toBe("mutual-exclusion is violated");
  });

  it("says what the correct code does where the two runs first differ", () => {
    expect(cause.departure).toMatchObject({ node: "redis", wrong: [] });
    expect(cause.departure!.right.join()).toMatch(/^writes lock .*syncs its disk$/);
  });

  it("excludes faults that came after the wrong answer", () => {
    const late = { n: sample.trace.length + 1, atUs: 250_000, node: "", cause: 0, kind: "fault", id: "late" } as const;
    const trace = [...sample.trace, { ...late, phase: "begin", what: "partition n2 | n1" } as const];
    const { steps } = causeOf({ ...sample, trace }, sampleWords)!;
    expect(steps.some(({ text }) => text.includes("lonely-leader"))).toBe(true);
    expect(steps.every(({ atUs }) => atUs <= sample.violation!.atUs)).toBe(true);
  });
});

describe("changes of state", () => {
  const state = (n: number, changed: object, first = false) => ({
    n,
    node: "n1",
    first,
    changed: changed as Record<string, unknown>,
  });

  it("link to the event that set the previous value, even across a restart", () => {
    const all = stateChanges([
      state(1, { vote: null, term: 1 }, true),
      state(5, { vote: "n2" }),
      state(9, { term: 1 }, true),
      state(12, { vote: "n3" }),
    ]);
    expect(all.get(5)).toMatchObject([{ field: "vote", before: null, after: "n2", setAt: 1, lost: false }]);
    expect(all.get(9)).toMatchObject([{ field: "vote", before: "n2", after: undefined, setAt: 5, lost: true }]);
    expect(all.get(12)).toMatchObject([{ field: "vote", before: undefined, after: "n3", setAt: 9 }]);
  });

  it("leave out what the correct code loses too, if anything else is lost", () => {
    const wrong = [
      state(1, { vote: null, role: "follower" }, true),
      state(5, { vote: "n2", role: "leader" }),
      state(9, { vote: null, role: "follower" }, true),
    ];
    const right = [wrong[0]!, wrong[1]!, state(9, { vote: "n2", role: "follower" }, true)];
    expect(
      stateChanges(wrong, right)
        .get(9)!
        .map(({ field }) => field),
    ).toEqual(["vote"]);
    expect(
      stateChanges(wrong)
        .get(9)!
        .map(({ field }) => field),
    ).toEqual(["vote", "role"]);
  });

  it("show only the differing parts of large values", () => {
    const accounts = Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`a${i}`, 100]));
    const change = {
      node: "n1",
      field: "accounts",
      before: accounts,
      after: { ...accounts, a7: 99 },
      n: 2,
      setAt: 1,
      lost: false,
    };
    expect(describeChange(change)).toBe("accounts.a7 100 -> 99");
    const log = (last: number) => `${"one entry after another ".repeat(5)}up to ${last} and ${"so on ".repeat(9)}`;
    expect(describeChange({ ...change, before: log(18), after: log(19) })).toMatch(
      /^accounts ~.* up to 18 and .*~ -> ~.* up to 19 and .*~$/,
    );
    const [before, after] = [1, 2].map((mark) => `follows in epoch 1 of the partition, log end 4, high watermark ${mark}`);
    expect(describeChange({ ...change, field: "orders", before, after })).toBe("orders high watermark 1 -> high watermark 2");
  });
});
