import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkPpm, checkUs, generateUs, shrinkAmount } from "./amount.ts";
import { clockDrift } from "./clock-drift.ts";
import { clockOffset } from "./clock-offset.ts";
import { generateUsualShift } from "./clock-shift.ts";
import type { Cluster } from "./fault.ts";
import { loss } from "./loss.ts";

const cluster: Cluster = {
  servers: ["n1", "n2", "n3"].map((id) => ({ id, role: "server" })),
  clients: ["c1"],
  selectors: ["leader"],
};

describe("ranges", () => {
  test("draw both their ends and what is between", () => {
    const generated = new Set(fc.sample(generateUs("-1us..1us"), { numRuns: 100, seed: 1 }));
    expect([...generated].sort()).toEqual([-1, 0, 1]);
  });

  test("are rejected when reversed, with a suggestion", () => {
    expect(checkUs("3s..1s", "extra")[0]?.message).toBe("the range 3s..1s is reversed; did you mean 1s..3s?");
    expect(checkPpm("50%..5%", "share", [0, 1_000_000])[0]?.message).toBe("the range 50%..5% is reversed; did you mean 5%..50%?");
    expect(checkUs("1s..3s", "extra")).toEqual([]);
  });

  test("a clock cannot stand still", () => {
    expect(clockDrift.check({ "clock-drift": "any", by: "-100%" }, cluster)[0]?.message).toBe(
      "-100% is out of range; expected a value within -90%..900%",
    );
  });
});

describe("smaller amounts for the shrinker", () => {
  test("are round, about half the size, and stop at the minimum", () => {
    const steps: number[] = [];
    for (let now = 812_345; ;) {
      const [next] = shrinkAmount(now, 1_000);
      if (next === undefined) break;
      steps.push(next);
      now = next;
    }
    expect(steps).toEqual([400_000, 200_000, 100_000, 50_000, 20_000, 10_000, 5_000, 2_000, 1_000]);
  });

  test("keep their sign", () => {
    expect(shrinkAmount(-812_345, 1_000)).toEqual([-400_000]);
    expect(shrinkAmount(-1_000, 1_000)).toEqual([]);
  });
});

describe("clocks", () => {
  test("each node draws its own amount, because clocks with equal errors would agree", () => {
    const [skew] = fc.sample(clockOffset.draw({ "clock-offset": "all" }, cluster), { numRuns: 1, seed: 1, unbiased: true });
    const amounts = Object.values((skew as { each: Record<string, number> }).each);
    expect(amounts).toHaveLength(3);
    expect(new Set(amounts).size).toBe(3);
  });

  test("are off by milliseconds as often as by minutes by default, ahead as often as behind", () => {
    const generated = fc.sample(generateUsualShift(), { numRuns: 4_000, seed: 1, unbiased: true });
    const share = (holds: (us: number) => boolean): number => generated.filter(holds).length / generated.length;
    expect(share((us) => us > 0)).toBeCloseTo(0.5, 1);
    expect(share((us) => Math.abs(us) < 3_000_000)).toBeCloseTo(5 / 11, 1);
    expect(Math.max(...generated.map(Math.abs))).toBeLessThanOrEqual(3_600_000_000);
  });

  test("amounts can be written out by node, and are checked one by one", () => {
    const item = { "clock-offset": { n1: "100ms", n2: "-1s..1s" } };
    expect(clockOffset.check(item, cluster)).toEqual([]);
    for (const skew of fc.sample(clockOffset.draw(item, cluster), { numRuns: 20, seed: 1 })) {
      expect(skew).toMatchObject({ each: { n1: 100_000 } });
    }
    expect(clockOffset.check({ "clock-offset": { n1: "1s..-1s", n7: "1s" }, by: "1s" }, cluster)).toEqual([
      {
        path: ["clock-offset"],
        code: "unknown-name",
        message: 'there is no node "n7" in this cluster; expected one of n1, n2, n3, c1',
      },
      {
        path: ["by"],
        code: "either-or",
        message: '"by" applies only to a target, and here each node has its own amount; remove one of the two',
      },
      { path: ["clock-offset", "n1"], code: "wrong-range", message: "the range 1s..-1s is reversed; did you mean -1s..1s?" },
    ]);
  });
});

describe("links of a target", () => {
  test("are all of its links, the clients' too unless they are kept", () => {
    expect(loss.explicit({ nodes: ["n1"], direction: "out", clients: false, ppm: 200_000 })).toEqual({
      loss: "n1",
      direction: "out",
      clients: "keep",
      share: "20%",
    });
  });

  test("options for a target are rejected with explicit links", () => {
    expect(loss.check({ loss: "n1 -> n2", direction: "in" }, cluster)).toEqual([
      {
        path: ["direction"],
        code: "does-not-go-together",
        message: '"direction" applies only to a target, not to a list of links; remove it',
      },
    ]);
  });
});
