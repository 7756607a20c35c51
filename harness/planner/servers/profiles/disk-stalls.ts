/** Syncs that stall from a step on disk on, and a crash before they end. Other threads work on meanwhile, and may rely on those syncs. */

import { atStep, type Draft } from "./draft.ts";
import { crashCount, maxDowntimeUs } from "./random-crashes.ts";

export function diskStalls(draft: Draft): void {
  const { chance, app } = draft;
  draft.multiplyOperations(2);
  const stalls = draft.items(({ stallsSyncs }) => stallsSyncs);
  const rounds = Math.ceil(crashCount(draft) / 2);
  const periodUs = Math.floor(draft.plan.healAtUs / rounds);
  for (let i = 0; i < rounds; i++) {
    const victim = chance.pick(app.writers);
    const fromUs = i * periodUs + Math.floor(periodUs / 3);
    const forUs = Math.ceil(periodUs / 2);
    draft.add(draft.aim(victim, stalls), atStep(victim, fromUs), forUs);
    draft.add(draft.quickCrash([victim]), fromUs + forUs, chance.between(1, maxDowntimeUs));
  }
}
