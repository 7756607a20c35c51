/** seedquake mutate: plants one bug at a time in a protocol's effects (syncs, writes, messages, timers) and measures how many its scenario catches. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SingleBar } from "cli-progress";
import { InvalidArgumentError, Option } from "commander";
import type { SurveyResult } from "../../analysis/mutation.ts";
import { Pool } from "../../campaign/executors/pool.ts";
import { codeOf, extent } from "../../campaign/verdict.ts";
import { catalogueFor } from "../../project/load.ts";
import { folderName, inFolder, replayCommand } from "../../report/index.ts";
import { scoreJson, scoreLines, scoreMarkdown, scoreSentence, scoreVersion } from "../../report/studies/mutate.ts";
import { ensureWritable, writePage } from "../../report/write.ts";
import { prepare } from "../../run/prepare.ts";
import type { Catalogue } from "../../scenario/index.ts";
import { fullName, type Scenario } from "../../scenario/scenario.ts";
import {
  actLines,
  findUnexecutedLines,
  mergeSurveys,
  mutationsOf,
  type Outcome,
  outcomeOf,
  type PlannedMutation,
  type Score,
  sumOf,
  verdictOf,
} from "../../studies/mutate.ts";
import { nearShares } from "../../text/near-miss.ts";
import { parseShare } from "../../text/units.ts";
import { type Add, registry } from "../command.ts";
import { caseOption, count, outOption, seed, usualSeed, workersOption } from "../options.ts";
import { ourPackage } from "../package.ts";
import { catchInterrupts } from "../run/interrupts.ts";
import { complain, exit, noteProblem, out } from "../terminal.ts";
import { findScenario, rightCase } from "./find-scenario.ts";
import { keepScore, measuredOn } from "./measured.ts";

/** More runs of a mutation rarely change the result. A scenario with fewer runs uses its own number. */
const usualRuns = 300;

interface MutateFlags {
  readonly runs?: number;
  readonly seed: number;
  readonly case?: string;
  readonly atLeast?: number;
  readonly json?: boolean;
  readonly workers: number;
  readonly out: string;
}

export const add: Add = (cli, end) => {
  cli
    .command("mutate")
    .description("plant bugs in a protocol, and show which of them a scenario catches")
    .argument("<scenario or protocol>", "a scenario, or a protocol by file or name, with its general scenario")
    .addOption(
      new Option("--runs <n>", `runs of each mutation (default: the scenario's own number, at most ${usualRuns})`).argParser(
        count(1),
      ),
    )
    .addOption(new Option("--seed <n>", "first seed; `random` draws one").argParser(seed).default(usualSeed))
    .addOption(caseOption())
    .addOption(new Option("--at-least <share>", "exit with 1 if fewer are caught, e.g. 80%").argParser(parsePercentage))
    .option("--json", "print the score as JSON")
    .addOption(workersOption())
    .addOption(outOption())
    .addHelpText(
      "after",
      `
Your files are not changed. Repeat an interrupted command to continue it.

Examples:
  seedquake mutate scenarios/mine.yaml
  seedquake mutate scenarios/mine.ts --at-least 80%
  seedquake mutate abd-register --runs 100`,
    )
    .action(async (what: string, flags: MutateFlags) => end(await mutate(what, flags)));
};

function parsePercentage(text: string): number {
  const ppm = parseShare(text);
  if (ppm === undefined)
    throw new InvalidArgumentError(
      `expected a percentage such as 80%${nearShares(text).length === 0 ? "" : `; write ${nearShares(text).join(" or ")}`}`,
    );
  return ppm;
}

async function mutate(what: string, flags: MutateFlags): Promise<number> {
  const file = findScenario(what);
  const catalogue = await catalogueFor(registry, [file]);
  const scenario = rightCase(file, catalogue, flags.case);
  ensureWritable(flags.out);
  const interrupts = catchInterrupts();
  const pool = new Pool({ workers: flags.workers, registry, own: catalogue.own });
  try {
    return await score(pool, scenario, catalogue, flags, interrupts.came);
  } finally {
    interrupts.release();
    await pool.close();
  }
}

