/** Words what is wrong with the replicas of the workload `edits`. */

import type { NodeId, ViolationData } from "../../protocol.ts";
import { shortened } from "../../text/data.ts";
import { listWords } from "../../text/lists.ts";
import { formatUs } from "../../text/units.ts";
import { show } from "../anomaly.ts";
import type { RecordedOperation } from "../checkers/operations.ts";
import type { Problem, Reading } from "./compare.ts";
import type { Comparison, EditsRecording } from "./recording.ts";
import { explainSaved, formatTime, replicaOf, wasMade } from "./saved.ts";
import { stateOf } from "./states.ts";

export interface Circumstances {
  readonly history: readonly RecordedOperation[];
  readonly edits: EditsRecording;
  readonly comparison: Comparison;
  /** Whether a fault is known to have had an effect. */
  readonly hasFaults: boolean;
  /** Whether the plan has any fault. Not every effect is counted, so only a plan without faults shows that there was none. */
  readonly plansFaults: boolean;
}

export interface Description {
  /** Baselines store it. */
  readonly code: "lost" | "revived" | "repeated" | "invented" | "diverged" | "unresponsive";
  readonly sentence: string;
  /** The operations that show it, the wrong read first. */
  readonly operations: readonly RecordedOperation[];
  readonly data: ViolationData;
}

/** "n1 has", "n1 and n2 have" */
const withVerb = (readings: readonly Reading[], singular: string, plural: string): string =>
  `${listWords(readings.map(({ replica }) => replica))} ${readings.length === 1 ? singular : plural}`;

/** "n1 added amberFox at 1.2s" */
function describeEdit(edit: RecordedOperation): string {
  const verb = edit.input.f === "add" ? ["added", "add"] : ["removed", "remove"];
  const did = edit.outcome === "ok" ? verb[0] : `was asked to ${verb[1]}`;
  return `${replicaOf(edit)} ${did} ${String(edit.input["item"])} at ${formatTime(edit.invokedAtUs)}`;
}

function describeWait({
  comparison: { atUs, sinceUs, isAfterReopening, finalEdits },
  hasFaults,
  plansFaults,
}: Circumstances): string {
  const waitedUs = atUs - sinceUs;
  const waited = waitedUs < 1_000_000 ? formatTime(waitedUs) : formatUs(Math.floor(waitedUs / 1_000_000) * 1_000_000);
  if (isAfterReopening) return `${waited} after all replicas were closed and reopened`;
  if (finalEdits !== undefined) return `${waited} after the final edits`;
  if (hasFaults) return `${waited} after the faults had ended`;
  return `${waited} after the edits had ended${plansFaults ? "" : " (there was no fault)"}`;
}

export function describeProblem(problem: Exclude<Problem, { name: "malformed" }>, circumstances: Circumstances): Description {
  const waited = describeWait(circumstances);
  switch (problem.name) {
    case "unresponsive": {
      const [node] = problem.replicas as [NodeId];
      const operations = circumstances.history.filter(({ id }) => id === circumstances.comparison.reads[node]);
      return { code: problem.name, sentence: `${describeSilence(problem.replicas, circumstances)}.`, operations, data: { node } };
    }
    case "lost":
    case "revived": {
      const { name, item, at, edit, savedAtUs } = problem;
      const isAlone = Object.keys(circumstances.comparison.reads).length === 1;
      const found = isAlone
        ? `${at.replica} ${name === "lost" ? "lacks" : "has"}`
        : `${name === "lost" ? "no" : "every"} replica has`;
      const sentence = `${describeEdit(edit)}, but ${found} it ${waited}. ${explainSaved(edit, savedAtUs, circumstances.edits)}`;
      const addition = circumstances.history.filter(({ input }) => input.f === "add" && input["item"] === item);
      return {
        code: name,
        sentence,
        operations: [...new Set([at.read, edit, ...addition])],
        data: { item, node: replicaOf(edit) },
      };
    }
    case "invented":
    case "repeated":
      return describeSurplus(problem, waited);
    case "diverged": {
      const { item, having, lacking, edit, unsavedRemoval } = problem;
      const found = edit.input.f === "add" ? withVerb(lacking, "lacks", "lack") : withVerb(having, "has", "have");
      const [behind, ahead] = edit.input.f === "add" ? [lacking, having] : [having, lacking];
      const unlike = listWords(ahead.map(({ replica }) => replica));
      const isolated = isolatedAmong(behind, circumstances);
      const also = unsavedRemoval
        ? ` ${describeEdit(unsavedRemoval)}, which did not count as saved. The replicas may keep the item or drop it, but must agree.`
        : (describeDeaf(problem, circumstances) ?? describeIsolated(isolated));
      const sentence = `${describeEdit(edit)}, but ${found} it ${waited}, unlike ${unlike}.${also}`;
      const operations = [behind[0]!.read, ahead[0]!.read, edit];
      const data = { item, node: behind[0]!.replica, ...(isolated.length > 0 && { isIsolated: true }) };
      return { code: "diverged", sentence, operations, data };
    }
    case "unequal": {
      const { one, other, difference } = problem;
      const where = difference.path === "" ? "" : ` at ${shortened(difference.path, 80)}`;
      const found = `${one.replica} has ${difference.one}${where}, but ${other.replica} has ${difference.other}`;
      const made = circumstances.history.filter(
        (one) => one.input.f === "custom-edit" && (one.outcome === "ok" ? wasMade(one) : one.outcome !== "fail"),
      );
      const { finalEdits } = circumstances.comparison;
      const also =
        finalEdits === undefined
          ? ""
          : ` ${describeAgreement(finalEdits)}, so one of them may have stopped receiving or sending edits.`;
      return { code: "diverged", sentence: `${found} ${waited}.${also}`, operations: [other.read, one.read, ...made], data: {} };
    }
  }
}

