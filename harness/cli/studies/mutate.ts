/** seedquake mutate: plants one bug at a time in a protocol's effects (syncs, writes, messages, timers) and measures how many its scenario catches. */

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { InvalidArgumentError, Option } from "commander";
import {
  actLines,
  endlessTrial,
  findUnexecutedLines,
  type MutationOutcome,
  mergeSurveys,
  mutationsOf,
  outcomeOf,
  type PlannedMutation,
  type Score,
  sumOf,
  verdictOf,
} from "../../campaign/studies/mutate.ts";
import { unlessHung } from "../../campaign/unfinished-runs.ts";
import { codeOf, extent } from "../../campaign/verdict.ts";
import { catalogueFor, readReport } from "../../project/load.ts";
import { folderName, inFolder, replayCommand } from "../../report/index.ts";
import { scoreJson, scoreLines, scoreMarkdown, scoreSentence, scoreVersion } from "../../report/studies/mutate.ts";
import { writePage } from "../../report/write.ts";
import type { SurveyResult } from "../../run/failure/mutation.ts";
import { prepare } from "../../run/prepare.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import { nearShares } from "../../text/near-miss.ts";
import { parseShare } from "../../text/units.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";
import { type Add, registry } from "../command.ts";
import { requireRepeating } from "../open-scenario.ts";
import { caseOption, count, outOption, seed, usualSeed, workersOption } from "../options.ts";
import { ourPackage } from "../package.ts";
import { folderToWrite, withReportsFolder } from "../reports-folder.ts";
import { complain, exit, noteProblem, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { findScenario, rightCase } from "./find-scenario.ts";
import { keepScore, measuredOn } from "./measured.ts";
import { digestOf, runStudy, type Study, type StudyFlags } from "./runner.ts";

/** More runs of a mutation rarely change the result. A scenario with fewer runs uses its own number. */
const usualRuns = 300;

interface MutateFlags extends StudyFlags {
  readonly runs?: number;
  readonly case?: string;
  readonly atLeast?: number;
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
    .addOption(new Option("--seed <n>", "first seed; `random` picks one at random").argParser(seed).default(usualSeed))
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
    .action(async (what: string, flags: MutateFlags) => end(await mutate(what, withReportsFolder(flags))));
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
  requireRepeating(scenario, "mutate");
  const { policy, nodeJsRoles = [] } = worldOf(protocolOf(scenario, catalogue));
  if (policy.hasProcesses && nodeJsRoles.length === 0)
    throw new UsageError(
      `${scenario.file}: mutate changes only JavaScript and TypeScript, and no server of this scenario runs them in the simulator; plant a bug by hand, and check that \`seedquake run\` finds it`,
      "selection",
    );
  return runStudy(catalogue, flags, (study) => score(study, scenario, flags));
}

async function score(study: Study, scenario: Scenario, flags: MutateFlags): Promise<number> {
  const { executor, catalogue } = study;
  const startedAt = performance.now();
  const say = flags.json === true ? (): void => {} : out;
  const prepared = prepare(scenario, catalogue);
  const baseSeed = scenario.explicit?.seed ?? flags.seed;
  const runs =
    scenario.explicit === undefined
      ? (flags.runs ?? (scenario.expect.kind === "valid" ? Math.min(usualRuns, extent(scenario).runs) : extent(scenario).runs))
      : 1;
  const stock = await runSurvey(study, scenario, baseSeed, runs);
  const wrong = stock.runs.find(({ verdict }) => verdict === "invalid");
  if (wrong !== undefined) {
    const { check, sentence } = wrong.violation!;
    out(`no score: ${fullName(scenario)} already fails without a mutation. Seed ${wrong.seed} violates ${check}: ${sentence}`);
    noteProblem(codeOf(wrong.violation!));
    out(replayCommand(scenario.file, scenario.explicit === undefined ? wrong.seed : undefined, scenario.case));
    return exit.violation;
  }
  if (study.interrupted()) return exit.interrupted;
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

  const folder = folderToWrite(join(flags.out, folderName(scenario, "mutate")), ["mutate"]);
  const tried = planned.map(({ id, seeds }) => [id, seeds.length]);
  const key = digestOf([scoreVersion, ourPackage.version, catalogue.own?.sha256 ?? "", scenario, base, tried]);
  const journal = join(folder, "outcomes.jsonl");
  const digests = new Map(stock.runs.map((run) => [run.seed, run.digest]));
  const mutations = await study.each<PlannedMutation, MutationOutcome>(planned, {
    async measure(one) {
      const { mutation, seeds } = one;
      const task = { kind: "trial", scenario, mutation, seeds, digests: seeds.map((at) => digests.get(at)!) } as const;
      return outcomeOf(one, (await unlessHung(executor.submit(task))) ?? endlessTrial, prepared, stock.runs);
    },
    progress: (outcomes) => `mutations, ${sumOf(outcomes).caught} caught`,
    journal: {
      file: journal,
      idOf: ({ id }) => id,
      under: () => key,
      known: readIncomplete(folder, key),
      onResume: (done) => say(`continuing an interrupted score: ${done} mutations are done`),
    },
  });
  const whole: Score = { ...base, mutations };
  const json = scoreJson(whole, key, { wallMs: Math.round(performance.now() - startedAt), workers: executor.workers });
  writePage(join(folder, "score.json"), json);
  writePage(join(folder, "score.md"), scoreMarkdown(whole));
  if (flags.json === true) process.stdout.write(json);
  for (const line of scoreLines(whole)) say(line);
  say(`report ${inFolder(folder.replaceAll("\\", "/"), "score.md")}`);
  if (whole.mutations.length < planned.length) return exit.interrupted;
  rmSync(journal, { force: true });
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

/** Runs the protocol without a mutation, up to the first invalid run. */
async function runSurvey({ executor, each }: Study, scenario: Scenario, baseSeed: number, runs: number): Promise<SurveyResult> {
  const size = Math.min(20, Math.ceil(runs / (executor.workers * 2)));
  const starts = Array.from({ length: Math.ceil(runs / size) }, (_, i) => i * size);
  const parts = await each<number, SurveyResult>(starts, {
    measure: (from) =>
      executor.submit({ kind: "survey", scenario, firstSeed: baseSeed + from, count: Math.min(size, runs - from) }),
    progress: () => "batches without a mutation",
    isLast: (part) => part.runs.some(({ verdict }) => verdict === "invalid"),
  });
  return mergeSurveys(parts);
}

function sourceLines({ files }: SurveyResult): ReadonlyMap<string, readonly number[]> {
  return new Map(files.map(([name, path]) => [name, existsSync(path) ? actLines(readFileSync(path, "utf8")) : []]));
}

/** The outcomes in an incomplete score.json with the same key. Released versions resumed from it, and wrote no journal. */
function readIncomplete(folder: string, key: string): readonly MutationOutcome[] {
  const found = readReport(folder, "score.json") as
    | { key?: unknown; complete?: unknown; mutations?: MutationOutcome[] }
    | undefined;
  return found?.key === key && found.complete === false ? (found.mutations ?? []) : [];
}
