/** seedquake list: the scenarios of a folder, and all protocols, workloads and faults, as tables with the user's own first. */

import { existsSync } from "node:fs";
import { catalogueForListing, readScenarios } from "../../campaign/project/load.ts";
import type { Protocol } from "../../protocol.ts";
import { visible } from "../../report/words/text.ts";
import { wrapped } from "../../report/words/wrap.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { type Add, registry } from "../command.ts";
import { openScenarios } from "../open-scenario.ts";
import { exit, out, paint } from "../terminal.ts";
import { complainAbout } from "../user-errors.ts";

export const add: Add = (cli, end) => {
  cli
    .command("list")
    .description("list scenarios, protocols with their mutants, workloads and faults")
    .argument("[paths...]", "files, folders or globs (default: scenarios, if that folder exists)")
    .option("--all", "also the mutants of protocols that no listed scenario uses")
    .addHelpText("after", "\nExamples:\n  seedquake list\n  seedquake list scenarios/mutants")
    .action(async (paths: string[], flags: { readonly all?: true }) => end(await list(paths, flags.all === true)));
};

type Row = readonly string[];

async function list(paths: string[], all: boolean): Promise<number> {
  const { files, includes } = openScenarios(paths.length === 0 && existsSync("scenarios") ? ["scenarios"] : paths);
  const catalogue = await catalogueForListing(registry, files);
  const { scenarios, errors } = readScenarios(files, catalogue);
  const width = process.stdout.isTTY ? process.stdout.columns : Number.POSITIVE_INFINITY;
  const print = (head: Row, rows: readonly Row[]): void => {
    for (const line of tableLines(head, rows, width)) out(line);
  };
  const protocols = sortUserPartsFirst(catalogue.protocols, ({ name }) => name);
  const listed = scenarios.filter(includes);
  const used = new Set(listed.map(({ protocol }) => protocol));
  const isListed = ({ name }: Protocol): boolean => all || used.has(name);
  print(
    ["SCENARIO", "CASE", "PROTOCOL", "EXPECTS", "DESCRIPTION"],
    listed.map((one) => [one.file, one.case ?? "", one.protocol, expectation(one), one.description]),
  );
  print(
    ["PROTOCOL", "MUTANTS", "DESCRIPTION"],
    protocols.map(({ name, mutants, description }) => [name, `${mutants.length}`, description]),
  );
  print(
    ["MUTANT OF", "NAME", "ITS MISTAKE"],
    protocols
      .filter(isListed)
      .flatMap((protocol) =>
        protocol.mutants.map(({ name, id, breaks }) => [protocol.name, `${name}${id === undefined ? "" : ` (${id})`}`, breaks]),
      ),
  );
  const unlisted = protocols.flatMap((protocol) => (isListed(protocol) ? [] : protocol.mutants)).length;
  if (unlisted > 0) out(`${unlisted} mutants of protocols that no scenario here uses: seedquake list --all\n`);
  print(
    ["WORKLOAD", "WHAT CLIENTS DO"],
    sortUserPartsFirst(catalogue.workloads, ({ name }) => name).map(({ name, doc }) => [name, doc]),
  );
  print(
    ["FAULT", "WHAT GOES WRONG"],
    sortUserPartsFirst(catalogue.faults, ({ word }) => word).map(({ word, doc }) => [word, doc]),
  );
  for (const error of errors) complainAbout(error);
  return errors.length > 0 ? exit.usage : exit.asExpected;
}

function expectation({ expect }: Scenario): string {
  return expect.kind === "valid" ? "valid" : `violation: ${expect.check}`;
}

/** The user's own parts are named by their path. */
function sortUserPartsFirst<T>(all: readonly T[], nameOf: (one: T) => string): readonly T[] {
  const isOwn = (one: T): boolean => nameOf(one).startsWith(".");
  return [...all.filter(isOwn), ...all.filter((one) => !isOwn(one))];
}

/** The least width of the last column, however wide the others are. */
const minTextWidth = 30;

/** A table with aligned columns; the text of the last one is wrapped to the width. Columns without any text are left out. */
export function tableLines(head: Row, rows: readonly Row[], width: number): string[] {
  if (rows.length === 0) return [];
  const used = head.map((_, i) => i).filter((i) => rows.some((row) => row[i] !== ""));
  const cells = [head, ...rows].map((row) => used.map((i) => visible(row[i]!)));
  const widths = used.map((_, i) => Math.max(...cells.map((row) => row[i]!.length)));
  const lines = cells.flatMap((row) => {
    const text = row.at(-1)!;
    const first = row
      .slice(0, -1)
      .map((cell, i) => `${cell.padEnd(widths[i]!)}  `)
      .join("");
    return wrapped(text, first, " ".repeat(first.length), Math.max(width, first.length + minTextWidth));
  });
  return [paint("bold", lines[0]!), ...lines.slice(1), ""];
}
