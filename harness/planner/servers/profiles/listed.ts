/** The scenario has chosen its faults itself, so they keep their targets and durations. */

import { groupFaults } from "../../common/groups.ts";
import { keepFewItems } from "../../strategies/few-items.ts";
import { mixture } from "../../strategies/mixture.ts";
import { varyOperations } from "../operations.ts";
import type { Draft } from "./draft.ts";

export function listed(draft: Draft): void {
  const { context, chance, seed } = draft;
  const varied = varyOperations(context, draft.plan, chance);
  draft.plan = mixture(context)(keepFewItems(varied, groupFaults(context, varied).groups, chance), chance, seed);
}
