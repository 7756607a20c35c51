/** Plans the runs of Linux servers: each seed gets one of the profiles that apply to the app. */

import { profileNames, profiles } from "../../scenario/plan/profiles.ts";
import type { ProfileName } from "../../worlds/scenario.ts";
import { avoidIdleSpares } from "../strategies/membership/idle-spares.ts";
import { shutDownRemoved } from "../strategies/membership/shut-down.ts";
import type { Site, Transform } from "../strategies/strategy.ts";
import { type AppFacts, factsOf } from "./app-facts.ts";
import { Draft, type ProfileBuilder } from "./draft.ts";
import { busy } from "./profiles/busy.ts";
import { damagedFiles } from "./profiles/damaged-files.ts";
import { diskCrashes } from "./profiles/disk-crashes.ts";
import { diskErrors } from "./profiles/disk-errors.ts";
import { diskStalls } from "./profiles/disk-stalls.ts";
import { failovers } from "./profiles/failovers.ts";
import { listed } from "./profiles/listed.ts";
import { longOutage } from "./profiles/long-outage.ts";
import { membership } from "./profiles/membership.ts";
import { mixed } from "./profiles/mixed.ts";
import { randomCrashes } from "./profiles/random-crashes.ts";
import { recovery } from "./profiles/recovery.ts";
import { roleCrashes } from "./profiles/role-crashes.ts";
import { rollingOutages } from "./profiles/rolling-outages.ts";
import { threadRaces } from "./profiles/thread-races.ts";
import { rotationOf, turnOf } from "./rotation.ts";

const builders: Readonly<Record<ProfileName, ProfileBuilder>> = {
  busy,
  "damaged-files": damagedFiles,
  "disk-crashes": diskCrashes,
  "disk-errors": diskErrors,
  "disk-stalls": diskStalls,
  failovers,
  listed,
  "long-outage": longOutage,
  membership,
  mixed,
  "random-crashes": randomCrashes,
  recovery,
  "role-crashes": roleCrashes,
  "rolling-outages": rollingOutages,
  "thread-races": threadRaces,
};

function weightOf(name: ProfileName, { needsOverlap }: Site): number {
  const { weight, weightWithTransactions = weight } = profiles[name];
  return needsOverlap === true ? weightWithTransactions : weight;
}

/** `only`: the profile of every run. If it does not apply, the others are used, and the campaign is inconclusive. */
export function planByProfiles(site: Site, only?: ProfileName): Transform {
  let app: AppFacts | undefined;
  return (plan, chance, seed) => {
    app ??= factsOf(site);
    const { meets } = app;
    const applicable = profileNames.filter((name) => profiles[name].needs.every((need) => meets[need]));
    const names = only !== undefined && applicable.includes(only) ? [only] : applicable;
    const { name, turn } = turnOf(rotationOf(new Map(names.map((one) => [one, weightOf(one, site)]))), seed);
    const draft = new Draft(site, app, plan, { chance, seed, turn });
    builders[name](draft);
    const built = avoidIdleSpares(site, draft.finish(), chance);
    // The strategy behind `listed` has already decided whether removed servers are shut down.
    return { ...(name === "listed" ? built : shutDownRemoved(built, chance)), profile: name };
  };
}
