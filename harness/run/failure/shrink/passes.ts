/**
 * The order of the steps of shrinking: large cuts first, then single parts, then other ways to fail, then times and final requests. At the end,
 * every part is shown to be needed.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import { fewerServers, removeClients, removeServers, withOneClient } from "./cluster.ts";
import { withAdoptedRequests } from "./final-requests.ts";
import { hasFailingJob, keepFailingJob } from "./jobs.ts";
import { leap } from "./leaps.ts";
import {
  endEarlier,
  type List,
  reduceList,
  removeChunks,
  removeIrrelevantParts,
  removePairs,
  removeSingleParts,
} from "./lists.ts";
import { removeNoise, replaceNoiseWithFaults, withoutNoise } from "./noise.ts";
import { aimAtMoments, cutLargeParts, hasSlowReplicas } from "./replicas.ts";
import { type Candidate, partsOf, requestsOf, type Search, type ShrinkCheckpoint } from "./search.ts";
import { mergeFaults, resetOptions, simplerFaults, simplerOperations, triggerFaultsEarlier, widenFaults } from "./simpler.ts";
import {
  moveFaultsEarlier,
  pinCrashes,
  pinDelayedLines,
  pinNumberedCrashes,
  pinSteps,
  pinTimes,
  removeIdleTime,
  tidyTimes,
} from "./times.ts";

/** A plan up to this size is short enough: other seeds are not searched for a shorter one. */
const short = { operations: 3, faults: 2 } as const;
/** The same for Linux servers, where that search takes many seconds. */
const shortOperationsOfServers = 6;
/** With more parts than this, restarting works better than escaping the local minimum. */
const many = 10;
/** A restart is abandoned if its large cuts leave more than this multiple of the best candidate's parts. */
const hopeless = 2;
/** The number of rounds of leaps, and the number of consecutive rejected leaps that ends a round. */
const [leapRounds, maxRejectedLeaps] = [6, 80] as const;
/** How many other seeds to try: for the whole plan, and for the reduced plan on a calm network. */
const [firstNetworkSeeds, otherNetworkSeeds] = [16, 12] as const;
/** How many other seeds to try for other changes. A reduced plan that passes with its own seed rarely fails with another. */
const fewNetworkSeeds = 3;
/** The number of runs with other seeds for one pass that tries to remove each part. */
const partNetworkSeeds = 100;
/** The event budget for finding a seed with a shorter run. The number of seeds stays within the bounds below. */
const lastEvents = 2_500;
const [fewestLast, maxLast] = [8, 64] as const;

/** The event budget and the maximum number of seeds for the last attempt at a calm network. */
const calmEvents = 10_000;
const maxCalm = 200;

/** Where runs are slow, the runs without progress that end the search for other ways to fail, by the plan's size, and that for simpler times. */
const patience = { restart: 200, many: 30, long: 12, times: 10 } as const;

/** Shares of the budget: for simplifying the remaining parts, and for the final check that none can be removed. */
const [plainShare, endShare] = [5 / 24, 1 / 8] as const;

/**
 * Runs all phases. The early ones assume that a needed part stays needed when others are removed. The last one retests every
 * part, and repeats after each removal. Its budget is reserved. `isPinned`: `pinPlan` has been done.
 */
export function minimise(search: Search, isPinned = false): void {
  // The final edits could otherwise take the place of the operations that show the failure.
  if (search.best.plan.finalEditsAfterUs !== undefined) search.accepts(search.with({ finalEditsAfterUs: undefined }));
  if (search.prepared.world.policy.shrinkWorkUs !== undefined)
    search.reserveBudget(endShare, () => reduceServers(search, isPinned));
  else if (hasSlowReplicas(search)) search.reserveBudget(endShare, () => reduceReplicas(search));
  else if (hasFailingJob(search)) search.reserveBudget(endShare, () => reduceJobs(search));
  else reduce(search, isPinned);
  search.allowLongRuns();
  search.allowEvents(2);
  for (let before: Candidate | undefined; before !== search.best && !search.over;) {
    before = search.best;
    search.forgetRejected();
    removeSingleParts(search, "faults");
    removeSingleParts(search, "operations");
  }
}

