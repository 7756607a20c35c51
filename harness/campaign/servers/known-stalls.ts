/**
 * Saves the full wait and the confirming runs for a stall that a campaign has confirmed before.
 *
 * A run first gets a short wait. If that does not expire, it is the ordinary run. If it ends like a known stall, it has no verdict, and is
 * counted as unconfirmed. Any other run is made again with the full wait. A slow recovery looks like a stall at first, and may hide another
 * bug. So some runs are confirmed anyway, and the first that turns out differently ends the short waits of its campaign.
 */

import type { Prepared } from "../../run/prepared.ts";
import type { Run, Violation } from "../../run/run.ts";
import { type RunOptions, runOnce } from "../../run/simulate.ts";
import { finish } from "../../sim/index.ts";
import { forReason } from "../../worlds/reasons.ts";
import { type FailureGroup, groupKeyOf } from "../failure-groups.ts";

/** The keys of the groups of failures that are stalls. Undefined if every run gets the full wait. */
export type KnownStalls = readonly string[] | undefined;

/** One seed in so many is confirmed although it looks like a known stall. */
const confirmsEvery = 8;

const isStall = ({ family, code }: Violation): boolean => family === "liveness" || code === "cannot-start";

interface Runs {
  readonly failureGroups: Iterable<readonly [string, FailureGroup]>;
  readonly hasMistakenStall: boolean;
}

/** What is known after these runs. It returns `known` itself if nothing has changed. */
export function knownStallsAfter(known: KnownStalls, { failureGroups, hasMistakenStall }: Runs): KnownStalls {
  if (known === undefined || hasMistakenStall) return undefined;
  const added = [...failureGroups].flatMap(([key, { first }]) => (isStall(first.violation!) && !known.includes(key) ? key : []));
  return added.length === 0 ? known : [...known, ...added];
}

/** Like `runOnce`. */
export function runUnlessKnown(prepared: Prepared, seed: number, options: RunOptions, known: readonly string[]): Run {
  const shortWait = { hasExpired: false };
  const short = runOnce(prepared, seed, { ...options, shortWait });
  if (!shortWait.hasExpired) return short;
  const key = groupKeyOf(short);
  const withFullWait = (): Run => forReason("confirm", () => runOnce(prepared, seed, options));
  if (key === undefined || !known.includes(key)) return withFullWait();
  if ((finish(seed) >>> 0) % confirmsEvery !== 0) return asUnconfirmed(short, key);
  const full = withFullWait();
  return groupKeyOf(full) === key ? full : { ...full, refutesShortWait: true };
}

function asUnconfirmed(
  { violation, playedPlan: _plan, periods: _periods, destroyed: _destroyed, ...run }: Run,
  key: string,
): Run {
  const unknown = `it probably has a known violation of ${violation!.check}, which was not confirmed`;
  return { ...run, verdict: "unknown", unknown, unknownCode: "not-judged", resembles: key };
}
