/** What differs between an app's failing run and the nearest run that passes. */

import type { NearestRun, RecordedOperation, TracedRun } from "../../../../run/run.ts";
import { faultNoun } from "../../../cause/needed-faults.ts";
import { isSearchFault } from "../../../cause/unnamed.ts";
import type { Words } from "../../../reporter.ts";
import { shortSite, withShortIds } from "../../../words/events.ts";
import { operationWords } from "../../../words/operations.ts";
import { cut, formatData, ms, visible } from "../../../words/text.ts";
import { type Act, actsOf, countKeys, withoutRandom } from "./acts.ts";

export interface Difference {
  /** The acts that the failing run has more often than the other. */
  readonly here: ReadonlySet<Act>;
  /** Of those, a change that was made more than once: "queue accepted POST /done {id: 1} twice". */
  readonly repeated: string | undefined;
  readonly sentence: string;
}

const longestOutcome = 80;
const maxMissing = 2;

/** `acts`: those of the failing run. `culprit`: the operation whose response is wrong. */
export function differenceOf(
  run: TracedRun,
  acts: readonly Act[],
  words: Words,
  culprit?: RecordedOperation,
): Difference | undefined {
  if (run.nearest === undefined) return undefined;
  const { change, run: other } = run.nearest;
  const matters = ({ kind, isRoutine }: Act): boolean => kind !== "answer" && !isRoutine;
  // What the other run does after the moment of the violation has nothing to be compared with.
  const twin = other.history.find(({ id }) => id === culprit?.id);
  const [own, theirs] = [acts, actsOf(other).filter(({ record }) => record.atUs <= (twin?.returnedAtUs ?? record.atUs))].map(
    (all) => all.filter(matters),
  );
  const [ownTimes, theirTimes] = [countKeys(own!), countKeys(theirs!)];
  const here = own!.filter(({ key }) => ownTimes.get(key)! > (theirTimes.get(key) ?? 0));
  const missing = theirs!.filter(
    ({ key, owner }) => theirTimes.get(key)! > (ownTimes.get(key) ?? 0) && (owner === undefined || owner !== twin?.id),
  );
  const telling = missing.filter(({ writes, kind }) => writes || kind === "stated");
  // Where a fault has made something happen twice, what the other run does in that time explains nothing.
  const isDoubled =
    change.kind === "without-fault" &&
    here.some(({ key, writes, kind }) => (writes || kind === "stated") && ownTimes.get(key)! > 1 && theirTimes.has(key));
  // An invariant is about facts, so those that are missing here still explain it.
  const facts = run.violation?.family === "invariant" ? telling.filter(({ kind }) => kind === "stated") : [];
  const first = [
    ...new Map((isDoubled ? facts : telling.length > 0 ? telling : missing).map((act) => [act.key, act])).values(),
  ].slice(0, maxMissing);
  const there = [
    ...first.map(
      ({ who, text, site, kind }) =>
        `${who} ${kind === "call" ? "responds to " : kind === "stated" ? "records " : ""}${text}${site === undefined ? "" : ` (${shortSite(site)})`}`,
    ),
    ...(twin?.outcome === "ok" && formatData(twin.output) !== formatData(culprit!.output) ? [outcomeOf(other, twin, words)] : []),
  ];
  const sentence = `${changeText(change, run)}, the run passes${there.length === 0 ? "" : `. There ${withShortIds(there.join("; "))}`}.`;
  return { here: new Set(here), repeated: repeatedIn(here), sentence };
}

function outcomeOf(run: TracedRun, { id, client }: RecordedOperation, words: Words): string {
  const operations = operationWords(run, words);
  const end = run.trace.find((record) => record.kind === "return" && record.op === id);
  const outcome = end?.kind === "return" ? operations.result(end) : "";
  return `${client}'s ${cut(operations.asked(id), longestOutcome)} returns ${cut(outcome, longestOutcome)}`;
}

function changeText(change: NearestRun["change"], { trace }: TracedRun): string {
  if (change.kind === "apart") return "With the operations run sequentially";
  if (change.kind === "delays") return "With different delays";
  const faults = trace.filter((record) => record.kind === "fault").filter((one) => one.phase === "begin" && !isSearchFault(one));
  const fault = faults.find(({ id }) => id === change.id);
  if (fault === undefined || faults.length < 2) return `Without the ${faultNoun(fault?.fault ?? "fault")}`;
  // A crash may wait for a write or a send, and the story has it when it strikes.
  const crash = trace.find((record) => record.kind === "crash" && record.by === fault.id);
  return `Without the ${faultNoun(fault.fault ?? "fault")} at ${ms((crash ?? fault).atUs)} ms`;
}

/** One request that another server sent twice, or one statement that ran twice for the same operation. */
function repeatedIn(here: readonly Act[]): string | undefined {
  const groups = new Map<string, Act[]>();
  for (const act of here) {
    const { record, writes, kind } = act;
    const hasSubject =
      record.kind === "statement" ? record.writes !== undefined : kind === "call" && formatData(record.data) !== "{}";
    const what = record.kind === "statement" ? withoutRandom(record.text) : `${record.name} ${formatData(record.data)}`;
    if (writes && hasSubject) groups.set(what, [...(groups.get(what) ?? []), act]);
  }
  // Two operations may well do the same.
  const same = [...groups.values()].find((acts) => acts.length > 1 && new Set(acts.flatMap(({ owner }) => owner ?? [])).size < 2);
  if (same === undefined) return undefined;
  const { record, who } = same[0]!;
  const what =
    record.kind === "statement"
      ? `ran ${cut(visible(record.text.replace(/ (?:\(|values\b|set\b).*/i, "")), longestOutcome)}`
      : `accepted ${visible(record.request!)} ${formatData(record.data)}`;
  return `${who} ${what} ${same.length === 2 ? "twice" : `${same.length} times`}`;
}
