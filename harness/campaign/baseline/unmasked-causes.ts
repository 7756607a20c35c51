/** A baseline of an earlier release may quote a password that is masked now, or mask a word that is not, and must still match. */

import { withoutNumbers } from "../../run/failure/identity.ts";
import type { Secrets } from "../../text/secrets.ts";
import type { BaselineEntry } from "./file.ts";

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

/** The entry as this release would have recorded it. `found`: the causes of its scenario's failures. */
export function remasked(entry: BaselineEntry, found: readonly string[], secrets: Secrets): BaselineEntry {
  if (secrets.isEmpty) return entry;
  const inShape = (text: string): string => secrets.remask(text, withoutNumbers);
  const { seeds, signature } = entry;
  const symptoms = Object.entries(seeds?.symptoms ?? {}).map(([symptom, list]) => [inShape(symptom), list]);
  const shaped = { ...entry, ...(seeds?.symptoms && { seeds: { ...seeds, symptoms: Object.fromEntries(symptoms) } }) };
  if (entry.cause === undefined) return { ...shaped, ...(signature !== undefined && { signature: inShape(signature) }) };
  const cause = entry.cause.map((known) => currentCause(known, found, secrets));
  // The signature of an assertion has its message.
  return { ...shaped, cause, signature: signature?.replace(entry.cause[0]!, () => cause[0]!) };
}
