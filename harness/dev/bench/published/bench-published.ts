/**
 * npm run bench:published: searches released servers for published bugs, with one general scenario for each system, and then the
 * corrected releases. `-- postgresql` takes one row of rows.ts. `--minutes 5` limits the time of each search,
 * `--shrink-minutes 2` that of each shrinking, and `--corrected-minutes 1` that of the corrected release's search.
 * Start it with `taskset -c 0` on an idle machine, so that these are CPU times.
 * Each story is printed, so that a reader can tell whether it is the listed bug.
 * The releases stay in reports/bench-published/. It needs micromamba, pip, Java, Maven and Debian 12's apt.
 */

import { parseArgs } from "node:util";
import { countOf } from "../../../text/count.ts";
import { type Release, type Row, rows } from "./rows.ts";
import { prepareProject, type Search, search, shrinkAndReplay } from "./search.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: { type: "string", default: "5" },
    "shrink-minutes": { type: "string", default: "2" },
    "corrected-minutes": { type: "string", default: "1" },
  },
});

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

function secondsOf(option: keyof typeof values): number {
  const minutes = values[option];
  if (!/^\d+(?:\.\d+)?$/.test(minutes)) refuse(`expected a number such as 5 after --${option}, found "${minutes}"`);
  return 60 * Number(minutes);
}

const searchSeconds = secondsOf("minutes");
const shrinkSeconds = secondsOf("shrink-minutes");
const correctedSeconds = secondsOf("corrected-minutes");
const unknown = positionals.find((name) => !Object.hasOwn(rows, name));
if (unknown !== undefined) refuse(`expected one of the rows ${Object.keys(rows).join(", ")}, found "${unknown}"`);

const nameOf = ({ version, options }: Release): string => (options === undefined ? version : `${version} with ${options}`);
const secondsText = (seconds: number): string => `${Math.round(seconds)} s`;

async function searchRelease(row: Row, release: Release, maxSeconds: number): Promise<Search> {
  const result = await search(prepareProject(row, release), row, { maxSeconds });
  console.log(`${row.system} ${nameOf(release)}: ${countOf(result.runs, "run")}, ${secondsText(result.seconds)}`);
  for (const { seed, violation } of [...result.others, ...(result.found === undefined ? [] : [result.found])])
    console.log(`  seed ${seed}, ${violation.check}: ${violation.sentence}`);
  return result;
}

/** The cells from "found" to "shrunk to". */
async function measureFaulty(row: Row): Promise<string[]> {
  const { found, others, runs, seconds } = await searchRelease(row, row.faulty, searchSeconds);
  const spent = [String(runs), secondsText(seconds), String(others.length)];
  if (found === undefined) return [runs === 0 ? "not run" : "no", "", ...spent, "", ""];
  if (shrinkSeconds === 0) return ["yes", String(found.seed), ...spent, "not run", "not run"];
  const shrunk = await shrinkAndReplay(prepareProject(row, row.faulty), row, found.seed, shrinkSeconds);
  console.log(shrunk.story);
  const after = shrunk.failure?.after;
  const size =
    after && `${countOf(after.operations, "operation")}, ${countOf(after.faults, "fault")}, in ${secondsText(shrunk.seconds)}`;
  return ["yes", String(found.seed), ...spent, shrunk.isReplayed ? "yes" : "no", size ?? ""];
}

async function measureCorrected(row: Row): Promise<string> {
  if (correctedSeconds === 0) return "not run";
  const { found, others, runs, seconds } = await searchRelease(row, row.corrected, correctedSeconds);
  const failed = others.length + (found === undefined ? 0 : 1);
  return `${nameOf(row.corrected)}: ${failed} of ${countOf(runs, "run")} failed, ${secondsText(seconds)}`;
}

const heads = [
  "release",
  "bug",
  "found",
  "seed",
  "runs",
  "time",
  "other violations",
  "replayed",
  "shrunk to",
  "corrected release",
];
const table = [heads, heads.map(() => "---")];
for (const name of positionals.length > 0 ? positionals : Object.keys(rows)) {
  const row = rows[name]!;
  const cells = [`${row.system} ${nameOf(row.faulty)}`, row.bug];
  try {
    cells.push(...(await measureFaulty(row)));
    cells.push(await measureCorrected(row));
  } catch (error) {
    // The other rows may need other tools.
    console.error(`${name}: ${(error as Error).message}`);
    cells.push("not run: see the error above");
    process.exitCode = 1;
  }
  table.push(cells);
}
for (const cells of table) console.log(`| ${cells.join(" | ")} |`);
