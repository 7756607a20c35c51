/** Describes where the async handlers of a node still wait at the end of a run, and which of them an uncaught timeout has ended. */

import type { TraceRecord } from "../../../sim/model/trace.ts";
import { type RecordOf, shortSite } from "../../words/events.ts";
import { messageName } from "../../words/messages.ts";
import { ms, visible } from "../../words/text.ts";
import type { Activity } from "./activity.ts";
import { times } from "./messages.ts";

const max = { places: 3, sites: 3, uncaught: 2 } as const;

/** The handlers of one node that wait at the same lines. */
interface Waiting {
  readonly node: string;
  readonly sites: readonly string[];
  /** The event of the one that has waited longest, and since when. */
  readonly first: TraceRecord;
  readonly sinceUs: number;
  readonly count: number;
  /** Whether it has waited so long that it is not just the work that the end of the run has interrupted. */
  readonly isStuck: boolean;
}

const requestIdOf = (record: TraceRecord): unknown =>
  record.kind === "deliver" && record.channel === "request" ? Object(record.message).id : undefined;

/** Those that have waited longest come first, as the others may only be waiting for them. */
function findWaiting({ records, calmUs, endUs }: Activity): Waiting[] {
  const responded = new Set(
    records.flatMap((one) => (one.kind === "send" && one.channel === "answer" ? Object(one.message).request : [])),
  );
  const waits = records.flatMap((record) => (record.task?.unfinished === undefined ? [] : { record, ...record.task.unfinished }));
  const groups = Map.groupBy(
    waits.filter(({ record }) => !responded.has(requestIdOf(record))).sort((a, b) => a.sinceUs - b.sinceUs),
    ({ record, sites }) => `${record.node} ${sites.join()}`,
  );
  return [...groups.values()].flatMap((all) => {
    const { record: first, sites, sinceUs } = all[0]!;
    const isStuck = sinceUs < (calmUs + endUs) / 2;
    return isStuck || requestIdOf(first) !== undefined
      ? { node: first.node, sites, first, sinceUs, count: all.length, isStuck }
      : [];
  });
}

function handlerText(record: TraceRecord): string {
  if (record.kind === "deliver") return `${record.channel === "request" ? "a request" : messageName(record)} from ${record.from}`;
  if (record.kind === "timer") return `its ${visible(record.name)} timer`;
  return record.kind === "invoke" ? "an operation" : `its ${record.kind}`;
}

function describeWaiting({ sites, first, sinceUs, count }: Waiting): string {
  const [site, ...outer] = sites.slice(0, max.sites).map(shortSite);
  const also = outer.length === 0 ? "" : ` (and at ${outer.join(", ")})`;
  const others = count === 1 ? "" : `; ${count - 1} more ${count === 2 ? "waits" : "wait"} there`;
  return `has been waiting at ${site}${also} since ${ms(sinceUs)} ms, in its handler of ${handlerText(first)}${others}`;
}

/** For the headline: the handler that has been stuck longest. One that waits for work, such as a loop that onStart began, need not be stuck. */
export function stuckSentence(activity: Activity): string | undefined {
  const stuck = findWaiting(activity).find(({ isStuck, first }) => isStuck && first.kind === "deliver");
  return stuck && `${stuck.node} ${describeWaiting({ ...stuck, count: 1 })}.`;
}

export function waitLines(activity: Activity, node: string): string[] {
  const { records } = activity;
  const startedAt = records.findLast((one) => one.kind === "restart" && one.node === node)?.n ?? 0;
  const uncaught = records.filter(
    (one): one is RecordOf<"log"> =>
      one.kind === "log" && one.event?.kind === "uncaught" && one.node === node && one.n > startedAt,
  );
  return [
    ...findWaiting(activity)
      .filter((waiting) => waiting.node === node)
      .slice(0, max.places)
      .map(describeWaiting),
    ...[...Map.groupBy(uncaught, ({ site }) => site).values()].slice(-max.uncaught).map((all) => {
      const { message, site, atUs } = all.at(-1)!;
      const when = all.length === 1 ? "at" : `${times(all.length)}, last at`;
      return `${visible(message)} (${site === undefined ? "" : `${shortSite(site)}, `}${when} ${ms(atUs)} ms)`;
    }),
  ];
}
