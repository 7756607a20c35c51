/** Explains a certificate that is refused because of the simulated date, for which a correct server would otherwise be blamed. */

import type { X509Certificate } from "node:crypto";
import { nothingSucceeded } from "../../../check/checkers/liveness.ts";
import { recordLimit } from "../diagnostics/limits.ts";
import { noticeLater } from "../diagnostics/notices.ts";

const dayMs = 86_400_000;
/** A certificate that a node has just created may be refused because the clocks differ, as it would be in production. */
const maxSkewMs = 60_000;

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
const timeOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;

/**
 * Returns the explanation, with a `date` on which all the certificates are valid, or undefined if the date is not the cause. Also warns,
 * and leaves a run in which no operation succeeds without a verdict. `whose`: such as "the server's".
 */
export function explainDate(whose: string, certificates: readonly X509Certificate[], nowMs: number): string | undefined {
  const fromMs = Math.max(...certificates.map(({ validFrom }) => Date.parse(validFrom)));
  const toMs = Math.min(...certificates.map(({ validTo }) => Date.parse(validTo)));
  if (fromMs >= toMs || (nowMs > fromMs - maxSkewMs && nowMs < toMs)) return undefined;
  const date = toMs - fromMs > 2 * dayMs ? dayOf(fromMs + dayMs) : timeOf((fromMs + toMs) / 2);
  const state = nowMs < fromMs ? `is not valid until ${dayOf(fromMs)}` : `expired on ${dayOf(toMs)}`;
  const text = `${whose} certificate ${state}, and the simulated date is ${dayOf(nowMs)}; write "date: ${date}" in the scenario`;
  noticeLater("possible-cause", text, () => text);
  recordLimit(text, { sentence: () => text, matters: nothingSucceeded });
  return text;
}
