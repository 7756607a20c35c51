/**
 * What identifies a failure. No single value can, because one bug fails in many ways and two bugs may fail alike. So there are several
 * identities: coarse ones that any run has, and finer ones that need a shrunk run.
 *
 *     qualified check ─┬─ finding ───────────────────────────┬─ entry of a baseline
 *                      ├─ shape ─┬─ signature ───────────────┘
 *                      │         └─ symptom
 *                      └─ kind
 *
 * Each refines the one to its left: if two failures differ in the left one, they differ in the right one too.
 *
 * | identity        | function                                  | adds                                          | used to                              | stored in                      |
 * |-----------------|-------------------------------------------|-----------------------------------------------|--------------------------------------|--------------------------------|
 * | qualified check | `qualifiedCheck`                          | the family and the check                      | name a failure                       | baselines, GitLab reports      |
 * | finding         | `findingIdOf` in sim/model/finding-id.ts  | the service, and the cause of an exit         | let a run go on after a known one    | baselines, counterexamples     |
 * | kind            | `sameKind` in shrink/search.ts            | the cause of an exit, and the place of a hang | keep the failure while shrinking     |                                |
 * | shape           | `violationShape`                          | the error, without names and numbers          | group runs before shrinking          | signatures and symptoms        |
 * | symptom         | `symptomOf` in symptom.ts                 | the conflicting operations, and any lost write | compare the seeds of two commits    | baselines                      |
 * | signature       | `signature` in signature.ts               | the last events of the shrunk run             | merge the failures of one bug        | baselines, GitLab, failure.json |
 * | entry           | `entryKeyOf` in campaign/baseline/        | the finding and the signature together        | keep one line for each in a baseline |                                |
 *
 * Shrinking also keeps the violation's code (`sameFailure`).
 * The place of an observed failure, such as the route of a hung request, counts as the cause of an exit does.
 * A finding has the bare check, since a run does not know the family yet, and a symptom is stored without its check, in that check's entry.
 * `shapeKey` is the shape as a short key, which journals store. A *fingerprint* (fingerprint.ts) is no identity: it describes the steps and
 * timers of one shrunk run, and two of them are compared by their resemblance.
 *
 * What is stored must keep its wording for ever, or a released baseline would no longer know its own failures.
 */

import { alertsCheck } from "../../alerts/monitoring/settings.ts";
import { linearizability } from "../../check/checkers/linearizable.ts";
import type { Violation } from "../../check/checkers/violation.ts";
import { finish, hashText } from "../../sim/index.ts";
import { exitCause, findingIdOf } from "../../sim/model/finding-id.ts";
import { isAssertionCode } from "../../sim/servers/assertions.ts";
import { releasedSentence } from "./released-sentences.ts";

export { exitCause, findingIdOf };

/** "invariant/election safety": the check with its family, which tells an invariant from a checker of the same name. */
export function qualifiedCheck({ family, check }: Pick<Violation, "family" | "check">): string {
  return family === check ? check : `${family}/${check}`;
}

/** The reverse of `qualifiedCheck`. */
export function bareCheck(kind: string): string {
  return kind.replace(/^\w+\//, "");
}

/** Shapes of one check are counted under at most this many keys, so that a campaign's memory does not grow with a protocol's sentences. */
const shapeKeys = 64;

/** Under which key a campaign counts a failing run until it is shrunk. */
export function shapeKey(violation: Violation): string {
  // A cause has no values, so there are few, and two of them must never share a key.
  const causes = causesOf(violation);
  if (causes.length > 0) return [qualifiedCheck(violation), ...causes, violation.cycle ?? []].flat().join("/");
  const shape = crashSite(violation) ?? violation.cycle ?? violationShape(violation);
  return `${qualifiedCheck(violation)}/${finish(hashText(shape)) % shapeKeys}`;
}

/** Begins the cause that says where a server hangs. Baselines store it. */
const hangCause = "waits in ";

/** The cause of an exit and the place of a hang, as far as a violation has them. */
export function causesOf(violation: Violation): string[] {
  const place = violation.waitsIn === undefined ? undefined : `${hangCause}${violation.waitsIn}`;
  return [exitCause(violation), place].filter((cause) => cause !== undefined);
}

/** The cause of the exit among those of a baseline's entry. */
export function exitCauseIn(causes: readonly string[] = []): string | undefined {
  return causes.find((cause) => !cause.startsWith(hangCause));
}

/** Whether a baseline's entry accepts these causes. One that names no cause, or no place of a hang, accepts any. */
export function coversCause(known: readonly string[] | undefined, found: readonly string[] = []): boolean {
  if (known === undefined) return true;
  const isPlace = (cause: string): boolean => cause.startsWith(hangCause);
  const compared = known.some(isPlace) ? found : found.filter((cause) => !isPlace(cause));
  const countIn = (causes: readonly string[], cause: string): number => causes.filter((one) => one === cause).length;
  return compared.every((cause) => countIn(known, cause) >= countIn(found, cause));
}

/**
 * The type and source line of an uncaught error; undefined for other violations. Failures with the same one are one bug, whichever event
 * was being handled. It is no part of the shape, because baselines must survive an edit that moves the line.
 */
export function crashSite({ code, data, site }: Violation): string | undefined {
  return code === "handler-threw" && site !== undefined ? `${String(data?.["error"]).split(":")[0]} at ${site}` : undefined;
}

/**
 * Equal for violations that went wrong in the same way. It is made of the violation's code; of its sentence where a user's invariant gives no
 * code. Baselines and GitLab reports store it, so the violations of the first release keep the shape of the sentence that they had then.
 */
export function violationShape(violation: Violation): string {
  const kind = qualifiedCheck(violation);
  const { family, check, code, sentence } = violation;
  // Every history violates linearizability in its own way, and other clients are left waiting in every run.
  if (family === linearizability || family === "liveness") return kind;
  // Which event differs first changes from run to run; the cause is one leak.
  if (check === "determinism") return kind;
  if (check === alertsCheck && family === "checker") return `${kind}: ${code} ${violation.data?.["alert"]}`;
  if (isAssertionCode(code)) return `${kind}: ${code} ${exitCause(violation)}`;
  if (code === undefined) return `${kind}: ${sentenceShape(sentence)}`;
  const released = releasedSentence(violation);
  return `${kind}: ${released === undefined ? code : sentenceShape(released)}`;
}

export const withoutNumbers = (text: string): string => text.replace(/[-+]?\d[\d.]*(?:ns|us|ms|s|m|h|%)?/g, "#");

/** Nodes without their numbers, numbers as #, contents and quotations as dots, and a list of equal items as one item. */
function sentenceShape(sentence: string): string {
  const plain = withoutContents(sentence.replace(/ \([^()]*\.[jt]s:\d+[^()]*\)/g, "").replace(/"[^"]*"/g, '"."'));
  return withoutNumbers(plain).replace(/(\b[\w#]+)(?:(?:, | and )\1)+/g, "$1");
}

/** Lists and maps as a dot, from the inside out. */
function withoutContents(text: string): string {
  const less = text.replace(/\[[^[\]{}]+\]|\{[^[\]{}]*\}/g, (inner) => (inner === "[.]" ? inner : "."));
  return less === text ? text : withoutContents(less);
}
