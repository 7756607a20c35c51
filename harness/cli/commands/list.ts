/** seedquake list: a line for each scenario file, and details on request. It builds and starts no app. */

import { existsSync } from "node:fs";
import { basename } from "node:path";
import { catalogueForListing, namedBy, readScenarios } from "../../project/load.ts";
import { findEarlyErrors, outlineFiles } from "../../project/outlines.ts";
import type { Protocol } from "../../protocol.ts";
import { visible } from "../../report/words/text.ts";
import { wrapped } from "../../report/words/wrap.ts";
import type { Catalogue } from "../../scenario/index.ts";
import type { Outline } from "../../scenario/outline.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { type Add, registry } from "../command.ts";
import { openScenarios } from "../open-scenario.ts";
import { exit, out, paint } from "../terminal.ts";
import { complainAbout } from "../user-errors.ts";

export const add: Add = (cli, end) => {
  cli
    .command("list")
    .description("list scenario files, or the cases and mutants of those that you name")
    .argument("[paths...]", "files, folders or globs (default: scenarios, if that folder exists)")
    .option("--all", "list every case, protocol, mutant, workload and fault")
    .addHelpText(
      "after",
      "\nExamples:\n  seedquake list\n  seedquake list scenarios/mutants\n  seedquake list scenarios/raft-harsh.yaml",
    )
    .action(async (paths: string[], flags: { readonly all?: true }) => end(await list(paths, flags.all === true)));
};

type Row = readonly string[];

async function list(paths: string[], all: boolean): Promise<number> {
  const { files, includes, names } = openScenarios(paths.length === 0 && existsSync("scenarios") ? ["scenarios"] : paths);
  const outlines = outlineFiles(files);
  const detailed = files.filter((file) => all || names(file));
  const loaded = detailed.filter((file) => !needsBuild(file));
  const others = [...outlines].filter(([file]) => !loaded.includes(file));
  const earlyErrors = await findEarlyErrors(registry, new Map(others));
  const catalogue = await catalogueForListing(registry, loaded);
  const { scenarios, errors } = readScenarios(loaded, catalogue);

  const brief = others.filter(([file, cases]) => !detailed.includes(file) || cases.length === 0);
  print(
    ["FILE", "CASES", "TESTS"],
    brief.map(([file, cases]) => fileRow(file, cases)),
  );
  const unbuilt = others.flatMap(([file, cases]) => (detailed.includes(file) ? cases : []));
  const listed = [...scenarios, ...unbuilt].filter(includes);
  print(
    ["SCENARIO", "CASE", "PROTOCOL", "EXPECTS", "DESCRIPTION"],
    listed.map((one) => [one.file, one.case ?? "", one.protocol, expectation(one), one.description]),
  );
  const protocols = sortUserPartsFirst(catalogue.protocols, ({ name }) => name);
  printMutants(protocols.filter(({ name }) => all || listed.some(({ protocol }) => protocol === name)));
  if (all || files.length === 0) printCatalogue({ ...catalogue, protocols });
  if (!all && brief.length > 0) out("The cases of a file: seedquake list <file>");
  if (!all) out("All protocols, mutants, workloads and faults: seedquake list --all");
  for (const error of [...earlyErrors, ...errors]) complainAbout(error);
  return earlyErrors.length + errors.length > 0 ? exit.usage : exit.asExpected;
}

function needsBuild(file: string): boolean {
  return [...outlineFiles([file, ...namedBy(file)]).values()].flat().some((one) => one.needsBuild);
}

function fileRow(file: string, cases: readonly Outline[]): Row {
  const [first, ...others] = new Set(cases.map(({ protocol }) => basename(protocol)));
  if (first !== undefined) return [file, `${cases.length}`, others.length === 0 ? first : `${first}, ...`];
  const { length } = namedBy(file);
  return [file, `${length}`, length === 0 ? "nothing" : "regressions"];
}

function printMutants(protocols: readonly Protocol[]): void {
  print(
    ["MUTANT OF", "NAME", "ITS MISTAKE"],
    protocols.flatMap((protocol) =>
      protocol.mutants.map(({ name, id, breaks }) => [protocol.name, `${name}${id === undefined ? "" : ` (${id})`}`, breaks]),
    ),
  );
}

function printCatalogue({ protocols, workloads, faults }: Catalogue): void {
  print(
    ["PROTOCOL", "MUTANTS", "DESCRIPTION"],
    protocols.map(({ name, mutants, description }) => [name, `${mutants.length}`, description]),
  );
  print(
    ["WORKLOAD", "WHAT CLIENTS DO"],
    sortUserPartsFirst(workloads, ({ name }) => name).map(({ name, doc }) => [name, doc]),
  );
  print(
    ["FAULT", "WHAT GOES WRONG"],
    sortUserPartsFirst(faults, ({ word }) => word).map(({ word, doc }) => [word, doc]),
  );
}

function print(head: Row, rows: readonly Row[]): void {
  const width = process.stdout.isTTY ? process.stdout.columns : Number.POSITIVE_INFINITY;
  for (const line of tableLines(head, rows, width)) out(line);
}

function expectation(one: Scenario | Outline): string {
  if ("expect" in one) return one.expect.kind === "valid" ? "valid" : `violation: ${one.expect.check}`;
  const { violation } = Object(one.keys["expect"]);
  return violation === undefined ? "valid" : `violation: ${violation}`;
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
