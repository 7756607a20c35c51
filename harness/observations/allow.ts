/** A scenario's key `allow`: which observations it accepts, and the entry that would accept a given one. */

import escapeRegExp from "escape-string-regexp";
import { flow } from "../text/flow.ts";
import { type ObservationCode, observationRows } from "./codes/index.ts";
import { type Observation, withExample } from "./observation.ts";
import type { ObservationClass } from "./results.ts";

/** An entry of `allow`. It accepts the observations that fit all of its fields. */
export interface Allowance {
  readonly code: ObservationCode;
  /** The place of the observation, or the file or folder of that place. */
  readonly at?: string | undefined;
  /** A regular expression, which is searched for in the text of the observation. */
  readonly matching?: string | undefined;
}

/** A source line names the folder of its file. That may be the project's own folder, which has another name in each checkout. */
const withoutFolder = (place: string): string => place.replace(/^[^/]+\/(?=[^/]+:\d+$)/, "");

/** "src/app.js:12" is at "src/app.js" and at "src", but not at "src/app.js:1". It is also at "app.js:12". */
function isAt(place: string | undefined, at: string): boolean {
  if (place === undefined) return false;
  if (withoutFolder(place) === at) return true;
  return place === at || place.startsWith(`${at}:`) || place.startsWith(at.endsWith("/") ? at : `${at}/`);
}

function accepts({ code, at, matching }: Allowance, observation: Observation): boolean {
  if (code !== observation.code || (at !== undefined && !isAt(observation.place, at))) return false;
  return matching === undefined || new RegExp(matching).test(withExample(observation));
}

/** The row of the table in results.ts that applies to an observation. */
export function classOf(observation: Observation, allow: readonly Allowance[] = []): ObservationClass {
  return allow.some((entry) => accepts(entry, observation)) ? "allowed" : observationRows[observation.code].class;
}

/** The narrowest entry that accepts an observation in every run. */
export function allowanceFor({ code, place, item }: Observation): Allowance {
  if (place !== undefined) return { code, at: withoutFolder(place) };
  // Users paste this entry, and `RegExp.escape` would write "a b" as "\x61\x20b".
  return item === undefined ? { code } : { code, matching: escapeRegExp(item) };
}

/** An entry as a scenario writes it: the bare code, unless it has further fields. */
export function writtenAllowance(entry: Allowance): string | Allowance {
  return entry.at === undefined && entry.matching === undefined ? entry.code : entry;
}

/** The line of YAML that accepts these observations. It keeps the entries that the scenario has, so it can replace that key. */
export function allowLine(observations: readonly Observation[], allow: readonly Allowance[] = []): string {
  const entries = [...allow, ...observations.map(allowanceFor)].map((entry) => flow(writtenAllowance(entry)));
  return `allow: [${[...new Set(entries)].join(", ")}]`;
}
