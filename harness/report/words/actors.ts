/** Names the workers of a browser. They are no nodes, so a trace has what they do under the tab on whose machine they run. */

import type { PageEvent, PageFact } from "../../sim/model/pages.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";

export type TabFact = Extract<TraceRecord, { readonly kind: "fact" }> & { readonly name: PageFact; readonly page: PageEvent };

export const isTabFact = (record: TraceRecord): record is TabFact => record.kind === "fact" && record.page !== undefined;

/** Who has stated the fact. Only a dedicated worker belongs to the tab on whose machine it runs. */
export function actorOf({ node, page: { worker, profile } }: TabFact): string {
  return worker === undefined ? node : `${worker.startsWith("worker") ? node : profile}'s ${worker}`;
}

/** Returns a function that names the worker which has opened a connection of a tab, and gives undefined for any other connection. */
export function connectionOwners(trace: readonly TraceRecord[]): (node: string, connection: number) => string | undefined {
  const owners = new Map<string, string>();
  for (const record of trace)
    if (isTabFact(record)) for (const one of record.page.connections ?? []) owners.set(`${record.node} ${one}`, actorOf(record));
  return (node, connection) => owners.get(`${node} ${connection}`);
}
