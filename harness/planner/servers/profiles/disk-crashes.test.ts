import { expect, test } from "vitest";
import type { PlannedMoment } from "../../../faults/fault.ts";
import { Chance } from "../../common/chance.ts";
import { diskCrashes } from "./disk-crashes.ts";
import type { Draft } from "./draft.ts";

interface Added {
  readonly word: string;
  readonly nodes: string[];
  readonly when: number | PlannedMoment;
}

/** Only the server a writes. `stoppable`: the servers that may get SIGTERM. */
function faultsOf(turn: number, stoppable: string[]): Added[] {
  const added: Added[] = [];
  const chance = new Chance("test", turn);
  const targets = { terminate: { nodes: stoppable } };
  const draft = {
    turn,
    chance,
    plan: { healAtUs: 1_000_000 },
    context: { startUpUs: () => 0 },
    app: { writers: ["a"], roles: [["a"], ["b"]], items: [{ fault: "terminate" }], targets },
    multiplyOperations: () => {},
    share: (min: number, max: number) => chance.between(Math.ceil(10_000 * min), Math.ceil(10_000 * max)),
    inTurn: (choices: unknown[]) => choices[turn % choices.length],
    strike: () => ({ params: { nodes: ["b"] } }),
    quickCrash: (nodes: string[]) => ({ item: { fault: "kill" }, params: { nodes } }),
    add: ({ item, params }: { item: { fault: string }; params: Added }, when: Added["when"]) =>
      added.push({ word: item.fault, nodes: params.nodes, when }),
  } as unknown as Draft;
  diskCrashes(draft);
  return added;
}

const faultsOfRuns = (count: number, stoppable: string[]): Added[] =>
  Array.from({ length: count }, (_, turn) => faultsOf(turn, stoppable)).flat();

test("32 runs crash at each of the first 16 steps", () => {
  const numbers = faultsOfRuns(32, []).flatMap(({ when }) => (typeof when === "object" && !when.name ? when.nth : []));
  expect(numbers).toEqual(Array.from({ length: 16 }, (_, i) => i + 1));
});

test("the server whose steps are awaited also shuts down, unless it may not get SIGTERM", () => {
  const stopped = (stoppable: string[]) =>
    faultsOfRuns(4, stoppable).flatMap(({ word, nodes }) => (word === "terminate" ? nodes : []));
  expect(new Set(stopped(["a", "b"]))).toEqual(new Set(["a"]));
  expect(stopped(["b"])).toEqual([]);
});
