/** The key `allow`: the observations that a scenario accepts. */

import { z } from "zod";
import type { Allowance } from "../../observations/allow.ts";
import { observationCodes } from "../../observations/codes/index.ts";
import { didYouMean } from "../../text/suggest.ts";
import { doc } from "../fields.ts";
import type { Report } from "../problems/problems.ts";

const entry = z.strictObject({
  code: doc(z.string(), "The code of the observation."),
  at: doc(z.string().min(1), "Only at this place, or in this file or folder.").optional(),
  matching: doc(z.string().min(1), "Only if its text contains this regular expression.").optional(),
});

export const allow = doc(
  z.array(z.union([z.string(), entry]), { error: "expected a list of codes, as in [operation-never-succeeded]" }),
  "Observations that do not prevent a pass, each as a code, optionally with a place or a pattern. A result that an observation has decided prints the line to add.",
  [{ code: "operation-never-succeeded", at: "cas" }],
);

/** Why a text is no regular expression, or undefined if it is one. */
function patternError(pattern: string): string | undefined {
  try {
    new RegExp(pattern);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

export function compileAllow(written: z.output<typeof allow> = [], report: Report): { allow?: readonly Allowance[] } {
  const entries = written.flatMap((one, i): Allowance[] => {
    const fields = typeof one === "string" ? { code: one } : one;
    const code = observationCodes.find((known) => known === fields.code);
    const error = fields.matching === undefined ? undefined : patternError(fields.matching);
    if (error !== undefined)
      report(
        ["allow", i, "matching"],
        "wrong-value",
        `expected a regular expression; put \\ before a special character (${error})`,
      );
    if (code !== undefined) return [{ ...fields, code }];
    report(
      ["allow", i],
      "unknown-name",
      `there is no observation "${fields.code}"; ${didYouMean(fields.code, observationCodes)}`,
    );
    return [];
  });
  return entries.length === 0 ? {} : { allow: entries };
}
