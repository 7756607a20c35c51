/** seedquake diff: runs one seed with the correct protocol and a mutant, or with two scenarios, and shows where the runs start to differ. */

import { Option } from "commander";
import { withExecutor } from "../../campaign/executors/open.ts";
import { catalogueFor, readCases, readScenario } from "../../project/load.ts";
import { compared, diffLines, type Side } from "../../report/failure/diff.ts";
import { folderName, inFolder, traceLines } from "../../report/index.ts";
import { wordsOf } from "../../report/reporter.ts";
import { ensureWritable, writePage } from "../../report/write.ts";
import { difference } from "../../run/failure/diff.ts";
import { type Catalogue, findMutant, fullName, type Scenario, suggestMutant } from "../../scenario/index.ts";
import { type Add, registry } from "../command.ts";
import { openScenario, requireRepeating, scenarioDoc } from "../open-scenario.ts";
import { count, outOption } from "../options.ts";
import { folderToWrite } from "../reports-folder.ts";
import { setting } from "../setting.ts";
import { exit, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";

interface DiffFlags {
  readonly seed?: number;
  readonly mutant?: string;
  readonly case: readonly (string | undefined)[];
  readonly out: string;
}

export const add: Add = (cli, end) => {
  cli
    .command("diff")
    .description("show where the correct protocol and a mutant start to differ")
    .argument("<scenario>", scenarioDoc)
    .argument("[other]", "another scenario of the same protocol to compare with")
    .addOption(new Option("--seed <n>", "the seed of the run (a counterexample has its own)").argParser(count(0)))
    .option("--mutant <name>", "the mutant (default: the one that the scenario names)")
    .option("--case <name...>", "the case; two names compare two cases of one file, or one case of each file", [])
    .addOption(outOption())
    .addHelpText(
      "after",
      `
Exit status: 0 when the runs are identical, 1 when they differ.

Examples:
  seedquake diff scenarios/raft-partitioned-leader.yaml --case reads-locally --seed 3
  seedquake diff scenarios/raft-harsh.yaml --seed 8 --mutant vote-not-persisted
  seedquake diff scenarios/redlock-drift.yaml --case beyond-it beyond-it-fenced --seed 1`,
    )
    .action(async (file: string, other: string | undefined, flags: DiffFlags) => end(await diff(file, other, flags)));
};

interface NamedScenario {
  readonly name: string;
  readonly scenario: Scenario;
}

async function diff(what: string, otherWhat: string | undefined, given: DiffFlags): Promise<number> {
  const { file, case: ofFile } = openScenario(what);
  const { file: other, case: ofOther } = otherWhat === undefined ? {} : openScenario(otherWhat);
  const flags = given.case.length > 0 ? given : { ...given, case: [ofFile, ofOther] };
  const catalogue = await catalogueFor(registry, other === undefined ? [file] : [file, other]);
  const [left, right] = chooseSides(file, other, flags, catalogue);
  for (const { scenario } of [left, right]) requireRepeating(scenario, "diff");
  const seeds = [left, right].map(({ scenario }) => scenario.explicit?.seed ?? flags.seed);
  if (seeds.includes(undefined))
    throw new UsageError(
      `${file}: expected --seed <n>, which chooses the run, found none; add for example --seed 1`,
      "seed-needed",
    );
  ensureWritable(flags.out);
  const runs = await withExecutor({ workers: 1, registry, own: catalogue.own }, (executor) =>
    Promise.all(
      [left, right].map(async ({ name, scenario }, i) => ({
        name,
        run: await executor.submit({ kind: "trace", scenario, seed: seeds[i]! }),
      })),
    ),
  );
  const [one, two] = runs as [Side, Side];
  const found = difference(compared(one.run), compared(two.run));
  const where = `${other === undefined ? fullName(left.scenario) : left.scenario.protocol}, seed ${seeds[0]}`;
  const lines = diffLines(where, one, two, found, wordsOf(left.scenario, setting(catalogue, flags.out)));
  if (JSON.stringify(one.run.plan) !== JSON.stringify(two.run.plan))
    lines.splice(1, 0, "(the plans already differ: the runs have different operations or faults)");
  for (const line of lines) out(line);
  const folder = folderToWrite(inFolder(flags.out, `diff-${folderName(left.scenario, seeds[0]!)}`), ["diff"]);
  writePage(inFolder(folder, "diff.txt"), `${lines.join("\n")}\n`);
  for (const [i, { run }] of runs.entries())
    writePage(inFolder(folder, `${i === 0 ? "left" : "right"}.trace.jsonl`), traceLines(run));
  out(`report  ${inFolder(folder, "diff.txt")}`);
  return one.run.digest === two.run.digest ? exit.asExpected : exit.violation;
}

/** The two runs to compare: the correct protocol and a mutant, or two scenarios. */
function chooseSides(
  file: string,
  other: string | undefined,
  flags: DiffFlags,
  catalogue: Catalogue,
): readonly [NamedScenario, NamedScenario] {
  const [first, second, ...more] = flags.case;
  if (more.length > 0) throw new UsageError(`--case: expected one case or two, found ${flags.case.length}`, "two-to-compare");
  if (other !== undefined || second !== undefined) {
    if (flags.mutant !== undefined)
      throw new UsageError(
        "--mutant: two scenarios are compared without changes; remove --mutant, or name only one scenario",
        "two-to-compare",
      );
    const a = readScenario(file, catalogue, first);
    const b = readScenario(other ?? file, catalogue, other === undefined ? second : (second ?? undefined));
    if (a.protocol !== b.protocol)
      throw new UsageError(
        `expected two scenarios of one protocol, found ${fullName(a)} of ${a.protocol} and ${fullName(b)} of ${b.protocol}`,
        "two-to-compare",
      );
    const names = [fullName(a), fullName(b)];
    return [
      { name: names[0]!, scenario: a },
      { name: names[0] === names[1] ? `${names[1]} (the other)` : names[1]!, scenario: b },
    ];
  }
  const scenario = first === undefined ? defaultCase(file, catalogue, flags.mutant) : readScenario(file, catalogue, first);
  const { mutant: own, ...correct } = scenario;
  const wrong = flags.mutant === undefined ? own : mutantOf(scenario, flags.mutant, catalogue);
  if (wrong === undefined) {
    throw new UsageError(
      `${file}: expected --mutant <name>, because the scenario names no mutant; \`seedquake list --all\` shows the mutants of ${scenario.protocol}`,
      "two-to-compare",
    );
  }
  return [
    { name: "correct", scenario: correct },
    { name: wrong, scenario: { ...correct, mutant: wrong } },
  ];
}

/** The case with this mutant, or without a name the first case with any mutant; otherwise the case with the correct protocol. */
function defaultCase(file: string, catalogue: Catalogue, mutant: string | undefined): Scenario {
  const all = readCases(file, catalogue);
  const fits = (one: Scenario): boolean => (mutant === undefined ? one.mutant !== undefined : one.mutant === mutant);
  const found =
    all.find(fits) ??
    (all.length === 1 ? all[0] : mutant === undefined ? undefined : all.find((one) => one.mutant === undefined));
  return found ?? readScenario(file, catalogue);
}

function mutantOf({ protocol }: Scenario, wanted: string, catalogue: Catalogue): string {
  const { mutants } = catalogue.protocols.find(({ name }) => name === protocol)!;
  const found = findMutant(mutants, wanted);
  if (found === undefined)
    throw new UsageError(`--mutant ${wanted}: ${protocol} has no such mutant; ${suggestMutant(wanted, mutants)}`, "unknown-name");
  return found.name;
}
