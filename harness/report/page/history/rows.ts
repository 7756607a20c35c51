/** The rows of a drawn history, one for each client, and the points of its time axis. */

import type { PageHistory, PageOperation } from "../../html/model.ts";
import type { MarkedHistory } from "../disputed.ts";

export interface HistoryRow {
  readonly name: string;
  /** The indexes of its operations in the history. */
  readonly operations: readonly number[];
}

/** With more rows than this, those of the disputed operations come first, so that they are seen without scrolling. */
const rowsInView = 6;

/** One row per client. A client continues as a new process after an unknown outcome, and that gets its own row only if the two overlap. */
export function historyRows({ operations }: MarkedHistory, part: string | undefined): HistoryRow[] {
  const shown = [...operations.keys()].filter((place) => part === undefined || operations[place]!.part === part);
  shown.sort((a, b) => compare(operations[a]!, operations[b]!));
  const all: { name: string; operations: number[] }[] = [];
  let last: PageOperation | undefined;
  let busyUntilUs = 0;
  for (const place of shown) {
    const { client, process, fromUs, toUs } = operations[place]!;
    const isSameClient = client !== undefined && client === last?.client;
    const isSameProcess = client === last?.client && process === last?.process;
    if (!isSameProcess && !(isSameClient && fromUs >= busyUntilUs)) {
      all.push({ name: isSameClient ? `${client} (${process})` : (client ?? `process ${process}`), operations: [] });
      busyUntilUs = 0;
    }
    all.at(-1)!.operations.push(place);
    busyUntilUs = Math.max(busyUntilUs, toUs ?? Number.POSITIVE_INFINITY);
    last = operations[place];
  }
  const isDisputed = (row: HistoryRow): boolean => row.operations.some((place) => operations[place]!.isDisputed === true);
  return all.length <= rowsInView ? all : [...all.filter(isDisputed), ...all.filter((row) => !isDisputed(row))];
}

function compare(a: PageOperation, b: PageOperation): number {
  const [one, other] = [a.client ?? "", b.client ?? ""];
  return (one === other ? 0 : one < other ? -1 : 1) || a.process - b.process || a.fromUs - b.fromUs;
}

/** The independent parts of a history, the most disputed first. */
export function partsOf({ operations, judged }: PageHistory): string[] {
  const parts = [...new Set(operations.flatMap(({ part }) => (part === undefined ? [] : [part])))].sort();
  const disputed = judged?.part;
  return disputed === undefined ? parts : [disputed, ...parts.filter((part) => part !== disputed)];
}

/** Where the operations of an order may have taken effect: one after the other, each in its own time. */
export function orderPoints(
  history: PageHistory,
  part: string | undefined,
): { readonly operation: number; readonly atUs: number; readonly state: string; readonly nth: number }[] {
  const order = history.judged?.order ?? [];
  return order
    .map((point, i) => ({ ...point, nth: i + 1 }))
    .filter(({ operation }) => part === undefined || history.operations[operation]!.part === part);
}
