/** The scenario has chosen its faults itself, so they keep their targets and durations. */

import { keepFewItems } from "../../strategies/few-items.ts";
import { groupFaults } from "../../strategies/groups.ts";
import { mixture } from "../../strategies/mixture.ts";
import type { Draft } from "../draft.ts";
import { varyOperations } from "../operations.ts";

export function listed(draft: Draft): void {
  const { site, chance, seed } = draft;
  const varied = varyOperations(site, draft.plan, chance);
  draft.plan = mixture(site)(keepFewItems(varied, groupFaults(site, varied).groups, chance), chance, seed);
}
