/** Suite files: they list bugs that were found once. Each is replayed, and then run with variations. Pure: the caller reads the files. */

import { z } from "zod";
import { invariantName } from "../check/invariants/shapes.ts";
import type { Code } from "../codes.ts";
import { itemOf } from "../planner/common/groups.ts";
import { definedFields } from "../text/fields.ts";
import { didYouMean } from "../text/suggest.ts";
import { parseDuration } from "../text/units.ts";
import { duration } from "../text/units-schema.ts";
import type { SavedRunSearch, Scenario } from "../worlds/scenario.ts";
import { type Catalogue, protocolOf, worldOf } from "./catalogue.ts";
import { doc } from "./fields.ts";
import { matchSchema } from "./problems/match-schema.ts";
import { formatProblem, type Path, type Report, ScenarioError, type ScenarioProblem } from "./problems/problems.ts";
import { type SavedRun, savedOptionsSchema } from "./saved-runs.ts";
import { checkInNote } from "./stored/check-in-note.ts";
import { isFromOtherEdition } from "./stored/edition.ts";
import { readYaml } from "./text/yaml.ts";

/** The default of `around`, in runs. */
export const usualAround = 50;

const someRuns = { error: "expected a number of runs such as 50 runs" };
const around = doc(
  z.string(someRuns).regex(/^\d{1,6} runs?$/, someRuns),
  "The number of runs that search nearby: variations of a counterexample, or the next seeds of a scenario (default: 50 runs). In place of that default, `--save` writes 500 for a short run of a protocol.",
  "50 runs",
);
const stale = doc(
  z.enum(["fail", "ignore"]),
  "What happens when it is stale. fail (default): the exit status is 3. ignore: nothing.",
);
const expect = doc(
  z.enum(["valid", "as-written"]),
  "valid (default): the bug must not return. as-written: the file's own expectation applies, for example for a planted bug.",
);

const regression = z.strictObject({
  file: doc(z.string().min(1), "The scenario or counterexample, relative to this file.", "regressions/lost-ack.yaml"),
  scenario: doc(
    z.string().min(1),
    "The scenario that found it. The run in `file` then gets the code, options, checks and `settle` that this has now.",
    "raft.yaml",
  ).optional(),
  case: doc(z.string().min(1), "The case of `scenario`, or else of `file`, when that has several.").optional(),
  check: doc(z.string().min(1), "The check that it violated. If that is gone or observes nothing, it is stale.").optional(),
  options: doc(savedOptionsSchema, "With `scenario`: the options that the search chose for this run.").optional(),
  "extra-settle": doc(duration, "With `scenario`: what a long outage adds to `settle`.").optional(),
  seed: doc(z.int().min(0), "The seed at which the bug was found. For a counterexample it must be the seed in its file.", 408),
  reach: doc(z.array(z.string()).min(1), "Goals that some run must reach. Otherwise it is stale.").optional(),
  longest: doc(
    z.record(z.string(), duration),
    "By the name of a fault: how long a variation may make it. `--save` takes this from the scenario (default: 1.5 times its duration plus 50ms, and no longer than saved if it is in `doesNotTolerate`).",
  ).optional(),
  was: doc(z.string(), "A note about the bug, such as the number of an issue.", "issue 412").optional(),
  around: around.optional(),
  stale: stale.optional(),
  expect: expect.optional(),
});

export const suiteSchema = z.strictObject({
  description: z.string().optional(),
  suite: z.strictObject({
    defaults: z.strictObject({ around: around.optional(), stale: stale.optional(), expect: expect.optional() }).optional(),
    regressions: z.array(regression),
  }),
});

export interface Regression {
  readonly file: string;
  readonly scenario?: string | undefined;
  readonly case?: string | undefined;
  readonly check?: string | undefined;
  readonly options?: SavedRun["options"];
  readonly extraSettleUs?: number | undefined;
  readonly seed: number;
  readonly reach: readonly string[];
  /** The key `longest`, in µs. */
  readonly longestUs?: Readonly<Record<string, number>> | undefined;
  readonly was?: string | undefined;
  readonly around: number;
  readonly stale: "fail" | "ignore";
  readonly expect: "valid" | "as-written";
  /** 1-based, in the suite file. */
  readonly line: number;
}

