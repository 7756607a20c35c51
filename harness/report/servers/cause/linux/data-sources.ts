/**
 * Finds the log lines that say where a server got its data. Healthy restarts print them too, so
 * they are not ranked as evidence, but they show how a loss came about and how it spread.
 */

import type { Line } from "./log-lines.ts";

const load = /\b(?:rdb|snapshot) age\b|\b(?:load|restor|recover)\w* .*\b(?:snapshot|checkpoint)\b/i;
const copy = /\bfull (?:re)?sync|\binitial sync\b|\bstate transfer\b|\b(?:install|appl)\w* snapshot/i;
const rollback = /\brewind|\brollback (?:common point|complete)|\btruncating\b/i;

const kinds: readonly ((line: Line) => boolean)[] = [
  // If the crash has damaged a file, its own step explains the loss.
  ({ text, crash }) => crash?.kind === "crash" && !crash.losses?.length && load.test(text),
  ({ text }) => copy.test(text),
  ({ text }) => rollback.test(text),
];

const maxNodes = 2;

/** The first line of each kind on each node. */
export function dataSourceLines(lines: readonly Line[]): Line[] {
  return kinds.flatMap((isOfKind) => {
    const byNode = Map.groupBy(lines.filter(isOfKind), ({ record }) => record.node);
    return [...byNode.values()].slice(0, maxNodes).map(([first]) => first!);
  });
}