function describeSurplus(
  { name, item, at, edit }: Extract<Problem, { name: "invented" | "repeated" }>,
  waited: string,
): Description {
  const times = at.items.filter((other) => other === item).length;
  const sentence =
    edit === undefined
      ? `${at.replica} has ${show(item)} ${waited}, but no edit added it. A read must return each item as the text that \`add\` was given.`
      : name === "invented"
        ? `${describeEdit(edit)}, which failed (${edit.reason}), but ${at.replica} has it ${waited}.`
        : `${describeEdit(edit)}, but ${at.replica} has it ${times === 2 ? "twice" : `${times} times`} ${waited}.`;
  const data = { node: at.replica, ...(edit && { item: item as string }) };
  return { code: name, sentence, operations: edit === undefined ? [at.read] : [at.read, edit], data };
}

const describeAgreement = ({ agreedAtUs }: NonNullable<Comparison["finalEdits"]>): string =>
  `The replicas had agreed at ${formatTime(agreedAtUs)}`;

/** Undefined unless a final edit has not arrived. If it has reached another replica, its own has sent it. */
function describeDeaf(
  { having, lacking, edit }: Extract<Problem, { name: "diverged" }>,
  { comparison }: Circumstances,
): string | undefined {
  const { finalEdits } = comparison;
  const origin = replicaOf(edit);
  if (!finalEdits?.ids.includes(edit.id) || lacking.some(({ replica }) => replica === origin)) return undefined;
  const alternative = having.length > 1 ? "" : `, or ${origin} has stopped sending them`;
  return ` ${describeAgreement(finalEdits)}, so ${withVerb(lacking, "has", "have")} stopped receiving edits${alternative}.`;
}

/** Any lost update makes a replica miss one item, and a shrunk run often has no other. They must have one origin, so that a third replica can be shrunk away. */
const minMissedItems = 2;

/** In a run without faults, a replica that has got none of the items of the others usually has a mistake in its glue. */
function isolatedAmong(behind: readonly Reading[], { history, edits, hasFaults }: Circumstances): NodeId[] {
  if (hasFaults) return [];
  const origins = new Map(history.filter(({ input }) => input.f === "add").map((edit) => [edit.input["item"], replicaOf(edit)]));
  const showsOthers = (read: RecordedOperation): boolean => {
    const state = read.input.f === "read" && read.outcome === "ok" ? stateOf(read.output, edits) : "";
    return typeof state !== "string" && state.items.some((item) => origins.get(item) !== replicaOf(read));
  };
  const synchronized = new Set(history.filter(showsOthers).map(replicaOf));
  const removed = new Set(history.filter(({ input }) => input.f === "remove").map(({ input }) => input["item"]));
  const kept = Map.groupBy(
    [...origins].filter(([item]) => !removed.has(item)),
    ([, origin]) => origin,
  );
  const hasOthers = (replica: NodeId): boolean =>
    [...kept].some(([origin, items]) => origin !== replica && items.length >= minMissedItems);
  return behind.map(({ replica }) => replica).filter((replica) => hasOthers(replica) && !synchronized.has(replica));
}

function describeIsolated(isolated: readonly NodeId[]): string {
  if (isolated.length === 0) return "";
  return ` ${listWords(isolated)} never synchronized: no read there showed an item of another replica. If that is so in every run, either the app does not pass edits between its replicas, or the glue has not started or connected its synchronization.`;
}

/** What the earlier reads of a replica say about one that has had no response. `own`: the operations of that replica. */
function explainSilence(own: readonly RecordedOperation[]): string {
  const lastResponse = own.findLastIndex(({ outcome, hasLateResponse }) => outcome !== "info" || hasLateResponse);
  const stuck = lastResponse < 0 ? undefined : own[lastResponse + 1];
  if (stuck !== undefined && stuck.input.f !== "read")
    return `it has not responded since it got the ${stuck.input.f} at ${formatTime(stuck.invokedAtUs)}, so check whether the glue still waits for that edit`;
  const heard = own.findLast(
    ({ input, outcome, hasLateResponse }) => input.f === "read" && (outcome === "ok" || hasLateResponse),
  );
  if (heard === undefined) return "the glue must respond with ctx.reply";
  if (heard.outcome === "ok") return `its last response to a read came at ${formatTime(heard.returnedAtUs)}`;
  const late = `its response to the read at ${formatTime(heard.invokedAtUs)} came after the clients' \`timeout\``;
  return `${late}, so raise that if a read may take longer than ${formatTime(heard.infoAtUs! - heard.invokedAtUs)}`;
}

/** Says what became of the last read of the first of these replicas. It has no full stop. */
export function describeSilence(replicas: readonly NodeId[], circumstances: Circumstances): string {
  const { history, comparison } = circumstances;
  const isOwn = (operation: RecordedOperation): boolean => replicaOf(operation) === replicas[0];
  const last = history.findLast(({ id }) => id === comparison.reads[replicas[0]!]);
  const who = listWords(replicas);
  const waited = describeWait(circumstances);
  if (last?.outcome !== "fail") return `${who} did not respond to a read ${waited}; ${explainSilence(history.filter(isOwn))}`;
  if (!comparison.unavailable.includes(replicas[0]!))
    return `${who} failed a read ${waited}: ${shortened(last.reason ?? "", 200)}`;
  const state = history.some((operation) => isOwn(operation) && operation.outcome === "ok")
    ? "had not loaded again"
    : "never loaded";
  return `${who} ${state}, and took no read ${waited}: its process is down, has not called runNode, or still waits in the function given to it or in onStart`;
}
