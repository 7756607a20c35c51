/** Plans the runs of Linux servers: each seed gets one of the profiles that apply to the app. */

import { isCrash } from "../../faults/fault.ts";
import type { DisruptionPlan, Plan, ProfileName } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext, Transform } from "../common/context.ts";
import { mixFaults } from "../index.ts";
import { avoidIdleSpares } from "../strategies/membership/idle-spares.ts";
import { shutDownRemoved } from "../strategies/membership/shut-down.ts";
import { allowsQuietPhase, isQuietSeed } from "../strategies/quiet-phase.ts";
import { isLoadOpen, varyOperations } from "./operations.ts";
import { planPages } from "./pages.ts";
import { type AppFacts, factsOf } from "./profiles/app-facts.ts";
import { disruptionRuns, makeUpOf } from "./profiles/disruptions.ts";
import { Draft } from "./profiles/draft.ts";
import { profileNames, profiles } from "./profiles/index.ts";
import { repeatInterval, repeatOf } from "./profiles/repeats.ts";
import { type Share, scheduleOf } from "./profiles/schedule.ts";
import { turnOf } from "./rotation.ts";
import { spreadOverRollout } from "./slow-rollouts.ts";

/** How many plans of each profile are built to estimate its work. */
const sampledPlans = 4;
/** So many runs of `forming` come early, if the rotation has them. Each delays the runs with the workload. */
const earlyFormingRuns = 2;
const standard = "disruptions";
const quiet = "quiet";

type Schedule = ReturnType<typeof scheduleOf<ProfileName>>;

/**
 * `only`: the profile of every run. If it does not apply, the others are used, and the campaign is inconclusive. `generate` gives the
 * plan that the scenario generates for a seed.
 */
export function planByProfiles(context: PlanContext, generate: (seed: number) => Plan, only?: ProfileName): Transform {
  let app: AppFacts | undefined;
  let timed: AppFacts | undefined;
  let schedule: Schedule | undefined;
  return (plan, chance, seed) => {
    app ??= factsOf(context);
    const runs = (only ?? standard) === standard && applies(standard, app) ? disruptionRuns(context, app) : [];
    const standardRuns = runs.length;
    const isOwnSeed = (seed >= 1 && seed <= standardRuns) || makeUpOf(runs, seed) !== undefined;
    const isStandard = standardRuns > 0 && (only === standard || isOwnSeed);
    if (!isStandard) {
      timed ??= { ...app, replication: context.timedReplication?.(standardRuns > 0) ?? app.replication };
      schedule ??= scheduleFor(context, timed, generate, runs, only);
    }
    const { name: scheduled, turn } = isStandard ? turnOf([standard], seed) : schedule!(seed);
    const isQuiet = only === undefined && scheduled !== standard && applies(quiet, app) && isQuietSeed(context, seed);
    const name = isQuiet && allowsQuietPhase(context, plan) ? quiet : scheduled;
    const draft = new Draft(context, isStandard ? app : timed!, plan, { chance, seed, turn });
    profiles[name]!.build(draft);
    const built = avoidIdleSpares(context, spreadOverRollout(context, draft.finish()), chance);
    const skips = context.scenario.services !== undefined && { skipsStarts: true as const };
    // The strategy behind `listed` has already decided whether removed servers are shut down.
    return { ...(name === "listed" ? built : shutDownRemoved(built, chance)), ...skips, profile: name };
  };
}

/** The usual strategy of Node.js apps and programs. The reactive search needs only messages and responses, so they can have it too. */
export function planApps(context: PlanContext, generate: (seed: number) => Plan, profile?: ProfileName): Transform {
  if (profile === "reactive" && applies(profile, factsOf(context))) return planByProfiles(context, generate, profile);
  const mix = planPages(context) ?? mixFaults(context);
  if (context.usesTcp !== true || !isLoadOpen(context)) return mix;
  return (plan, chance, seed) => mix(varyOperations(context, plan, new Chance("load", seed)), chance, seed);
}

/** Whether this profile can plan the runs of the scenario. */
export function applies(name: ProfileName, { meets }: AppFacts): boolean {
  return profiles[name]!.needs.every((need) => meets[need]);
}

