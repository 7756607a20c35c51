/** Sums up the verdicts of several scenarios for a heading. */

/** A known failure and a mutant that was not found do not fail the suite, but neither counts as expected. */
export function countVerdicts(rows: readonly { readonly good: boolean; readonly verdict: string }[]): string {
  const bad = rows.filter(({ good }) => !good).length;
  const counted = (status: string): string[] => {
    const { length } = rows.filter(({ verdict }) => verdict === status);
    return length === 0 ? [] : [`${length} ${status}`];
  };
  return [
    ...(bad > 0 ? [`${bad} of ${rows.length} not as expected`] : counted("as expected")),
    ...counted("passed").map((text) => `${text} without finding the mutant`),
    ...counted("known"),
  ].join(", ");
}
