/** Judges the assertions that a program reports about itself. */

import { assertionsCheck } from "../../sim/servers/assertions.ts";
import { shortened } from "../../text/data.ts";
import { activity } from "./activity.ts";
import type { AssertionTally, TalliedAssertion } from "./assertion-tally.ts";
import type { ProcessHost } from "./process.ts";

export interface ReportedAssertion extends TalliedAssertion {
  readonly details: unknown;
  /** Such as "store.go:88". */
  readonly sourceLine: string | undefined;
}

const maxDetailsLength = 1_000;

/** A failed `always` or a reached `unreachable` ends the run with a violation, unless it is known or a crash comes before the call that reports it. */
export function reportAssertion(host: ProcessHost, assertion: ReportedAssertion): void {
  const { kind, holds, details, sourceLine } = assertion;
  // Messages become keys and details are shortened, after which no secret in them would be found.
  const mask = (text: string): string => host.mask?.(text) ?? text;
  const message = mask(assertion.message).replace(/\p{Cc}+/gu, " ");
  if (holds !== false || kind === "sometimes") {
    count(host, (tally) => tally.add({ ...assertion, message }));
    return;
  }
  const json = JSON.stringify(details ?? {});
  const shown = json === "{}" ? "" : `, with ${shortened(mask(json), maxDetailsLength)}`;
  const what = kind === "always" ? `the assertion "${message}" failed` : `the unreachable code "${message}" was reached`;
  const violation = {
    code: "assertion-failed",
    sentence: `${what} on ${host.id}${shown}`,
    data: { node: host.id, cause: message },
    ...(sourceLine !== undefined && { where: sourceLine }),
  } as const;
  const [known, finding] = [host.ctx.knownFindings, { check: assertionsCheck, ...violation }];
  if (known?.has(finding) === true) {
    host.log(`${what}, which is known`);
    host.ctx.whenApplied(() => known.add(finding));
  } else host.ctx.breach({ invariant: assertionsCheck, ...violation });
}

export function reportSetupComplete(host: ProcessHost): void {
  host.log("reports that the setup is complete");
  count(host, (tally) => {
    tally.isSetupComplete = true;
  });
}

/** The `setup` of a role is left out, since only the run that finds no cached disk performs it. */
function count({ life, isClient, ctx }: ProcessHost, change: (tally: AssertionTally) => void): void {
  const tally = activity?.assertions;
  if (tally !== undefined && (life !== undefined || isClient)) ctx.whenApplied(() => change(tally));
}