async function score(
  pool: Pool,
  scenario: Scenario,
  catalogue: Catalogue,
  flags: MutateFlags,
  interrupted: () => boolean,
): Promise<number> {
  const startedAt = performance.now();
  const say = flags.json === true ? (): void => {} : out;
  const prepared = prepare(scenario, catalogue);
  const baseSeed = scenario.explicit?.seed ?? flags.seed;
  const runs =
    scenario.explicit === undefined
      ? (flags.runs ?? (scenario.expect.kind === "valid" ? Math.min(usualRuns, extent(scenario).runs) : extent(scenario).runs))
      : 1;
  const stock = await runSurvey(pool, scenario, baseSeed, runs, interrupted);
  const wrong = stock.runs.find(({ verdict }) => verdict === "invalid");
  if (wrong !== undefined) {
    const { check, sentence } = wrong.violation!;
    out(`no score: ${fullName(scenario)} already fails without a mutation. Seed ${wrong.seed} violates ${check}: ${sentence}`);
    noteProblem(codeOf(wrong.violation!));
    out(replayCommand(scenario.file, scenario.explicit === undefined ? wrong.seed : undefined, scenario.case));
    return exit.violation;
  }
  if (interrupted()) return exit.interrupted;
  const { verdict, code, moreCodes = [], reason, digest } = verdictOf(prepared, stock.runs);
  if (verdict !== "as expected") {
    out(`no score: ${fullName(scenario)} does not have the expected result without a mutation: ${reason}`);
    noteProblem(code, ...moreCodes);
    return verdict === "violation" || verdict === "not found" ? exit.violation : exit.undecided;
  }
  const planned = mutationsOf(stock, scenario, prepared.protocol);
  const base: Omit<Score, "mutations"> = {
    scenario: {
      file: scenario.file,
      name: scenario.name,
      ...(scenario.case === undefined ? {} : { case: scenario.case }),
    },
    protocol: scenario.protocol,
    baseSeed,
    runs,
    digest,
    planned: planned.length,
    neverExecuted: findUnexecutedLines(stock.ways, sourceLines(stock)),
  };
  say(
    `${fullName(scenario)} passes ${runs} runs from seed ${baseSeed}; trying ${planned.length} mutations with up to ${runs} runs each`,
  );

  const folder = join(flags.out, folderName(scenario, "mutate"));
  const key = keyOf(scenario, base, planned, catalogue.own?.sha256);
  const done = new Map(readInterrupted(join(folder, "score.json"), key).map((outcome) => [outcome.id, outcome]));
  if (done.size > 0) say(`continuing an interrupted score: ${done.size} mutations are done`);
  let savedAt = performance.now();
  const scoreNow = (): Score => ({ ...base, mutations: planned.flatMap(({ id }) => done.get(id) ?? []) });
  const save = (): void => {
    savedAt = performance.now();
    const timing = { wallMs: Math.round(savedAt - startedAt), workers: pool.size };
    writePage(join(folder, "score.json"), scoreJson(scoreNow(), key, timing));
  };
  const bar = createProgressBar(planned.length, flags.json === true);
  const digests = new Map(stock.runs.map((run) => [run.seed, run.digest]));
  const waiting = planned.filter(({ id }) => !done.has(id));
  const next = async (): Promise<void> => {
    for (let one = waiting.shift(); one !== undefined && !interrupted(); one = waiting.shift()) {
      const { mutation, seeds } = one;
      const found = await pool.trial({ kind: "trial", scenario, mutation, seeds, digests: seeds.map((at) => digests.get(at)!) });
      done.set(one.id, outcomeOf(one, found, prepared, stock.runs));
      bar?.update(done.size, { caught: sumOf([...done.values()]).caught });
      if (performance.now() - savedAt > savingMs) save();
    }
  };
  try {
    await Promise.all(Array.from({ length: pool.size }, next));
  } finally {
    bar?.stop();
    save();
  }
  const whole = scoreNow();
  writePage(join(folder, "score.md"), scoreMarkdown(whole));
  if (flags.json === true) process.stdout.write(readFileSync(join(folder, "score.json"), "utf8"));
  for (const line of scoreLines(whole)) say(line);
  say(`report ${inFolder(flags.out.replaceAll("\\", "/"), folderName(scenario, "mutate"), "score.md")}`);
  if (whole.mutations.length < planned.length) return exit.interrupted;
  const { caught, of, ppm } = sumOf(whole.mutations);
  keepScore(flags.out, { scenario: fullName(scenario), caught, of, on: await measuredOn([scenario.file]) });
  if (ppm === undefined) {
    complain(`${scoreSentence(whole)}: no mutation could be judged`, "mutants-missed");
    return exit.undecided;
  }
  if (flags.atLeast !== undefined && ppm < flags.atLeast) {
    complain(`${scoreSentence(whole)}, but --at-least requires ${flags.atLeast / 10_000}%`, "mutants-missed");
    return exit.violation;
  }
  return exit.asExpected;
}

