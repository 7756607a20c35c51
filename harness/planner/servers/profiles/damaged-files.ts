/** Repeated damage to one server. It shows only when the server reads the file, and then perhaps only after an election. */

import { type Draft, isCutOrCrash } from "./draft.ts";

export function damagedFiles(draft: Draft): void {
  const { chance, app } = draft;
  // Damage to more servers than the cluster tolerates would be left out.
  const nodes = [chance.pick(app.roles[0]!)];
  const item = draft.inTurn(draft.items(({ destroysState }) => destroysState));
  // Early damage leaves time for its consequences.
  const lastPercent = chance.pick([25, 80]);
  for (let left = chance.between(3, 6); left > 0; left--)
    draft.add({ item, params: { ...draft.strike(item).params, nodes } }, draft.share(5, lastPercent));
  for (const outage of chance.some(draft.items(isCutOrCrash), chance.between(1, 2))) draft.repeat(outage);
}