function reduce(search: Search, isPinned: boolean): void {
  const whole = search.within(1 / 3, () => descend(search, isPinned));
  // Nobody reads a story of many parts, so it is worth a longer wait.
  if (hasMany(search)) search.allowEvents(4);
  search.reserveBudget(plainShare + endShare, () => tryAlternatives(search, whole));
  search.reserveBudget(endShare, () => {
    simplifyRun(search);
    reduceFinalRequests(search);
  });
}

/** For pages and devices. The steps that rely on luck begin with the small plan, whose runs are short, and end when they make no progress. */
function reduceReplicas(search: Search): void {
  const whole = search.place;
  cutLargeParts(search);
  toLocalMinimum(search);
  if (isLong(search)) pinTimes(search);
  if (aimAtMoments(search) || isLong(search)) toLocalMinimum(search);
  if (search.best.plan.faults.length > 1) {
    const tries = (candidate: Candidate): boolean => tryWithSeeds(search, candidate, fewNetworkSeeds);
    search.whileProgressing(patience.long, () => removeSingleParts(search, "faults", tries));
    search.whileProgressing(patience.long, () => fewerServers(search, tries));
    toLocalMinimum(search);
  }
  if (isLong(search)) search.whileProgressing(patience.many, () => escapeLocalMinimum(search));
  if (isLong(search))
    search.whileProgressing(hasMany(search) ? patience.restart : patience.many, () => tryAlternatives(search, whole));
  pinCrashes(search);
  search.whileProgressing(patience.times, () => removeIdleTime(search));
  tidyTimes(search);
}

/** One job and one fault are the usual result. They need no luck, and their times follow from the app's own timers. */
function reduceJobs(search: Search): void {
  const whole = search.place;
  keepFailingJob(search);
  if (search.best.plan.operations.length > 1) pinPlan(search);
  toLocalMinimum(search);
  if (isLong(search)) search.whileProgressing(patience.many, () => tryAlternatives(search, whole));
  pinCrashes(search);
  search.whileProgressing(patience.times, () => tidyTimes(search));
}

/** If final requests make the story long, moves them into the plan and shrinks that again. */
function reduceFinalRequests(search: Search): void {
  const { finalRequests = 0 } = search.run;
  // Those of one client cannot race, and a story shows only the few that matter.
  const areFew = finalRequests <= (search.best.scenario.clients.length === 1 ? many : 1);
  const isShort = areFew || requestsOf(search.place) <= short.operations;
  const adopted = isShort || !search.prepared.world.repeats ? undefined : withAdoptedRequests(search);
  if (adopted === undefined) return;
  const isSmaller = search.countingFinalRequests(() => {
    if (!tryWithSeeds(search, adopted, fewNetworkSeeds)) return;
    toLocalMinimum(search);
    if (isLong(search)) escapeLocalMinimum(search);
    simplifyRun(search);
  });
  // Final requests may have taken the place of operations that were removed.
  if (isSmaller) reduceFinalRequests(search);
}

/** The runs of Linux servers are slow, so the steps that rely on luck end when they make no progress. */
function reduceServers(search: Search, isPinned: boolean): void {
  // The cuts of a chain have tried each of its parts, and the final check does so again.
  const lists = isPinned && search.isChain && partsOf(search.best) <= 2 * many ? [] : undefined;
  const whole = search.within(2 / 3, () => {
    // Each other set of clients and each other network needs a description, which is the longest of runs. So the simplest comes first.
    if (isPinned && !hasMany(search)) search.accepts(withOneClient(search.prepared, withoutNoise(search.best)));
    return descend(search, isPinned, lists);
  });
  if (search.best.plan.faults.length > short.faults || search.best.plan.operations.length > shortOperationsOfServers)
    search.whileProgressing(hasMany(search) ? patience.many : patience.long, () => tryAlternatives(search, whole));
  resetOptions(search);
  pinCrashes(search);
  search.whileProgressing(patience.times, () => {
    removeIdleTime(search);
    tidyTimes(search);
  });
}

/** Writes into the plan what the run has decided, so that the removal of one part moves no other. */
export function pinPlan(search: Search): void {
  pinSteps(search);
  pinNumberedCrashes(search);
  removeIrrelevantParts(search);
  if (search.prepared.world.policy.shrinkWorkUs !== undefined) endEarlier(search);
  pinDelayedLines(search);
  pinTimes(search);
}

