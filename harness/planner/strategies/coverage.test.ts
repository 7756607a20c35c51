/** What the strategy `coverage` counts as new in a run: handlers that follow each other at a node. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import type { NodeId } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import { type Catalogue, loadScenarios, planSource } from "../../scenario/index.ts";
import { Effects } from "../../sim/contract/effects.ts";
import { workloads } from "../../workloads/index.ts";
import type { PlanContext } from "../common/context.ts";
import { featuresOf } from "./coverage.ts";

const catalogue: Catalogue = { protocols, workloads, faults };
const path = join(import.meta.dirname, "..", "..", "..", "scenarios", "raft-harsh.yaml");
const [scenario] = loadScenarios(readFileSync(path, "utf8"), "raft-harsh.yaml", catalogue);
const prepared = prepare({ ...scenario!, strategy: "random" }, catalogue);
const plan = prepared.plan(1);

/** A handler at a node. */
type Step = readonly [node: NodeId, handler: string];

/** How many features a run of these steps has that a run of those had not. */
function news(those: readonly Step[], these: readonly Step[]): number {
  const features = (steps: readonly Step[]): ReadonlySet<number> => {
    const context: PlanContext = {
      scenario: prepared.scenario,
      source: planSource(prepared.scenario, catalogue),
      traits: () => ({}),
      survivesWithout: {},
      startUpUs: () => 0,
      ignoresWallClock: false,
      orders: {},
      observeWithoutBug() {},
      counts: () => {
        throw new Error("nobody asks for a profile");
      },
      observe: (_seed, _plan, observer) => {
        const handled = { atUs: 0, kind: 0, subject: undefined };
        for (const [id, handler] of steps) observer({ id, isClient: false }, handler, new Effects(), handled);
      },
    };
    return featuresOf(context, 1, plan);
  };
  const known = features(those);
  return [...features(these)].filter((one) => !known.has(one)).length;
}

describe("what is new in a run", () => {
  const at = (node: NodeId, ...handlers: readonly string[]): readonly Step[] => handlers.map((handler) => [node, handler]);

  it("is another order of handlers at one node", () => {
    expect(news(at("n1", "start", "vote", "append"), at("n1", "start", "append", "vote"))).toBe(2);
  });

  it("is not the same order at another node of the role, or another interleaving of nodes", () => {
    const [one, other] = [at("n1", "start", "vote"), at("n2", "start", "append")];
    expect(news(one, at("n2", "start", "vote"))).toBe(0);
    expect(news([...one, ...other], [one[0]!, ...other, one[1]!])).toBe(0);
  });

  it("is a pair that occurs twice as often", () => {
    const pairs = (count: number): readonly Step[] => at("n1", ...Array.from({ length: count + 1 }, () => "tick"));
    expect([3, 4].map((count) => news(pairs(2), pairs(count)))).toEqual([0, 1]);
  });
});
