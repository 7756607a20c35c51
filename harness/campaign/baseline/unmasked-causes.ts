/** A baseline of an earlier release may quote a password that is masked now, or mask a word that is not, and must still match. */

import type { Secrets } from "../../text/secrets.ts";

/** A cause has either a secret's name or # in its place, depending on the other words. */
function withoutNames(cause: string): string {
  const words = cause.split(" ").map((word) => (/\$\w|[\d/]/.test(word) ? "#" : word));
  return words.join(" ").replace(/#(?: #)+/g, "#");
}

/** The one of the `found` causes that is `known` with its secrets masked, or else `known`. */
export function currentCause(known: string, found: readonly string[], secrets: Secrets): string {
  const masked = secrets.remask(known);
  if (masked === known || found.includes(known)) return known;
  return found.find((cause) => withoutNames(cause) === withoutNames(masked)) ?? known;
}