/** Shrinks greedily. Returns the checkpoint at which the search for a local minimum began. */
function descend(search: Search, isPinned: boolean, lists?: readonly List[]): ShrinkCheckpoint {
  if (!isPinned) pinPlan(search);
  const { place } = search;
  toLocalMinimum(search, lists);
  return place;
}

/** Applies large random cuts while many parts remain, alternately to the best candidate and to the whole plan. */
function tryLeaps(search: Search, whole: ShrinkCheckpoint): void {
  for (let round = 0; round < leapRounds && hasMany(search) && !search.over; round++) {
    const parts = partsOf(search.best);
    search.detour(
      () => {
        leap(search, () => hasMany(search), maxRejectedLeaps);
        if (partsOf(search.best) > hopeless * parts) return;
        pinTimes(search);
        toLocalMinimum(search);
      },
      round % 2 === 0 ? search.place : whole,
    );
  }
}

/** If the plan is still long, tries other ways to shrink the whole plan, and keeps the smallest result. */
function tryAlternatives(search: Search, place: ShrinkCheckpoint): void {
  search.within(3 / 5, () => tryLeaps(search, place));
  if (isLong(search)) {
    search.within(1 / 6, () =>
      search.detour(() => {
        simplifyEnvironment(search, firstNetworkSeeds, firstNetworkSeeds);
        toLocalMinimum(search);
      }, place),
    );
  }
  if (isLong(search)) search.within(1 / 12, () => search.detour(() => toLocalMinimum(search, ["operations", "faults"]), place));
  if (hasMany(search)) search.within(1 / 4, () => restartWithOtherSeeds(search, place));
  escapeLocalMinimum(search);
  if (isLong(search)) search.within(1 / 4, () => restartWithOtherSeeds(search, place));
}

/** Restarts from the whole plan with other seeds. A failure that needs many parts with one seed may need few with another. */
function restartWithOtherSeeds(search: Search, place: ShrinkCheckpoint): void {
  for (const networkSeed of deriveSeeds(place.candidate.networkSeed, firstNetworkSeeds)) {
    if (!isLong(search) || search.over) return;
    const parts = partsOf(search.best);
    search.detour(() => {
      if (!search.accepts({ ...place.candidate, networkSeed })) return;
      search.forgetRejected();
      removeChunks(search, "faults");
      removeChunks(search, "operations");
      if (partsOf(search.best) > hopeless * parts) return;
      toLocalMinimum(search);
      escapeLocalMinimum(search);
    }, place);
  }
}

/** Tries to leave a local minimum, with other seeds or with steps that first enlarge the candidate. */
function escapeLocalMinimum(search: Search): void {
  const tries = (candidate: Candidate): boolean => tryWithSeeds(search, candidate, countSeedsFor(candidate));
  search.within(1 / 4, () => {
    while (isLong(search) && !search.over) {
      const before = search.best;
      removeSingleParts(search, "faults", tries);
      removeSingleParts(search, "operations", tries);
      if (search.best === before) break;
      toLocalMinimum(search);
    }
  });
  replaceNoiseWithFaults(search, tries);
  simplifyEnvironment(search, otherNetworkSeeds, fewNetworkSeeds);
  search.detour(() => {
    widenFaults(search);
    simplifyEnvironment(search, otherNetworkSeeds, fewNetworkSeeds);
    toLocalMinimum(search);
  });
  removePairs(search);
  triggerFaultsEarlier(search);
  toLocalMinimum(search);
}

/** Simplifies the options, network and times around the remaining parts. */
function simplifyRun(search: Search): void {
  // Not earlier: with a small batch or an early snapshot, a failure needs fewer operations.
  resetOptions(search);
  toLocalMinimum(search);
  search.within(1 / 5, () => removeRemainingNoise(search));
  pinCrashes(search);
  shortenRun(search);
  tidyTimes(search);
  // Tidying may have made a part superfluous.
  toLocalMinimum(search);
}

/**
 * Tries again to remove network noise, or to replace it with faults on single messages. The smaller plan may not need it, and
 * short runs leave budget for many seeds.
 */
