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

/** Quotes a word for sh if it contains shell metacharacters. */
export const posixQuote = (word: string): string => (/^[\w./:@%+=,-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

/** What every shell takes as it is. PowerShell interprets a comma and a leading @, and zsh a leading equals sign. */
const plainWord = /^(?![@=])[\w./:@+=-]+$/;
/** What sh, cmd or PowerShell interprets even between double quotes. PowerShell also ends a string at a typographic quote. */
const activeInQuotes = /["`!\p{Cc}\u201c-\u201e]|\\(?:\\|$)/u;
const variable = /\$|%\w+%/;

/**
 * A closing quote after $ or % keeps each shell from seeing a variable: a"$"b. Undefined where that does not work: PowerShell ends a word
 * that begins with a quote at the closing one, and a backslash would escape a quote.
 */
function quoteInParts(word: string): string | undefined {
  const works = /^[\w./]/.test(word) && !/\\|\$[^\w./ -]/.test(word);
  return works ? word.replace(/[^\w./-]+/g, '"$&"') : undefined;
}

/** Quotes a word so that sh, cmd and PowerShell read it alike, since a command from CI may be pasted anywhere. If no spelling does, it is for sh. */
export function shellQuote(word: string): string {
  if (plainWord.test(word)) return word;
  if (activeInQuotes.test(word)) return posixQuote(word);
  return variable.test(word) ? (quoteInParts(word) ?? posixQuote(word)) : `"${word}"`;
}

/** A path as the argument of a command: never read as an option or a variable. */
export function argument(path: string): string {
  return shellQuote(/^[-$%]/.test(path) ? `./${path}` : path);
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
