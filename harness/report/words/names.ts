/** Builds the name of a report's folder, and the command that replays a run. */

import { fullName, type Scenario } from "../../worlds/scenario.ts";

/** What a folder's name is made of. */
export type NameParts = Pick<Scenario, "name" | "case">;

/** The file that repeats a finding of `seedquake race`. */
export const raceFileName = "race.json";

/** Room for the seed and for a temporary name within the 255 bytes that file systems grant. */
const longest = 100;

/** "mutants/raft-vote-not-persisted", 408 -> "mutants-raft-vote-not-persisted-408": a name that every file system takes. */
export function folderName(scenario: NameParts, seed: number | string): string {
  const safe = fullName(scenario)
    .replace(/[^\p{L}\p{N}._-]+/gu, "-")
    .replace(/^[.-]+/, "");
  return `${safe.slice(-longest) || "scenario"}-${seed}`;
}

const isPlain = (word: string): boolean => /^[\w./:@%+=,-]+$/.test(word);

/** Quotes a word for sh if it contains shell metacharacters. */
export const posixQuote = (word: string): string => (isPlain(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

/** What sh, cmd or PowerShell interprets even between double quotes. PowerShell also ends a string at a typographic quote. */
const activeInQuotes = /["$`!%\p{Cc}\u201c-\u201e]|\\(?:\\|$)/u;

/** Quotes a word so that sh, cmd and PowerShell read it alike, since a command from CI may be pasted anywhere. If none does, it is for sh. */
export function shellQuote(word: string): string {
  return isPlain(word) || activeInQuotes.test(word) ? posixQuote(word) : `"${word}"`;
}

/** A path as the argument of a command: never read as an option. */
export function argument(path: string): string {
  return shellQuote(path.startsWith("-") ? `./${path}` : path);
}

/** The command that repeats a run. An explicit scenario needs no seed, because it contains one. `own` is the case. */
export function replayCommand(file: string, seed?: number, own?: string, strategy?: string): string {
  return `npx seedquake replay ${runSelection(file, seed, own, strategy)}`;
}

function runSelection(file: string, seed?: number, own?: string, strategy?: string): string {
  const which = own === undefined ? "" : ` --case ${shellQuote(own)}`;
  return `${argument(file)}${which}${seed === undefined ? "" : ` --seed ${seed}`}${strategy === undefined ? "" : ` --strategy ${strategy}`}`;
}

/** The command that runs one seed of a scenario and shrinks its failure. */
export function shrinkCommand(scenario: Pick<Scenario, "file" | "case" | "strategy">, seed: number): string {
  return `npx seedquake run ${runSelection(scenario.file, seed, scenario.case, scenario.strategy)} --runs 1`;
}

/** `folder` below `out`, as it is printed. */
export function inFolder(out: string, ...parts: readonly string[]): string {
  return [out.replace(/\/+$/, "") || "/", ...parts].join("/").replace(/^\/\//, "/");
}