/** How often results are saved. A killed process loses at most this much. */
const savingMs = 1_000;

/** Runs the protocol without a mutation, up to the first invalid run. */
async function runSurvey(
  pool: Pool,
  scenario: Scenario,
  baseSeed: number,
  runs: number,
  interrupted: () => boolean,
): Promise<SurveyResult> {
  const size = Math.max(1, Math.min(20, Math.ceil(runs / (pool.size * 2))));
  const parts: SurveyResult[] = [];
  const waiting: Promise<SurveyResult>[] = [];
  let started = 0;
  for (;;) {
    while (waiting.length < pool.size * 2 && started < runs && !interrupted()) {
      const most = Math.min(size, runs - started);
      waiting.push(pool.survey({ kind: "survey", scenario, firstSeed: baseSeed + started, count: most }));
      started += most;
    }
    const part = await waiting.shift();
    if (part === undefined) break;
    parts.push(part);
    if (!part.runs.some(({ verdict }) => verdict === "invalid")) continue;
    await Promise.allSettled(waiting);
    break;
  }
  return mergeSurveys(parts);
}

function sourceLines({ files }: SurveyResult): ReadonlyMap<string, readonly number[]> {
  return new Map(files.map(([name, path]) => [name, existsSync(path) ? actLines(readFileSync(path, "utf8")) : []]));
}

/** Identifies a score: equal for two commands with the same result. */
function keyOf(
  scenario: Scenario,
  base: Omit<Score, "mutations">,
  planned: readonly PlannedMutation[],
  own: string | undefined,
): string {
  const parts = [scoreVersion, ourPackage.version, own ?? "", scenario, base, planned.map(({ id, seeds }) => [id, seeds.length])];
  return createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 16);
}

/** The results of an interrupted score with the same key. */
function readInterrupted(path: string, key: string): readonly Outcome[] {
  if (!existsSync(path)) return [];
  try {
    const found = JSON.parse(readFileSync(path, "utf8")) as {
      readonly key?: unknown;
      readonly complete?: unknown;
      readonly mutations?: readonly Outcome[];
    };
    return found.key === key && found.complete === false ? (found.mutations ?? []) : [];
  } catch {
    return [];
  }
}

function createProgressBar(total: number, silent: boolean): SingleBar | undefined {
  if (silent || !process.stdout.isTTY || process.env["CI"] !== undefined) return undefined;
  const bar = new SingleBar({
    format: "{bar} {value}/{total} mutations, {caught} caught, {eta_formatted} left",
    clearOnComplete: true,
    hideCursor: true,
    barsize: 20,
  });
  bar.start(total, 0, { caught: 0 });
  return bar;
}
