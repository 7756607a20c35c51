/** Many quick crashes at the steps on disk. The window between two steps lasts microseconds, so a crash at a random time misses it. */

import { atStep, type Draft } from "./draft.ts";
import { crashCount, maxDowntimeUs } from "./random-crashes.ts";

/** The rest of the run is left for the last crashes to find their steps. */
const lastPercent = 75;

export function diskCrashes(draft: Draft): void {
  const { chance, app } = draft;
  // Rare steps, such as those of a snapshot, come only after many operations, and those cost less than restarts.
  draft.multiplyOperations(chance.between(2, 4));
  const victim = chance.pick(app.writers);
  // Replicas repair what one server loses, so in some runs they crash with it.
  const nodes = chance.odds(50) ? [victim] : app.roles.find((role) => role.includes(victim))!;
  const count = Math.max(3, Math.ceil(crashCount(draft) / nodes.length));
  for (let i = 0; i < count; i++) {
    const fromUs = draft.share((lastPercent * i) / count, (lastPercent * (i + 1)) / count);
    draft.add(draft.quickCrash(nodes), atStep(victim, fromUs), chance.between(1, maxDowntimeUs));
  }
}