/** The regressions of a suite file; undefined when the text is not a suite. @throws ScenarioError */
export function readSuite(text: string, file: string): readonly Regression[] | undefined {
  if (!/^["']?suite["']?\s*:/m.test(text)) return undefined;
  const yaml = readYaml(text);
  // Invalid YAML is reported where scenarios are loaded.
  if (!("data" in yaml) || typeof yaml.data !== "object" || yaml.data === null || !Object.hasOwn(yaml.data, "suite"))
    return undefined;
  const problems: ScenarioProblem[] = [];
  const report: Report = (at, code, message, part = "value") =>
    void problems.push({ file, ...yaml.position(at, part), code, message: formatProblem(at, message) });
  const hint = (key: string): string | undefined =>
    key === "protocol" ? "a suite only lists scenarios; put this one into a separate file" : undefined;
  const read = matchSchema(suiteSchema, yaml.data, [], report, hint);
  if (read === undefined || problems.length > 0) throw new ScenarioError(problems);
  const { defaults = {}, regressions } = read.suite;
  return regressions.map((one, i) => {
    const settings = {
      around: `${usualAround} runs`,
      stale: "fail",
      expect: "valid",
      ...definedFields(defaults),
      ...definedFields(one),
    } as const;
    return {
      file: one.file,
      scenario: one.scenario,
      case: one.case,
      check: one.check,
      options: one.options,
      extraSettleUs: one["extra-settle"] === undefined ? undefined : parseDuration(one["extra-settle"]),
      seed: one.seed,
      reach: one.reach ?? [],
      longestUs: one.longest && Object.fromEntries(Object.entries(one.longest).map(([id, text]) => [id, parseDuration(text)!])),
      was: one.was,
      around: Number.parseInt(settings.around, 10),
      stale: settings.stale,
      expect: settings.expect,
      line: yaml.position(["suite", "regressions", i], "value").line,
    };
  });
}

/** The scenarios of a regression: its replay, and the search nearby. `suite`: the file that lists it. @throws ScenarioError */
export function regressionScenarios(
  one: Regression,
  scenario: Scenario,
  suite: string,
  catalogue: Catalogue,
): readonly Scenario[] {
  const wrong = (key: Path[number], code: Code, message: string): never => {
    throw new ScenarioError([{ file: suite, line: one.line, column: 1, code, message: formatProblem([key], message) }]);
  };
  const { seed, around, was, longestUs = {} } = one;
  const own = scenario.explicit?.seed ?? seed;
  if (own !== seed) wrong("seed", "suite-seed", `expected ${own}, the seed in ${scenario.file}, found ${seed}`);
  const system = protocolOf(scenario, catalogue);
  const goals = system.goals ?? [];
  const unknown = one.reach.find((goal) => !goals.includes(goal));
  // Only runs show the messages of assertions.
  if (unknown !== undefined && worldOf(system).hasCompleteServers !== true)
    wrong("reach", "unknown-name", `${scenario.protocol} has no goal "${unknown}"; ${didYouMean(unknown, goals)}`);
  const names = [...new Set(scenario.faults.flatMap(({ id }) => [itemOf(id), id]))];
  const stray = Object.keys(longestUs).find((name) => !names.includes(name));
  if (stray !== undefined) {
    const advice = names.length === 0 ? "remove it" : didYouMean(stray, names);
    wrong("longest", "unknown-name", `${scenario.file} has no fault "${stray}"; ${advice}`);
  }
  const noted = checkInNote(was);
  // A note may name a check that was removed long ago.
  const isCurrent = noted !== undefined && (scenario.invariants ?? []).some((shape) => invariantName(shape) === noted);
  const check = one.check ?? (isCurrent || system.invariants.some(({ name }) => name === noted) ? noted : undefined);
  const violated = check ?? noted;
  const description = was === undefined ? scenario.description : `${was}: ${scenario.description}`;
  // Minima and limits are meant for the original campaign.
  const { claim: _claim, ...rest } = scenario;
  const plain: Scenario = {
    ...rest,
    description,
    ...(violated !== undefined && { recorded: { ...scenario.recorded, violated, ...(check !== undefined && { check }) } }),
    require: { answeredPpm: 0 },
    limits: [],
    reach: [],
    ...(one.expect === "valid" ? { expect: { kind: "valid" } } : {}),
  };
  // The last of the runs around it is the saved run itself.
  const skippedVariations = plain.expect.kind === "valid" && around > 1 ? around - 1 : 0;
  const base = withSearch(plain, { suite, longestUs, skippedVariations });
  const reach = one.stale === "fail" ? one.reach : [];
  const needsEffect = one.stale === "fail" && ({ failsIfStale: true } as const);
  const replay: Scenario = { ...base, from: seed, runs: 1, regression: true };
  // With a planted bug, nearby runs may or may not fail, so only a valid scenario is searched nearby.
  if (around === 0 || base.expect.kind !== "valid") return [{ ...replay, reach, ...needsEffect }];
  const variations = base.explicit && { variations: { suite, longestUs } };
  const nearby: Scenario = { ...replay, name: `${base.name}.around`, ...variations, from: seed + 1, runs: around };
  if (around === 1) return [{ ...replay, reach, ...needsEffect }, nearby];
  // Other seeds of a scenario have other plans, so their goals say nothing about this one.
  if (variations === undefined)
    return [
      { ...replay, reach },
      { ...nearby, ...needsEffect },
    ];
  // The variations end with the saved run, so together they have all the evidence.
  return [replay, { ...nearby, reach, ...needsEffect }];
}

/** Adds settings for the search of run/failure/reproduce.ts, if the saved run may need that search. */
export function withSearch(saved: Scenario, settings: SavedRunSearch): Scenario {
  if (!isFromOtherEdition(saved) && saved.inputs === undefined) return saved;
  return { ...saved, recorded: { ...saved.recorded, search: { ...saved.recorded?.search, ...settings } } };
}

/** A suite file's text with one more regression; `text` is undefined for a new one. */
export function withRegression(text: string | undefined, line: string): string {
  const head = `description: bugs that were found once and must not return
suite:
  defaults: { around: ${usualAround} runs, stale: fail, expect: valid }
  regressions:
`;
  const before = text === undefined ? head : text.endsWith("\n") ? text : `${text}\n`;
  return `${before.replace(/^( {2}regressions:)\s*\[\][ \t]*$/m, "$1")}    - ${line}\n`;
}