function removeRemainingNoise(search: Search): void {
  const { latency, lossPpm, duplicatePpm } = search.best.scenario.weather;
  if (latency.kind === "constant" && lossPpm + duplicatePpm === 0) return;
  const count = Math.min(maxCalm, Math.max(otherNetworkSeeds, Math.floor(calmEvents / search.run.events)));
  const tries = (candidate: Candidate): boolean => tryWithSeeds(search, candidate, count);
  removeNoise(search, tries);
  replaceNoiseWithFaults(search, tries);
}

/**
 * Tries a calm network and a smaller cluster, with several seeds. This also helps before parts are removed: with many faults most
 * failures recur somewhere, while in a reduced plan each part depends on all the others.
 */
function simplifyEnvironment(search: Search, calm: number, few: number): void {
  removeNoise(search, (candidate) => tryWithSeeds(search, candidate, calm));
  fewerServers(search, (candidate) => tryWithSeeds(search, candidate, few));
}

/** Removes parts, simplifies the rest, and repeats, because simpler parts may allow more removals. */
function toLocalMinimum(search: Search, order: readonly List[] = ["faults", "operations"]): void {
  search.forgetRejected();
  for (let before: Candidate | undefined; before !== search.best && !search.over;) {
    before = search.best;
    removeParts(search, order);
    mergeFaults(search);
    simplerFaults(search);
    simplerOperations(search);
  }
}

function removeParts(search: Search, order: readonly List[]): void {
  for (let before: Candidate | undefined; before !== search.best && !search.over;) {
    before = search.best;
    removeIrrelevantParts(search);
    for (const which of order) reduceList(search, which);
    removeClients(search);
    removeServers(search);
    removeNoise(search);
  }
}

function hasMany({ best }: Search): boolean {
  return partsOf(best) > many;
}

function isLong({ best }: Search): boolean {
  const { operations, faults } = best.plan;
  return operations.length > short.operations || faults.length > short.faults;
}

/**
 * Like `accepts`, but also tries `count` other seeds. A reduced plan may need different delays to fail, and the counterexample
 * records the seed.
 */
function tryWithSeeds(search: Search, candidate: Candidate, count: number): boolean {
  if (search.accepts(candidate)) return true;
  return deriveSeeds(search.best.networkSeed, count).some((networkSeed) => search.accepts({ ...candidate, networkSeed }));
}

/** Shortens the run without removing parts: cuts idle time, and looks for a seed with fewer events. */
function shortenRun(search: Search): void {
  if ((search.best.plan.finalEditsAfterUs ?? 0) > 0) search.accepts(search.with({ finalEditsAfterUs: 0 }));
  removeIdleTime(search);
  // An event of an app costs many times as much, and most of them are segments of TCP, which no story tells.
  const max = search.prepared.world.policy.analysisRuns === "few" ? fewestLast : maxLast;
  const count = Math.max(fewestLast, Math.min(max, Math.floor(lastEvents / search.run.events)));
  for (const networkSeed of deriveSeeds(search.best.networkSeed, count)) {
    const { events } = search.run;
    const less = events - 1;
    if (search.accepts({ ...search.best, networkSeed }, less)) continue;
    // A fault that waits for a place in the code can start waiting at time 0.
    const waits = ({ fault }: PlannedFault): boolean => search.prepared.faults.get(fault)!.pin !== undefined;
    const early = search.best.plan.faults.map((fault) => (waits(fault) ? { ...fault, atUs: 0 } : fault));
    if (early.some((fault, i) => fault.atUs !== search.best.plan.faults[i]!.atUs))
      search.accepts({ ...search.with({ faults: early }), networkSeed }, less);
  }
  moveFaultsEarlier(search);
  removeIdleTime(search);
}

/** The number of seeds to try for a candidate. Smaller candidates get more. */
function countSeedsFor(candidate: Candidate): number {
  return Math.max(fewNetworkSeeds, Math.min(otherNetworkSeeds, Math.floor(partNetworkSeeds / partsOf(candidate))));
}

function deriveSeeds(first: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => (first + (i + 1) * 1_000_003) % 2 ** 32);
}
