/**
 * What the modules of a protocol have done while they were imported, and no run can repeat: timers, and readings of `Date`.
 *
 * A module's timer cannot be simulated soundly. Its callback changes the module's variables, which all nodes and all runs of a thread share,
 * so a seed would depend on the runs before it. It must not fire on the real clock either. So it is cancelled, and the runs observe that.
 */

import { resolve } from "node:path";
import type { Observation } from "../observations/observation.ts";
import { type ImportTimer, isDeferral, isPending, watchTimers } from "../sim/contract/import-timers.ts";
import { importing, takeDateReadings } from "../sim/index.ts";
import type { System } from "../worlds/world.ts";

/** What a bundle of the user's files exports. */
export interface Bundled<Exports> {
  /** What each file exports, by its name. */
  readonly own: Readonly<Record<string, Exports>>;
  /** The files that each of them consists of, relative to the working directory. */
  readonly sources: Readonly<Record<string, readonly string[]>>;
}

type Module = { readonly protocol?: System };

/** A chain of `setTimeout(work, 0)` that is longer than this is a loop. */
const maxDeferrals = 10;

/** A thread imports a bundle only once, but may ask for it again. */
const known = new Map<string, ReadonlyMap<string, readonly Observation[]>>();

/** Imports the bundle at `url` with `load`. Each protocol in the result has the observations of its own modules. */
export async function observeImport<Exports extends Module>(
  url: string,
  load: () => Promise<Bundled<Exports>>,
): Promise<Record<string, Exports>> {
  const timers: ImportTimer[] = [];
  const stopWatching = watchTimers(url, timers);
  try {
    const bundled = await load();
    if (!known.has(url)) known.set(url, await observationsOf(url, bundled, timers));
    const withObservations = (name: string, module: Exports): Exports => {
      const observations = known.get(url)!.get(name) ?? [];
      return observations.length === 0 ? module : { ...module, protocol: { ...module.protocol, observations } };
    };
    return Object.fromEntries(Object.entries(bundled.own).map(([name, module]) => [name, withObservations(name, module)]));
  } finally {
    stopWatching();
  }
}

async function observationsOf(
  url: string,
  { own, sources }: Bundled<Module>,
  timers: readonly ImportTimer[],
): Promise<Map<string, Observation[]>> {
  // An app's file may need its timers, and its programs have a clock of their own.
  const protocols = Object.keys(own).filter((name) => own[name]!.protocol && own[name]!.protocol.world === undefined);
  const files = new Map(Object.entries(sources).map(([name, all]) => [name, new Set(all.map(absolute))]));
  /** One bundle has the files of several scenarios. A call belongs to those that import the module whose top-level code has made it. */
  const ownersOf = (stack: readonly string[]): string[] => {
    const module = stack.findLast((file) => [...files.values()].some((all) => all.has(file)));
    return protocols.filter((name) => module === undefined || files.get(name)!.has(module));
  };
  const cancelled = await cancelTimers(() => timers.filter((one) => isPending(one) && ownersOf(one.sources).length > 0));
  const calls = [
    ...cancelled,
    ...takeDateReadings(url).map(({ site, sources }) => ({ sources, observation: dateObservation(site) })),
  ];
  const ofProtocol = (name: string): Observation[] => {
    const all = calls.filter((call) => ownersOf(call.sources).includes(name));
    return [...new Map(all.map(({ observation }) => [observation.text, observation])).values()];
  };
  return new Map(protocols.map((name) => [name, ofProtocol(name)]));
}

const absolute = (file: string): string => resolve(file).replaceAll("\\", "/");

/** Lets the modules finish the work that they have only deferred, and cancels all other timers before they can fire. */
async function cancelTimers(
  pending: () => readonly ImportTimer[],
): Promise<{ readonly sources: readonly string[]; readonly observation: Observation }[]> {
  const cancelled = [];
  for (let round = 0; ; round++) {
    // The promises of a module run first, and may set timers too.
    await new Promise((done) => process.nextTick(done));
    for (const timer of pending().filter((one) => round === maxDeferrals || !isDeferral(one))) {
      cancelled.push({ sources: timer.sources, observation: timerObservation(timer) });
      clearTimeout(timer.handle);
    }
    if (pending().length === 0) return cancelled;
    importing(true);
    await new Promise((done) => setTimeout(done, 1));
    importing(false);
  }
}

function timerObservation({ handle, site = "a module", packageName }: ImportTimer): Observation {
  // A package that lets the process exit without its timer uses it for housekeeping.
  if (packageName !== undefined && !handle.hasRef())
    return { code: "absent-feature", text: `the timer that the package ${packageName} sets while it is imported never fires` };
  const problem = `${site} sets a timer while it is imported. That timer belongs to no node, and never fires`;
  return { code: "module-timer", text: `${problem}; set it in the node's constructor or in a handler`, place: site };
}

function dateObservation(site = "a module"): Observation {
  const problem = `${site} reads Date while it is imported, and gets 1 January 2000. The clocks of nodes start in 1970, so do not compare the two`;
  return { code: "possible-cause", text: `${problem}; read it in the node's constructor or in a handler` };
}
