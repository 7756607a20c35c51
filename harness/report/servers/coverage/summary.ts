/** What the code coverage of a campaign says: the share of each package, and the functions that ran never or seldom. */

import type { Campaign } from "../../../campaign/campaign.ts";
import type { CoveredFile } from "../../../campaign/servers/coverage.ts";
import { count, percent, visible } from "../../words/text.ts";

export interface Share {
  readonly statements: number;
  readonly reached: number;
}

export interface FunctionRow {
  readonly name: string;
  readonly file: CoveredFile;
  readonly line: number;
  readonly statements: number;
  /** In how many runs it ran. */
  readonly runs: number;
}

/** A function is rare if at most this share of the runs reached it. */
const rareShare = 1 / 5;
const maxNamed = 5;

/** Generated code is in no figure and no list. */
export const writtenFiles = (files: readonly CoveredFile[]): CoveredFile[] => files.filter(({ isGenerated }) => !isGenerated);

export function shareOf(files: readonly CoveredFile[]): Share {
  let [statements, reached] = [0, 0];
  for (const { blocks, runs } of files.flatMap(({ functions }) => functions))
    for (const [i, block] of blocks.entries()) {
      statements += block[4];
      if (runs[i]! > 0) reached += block[4];
    }
  return { statements, reached };
}

export const shareText = ({ statements, reached }: Share): string =>
  statements === 0 ? "no statements" : percent(reached, statements);

/** The largest first. Functions that only format a value are left out. */
export function functionGaps(files: readonly CoveredFile[], totalRuns: number): { never: FunctionRow[]; rare: FunctionRow[] } {
  const rows = writtenFiles(files)
    .flatMap((file) =>
      file.functions.map(({ name, blocks, runs }): FunctionRow => {
        const statements = blocks.reduce((sum, block) => sum + block[4], 0);
        return { name, file, line: Math.min(...blocks.map(([line]) => line)), statements, runs: Math.max(0, ...runs) };
      }),
    )
    .filter(({ name, statements }) => statements > 0 && !/\.(?:String|GoString|Describe\w*)$/.test(name))
    .sort((a, b) => b.statements - a.statements);
  return {
    never: rows.filter(({ runs }) => runs === 0),
    rare: rows.filter(({ runs }) => runs > 0 && runs <= totalRuns * rareShare),
  };
}

/** For the terminal. Empty without coverage, and after a violation, whose runs may have ended early. */
export function coverageLines({ codeCoverage, runs, invalid }: Campaign): string[] {
  if (codeCoverage === undefined || runs === 0 || invalid > 0) return [];
  const share = shareOf(writtenFiles(codeCoverage));
  const { never, rare } = functionGaps(codeCoverage, runs);
  const listed = (label: string, rows: readonly FunctionRow[], describe: (row: FunctionRow) => string): string[] => {
    const more = rows.length > maxNamed ? ` and ${count(rows.length - maxNamed, "smaller function")}` : "";
    return rows.length === 0 ? [] : [`${label}: ${rows.slice(0, maxNamed).map(describe).join(", ")}${more}`];
  };
  return [
    `coverage: ${shareText(share)} of ${count(share.statements, "statement")}`,
    ...listed("never ran", never, ({ name }) => visible(name)),
    ...listed("ran in few runs", rare, ({ name, runs: times }) => `${visible(name)} (${times})`),
  ];
}
