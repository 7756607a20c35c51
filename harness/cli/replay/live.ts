/** seedquake replay --live: tries one plan on real processes several times, and reports how often its violation occurs. */

import { basename, join } from "node:path";
import { withExecutor } from "../../campaign/executors/open.ts";
import { codeOf, isExpected } from "../../campaign/verdict.ts";
import { catalogueFor } from "../../project/load.ts";
import { checkRealProcesses } from "../../project/start-check.ts";
import { inFolder, reportedRun, timeline } from "../../report/index.ts";
import { doesNotRepeat, type ReportedRun } from "../../report/reported-run.ts";
import { wordsOf } from "../../report/reporter.ts";
import { visible } from "../../report/words/text.ts";
import { ensureWritable, writeRun } from "../../report/write.ts";
import type { TracedRun } from "../../run/run.ts";
import { type Catalogue, loadScenario, type Scenario, ScenarioError, writeExplicit } from "../../scenario/index.ts";
import { registry } from "../command.ts";
import { withConsent } from "../consent.ts";
import { loadNamed } from "../open-scenario.ts";
import { catchInterrupts } from "../run/interrupts.ts";
import { setting } from "../setting.ts";
import { exit, noteProblem, out } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { atTheirTimes, scenarioOfTry } from "./live-plan.ts";
import { violationLines } from "./output.ts";

export const usualTries = 5;

interface LiveFlags {
  readonly live?: boolean;
  readonly runs?: number;
  readonly out: string;
  readonly timeline?: boolean;
  readonly until?: unknown;
  readonly mutation?: unknown;
  readonly save?: unknown;
}

function checkFlags({ live, protocol }: Scenario, flags: LiveFlags): void {
  const refuse = (sentence: string): never => {
    throw new UsageError(sentence, "selection");
  };
  if (flags.live !== true) refuse("--runs: a simulated run is the same every time; add --live, or remove --runs");
  if (live !== true) refuse(`--live: ${protocol} is a protocol, which runs only in the simulator; remove --live`);
  const other = (["until", "mutation", "save"] as const).find((name) => flags[name] !== undefined);
  if (other !== undefined)
    refuse(`--${other} needs a deterministic run, and runs with --live are not deterministic; remove one of the two`);
}

/** Loads a scenario for real processes. A counterexample whose faults wait for moments is simulated first, which tells their times. */
export async function loadLive(what: string, chosen: string | undefined): ReturnType<typeof loadNamed> {
  try {
    return await loadNamed(what, chosen, true);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const { file, catalogue, scenario } = await loadNamed(what, chosen);
    if (scenario.explicit === undefined) throw error;
    const { seed, plan } = scenario.explicit;
    const { trace, postponedUs } = await withExecutor({ workers: 1, registry, own: catalogue.own }, (executor) =>
      executor.submit({ kind: "trace", scenario, seed }),
    );
    const text = writeExplicit(
      { ...scenario, explicit: { seed, plan: atTheirTimes(plan, trace, catalogue.faults, postponedUs) } },
      catalogue,
    );
    try {
      return await withConsent(async (consent) => {
        const live = await catalogueFor(registry, [file], true, true, consent);
        const timed = loadScenario(text, file, live);
        checkRealProcesses([timed], live);
        return { file, catalogue: live, scenario: timed };
      });
    } catch (left) {
      if (!(left instanceof ScenarioError)) throw left;
      // Its lines are not those of the file.
      const reasons = left.problems.map(({ message }) => message.replace(/^\S+: /, ""));
      throw new UsageError(`${file}: ${[...new Set(reasons)].join(" ")}`, "does-not-go-together");
    }
  }
}

export async function replayLive(scenario: Scenario, seed: number, catalogue: Catalogue, flags: LiveFlags): Promise<number> {
  checkFlags(scenario, flags);
  ensureWritable(flags.out);
  const how = setting(catalogue, join(flags.out, "live"));
  const tries: { readonly run: TracedRun; readonly reported: ReportedRun; readonly page: string }[] = [];
  const interrupts = catchInterrupts("finishing the current attempt");
  await withExecutor({ workers: 1, registry, own: catalogue.own }, async (executor) => {
    while (tries.length < (flags.runs ?? usualTries) && !interrupts.came()) {
      const { scenario: own, times } = scenarioOfTry(scenario, tries.length + 1);
      const run = await executor.submit({ kind: "trace", scenario: own, seed });
      const reported = reportedRun(own, run);
      const folder = basename(writeRun(how.out, { ...reported, folder: `${reported.folder}.try-${tries.length + 1}` }, how));
      tries.push({ run, reported, page: inFolder(how.out, folder, "report.html") });
      const said = run.violation === undefined ? (run.unknown ?? "nothing was violated") : `${run.violation.check} is violated`;
      out(`try ${tries.length}${times === 1 ? "" : `, ${times} times slower`}: ${visible(said)}`);
      // A program that is missing now is missing the next time too.
      if (run.unknownCode === "cannot-host") break;
    }
  }).finally(interrupts.release);
  const failed = tries.filter(({ run }) => run.violation !== undefined);
  const sought = failed.filter(({ run }) => scenario.expect.kind === "valid" || isExpected(scenario, run.violation!));
  const { run, reported, page } = sought[0] ?? failed[0] ?? tries[0]!;
  const { violation } = run;
  noteProblem(violation === undefined ? run.unknownCode : codeOf(violation));
  if (flags.timeline === true) for (const line of timeline(run, reported.scenario, wordsOf(scenario, how))) out(line);
  if (violation !== undefined) for (const line of ["", ...violationLines(reported, violation, how), ""]) out(line);
  const judged = tries.filter((one) => one.run.verdict !== "unknown").length;
  const of = `of ${tries.length} ${tries.length === 1 ? "try" : "tries"} on real processes`;
  if (sought.length > 0) out(`the violation occurred in ${sought.length} ${of}`);
  else if (judged > 0)
    out(`the violation occurred in none ${of}, which does not prove that it cannot occur; use --runs for more attempts`);
  out(doesNotRepeat);
  out(`report ${page}`);
  if (interrupts.came()) return exit.interrupted;
  if (judged === 0) return exit.undecided;
  const isAsExpected = scenario.expect.kind === "valid" ? failed.length === 0 : sought.length > 0;
  return isAsExpected ? exit.asExpected : exit.violation;
}
