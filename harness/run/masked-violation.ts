/** Masks a violation as soon as it is found. Its signature and its symptom replace digits, after which no mask would find a secret in them. */

import type { Violation } from "../check/checkers/violation.ts";
import { mapTexts } from "../text/masked-values.ts";
import type { Mask } from "../text/secrets.ts";

export function maskedViolation(violation: Violation, mask: Mask | undefined): Violation {
  if (mask === undefined) return violation;
  const { sentence, data, origin } = violation;
  return {
    ...violation,
    sentence: mask(sentence),
    ...(data && { data: mapTexts(data, mask) }),
    ...(origin !== undefined && { origin: mask(origin) }),
  };
}
