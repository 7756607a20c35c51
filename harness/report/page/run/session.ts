/** What all panes share: the selection, the filter, the search and the highlighted records. All of it comes from the address. */

import { useMemo, useState } from "preact/hooks";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { isBookkeeping } from "../../words/messages.ts";
import { type Filter, groupNames, shows } from "../filter.ts";
import type { Changes } from "../ui/address.ts";
import { changeAddress, fieldNow, useField, useValues } from "../ui/use-address.ts";
import type { Report } from "./report.ts";
import { searchIn } from "./search.ts";
import { firstTarget, readTarget, relatedRecords, type Selection, selectionOf, type Target, writeTarget } from "./selection.ts";

export interface Session {
  readonly report: Report;
  readonly selection: Selection;
  /** Changes whenever something is chosen, even the same thing again. The panes then scroll to the selection. */
  readonly choice: string;
  /** The selection is still that of the address with which the page was opened. */
  readonly isAsOpened: boolean;
  /** Neither the reader nor the address has selected anything. */
  readonly isUntouched: boolean;
  /** `also`: other fields of the address that change with it. */
  readonly select: (target: Target, also?: Changes) => void;
  readonly filter: Filter;
  /** The target whose related events are highlighted. It stays while the reader steps through those. */
  readonly pin: Target | undefined;
  /** The results of the search. Undefined while there is no query. */
  readonly found: readonly Target[] | undefined;
  /** The highlighted records; the diagram fades all others. */
  readonly lit: ReadonlySet<number> | undefined;
  /** The records that the list of events has, and through which the arrow keys step. */
  readonly events: readonly TraceRecord[];
}

/** The tabs that show the selection. From any other, a choice goes to the first of these. */
export const selectionTabs = { view: ["diagram", "history", "race"], details: ["event", "nodes", "flight", "logs"] };

/** With more results than this, highlighting them would show nothing, and make the diagram slow. */
const maxLit = 2_000;

function useFilter({ page }: Report): Filter {
  const [nodes, names, groups] = [useValues("without"), useValues("without-message"), useValues("without-kind")];
  const hasStory = page.cause !== undefined && (page.diagram?.storyMessages?.length ?? 0) > 0;
  const hasAllMessages = (useField("messages") ?? (hasStory ? "story" : "all")) === "all";
  return useMemo(
    () => ({
      nodes: new Set(nodes),
      names: new Set(names),
      groups: new Set(groupNames.filter((name) => groups.includes(name))),
      hasAllMessages,
    }),
    [nodes, names, groups, hasAllMessages],
  );
}

export function useSession(report: Report, viewTab: string): Session {
  const { view, page } = report;
  const [selected, pinned, query = ""] = [useField("select"), useField("pin"), useField("search")?.trim()];
  const [clicks, setClicks] = useState(0);
  const filter = useFilter(report);
  const selection = useMemo(() => selectionOf(report, readTarget(report, selected) ?? firstTarget(report)), [selected]);
  const pin = useMemo(() => readTarget(report, pinned), [pinned]);
  const related = useMemo(() => pin && relatedRecords(report, pin), [pin]);
  const search = useMemo(() => searchIn(report), []);
  const found = useMemo(() => (query === "" ? undefined : search(query)), [query]);
  const lit = useMemo(() => {
    const matches = found?.flatMap((target) => ("event" in target ? target.event : []));
    return matches !== undefined && matches.length > 0 && matches.length <= maxLit ? new Set(matches) : related;
  }, [found, related]);
  const events = useMemo(() => {
    const isShown = (record: TraceRecord): boolean =>
      !("channel" in record && isBookkeeping(record)) && (related?.has(record.n) ?? shows(filter, view, record));
    return view.records.filter((record) => record === selection.record || isShown(record));
  }, [filter, related, selection]);
  const select = (target: Target, also: Changes = {}): void => {
    const node = selectionOf(report, target).record?.node;
    setClicks((before) => before + 1);
    changeAddress({
      select: writeTarget(target),
      without: [...filter.nodes].filter((hidden) => hidden !== node),
      ...(!selectionTabs.view.includes(viewTab) && { view: page.diagram === undefined ? "history" : "diagram" }),
      ...(!selectionTabs.details.includes(fieldNow("details") ?? "") && { details: undefined }),
      ...also,
    });
  };
  const choice = `${selected} ${clicks}`;
  const isAsOpened = choice === useMemo(() => choice, []);
  return { report, selection, choice, isAsOpened, isUntouched: selected === undefined, select, filter, pin, found, lit, events };
}

/** Selects the previous or next event, or operation where there are no events. */
export function stepEvent({ report, selection, events, select }: Session, by: 1 | -1): void {
  const { record, atUs = 0, operation = 0 } = selection;
  if (report.page.diagram === undefined) {
    const next = report.history.operations[operation + by];
    if (next !== undefined) select({ operation: next.id });
    return;
  }
  const isBeyond = (other: TraceRecord): boolean => (record === undefined ? other.atUs - atUs : other.n - record.n) * by > 0;
  const next = by > 0 ? events.find(isBeyond) : events.findLast(isBeyond);
  if (next !== undefined) select({ event: next.n });
}

/** Selects the previous or next step of the story. */
export function stepStory({ report: { steps }, selection: { step, atUs = 0 }, select }: Session, by: 1 | -1): void {
  const nearest = by > 0 ? steps.findIndex((one) => one.atUs >= atUs) : steps.findLastIndex((one) => one.atUs <= atUs);
  const next = step === undefined ? nearest : step + by;
  if (steps[next] !== undefined) select({ step: next + 1 });
}

export function togglePin({ pin, selection }: Session): void {
  changeAddress({ pin: pin === undefined ? writeTarget(selection.target) : undefined });
}
