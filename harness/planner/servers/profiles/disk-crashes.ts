/** Many quick crashes at the steps on disk. The window between two steps lasts microseconds, so a crash at a random time misses it. */

import type { NodeId } from "../../../protocol.ts";
import { atStep, type Draft } from "./draft.ts";
import { crashCount, maxDowntimeUs } from "./random-crashes.ts";

/** The rest of the run is left for the last crashes to find their steps. */
const lastPercent = 75;
/** One run in so many, beginning with the first, cuts the power of all servers at once. */
const runsPerBlackout = 4;
/** If the restart of all servers takes more work than this, in µs, such a run waits for only one step. */
const costlyRestartUs = 5_000_000;
/** Every other run crashes at one of the first so many steps, in turn. */
const firstSteps = 16;
const maxStops = 3;

export function diskCrashes(draft: Draft): void {
  const { chance, app } = draft;
  // Rare steps, such as those of a snapshot, come only after many operations, and those cost less than restarts.
  draft.multiplyOperations(chance.between(2, 4));
  const blackout = draft.turn % runsPerBlackout === 0 ? blackoutOf(draft) : undefined;
  const leader = app.writers.find((node) => blackout !== undefined && node === app.replication?.leader);
  const victim = leader ?? chance.pick(app.writers);
  // Replicas repair what one server loses, so in some runs they crash with it.
  const nodes = blackout ?? (chance.odds(67) ? [victim] : app.roles.find((role) => role.includes(victim))!);
  const isCostly = blackout !== undefined && nodes.length * app.costs.restartUs > costlyRestartUs;
  const count = isCostly ? 1 : Math.max(3, Math.ceil(crashCount(draft) / nodes.length));
  for (let i = 0; i < count; i++) {
    const fromUs = draft.share((lastPercent * i) / count, (lastPercent * (i + 1)) / count);
    const strike = draft.quickCrash(nodes, blackout && "power-cut");
    draft.add(strike, atStep(victim, fromUs), chance.between(1, maxDowntimeUs));
  }
  if (blackout !== undefined) return;
  if (draft.turn % 2 === 1) crashAtFirstStep(draft, victim);
  if (draft.turn % runsPerBlackout >= 2) stopInOrder(draft, victim, Math.min(maxStops, Math.ceil(count / 2)));
}

/** A server may listen before it has created its files. It does so only once, and before any crash waits for a rare step. */
function crashAtFirstStep(draft: Draft, victim: NodeId): void {
  const nth = 1 + (Math.floor(draft.turn / 2) % firstSteps);
  const moment = { place: "before", what: "step", by: victim, nth, fromUs: 0 } as const;
  draft.add(draft.quickCrash([victim]), moment, draft.chance.between(1, maxDowntimeUs));
}

/** Only a server that gets SIGTERM takes the steps of its shutdown. Those are rare, so the waiting crashes prefer them. */
function stopInOrder(draft: Draft, victim: NodeId, count: number): void {
  const item = draft.app.items.find(({ fault }) => fault === "terminate");
  if (item === undefined || !draft.app.targets["terminate"]!.nodes.includes(victim)) return;
  for (let i = 0; i < count; i++) {
    const params = { ...draft.strike(item).params, nodes: [victim] };
    draft.add({ item, params }, draft.share(lastPercent / 4, lastPercent), draft.chance.between(1, maxDowntimeUs));
  }
}

/** The servers that lose power together, after which only what was synced is certain to remain. Undefined unless there are several. */
function blackoutOf({ app }: Draft): NodeId[] | undefined {
  const nodes = app.writers.filter((node) => app.targets["power-cut"]?.nodes.includes(node));
  return nodes.length > 1 ? nodes : undefined;
}
