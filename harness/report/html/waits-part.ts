/** For the diagram of a protocol with async handlers: when each handler waited, and which waits belong to the story. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { shortSite } from "../words/events.ts";
import type { Diagram, StoryStep, Wait } from "./model.ts";

/** `stale`: the records of the events with a stale write. Returns nothing if no handler has waited. */
export function waitsPart(
  records: readonly TraceRecord[],
  steps: readonly StoryStep[],
  stale: ReadonlySet<number>,
): Pick<Diagram, "waits"> {
  const told = new Set(steps.map(({ n }) => n));
  // A step also names the inputs whose handlers continue in it.
  const named = new Set(records.flatMap(({ n, task }) => (told.has(n) ? [n, ...(task?.continues ?? []).map(({ n }) => n)] : [])));
  const waits = waitsIn(records).map(
    ({ began, until, ...wait }): Wait => ({
      ...wait,
      ...(named.has(began) && { isInStory: true }),
      ...(stale.has(until) && { isStale: true }),
    }),
  );
  return waits.length === 0 ? {} : { waits };
}

/** `began` and `until` are the records of the handler's input, and of the event that ends the wait. */
type FoundWait = Wait & { readonly began: number; readonly until: number };

function waitsIn(records: readonly TraceRecord[]): FoundWait[] {
  const waits: FoundWait[] = [];
  /** By the record of its input: when a handler last ran, and where it waits if that is known. */
  const last = new Map<number, { readonly node: string; readonly atUs: number; readonly site?: string | undefined }>();
  const end = (began: number, until: number, toUs: number, site: string | undefined): void => {
    const from = last.get(began);
    if (from === undefined || site === undefined) return;
    waits.push({ node: from.node, fromUs: from.atUs, toUs, site: shortSite(site), began, until });
  };
  for (const { n, kind, node, atUs, task } of records) {
    if (task?.waitsAt !== undefined) last.set(n, { node, atUs, site: task.waitsAt });
    for (const { n: began, site } of task?.continues ?? []) {
      end(began, n, atUs, site);
      last.set(began, { node, atUs });
    }
    if (kind !== "crash") continue;
    for (const [began, handler] of last) {
      if (handler.node !== node) continue;
      end(began, n, atUs, handler.site);
      last.delete(began);
    }
  }
  for (const { n, task } of records) end(n, 0, records.at(-1)!.atUs, task?.unfinished?.sites[0]);
  return waits.sort((a, b) => a.fromUs - b.fromUs);
}
