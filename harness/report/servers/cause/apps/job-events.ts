/** Selects the events of one job, for a violation of the workload `jobs`: its submit, its effects, and the writes and failed calls that name it. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { Act } from "./acts.ts";

const maxOtherActs = 8;

export interface JobEvents {
  readonly operations: readonly RecordedOperation[];
  /** The ids of those whose beginning is shown too, because the job's work precedes their response. */
  readonly disturbed: ReadonlySet<string>;
  readonly acts: readonly Act[];
}

/** The job that the violation is about. `named`: the operations that the finding has used. */
export function failingJobOf({ violation, story }: TracedRun, named: readonly RecordedOperation[]): string | undefined {
  if (violation?.family !== "checker") return undefined;
  const submitted = named[0]?.input.f === "submit" && story !== "servers" ? named[0].input["job"] : undefined;
  const job = violation.data?.["job"] ?? submitted;
  return job === undefined ? undefined : String(job);
}

/** The body of the request that a fact responds to, as far as the trace has it. */
function requestBodyOf(trace: readonly TraceRecord[], { record }: Act): string {
  const delivery = record.kind === "fact" ? trace[(record.follows ?? record.cause) - 1] : undefined;
  const send = delivery?.kind === "deliver" ? trace[delivery.cause - 1] : undefined;
  return send?.kind === "send" ? String(Object(send.message).says ?? "") : "";
}

/** The job's number must stand alone, and not be part of another number, a word, a random id or a placeholder such as $3. */
export function hasJobNumber(text: string, job: string): boolean {
  const plain = text.replace(/"id":"[^"]*"|\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/g, "");
  return new RegExp(`(?<![A-Za-z\\d$.])${RegExp.escape(job)}(?![A-Za-z\\d]|\\.\\d)`).test(plain);
}

/** The keys that a statement writes do not count, because a queue's script that takes one job also moves others. */
function namesJob(trace: readonly TraceRecord[], act: Act, job: string): boolean {
  const { record } = act;
  const texts =
    record.kind === "statement"
      ? [record.text, record.result ?? ""]
      : [record.request ?? record.name, JSON.stringify(record.data ?? {}), act.kind === "call" ? requestBodyOf(trace, act) : ""];
  return hasJobNumber(texts.join(" "), job);
}

export function chooseJobEvents(
  run: TracedRun,
  acts: readonly Act[],
  named: readonly RecordedOperation[],
  job: string,
): JobEvents {
  const own = acts.filter((act) => act.kind !== "answer" && namesJob(run.trace, act, job));
  const stated = own.filter(({ kind }) => kind === "stated");
  // An effect says more than the successful response to its request.
  const isShown = ({ record }: Act): boolean =>
    stated.some(({ record: fact }) => fact.node === record.node && fact.atUs === record.atUs);
  const isNotable = (act: Act): boolean => (act.kind === "call" ? act.isOdd || !isShown(act) : act.writes || act.isOdd);
  // The last statement about a lost job often only reads, as when a retry finds the order and enqueues nothing.
  const last = run.violation?.code === "lost" ? own.findLast(({ kind }) => kind === "statement") : undefined;
  const others = own.filter((act) => act.kind !== "stated" && (isNotable(act) || act === last));
  // Retries look alike, so each text is shown at most twice.
  const distinct = others.filter((act, i) => others.slice(0, i).filter(({ key }) => key === act.key).length < 2);
  const few = distinct.length <= maxOtherActs ? distinct : [distinct[0]!, ...distinct.slice(1 - maxOtherActs)];
  const shown = [...stated, ...few];
  const early = named.filter(
    ({ input, returnedAtUs }) => input.f === "submit" && shown.some(({ record }) => record.atUs < returnedAtUs),
  );
  return { operations: named, disturbed: new Set(early.map(({ id }) => id)), acts: shown };
}
