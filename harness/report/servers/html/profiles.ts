/** Arranges the diagram of a run with pages: the tabs of each profile together, and below them lanes for its workers and its storage. */

import type { PageFact, pageMoments } from "../../../sim/model/pages.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { Lane } from "../../html/model.ts";
import { actorOf, isTabFact } from "../../words/actors.ts";

/** By tab. It is empty without pages. */
export function profilesIn(trace: readonly TraceRecord[]): ReadonlyMap<string, string> {
  return new Map(trace.flatMap((record) => (isTabFact(record) ? [[record.node, record.page.profile] as const] : [])));
}

/** Each profile takes the place of its first tab. Its storage has the profile's name. */
export function withProfileLanes(lanes: readonly Lane[], trace: readonly TraceRecord[]): Lane[] {
  const profiles = profilesIn(trace);
  const ofWorkers = trace.filter(isTabFact).filter(({ page }) => page.worker !== undefined);
  const workers = new Map(ofWorkers.map((fact) => [actorOf(fact), fact.page.profile]));
  return lanes.flatMap((lane): Lane[] => {
    const profile = profiles.get(lane.id);
    if (profile === undefined) return [lane];
    const tabs = lanes.filter(({ id }) => profiles.get(id) === profile);
    if (lane !== tabs[0]) return [];
    const own = [...workers.keys()].filter((id) => workers.get(id) === profile).sort();
    return [
      ...tabs.map((tab) => ({ ...tab, profile })),
      ...own.map((id): Lane => ({ id, kind: "worker", role: "worker", profile })),
      { id: profile, kind: "storage", role: "storage", profile },
    ];
  });
}

/** A report may take only types from the simulator. */
const moments: typeof pageMoments = ["page-load", "storage-commit", "overlapping-commit", "lock-grant"];

/** The tab that has committed last holds nothing, unlike a leader. */
export function withoutPageMoments<Period extends { readonly selector: string }>(periods: readonly Period[]): Period[] {
  return periods.filter(({ selector }) => !moments.some((moment) => moment === selector));
}

const verbs: Partial<Record<PageFact, string>> = { "storage-read": "reads", "storage-abort": "fails to write" };

/** Gives a tab's fact its sentence, its line and its contents, and moves a transaction to the lane of its storage. */
export function asDrawn(record: TraceRecord): TraceRecord {
  if (!isTabFact(record)) return record;
  const { page, ...fact } = record;
  const { text, line, caller, contents } = page;
  const worded = {
    ...fact,
    node: actorOf(record),
    name: text,
    data: {},
    ...(line !== undefined && { site: line }),
    ...(caller && { caller }),
    ...(contents && { contents }),
  };
  if (page.stores === undefined) return worded;
  // A label has room only for the beginning.
  const summary = `${worded.node} ${verbs[fact.name] ?? "writes"} ${page.stores.join(", ") || "its database"}`;
  return { ...worded, node: page.profile, name: `${summary}: ${page.text}` };
}
