/** Many operations and no outage. A race between requests, such as an anomaly of isolation, needs many of them to overlap. */

import { latePacketsItem } from "../../../scenario/values/tolerated-kinds.ts";
import type { Draft } from "../draft.ts";

export function busy(draft: Draft): void {
  draft.multiplyOperations(draft.chance.between(3, 8));
  draft.sendInBursts();
  // A late packet keeps one transaction open while several others begin and end.
  const late = draft.app.items.find(({ id }) => id === latePacketsItem);
  if (late !== undefined) draft.add(draft.strike(late), 0);
}
