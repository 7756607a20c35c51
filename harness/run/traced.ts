/** Judges a run that is to be reported. Every checker gives its evidence, and the result keeps the trace and the history. */

import { observedOf } from "../alerts/monitoring/observed.ts";
import type { Finding, Judgement } from "../check/checkers/checker.ts";
import { unlessMalformed } from "../check/checkers/malformed.ts";
import type { Reruns } from "../check/checkers/reruns.ts";
import type { TraceRecord } from "../sim/model/trace.ts";
import { shortened } from "../text/data.ts";
import { judgeRun } from "./judge.ts";
import type { Recorded } from "./kind.ts";
import type { Prepared } from "./prepared.ts";
import type { TracedRun } from "./run.ts";
import type { Ask } from "./verdict.ts";

/** The maximum number of characters that a trace keeps of a log line. Digests and facts use the whole line. */
const maxLogLineLength = 2_000;

export function judgeTraced(recorded: Recorded<Prepared>, reruns: Reruns): TracedRun {
  const { prepared, plan, recording } = recorded;
  const { history, trace, samples = [], states = [], diskReads = [] } = recording;
  const ask: Ask = (checker) => checker.judge(recording, reruns);
  const findings = new Map(prepared.kind.checkers(prepared).map((checker) => [checker, unlessMalformed(checker, ask)]));
  const run = judgeRun(recorded, reruns, (checker) => findings.get(checker) ?? ask(checker));
  const assessment = prepared.assess?.(recording);
  const traced: TracedRun = {
    ...run,
    world: prepared.world.runs,
    story: prepared.world.policy.kind,
    unnamedFaults: plan.faults.map(({ id }) => id).filter((id) => isGeneratedId(id, prepared)),
    plan,
    history,
    trace: trace.map(withShortLine),
    samples,
    ...(diskReads.length > 0 && { diskReads }),
    states,
    judgements: [...findings].flatMap(([{ name }, finding]) => judgementOf(name, finding) ?? []),
    ...(assessment && { observed: observedOf(assessment, recording) }),
  };
  return prepared.kind.extendTracedRun(traced, recorded);
}

/**
 * Computing the evidence makes more calls to a user's model than the verdict did. If the model throws, the verdict still stands.
 */
function judgementOf(check: string, finding: Finding): Judgement | undefined {
  const { verdict, evidence } = finding;
  if (evidence === undefined) return undefined;
  const sentence = finding.verdict === "invalid" ? finding.violation.sentence : (finding.sentence ?? "");
  try {
    return { check, verdict, sentence, evidence: evidence() };
  } catch (error) {
    return {
      check,
      verdict,
      sentence: `${sentence} Its evidence could not be computed: ${String(error)}`,
      evidence: { core: [] },
    };
  }
}

/**
 * The id of an unnamed fault is its type and a number. The shrinker uses "lost" and "late" for the losses and delays that it
 * adds.
 */
function isGeneratedId(id: string, { faults }: Prepared): boolean {
  const prefix = /^(.+)-\d+(?:\.\d+)*$/.exec(id)?.[1] ?? "";
  return faults.has(prefix) || prefix === "lost" || prefix === "late";
}

function withShortLine(record: TraceRecord): TraceRecord {
  if (record.kind !== "log" || !(record.message?.length > maxLogLineLength)) return record;
  return { ...record, message: shortened(record.message, maxLogLineLength) };
}
