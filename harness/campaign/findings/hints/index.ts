/**
 * Finds where failing runs differ from passing ones.
 *
 * The problem: a story shows messages and faults, but someone who did not write a library also needs to know which of its functions to
 * open. No method names the faulty function reliably, since faulty code often runs in passing runs too. Coverage does often find the place
 * where the harm is done, and can tell when it has found nothing.
 *
 * Terms:
 *   nearby run   the shrunk plan with a small change (nearby-plans.ts). It fails in the same way, or passes. Other outcomes are ignored.
 *   block        a piece of a function that runs as a whole, such as one branch of an `if` (block-coverage.ts)
 *   score        Ochiai's: f / sqrt(F * (f + p)), if a block ran in f of F failing runs and in p passing ones (ranking.ts)
 *   place        a named function with its callbacks (places.ts)
 *   hint         the places of the blocks with the best score, if that is high and they are few
 *
 * Example: a client merges an edit into one that it has already sent, and the edit is lost. Of 200 nearby runs, 60 fail and 140 pass. The
 * function that sends runs in all 200, and scores 60 / sqrt(60 * 200) = 0.55. The branch that merges runs in the 60 only, and scores 1. So do
 * four functions that it calls, and these five places are the hint.
 *
 * It only observes, so it changes no digest or verdict. Its budget is counted and not timed, so the same failure gets the same hint.
 */

import type { Hint } from "../../../run/failure/hint.ts";
import { sameKind } from "../../../run/failure/shrink/search.ts";
import type { Prepared } from "../../../run/prepared.ts";
import { type Coverage, hasBlockCoverage, hasRun, keepUnoptimized, positionOf, readScripts } from "./block-coverage.ts";
import { type Ending, type Measured, measure, shortestEnding, take, workOf } from "./measure.ts";
import { firstMoments, type Repeat } from "./moments.ts";
import { type NearbyRun, nearbyRuns } from "./nearby-plans.ts";
import { isUserBundle, type Place, placeOf } from "./places.ts";
import { type Block, leadersOf, rankBlocks, type Spectrum } from "./ranking.ts";

const runLimits = { min: 30, max: 200 };
/** In the units of `workOf`. It takes about 20 s. */
const maxWork = 60_000_000;
/** The comparison ends after this many runs if fewer have passed, or if the best score is lower. */
const firstLook = { runs: 50, passing: 3, score: 0.7 };

/** Whether a scenario's failures can have a hint: its runs repeat, are cheap, and have JavaScript of the user's. */
export function mayHaveHint({ scenario, world, workload }: Prepared): boolean {
  const isPlanted = (scenario.mutant ?? scenario.mutation) !== undefined;
  const isCostly = (world.policy.shrinkWorkUs ?? world.policy.shrinkMs) !== undefined;
  return !isPlanted && world.repeats && !isCostly && workload.script === undefined;
}

/** `prepared`: the explicit scenario of a failure. Undefined if the signal is weak, or if this thread measures no coverage. */
export function findHint(prepared: Prepared): Hint | undefined {
  if (!hasBlockCoverage()) return undefined;
  const shrunk = { prepared, ...prepared.scenario.explicit! };
  // The first run also loads what all later ones share, so it is not compared.
  const first = measure(shrunk, {});
  if (first.run.violation === undefined) return undefined;
  const scriptOf = readScripts();
  // A program loads its modules in each run, so it is enough that the functions around them are reported.
  for (const [scriptId, url] of new Map([...first.coverage.values()].map(({ scriptId, url }) => [scriptId, url])))
    keepUnoptimized(scriptId, isUserBundle(url) ? undefined : 0);
  const { ending, ...own } = shortestEnding(shrunk, first.run.violation);
  // An included protocol runs no code of the user's, even if the scenario has loaded some.
  if (own.coverage.size === 0) return undefined;
  const spectrum = compare(prepared, own, ending);
  const isOfSystem = findCodeOfSystem(shrunk, ending);
  const functions = [...new Map([...first.coverage, ...own.coverage]).values()];
  const places = new Map<Block, Place | undefined>();
  const leaders = leadersOf(spectrum, (block) => {
    if (isOfSystem(block)) places.set(block, placeOf(block, functions, scriptOf(block.within.scriptId)));
    return places.get(block)?.id;
  });
  if (leaders.length === 0) return undefined;
  for (const { within, startOffset } of leaders.flat())
    keepUnoptimized(within.scriptId, positionOf(scriptOf(within.scriptId), startOffset).line);
  const nodes = [...prepared.scenario.servers.map(({ id }) => id), ...prepared.scenario.clients];
  const repeat: Repeat = (beforeEvent) =>
    measure(shrunk, ending, (event, node, atUs) => beforeEvent(event, { node, atUs }, take)).coverage;
  const found = firstMoments(leaders, own.handlers, repeat).map(({ block, node, atUs }) => {
    const { id: _id, ...place } = places.get(block)!;
    return { ...place, node: nodes[node] ?? "a node", atUs, inFailing: block.inFailing, inPassing: block.inPassing };
  });
  return found.length === 0 ? undefined : { failing: spectrum.failing.length, passing: spectrum.passing.length, places: found };
}

function compare(prepared: Prepared, own: Measured, ending: Ending): Spectrum {
  const spectrum = { failing: [own.coverage], passing: [] as Coverage[] };
  let [runs, work] = [0, 0];
  for (const nearby of nearbyRuns(prepared, own.run.violation!.atUs)) {
    const measured = measure(nearby, ending);
    if (measured.run.verdict === "valid") spectrum.passing.push(measured.coverage);
    else if (sameKind(measured.run.violation, own.run.violation)) spectrum.failing.push(measured.coverage);
    work += workOf(measured);
    if (++runs >= runLimits.max || (runs >= runLimits.min && work >= maxWork)) break;
    if (
      runs === firstLook.runs &&
      (spectrum.passing.length < firstLook.passing || (rankBlocks(spectrum)[0]?.score ?? 0) < firstLook.score)
    )
      break;
  }
  return spectrum;
}

/** The branch in which an invariant reports its violation runs in every failing run, and says nothing. A run without invariants lacks it. */
function findCodeOfSystem(shrunk: NearbyRun, ending: Ending): (block: Block) => boolean {
  if (shrunk.prepared.invariants.length === 0) return () => true;
  const { coverage } = measure({ ...shrunk, prepared: { ...shrunk.prepared, invariants: [] } }, ending);
  return ({ key, startOffset }) => hasRun(coverage.get(key), startOffset);
}
