/** A fault while nothing is written, a wait, and further operations. See strategies/quiet-phase.ts. */

import { measureIdleScale } from "../../common/idle-scale.ts";
import { addQuietPhase, allowsQuietPhase } from "../../strategies/quiet-phase.ts";
import type { Draft } from "./draft.ts";

export function quiet(draft: Draft): void {
  const { context, plan, chance } = draft;
  if (allowsQuietPhase(context, plan)) draft.plan = addQuietPhase(context, plan, measureIdleScale(context), chance);
}
