/**
 * Generates lists of faults for the tests of the simulator's guarantees. The faults of one list share a few moments and mostly one
 * target, because a guarantee is most likely to break where two faults begin in the same event.
 */

import * as fc from "fast-check";
import { stringify } from "yaml";
import { faults } from "../../../faults/index.ts";
import { prepare } from "../../../run/prepare.ts";
import { runTraced } from "../../../run/simulate.ts";
import { type Catalogue, loadScenario } from "../../../scenario/index.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";

/** A fault item without its target and its times. Its first key is the fault's word, with the value `target`. */
export type Template = Readonly<Record<string, unknown>>;

/** Stands for the node that the generator chooses. */
export const target = "(target)";

export const ofLinks: readonly Template[] = [
  { partition: target },
  { partition: target, direction: "in" },
  { partition: target, direction: "out" },
  { hold: target, direction: "in" },
  { hold: target, direction: "out" },
  { loss: target, share: "60%" },
  { "slow-link": target, extra: "150ms" },
  { "slow-lane": target, share: "40%", extra: "200ms" },
  { bandwidth: target },
  { bias: target },
  { swizzle: "all" },
];

export const ofNodes: readonly Template[] = [
  { pause: target },
  { slow: target, extra: "15ms" },
  { "clock-jump": target },
  { "clock-drift": target },
  { "clock-offset": target },
  { "clock-freeze": target },
];

export const ofConnections: readonly Template[] = [{ disconnect: target }, { disconnect: target, heard: "one" }];

export const ofProcesses: readonly Template[] = [
  { kill: target },
  { kill: target, between: "sends" },
  { terminate: target },
  { "power-cut": target },
  { "power-cut": target, between: "persists" },
];

/** The words of the faults that no template has. */
export function wordsMissingFrom(templates: readonly Template[]): string[] {
  return faults.map(({ word }) => word).filter((word) => !templates.some((template) => word in template));
}

function moments(nodes: readonly string[], words: readonly string[]): fc.Arbitrary<object> {
  const aimed = fc
    .record({
      place: fc.constantFrom("before", "before", "after"),
      word: fc.constantFrom("receive", "receive", ...words),
      by: nodeOf(nodes),
      nth: fc.integer({ min: 1, max: 40 }),
    })
    .map(({ place, word, by, nth }) => ({ [place]: { [word]: "any", by, nth } }));
  const timed = fc.integer({ min: 0, max: 1_500 }).map((ms) => ({ at: `${ms}ms` }));
  const repeated = fc.constant({ every: "100ms..700ms" });
  return fc.oneof({ arbitrary: aimed, weight: 4 }, { arbitrary: timed, weight: 2 }, { arbitrary: repeated, weight: 1 });
}

const nodeOf = (nodes: readonly string[]): fc.Arbitrary<string> => fc.constantFrom(nodes[0]!, nodes[0]!, ...nodes);

/** `words`: the kinds of moment besides a receipt. Every list has pauses, which is where a node's events pile up. */
export function faultLists(
  templates: readonly Template[],
  nodes: readonly string[],
  words: readonly string[],
  lengthsMs: readonly number[] = [1, 30, 150, 400, 900, 4_000],
): fc.Arbitrary<object[]> {
  const one = fc.record({
    template: fc.oneof({ arbitrary: fc.constantFrom(...templates), weight: 2 }, fc.constant<Template>({ pause: target })),
    node: nodeOf(nodes),
    moment: fc.nat(3),
    forMs: fc.constantFrom(...lengthsMs),
  });
  const pool = fc.array(moments(nodes, words), { minLength: 4, maxLength: 4 });
  return fc.tuple(pool, fc.array(one, { minLength: 1, maxLength: 9, size: "max" })).map(([when, items]) =>
    items.map(({ template, node, moment, forMs }) => {
      const [word] = Object.keys(template) as [string];
      const lasts = faults.find((fault) => fault.word === word)!.lasts !== "moment";
      const aim = template[word] === target && { [word]: node };
      return { ...template, ...aim, ...when[moment], ...(lasts && { for: `${forMs}ms` }) };
    }),
  );
}

export type TracedRun = ReturnType<typeof runTraced>;

/** Runs the scenario `keys` with each generated list and a generated seed. The run must be valid, and `check` must not throw. `examples` run first, with seed 1. */
export async function assertForAll(
  catalogue: Catalogue,
  file: string,
  keys: object,
  lists: fc.Arbitrary<object[]>,
  numRuns: number,
  check: (run: TracedRun) => void,
  examples: object[][] = [],
): Promise<void> {
  const property = fc.asyncProperty(lists, fc.integer({ min: 1, max: 1_000 }), async (list, seed) => {
    const text = stringify({ ...keys, strategy: "random", faults: list }, { aliasDuplicateObjects: false });
    const prepared = prepare(loadScenario(text, file, catalogue), catalogue);
    const run = await inMacrotask(() => runTraced(prepared, seed, { sites: false }));
    if (run.verdict !== "valid") throw new Error(`${run.verdict}: ${run.violation?.sentence}\n${text}`);
    check(run);
  });
  const times = process.env["SEEDQUAKE_ALL"] === undefined ? 1 : 20;
  await fc.assert(property, {
    seed: 1,
    unbiased: true,
    numRuns: numRuns * times,
    examples: examples.map((list): [object[], number] => [list, 1]),
  });
}
