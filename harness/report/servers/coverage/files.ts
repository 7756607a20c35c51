/** The files of a campaign's code coverage: a profile for `go tool cover`, and a page with the packages and the annotated source. */

import type { Campaign } from "../../../campaign/campaign.ts";
import type { CoveredFile } from "../../../campaign/servers/coverage.ts";
import { fullName } from "../../../worlds/scenario.ts";
import type { Setting } from "../../reporter.ts";
import { folderName } from "../../words/names.ts";
import { count } from "../../words/text.ts";
import { type FunctionRow, functionGaps, shareOf, shareText, writtenFiles } from "./summary.ts";

export const coverageFiles = { page: "coverage.html", profile: "coverage.out" } as const;

/** The folder of each campaign that has coverage. Like those of failures, a name that is taken gets a number. */
export function coverageFolders(campaigns: readonly Campaign[]): Map<Campaign, string> {
  const folders = new Map<Campaign, string>();
  for (const campaign of campaigns.filter(({ codeCoverage }) => codeCoverage !== undefined)) {
    const name = folderName(campaign.scenario, "coverage");
    const isTaken = (folder: string): boolean =>
      [...folders.values()].some((other) => other.toLowerCase() === folder.toLowerCase());
    let folder = name;
    for (let i = 2; isTaken(folder); i++) folder = `${name}.${i}`;
    folders.set(campaign, folder);
  }
  return folders;
}

/** The count of a block is the number of runs that reached it. */
export function coverageProfile(files: readonly CoveredFile[]): string {
  const lines = files.flatMap(({ name, functions }) =>
    functions.flatMap(({ blocks, runs }) =>
      blocks.map(
        ([line, column, endLine, endColumn, statements], i) =>
          `${name}:${line}.${column},${endLine}.${endColumn} ${statements} ${runs[i]}\n`,
      ),
    ),
  );
  return `mode: count\n${lines.join("")}`;
}

const escaped = (text: string): string => text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
const packageOf = ({ name }: CoveredFile): string => name.slice(0, name.lastIndexOf("/"));
const maxListed = 30;

const style = `:root{color-scheme:light dark}body{font:1rem/1.4 system-ui,sans-serif;max-width:75rem;margin:1rem auto;padding:0 1rem}
td,th{padding:.1rem 1rem .1rem 0;text-align:left}details details{margin-left:1.5rem}summary{cursor:pointer}pre{overflow:auto;tab-size:4;font-size:.8rem}
pre span{display:inline-block;min-width:100%}.never{background:#e0301e30}.rare{background:#e0b00030}.ran{background:#1a985020}`;

/** A line in several blocks has the count of the one that begins last, which is the innermost. The line on which a block begins belongs to the one before. */
function runsByLine({ functions }: CoveredFile): Map<number, number> {
  const blocks = functions.flatMap(({ blocks: own, runs }) => own.map((block, i) => ({ block, runs: runs[i]! })));
  const byLine = new Map<number, number>();
  for (const { block, runs } of blocks.sort((a, b) => a.block[0] - b.block[0] || a.block[1] - b.block[1])) {
    const [first, , last, , statements] = block;
    for (let line = first; statements > 0 && line <= last; line++) if (line > first || !byLine.has(line)) byLine.set(line, runs);
  }
  return byLine;
}

function sourceHtml(file: CoveredFile, totalRuns: number, idOf: (line: number) => string, { readSource }: Setting): string {
  const text = readSource?.(file.path);
  if (text === undefined) return `<p>${escaped(file.path)} cannot be read.</p>`;
  const byLine = runsByLine(file);
  const starts = new Set(file.functions.map(({ blocks }) => Math.min(...blocks.map(([line]) => line))));
  const lines = text.split("\n").map((code, i) => {
    const runs = byLine.get(i + 1);
    const row = `${String(i + 1).padStart(5)} ${String(runs ?? "").padStart(5)}  ${escaped(code)}`;
    if (runs === undefined) return row;
    const kind = runs === 0 ? "never" : runs * 5 <= totalRuns ? "rare" : "ran";
    return `<span class=${kind}${starts.has(i + 1) ? ` id=${idOf(i + 1)}` : ""}>${row}</span>`;
  });
  return `<pre> line  runs\n${lines.join("\n")}</pre>`;
}

export function coveragePage({ scenario, runs, codeCoverage = [] }: Campaign, setting: Setting): string {
  const files = writtenFiles(codeCoverage);
  const idOf = (file: CoveredFile, line: number): string => `f${files.indexOf(file)}-${line}`;
  const table = (title: string, rows: readonly FunctionRow[]): string => {
    const cells = rows.slice(0, maxListed).map(({ name, file, line, statements, runs: times }) => {
      return `<tr><td><a href="#${idOf(file, line)}">${escaped(name)}</a><td>${statements}<td>${times}<td>${escaped(file.name)}:${line}`;
    });
    const more = rows.length > maxListed ? `<p>and ${count(rows.length - maxListed, "smaller function")}</p>` : "";
    return rows.length === 0
      ? ""
      : `<h2>${title}</h2><table><tr><th>function<th>statements<th>runs<th>file\n${cells.join("\n")}</table>${more}`;
  };
  const fold = (name: string, own: readonly CoveredFile[], contents: string): string => {
    const share = shareOf(own);
    return `<details><summary>${escaped(name)}: ${shareText(share)} of ${share.statements}</summary>\n${contents}</details>`;
  };
  const packages = [...Map.groupBy(files, packageOf)].map(([name, own]) => {
    const sources = own.map((file) =>
      fold(
        file.name.slice(name.length + 1),
        [file],
        sourceHtml(file, runs, (line) => idOf(file, line), setting),
      ),
    );
    return fold(name, own, sources.join("\n"));
  });
  const { never, rare } = functionGaps(files, runs);
  const [title, share] = [`Coverage of ${escaped(fullName(scenario))}`, shareOf(files)];
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>${title} - seedquake</title>
<style>${style}</style>
<main><p><a href="../index.html">all reports</a></p><h1>${title}</h1>
<p>${count(runs, "run")} reached ${shareText(share)} of ${count(share.statements, "statement")}, not counting generated code.
<a href="${coverageFiles.profile}">${coverageFiles.profile}</a> is a profile for <code>go tool cover</code>.</p>
${table("The largest functions that never ran", never)}
${table("The largest functions that ran in at most a fifth of the runs", rare)}
<h2>Statements reached, by package</h2>
${packages.join("\n")}</main></html>
`;
}
