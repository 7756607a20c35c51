/** Strategies go by what a fault does and never by its name: a new fault is searched like those that do the same. */

import { describe, expect, it } from "vitest";
import { z } from "zod";
import { protocols } from "../../../protocols/index.ts";
import type { Fault, PlannedFault } from "../../faults/fault.ts";
import { faults } from "../../faults/index.ts";
import { nodeFault, onEach } from "../../faults/node-fault.ts";
import { prepare } from "../../run/prepare.ts";
import { type Catalogue, loadScenario, strategyNames, usualStrategy } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

const plans = 8;

const scenario = (items: readonly string[]): string => `
protocol: raft
nodes: 3
clients: 2
workload: { key-value: { operations: 8, within: 2s, keys: 2 } }
network: { latency: { heavy-tail: { min: 1ms, median: 4ms, max: 100ms } }, duplicate: 2% }
faults:
${items.map((item) => `  - { ${item} }\n`).join("")}`;

function plansOf(items: readonly string[], strategy: (typeof strategyNames)[number], registered: readonly Fault[]) {
  const catalogue: Catalogue = { protocols, workloads, faults: registered };
  const prepared = prepare({ ...loadScenario(scenario(items), "kin.yaml", catalogue), strategy }, catalogue);
  return Array.from({ length: plans }, (_, i) => prepared.plan(i + 1));
}

/** The same fault under another word. */
function renamed(fault: Fault, word: string): Fault {
  const { [fault.word]: aim, ...options } = (fault.schema as z.ZodObject).shape;
  const back = ({ [word]: value, ...rest }: Record<string, unknown>): unknown => ({ [fault.word]: value, ...rest });
  const forth = ({ [fault.word]: value, ...rest }: Record<string, unknown>): unknown => ({ [word]: value, ...rest });
  return {
    ...fault,
    word,
    schema: z.strictObject({ [word]: aim!, ...options }),
    check: (item, cluster) => fault.check(back(item as Record<string, unknown>), cluster),
    draw: (item, cluster) => fault.draw(back(item as Record<string, unknown>), cluster),
    explicit: (params) => forth(fault.explicit(params) as Record<string, unknown>),
    ...(fault.usualForUs && { usualForUs: (item) => fault.usualForUs!(back(item as Record<string, unknown>)) }),
  };
}

/** One after the other, so that each has its turn in a plan of its own. */
const usual: Readonly<Record<string, string>> = {
  crash: "crash: any, every: 200ms..600ms, for: 5ms..50ms",
  hold: "hold: any, every: 300ms..600ms, for: 50ms..200ms",
  partition: "partition: any, every: 400ms..800ms, for: 50ms..300ms",
  pause: "pause: any, every: 400ms..800ms, for: 50ms..300ms",
  jam: "jam: any, every: 400ms..800ms, for: 50ms..300ms",
  "clock-drift": "clock-drift: any, every: 500ms..700ms, for: 200ms..400ms",
  "crash-loop": "crash-loop: any, every: 500ms..700ms",
  loss: "loss: any, every: 500ms..700ms, for: 200ms..400ms",
};

describe.each(strategyNames)("%s", (strategy) => {
  it("makes the same plans of a fault under another name", () => {
    const words = Object.keys(usual);
    const items = words.map((word) => `name: some-${word}, ${usual[word]}`);
    const copies = faults.flatMap((fault) => [fault, ...(fault.word in usual ? [renamed(fault, `x-${fault.word}`)] : [])]);
    // Strategies add faults of their own, such as one message that is late: those keep their names.
    const own = ({ id, fault }: PlannedFault): string => (/^(some|point|deviation)/.test(id) ? fault.replace(/^x-/, "") : fault);
    const copied = plansOf(
      items.map((item, i) => item.replace(`${words[i]}: any`, `x-${words[i]}: any`)),
      strategy,
      copies,
    ).map((plan) => ({ ...plan, faults: plan.faults.map((fault) => ({ ...fault, fault: own(fault) })) }));
    expect(copied).toEqual(plansOf(items, strategy, copies));
  });
});

describe("a new fault", () => {
  /** All that it takes: a file with this, and a line in the list of faults. */
  const deaf = nodeFault({
    word: "deaf",
    doc: "A node receives nothing for a while.",
    effect: "a message to the node was lost",
    traits: { isolatesNode: true },
    whose: "who receives nothing",
    begin(world, id, nodes) {
      const links = (to: string) => world.servers.filter((from) => from !== to).map((from) => ({ from, to }));
      return onEach(
        nodes,
        (node) => links(node).forEach((link) => void world.cut(id, link)),
        (node) => links(node).forEach((link) => void world.uncut(id, link)),
      );
    },
  }) as Fault;

  const begins = (fault: Fault): { readonly atMoments: number; readonly targets: number; readonly all: number } => {
    const registered = [...faults.filter(({ word }) => word !== fault.word), fault];
    const item = `name: it, ${fault.word}: any, every: 300ms..1s, for: 50ms..300ms`;
    const planned = plansOf([item], usualStrategy, registered).flatMap((plan) =>
      plan.faults.filter(({ id }) => id.startsWith("it.")),
    );
    return {
      atMoments: planned.filter(({ moment }) => moment !== undefined).length,
      targets: new Set(planned.map(({ params }) => JSON.stringify(params))).size,
      all: planned.length,
    };
  };

  it("comes more often than drawn, at other targets, and at named moments as well as at times, like a partition", () => {
    for (const fault of [deaf, faults.find(({ word }) => word === "partition")!]) {
      const { atMoments, targets, all } = begins(fault);
      // Half as often is what the item alone would generate.
      expect(all).toBeGreaterThan(plans * 4);
      expect(targets).toBe(3);
      expect(atMoments).toBeGreaterThan(all / 10);
      expect(atMoments).toBeLessThan(all / 2);
    }
  });

  it("stays at its times when it does not say what it does", () => {
    const { traits: _, ...silent } = deaf;
    expect(begins(silent).atMoments).toBe(0);
  });
});