/** The weights divide the work, so a profile with costly runs gets fewer seeds. Work is counted and not timed, which is the same everywhere. */
function scheduleFor(
  context: PlanContext,
  app: AppFacts,
  generate: (seed: number) => Plan,
  runs: DisruptionPlan["runs"],
  only?: ProfileName,
): Schedule {
  const names = profileNames.filter((name) => profiles[name]!.weight > 0 && applies(name, app));
  if (only !== undefined && only !== standard && applies(only, app)) return (seed) => turnOf([only], seed);
  if (names.length === 1 && runs.length === 0) return (seed) => turnOf(names, seed);
  const shareOf = (name: ProfileName): Share => ({
    rate: weightOf(name, context, app) / workOf(name, context, app, generate),
    enoughRuns: profiles[name]!.enoughRuns?.(app) ?? Number.POSITIVE_INFINITY,
  });
  const shares = new Map(names.map((name) => [name, shareOf(name)]));
  const search = scheduleOf(shares, (rotation) => withFirstRuns(rotation, app));
  const weights = names.reduce((sum, name) => sum + weightOf(name, context, app), 0);
  const rates = [...shares.values()].reduce((sum, { rate }) => sum + rate, 0);
  const interval = repeatInterval(runs, app.costs, weights / rates);
  return (seed) => {
    const { isRepeat, earlier } = repeatOf(seed, runs.length, interval);
    return isRepeat ? { name: standard, turn: earlier } : search(seed - earlier);
  };
}

/** Moves the runs that even a short search should have to the front. */
export function withFirstRuns(rotation: readonly ProfileName[], app: Pick<AppFacts, "replication">): ProfileName[] {
  // Its first run has the workload, and the first three have an outage that is long enough for a failover, and a crash.
  // A recreation comes before those two, since its runs are costly, and so have few seeds.
  const workload = rotation.findIndex((name) => name !== "forming");
  const outage = app.replication?.failoverUs === undefined ? "long-outage" : "reactive";
  const crash = rotation.includes("disk-crashes") ? "disk-crashes" : "random-crashes";
  const firsts = [...new Set([workload, ...["recreations", outage, crash].map((name) => rotation.indexOf(name))])].filter(
    (index) => index >= 0,
  );
  const formings = rotation.flatMap((name, index) => (name === "forming" ? index : []));
  firsts.push(...formings.slice(0, earlyFormingRuns));
  return [...firsts.map((index) => rotation[index]!), ...rotation.filter((_, index) => !firsts.includes(index))];
}

function weightOf(name: ProfileName, { needsOverlap }: PlanContext, { replication }: AppFacts): number {
  const { weight, weightWithTransactions = weight, weightWithoutCopies } = profiles[name]!;
  if (weightWithoutCopies !== undefined && replication?.isReplicated === false) return weightWithoutCopies;
  return needsOverlap === true ? weightWithTransactions : weight;
}

/** The mean work of a profile's runs, in µs. */
function workOf(name: ProfileName, context: PlanContext, app: AppFacts, generate: (seed: number) => Plan): number {
  const { bootUs, idleUs, operationUs, restartUs, runUs } = app.costs;
  let sumUs = 0;
  for (let turn = 0; turn < sampledPlans; turn++) {
    const draft = new Draft(context, app, generate(turn + 1), { chance: new Chance("work", turn), seed: turn + 1, turn });
    profiles[name]!.build(draft);
    const { operations, faults, healAtUs, start } = draft.finish();
    const restarts = faults.flatMap(({ fault, params }) =>
      isCrash(context.traits(fault)) || context.traits(fault).recreatesNode ? [params["nodes"]].flat() : [],
    ).length;
    const workUs = bootUs + operations.length * operationUs + (healAtUs * idleUs) / 1_000_000 + restarts * restartUs;
    // A run without the workload counts as a whole one. Otherwise most seeds would go to it wherever the workload is costly.
    sumUs += draft.workUs ?? (start === "forming" ? Math.max(workUs, runUs) : workUs);
  }
  return Math.max(1, sumUs / sampledPlans);
}
