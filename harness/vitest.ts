/**
 * The vitest integration: it registers each scenario as a test, and adds a matcher for the histories that users' tests record.
 */

import { existsSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { Executor } from "./campaign/executors/executor.ts";
import { openExecutor } from "./campaign/executors/open.ts";
import { consentOf, type IsolationOption } from "./campaign/files.ts";
import { runCampaign } from "./campaign/run-campaign.ts";
import { FormatError, initialState } from "./check/formats/index.ts";
import { HistoryError, type Model, models } from "./check/index.ts";
import { judgeEvents } from "./check/judge-events.ts";
import { modelName } from "./check/models/registry.ts";
import { plainModel } from "./check/plain-model.ts";
import type { HistoryEvent, HistoryRecorder } from "./check/recorder.ts";
import { explanation, type Judged } from "./cli/check/check-lines.ts";
import { BaselineGate } from "./cli/run/baseline.ts";
import { setting } from "./cli/setting.ts";
import { pathOfTestUrl, withClassesOfNode } from "./cli/test-environment.ts";
import { catalogueFor, findScenarioFiles, inOrder, LoadError, readAny } from "./project/load.ts";
import { checkRealProcesses } from "./project/start-check.ts";
import { failureLines, noPaint, reportedFailures } from "./report/index.ts";
import { argument } from "./report/words/names.ts";
import { baselineLines, gateReason, gateVerdict } from "./report/words/sentences.ts";
import { earlierVersionLine } from "./report/words/tested.ts";
import { writeRun } from "./report/write.ts";
import type { Catalogue } from "./scenario/index.ts";
import { withoutCommands } from "./text/data.ts";
import { didYouMean } from "./text/suggest.ts";
import { fullName, type Scenario } from "./worlds/scenario.ts";

const registry = new URL("./registry.js", import.meta.url).href;

export interface ScenarioTests extends IsolationOption {
  /** The first seed. Default: 1. */
  readonly seed?: number;
  /** Overrides the scenario's number of runs. */
  readonly runs?: number;
  /**
   * The number of worker threads for each test. Default: 1, because vitest runs files in parallel. Results do not depend on this
   * number.
   */
  readonly workers?: number;
  /** The folder for the reports of failures. Default: "reports". */
  readonly out?: string;
  /** How long one scenario may take, in ms. Default: 5 minutes. */
  readonly timeoutMs?: number;
  /** A file of known failures, which do not fail a test. `seedquake run --baseline <file> --update-baseline` writes it. */
  readonly baseline?: string | URL;
}

/**
 * Registers a test for each case of each scenario in the given files, folders or globs:
 *
 *     await scenarios(new URL("./scenarios", import.meta.url));
 *
 * A test fails with the story of the violation and the command that reproduces it. The report is attached to the test.
 * @throws ScenarioError, LoadError, BaselineError, NoSandboxError or UserModuleError, with a sentence about the file
 */
export function scenarios(paths: string | URL | readonly (string | URL)[], options: ScenarioTests = {}): Promise<void> {
  return withClassesOfNode(() => register([paths].flat(), options));
}

async function register(list: readonly (string | URL)[], options: ScenarioTests): Promise<void> {
  const asked = list.map(pathOf);
  const gate = gateOf(options);
  const files = findScenarioFiles(asked);
  const catalogue = await catalogueFor(registry, files, false, true, consentOf(options));
  // As on the command line, a live scenario runs only if its file is named explicitly.
  const isNamed = (file: string): boolean => asked.some((path) => relative(path, file) === "");
  const byFile = inOrder(files).map((file) => [file, readAny(file, catalogue)] as const);
  for (const [file, all] of byFile) if (isNamed(file)) checkRealProcesses(all, catalogue);
  let executor: Executor | undefined;
  afterAll(() => executor?.close());
  for (const [file, all] of byFile) {
    describe(file.replaceAll("\\", "/"), () => {
      for (const scenario of all) {
        const isLeftOut = scenario.live === true && !isNamed(file);
        test.skipIf(isLeftOut)(fullName(scenario), { timeout: options.timeoutMs ?? 300_000 }, async ({ annotate, signal }) => {
          executor ??= await withClassesOfNode(async () =>
            openExecutor({ workers: options.workers ?? 1, registry, own: catalogue.own }),
          );
          const own = executor;
          // A test that has timed out interrupts its executor, so the next test needs a new executor.
          signal.addEventListener("abort", () => {
            if (executor === own) executor = undefined;
          });
          const result = await withClassesOfNode(() => judge(own, scenario, catalogue, { ...options, gate }, signal)).finally(
            () => signal.aborted && own.close(),
          );
          if (signal.aborted) return;
          for (const note of result.notes) await annotate(withoutCommands(note));
          for (const { message, path } of result.files) await annotate(message, { path });
          if (result.error !== undefined) throw result.error;
        });
      }
    });
  }
}

function pathOf(path: string | URL): string {
  if (typeof path === "string") return path;
  // vitest has no public way to read the root of a test's project.
  const worker = Reflect.get(globalThis, "__vitest_worker__") as { readonly config?: { readonly root?: string } } | undefined;
  return relative(process.cwd(), pathOfTestUrl(path, worker?.config?.root ?? process.cwd())) || ".";
}

function gateOf({ baseline }: ScenarioTests): BaselineGate {
  if (baseline === undefined) return new BaselineGate({});
  const file = pathOf(baseline);
  if (existsSync(file)) return new BaselineGate({ baseline: file });
  const command = `seedquake run --baseline ${argument(file)} --update-baseline`;
  throw new LoadError(`${file}: expected a baseline, found no such file; \`${command}\` creates it`, "baseline-file");
}

interface TestResult {
  /** Absent if the test passes. */
  readonly error?: Error;
  /** How a passing test compares with the baseline. */
  readonly notes: readonly string[];
  readonly files: readonly { readonly message: string; readonly path: string }[];
}

async function judge(
  executor: Executor,
  scenario: Scenario,
  catalogue: Catalogue,
  options: ScenarioTests & { readonly gate: BaselineGate },
  signal: AbortSignal,
): Promise<TestResult> {
  const { seed: baseSeed = 1, runs, out = "reports", gate } = options;
  const interrupted = (): boolean => signal.aborted;
  const ran = await runCampaign(executor, scenario, catalogue, { baseSeed, runs, shrink: "unexpected", interrupted });
  const campaign = interrupted() ? ran : await gate.examine(ran, executor, catalogue, interrupted);
  const compared = gate.setting([campaign]);
  const notes = [...baselineLines(compared), ...earlierVersionLine(campaign)];
  if (campaign.verdict === "as expected" || compared.baseline?.known.has(campaign) === true) return { notes, files: [] };
  const how = { ...setting(catalogue, out, [campaign]), ...compared, paint: noPaint };
  const reason = gateReason(campaign, how);
  const lines = [
    `${fullName(scenario)}: ${gateVerdict(campaign, how)}`,
    ...(notes.some((note) => note.endsWith(reason)) ? [] : [reason]),
    ...notes,
  ];
  const files: { message: string; path: string }[] = [];
  for (const [failure, reported] of reportedFailures([campaign], how)) {
    lines.push("", ...failureLines(campaign, failure, reported, how));
    const folder = writeRun(out, reported, how);
    for (const [name, message] of [
      ["report.html", "the report, for a browser"],
      ["counterexample.yaml", "the smallest scenario that still fails"],
    ] as const) {
      if (existsSync(join(folder, name))) files.push({ message, path: join(folder, name) });
    }
  }
  return { error: failureAt(scenario, lines.join("\n")), notes: [], files };
}

/** An error that points at the scenario's line, and not into the harness. */
function failureAt({ file, line }: Scenario, message: string): Error {
  const error = new Error(withoutCommands(message));
  error.name = "seedquake";
  error.stack = `${error.name}: ${error.message}\n    at scenario (${resolve(file)}:${line}:1)`;
  return error;
}

export interface LinearizableOptions {
  /** The initial state of the object. Overrides the model's initial state. */
  readonly initial?: unknown;
  /**
   * The maximum number of steps for the search. Default: 10,000,000. If the search needs more, the verdict is unknown and the
   * assertion fails.
   */
  readonly steps?: number;
}

const usualSteps = 10_000_000;

/** The options that a test writes in place of the command line's flags. */
const inCode = { initial: (value: string) => `{ initial: ${value} }`, nil: "" };

function modelOf(model: string | Model, { initial }: LinearizableOptions): Model {
  const found = typeof model === "string" ? models[modelName(model) ?? ""] : (model as Model | undefined) && plainModel(model);
  if (found === undefined)
    throw new Error(
      `toBeLinearizable("${String(model)}"): there is no such model; ${didYouMean(String(model), Object.keys(models))}`,
    );
  if (initial === undefined) return found;
  const first = initialState(typeof model === "string" ? modelName(model)! : "", JSON.stringify(initial));
  if ("expected" in first) {
    throw new Error(
      `toBeLinearizable: expected ${first.expected} as the initial state of ${found.name}, found ${JSON.stringify(initial)}`,
    );
  }
  return { ...found, init: first.state };
}

expect.extend({
  toBeLinearizable(received: HistoryRecorder | readonly HistoryEvent[], name: string | Model, options: LinearizableOptions = {}) {
    const model = modelOf(name, options);
    if (typeof received !== "object" || received === null || !("events" in received || Array.isArray(received)))
      throw new Error(
        `toBeLinearizable: expected a HistoryRecorder or an array of events, found ${JSON.stringify(received)?.slice(0, 60)}`,
      );
    let judged: Judged;
    try {
      const vocabulary = typeof name === "string" ? modelName(name)! : "";
      judged = {
        ...judgeEvents(received, model, vocabulary, { steps: options.steps ?? usualSteps }),
        model,
        modelName: vocabulary,
      };
    } catch (error) {
      if (!(error instanceof FormatError || error instanceof HistoryError)) throw error;
      throw new Error(`toBeLinearizable: ${error.message}`);
    }
    const { verdict } = judged.judgement;
    // An undecided history fails the assertion, both with and without `.not`.
    const pass = verdict === "unknown" ? this.isNot : verdict === "valid";
    const lines = verdict === "valid" ? ["  An ordering explains every response."] : explanation(judged, false, inCode);
    return {
      pass,
      message: () =>
        `expected the history ${this.isNot ? "not to be" : "to be"} linearizable (${model.name}), found it ${verdict}\n\n${lines.join("\n")}`,
    };
  },
});

interface LinearizableMatcher {
  /**
   * Asserts that an ordering that respects real time explains every result. Takes a HistoryRecorder, or events in Jepsen's
   * format. `model` is the name of an included model, or a custom model.
   */
  toBeLinearizable(model: string | Model, options?: LinearizableOptions): void;
}

declare module "vitest" {
  // Its type parameters differ between the versions of vitest. All have defaults, so they can be left out.
  interface Matchers extends LinearizableMatcher {}
}

export { type Asked, DidNotHappen, type HistoryEvent, HistoryRecorder, type OpenOperation } from "./check/recorder.ts";
