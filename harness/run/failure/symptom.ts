/**
 * The symptom of a violation says how its check has failed. It needs no shrinking, so it separates the failing seeds of a campaign
 * cheaply. Baselines store it, so its words are data and are never reworded.
 */

import type { Evidence, Violation } from "../../check/checkers/checker.ts";
import type { RecordedOperation, Recording } from "../../check/checkers/recording.ts";
import { qualifiedCheck, violationShape } from "./identity.ts";

/** A crash has lost a write after which its node had sent a message, as when it acknowledges before it syncs. */
const afterLoss = " | after the loss of an unsynced write";
const beforeFaults = " | before any fault";

/** As the symptom of a known finding, it stands for every symptom that does not follow a loss. */
export const withoutLoss = "without a loss";

/** Returns a text such as "read after write" for a lost write, or "read after read during write" for a read that goes back in time. */
export function symptomOf(
  violation: Violation,
  evidence?: () => Evidence,
  recording?: Pick<Recording, "history" | "waitsIn" | "exposedLossUs" | "firstEffectsUs">,
): string {
  const shape = violationShape(violation).slice(qualifiedCheck(violation).length + 2);
  const isHang = violation.family === "liveness" || violation.code === "cannot-start";
  const { history = [], waitsIn = violation.waitsIn, exposedLossUs = Number.POSITIVE_INFINITY } = recording ?? {};
  const place = isHang && waitsIn !== undefined ? `waits in ${waitsIn}` : "";
  const parts = [shape, place, violation.cycle === undefined ? "" : "deadlock", conflictIn(history, evidence)];
  const plain = parts.filter((part) => part !== "").join(" | ") || "fails";
  if (exposedLossUs <= violation.atUs) return `${plain}${afterLoss}`;
  const effectsUs = recording?.firstEffectsUs?.values();
  return effectsUs !== undefined && Math.min(...effectsUs) > violation.atUs ? `${plain}${beforeFaults}` : plain;
}

/** The symptom without its circumstance, which may be a coincidence. */
export const plainSymptom = (symptom: string): string => symptom.replace(afterLoss, "").replace(beforeFaults, "");

/** What the faults had done by then. It is empty if that was nothing special. */
export const circumstanceOf = (symptom: string): string => symptom.slice(plainSymptom(symptom).length);

export const isAfterLoss = (symptom: string): boolean => symptom.endsWith(afterLoss);
export const isBeforeFaults = (symptom: string): boolean => symptom.endsWith(beforeFaults);

/** The part of `violationShape` after the check, if the check has several shapes. */
export const shapeInSymptom = (symptom: string): string => symptom.split(" | ")[0]!;

/** The `violationShape` of a violation with this qualified check and this symptom. */
export const shapeOfSymptom = (check: string | undefined, symptom: string): string => `${check}: ${shapeInSymptom(symptom)}`;

/** Names the operation with the wrong response, and the kinds of the fewest others that contradict it. */
function conflictIn(history: readonly RecordedOperation[], evidence: (() => Evidence) | undefined): string {
  const { culprit, core = [] } = evidenceUnlessThrown(evidence) ?? {};
  const wrong = culprit === undefined ? undefined : history[culprit];
  if (wrong === undefined) return "";
  const others = core.filter((index) => index !== culprit).map((index) => history[index]!);
  const kinds = (word: string, operations: readonly RecordedOperation[]): string[] =>
    operations.length === 0 ? [] : [word, [...new Set(operations.map(({ input }) => input.f))].sort().join(", ")];
  const before = others.filter(({ returned }) => returned < wrong.invoked);
  const during = others.filter((one) => !before.includes(one));
  return [wrong.input.f, ...kinds("after", before), ...kinds("during", during)].join(" ");
}

/** Evidence asks a user's model more than the verdict did. If it throws there, the check alone is the symptom. */
function evidenceUnlessThrown(evidence: (() => Evidence) | undefined): Evidence | undefined {
  try {
    return evidence?.();
  } catch {
    return undefined;
  }
}
