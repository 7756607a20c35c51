/** Disk errors at the steps on disk. A server that goes on after one has its data in memory, so only a later crash shows what is missing. */

import { atStep, type Draft } from "./draft.ts";
import { maxDowntimeUs } from "./random-crashes.ts";

/** About the time of one call and its immediate retry. */
const transientUs = 1_000;

export function diskErrors(draft: Draft): void {
  const { chance, app } = draft;
  draft.multiplyOperations(chance.between(1, 2));
  const victim = chance.pick(app.writers);
  const failing = draft.inTurn(["writes", "syncs"]);
  const writeErrors = draft.items(({ failsCalls }) => failsCalls === failing);
  const readErrors = draft.items(({ failsCalls }) => failsCalls === "reads");
  const rounds = chance.between(2, 5);
  const percent = 100 / rounds;
  for (let i = 0; i < rounds; i++) {
    const startUs = draft.share(i * percent, (i + 0.3) * percent);
    // Most servers stop at a lasting error, and go on after a transient one.
    const durationsUs = chance.odds(50) ? [draft.share(0, percent / 2)] : [transientUs, transientUs];
    for (const forUs of durationsUs) draft.add(draft.aim(victim, writeErrors), atStep(victim, startUs), forUs);
    const crashUs = draft.share((i + 0.8) * percent, (i + 1) * percent);
    draft.add(draft.quickCrash([victim]), crashUs, maxDowntimeUs);
    // A server reads its files mostly when it starts.
    if (chance.odds(15)) draft.add(draft.aim(victim, readErrors), crashUs, 2 * maxDowntimeUs + draft.context.startUpUs());
  }
}
