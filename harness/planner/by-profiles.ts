/** Plans the runs of Linux servers: each seed gets one of the profiles that apply to the app. */

import type { ProfileName } from "../worlds/scenario.ts";
import type { PlanContext, Transform } from "./common/context.ts";
import { rotationOf, turnOf } from "./common/rotation.ts";
import { type AppFacts, factsOf } from "./profiles/app-facts.ts";
import { Draft } from "./profiles/draft.ts";
import { profileNames, profiles } from "./profiles/index.ts";
import { avoidIdleSpares } from "./strategies/membership/idle-spares.ts";
import { shutDownRemoved } from "./strategies/membership/shut-down.ts";

function weightOf(name: ProfileName, { needsOverlap }: PlanContext): number {
  const { weight, weightWithTransactions = weight } = profiles[name]!;
  return needsOverlap === true ? weightWithTransactions : weight;
}

/** `only`: the profile of every run. If it does not apply, the others are used, and the campaign is inconclusive. */
export function planByProfiles(context: PlanContext, only?: ProfileName): Transform {
  let app: AppFacts | undefined;
  return (plan, chance, seed) => {
    app ??= factsOf(context);
    const { meets } = app;
    const applicable = profileNames.filter((name) => profiles[name]!.needs.every((need) => meets[need]));
    const names = only !== undefined && applicable.includes(only) ? [only] : applicable;
    const { name, turn } = turnOf(rotationOf(new Map(names.map((one) => [one, weightOf(one, context)]))), seed);
    const draft = new Draft(context, app, plan, { chance, seed, turn });
    profiles[name]!.build(draft);
    const built = avoidIdleSpares(context, draft.finish(), chance);
    // The strategy behind `listed` has already decided whether removed servers are shut down.
    return { ...(name === "listed" ? built : shutDownRemoved(built, chance)), profile: name };
  };
}
