/** Releases up to 0.13.0 named the violated check of a counterexample only in its first line, which is a comment. */

/** Returns "linearizable" for a file that begins with "# linearizable is violated: ...". */
export function checkInComment(text: string): string | undefined {
  return /^\ufeff?# (.+?) (?:is|was) violated: /.exec(text)?.[1];
}
