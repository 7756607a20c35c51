/** A few kinds of fault at random times. Real servers need seconds to recover, so with all kinds at once they would do little but start. */

import { varyOperations } from "../operations.ts";
import type { Draft } from "./draft.ts";

/** How many kinds of fault a run takes in turn, before one random item is added. */
const kindsPerRun = 3;

export function mixed(draft: Draft): void {
  const { chance, app, context, turn } = draft;
  draft.plan = varyOperations(context, draft.plan, chance);
  const words = [...new Set(app.items.map(({ fault }) => fault))];
  const chosen = new Set([chance.pick(app.items)]);
  // Similar kinds are neighbours in the list, so a run takes distant ones.
  const stride = Math.ceil(words.length / kindsPerRun);
  for (let i = turn % stride; i < words.length; i += stride)
    chosen.add(chance.pick(app.items.filter(({ fault }) => fault === words[i])));
  for (const item of chosen) draft.repeat(item);
}
