/** Describes findings for a baseline. Source lines are left out, because they move with every edit. */

import { asIfSerialName } from "../races/checks/verdicts.ts";
import { causeOf } from "./causes.ts";
import type { SuiteFinding } from "./result.ts";

/** The route that is to blame. */
export const signatureOf = ({ violation, race }: SuiteFinding): string => violation.code ?? race.route;

/** Empty for the checks that have only one finding on a route. */
function conflictsOf(finding: SuiteFinding): readonly string[] {
  if (finding.violation.check !== asIfSerialName) return [];
  const { conflicts } = causeOf({ ...finding, statements: finding.statements.map((one) => ({ ...one, site: undefined })) });
  return conflicts.length > 0 ? conflicts : ["no conflicting statements"];
}

/**
 * The conflicts of a finding, such as "SELECT accounts, then UPDATE accounts". Two causes can read alike, so a conflict is listed once for
 * each finding on the route that has it. `all` includes `finding`.
 */
export function baselineCauseOf(finding: SuiteFinding, all: readonly SuiteFinding[]): string[] | undefined {
  const own = conflictsOf(finding);
  const onRoute = all.filter((one) => signatureOf(one) === signatureOf(finding)).flatMap(conflictsOf);
  return own.length === 0 ? undefined : onRoute.filter((conflict) => own.includes(conflict)).sort();
}

/** What `SuiteOptions.bail` holds for an entry of a baseline. An entry without a cause stands for its whole route. */
export const bailKeysOf = (signature: string, cause: readonly string[] | undefined): string[] =>
  cause?.map((conflict) => `${signature}\n${conflict}`) ?? [signature];

/** Whether the baseline with these `bailKeysOf` is sure to lack the finding. */
export function isNew(finding: SuiteFinding, known: readonly string[]): boolean {
  const signature = signatureOf(finding);
  const keys = bailKeysOf(signature, baselineCauseOf(finding, [finding]));
  return !known.includes(signature) && !keys.every((key) => known.includes(key));
}
