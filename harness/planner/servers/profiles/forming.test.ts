import { expect, test } from "vitest";
import { Chance } from "../../common/chance.ts";
import type { Draft } from "./draft.ts";
import { forming } from "./forming.ts";

/** The cluster forms within 80 µs. */
function crashesOf(turn: number): { nodes: string[]; atUs: unknown }[] {
  const crashes: ReturnType<typeof crashesOf> = [];
  const chance = new Chance("test", turn);
  const draft = {
    turn,
    chance,
    app: { formingUs: 80, roles: [["a", "b", "c"]] },
    share: (min: number, max: number) => chance.between(min, max),
    inTurn: (choices: unknown[]) => choices[turn % choices.length],
    quickCrash: (nodes: string[]) => nodes,
    add: (nodes: string[], atUs: unknown) => crashes.push({ nodes, atUs }),
  } as unknown as Draft;
  forming(draft);
  return crashes;
}

test("within twelve runs, all servers crash at once in each quarter of the time in which the cluster forms", () => {
  const crashes = Array.from({ length: 12 }, (_, turn) => crashesOf(turn)).flat();
  const quarters = crashes.filter(({ nodes }) => nodes.length === 3).map(({ atUs }) => Math.floor(Number(atUs) / 20));
  expect(quarters.sort()).toEqual([0, 1, 2, 3]);
});
