/** Finds races with a project's own tests. It runs them under a supervisor, and again without attempts where some have failed or were kept from their effects. */

import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { helperFile } from "../../hosts/live/helpers.ts";
import { standards } from "../../hosts/live/isolation/endpoints.ts";
import { type Confinement, confinementOf, launch } from "../../hosts/live/isolation/launch.ts";
import type { Observation } from "../../observations/observation.ts";
import { notTested } from "../../text/notes.ts";
import type { Consent } from "../../worlds/consent.ts";
import { abandonedJournals } from "./abandoned-journals.ts";
import { hostsIn, readProjectVariables } from "./addresses.ts";
import { joinRuns } from "./joined-runs.ts";
import type { Order, Stop, SupervisorEvent, TestRunOutcome } from "./order.ts";
import { withPoolRuns } from "./pool-runs.ts";
import { hasFailures, problemOf } from "./problems.ts";
import type { Test } from "./protocol.ts";
import { parseResult, type SuiteListener, type SuiteOptions, type SuiteResult } from "./result.ts";
import { isProgram, isSameTest, needsUnsealedRun, notesOnFiles, racedIn, withUnsealedRun } from "./unsealed-run.ts";

export interface RaceOptions extends Omit<SuiteOptions, "isIsolated"> {
  /** Without it, the tests run in the sandbox. */
  readonly consent: Consent | undefined;
}

/**
 * When `interrupt` is aborted, the result has what was found until then.
 * @throws NoSandboxError, or an Error if the supervisor ends without a result
 */
export async function raceTests(given: RaceOptions, listener: SuiteListener, interrupt?: AbortSignal): Promise<SuiteResult> {
  const hosts = [...given.hosts, ...hostsIn([process.env, ...readProjectVariables(given.folder).reverse()])];
  const confinement = confinementFor(given, hosts);
  const options: SuiteOptions = { ...given, isIsolated: confinement.kind === "sandbox" };
  const time = new AbortController();
  if (options.timeMs !== undefined) setTimeout(() => time.abort(), Math.min(options.timeMs, 2 ** 31 - 1)).unref();
  const agents = agentFiles();
  const { isIsolated, isReplay } = options;
  const notes: string[] = [];
  const unrestored = isIsolated ? [] : abandonedJournals(options.folder).map(unrestoredFiles);
  let runs = 0;
  const run = async (
    races: boolean,
    only: Order["only"],
    own: SuiteOptions & Pick<Order, "isFirstPass"> = options,
    unsealed?: Order["unsealed"],
  ): Promise<TestRunOutcome> => {
    runs++;
    const outcome = await runSupervisor(
      confinement,
      { ...own, hosts, agents, races, only, unsealed },
      races && own.isReplay === isReplay ? listener : { ...listener, progress() {} },
      { interrupt, time: time.signal },
    );
    if (outcome.seal !== undefined) notes.push(...notesOnFiles(outcome.seal));
    return outcome;
  };
  const mayRunAgain = (last: TestRunOutcome): boolean =>
    !isHalfDone(options, last) && (runs < 2 || !hasUnguardedParts(options, last));
  const first = isReplay
    ? await replay(options, (only) => run(true, only), mayRunAgain)
    : await search(options, (isFirstPass) => run(true, undefined, { ...options, isFirstPass }));
  // These come before the run with the tests' real effects, whose output is the one that stays.
  let outcome = await withPoolRuns(
    first,
    (race) => {
      const own = { ...options, saved: [race], isReplay: true };
      listener.output(`\nseedquake: running the test of ${race.route} again, with many requests at once\n`);
      return replay(own, (only) => run(true, only, own), mayRunAgain);
    },
    hasUnguardedParts(options, first) ? "without isolation, --setup and wrapper scripts are not run again for that" : undefined,
  );
  const hasEnded = outcome.error === undefined && outcome.stoppedBy === undefined;
  const hasRestoredFiles = first.seal?.hasRestoredFiles === true;
  const needsOutside = needsUnsealedRun(outcome, isReplay);
  const needsAnother =
    needsOutside || (hasEnded && !isReplay && ((hasFailures(first) && first.attempts > 0) || hasRestoredFiles));
  const isCutShort = needsAnother && !mayRunAgain(first);
  /** The run that shows what the tests do by themselves. */
  let plain = first;
  if (needsAnother && !isCutShort) {
    listener.output(`\nseedquake: running the tests again, ${needsOutside ? "with their outgoing calls" : "without attempts"}\n`);
    const only = isReplay ? wholeFilesOf(options) : undefined;
    const unsealed = { raced: racedIn(first), blocked: first.seal?.blocked ?? [] };
    plain = await run(needsOutside, only, options, isIsolated ? undefined : unsealed);
    outcome = needsOutside ? withUnsealedRun(outcome, plain) : withRoutesOf(plain, outcome);
    if (!needsOutside && hasRestoredFiles)
      notes.push(
        "the tests ran twice: first with attempts, after which their changes to files were undone, and then with their own effects",
      );
  }
  // A replay runs tests without those before them, so their result says nothing about the suite.
  const isKnown = !isReplay && plain.stoppedBy === undefined && plain.error === undefined && !isCutShort;
  const isAlone = isKnown && plain.attempts === 0;
  const tests = {
    count: outcome.testCount,
    disturbed: isKnown ? outcome.failed.filter((test) => !plain.failed.some((other) => isSameTest(test, other))) : [],
    failing: isAlone ? plain.failed : [],
    failsByItself: isAlone && hasFailures(plain),
  };
  const problem = problemOf(
    options,
    { ...outcome, stoppedBy: outcome.stoppedBy ?? plain.stoppedBy, error: outcome.error ?? plain.error },
    tests,
    { first, plain, isCutShort },
  );
  const unmatched = isKnown && outcome.attempts > 0 ? unmatchedNames(first, plain) : [];
  const observations = [...unrestored, ...outcome.observations, ...unmatched];
  const isInterrupted = interrupt?.aborted === true;
  return { ...joinRuns([outcome]), notes: [...outcome.notes, ...notes], observations, tests, problem, isInterrupted };
}

const unrestoredFiles = (folder: string): Observation => ({
  code: "unrestored-files",
  text: `an earlier run could not restore the files that it had changed; the file "journal" in ${folder} lists them and their copies`,
});

const agentFiles = (): Order["agents"] => ({
  node: helperFile("race-agent"),
  nodeSetup: helperFile("race-setup"),
  python: fileURLToPath(new URL("agents/python", import.meta.url)),
});

/**
 * A state exists only while its test is paused, so a search with a time limit goes breadth first by running the tests twice. That needs
 * isolation: without it, each run may have effects that seedquake cannot undo.
 */
async function search(
  { timeMs, isIsolated }: SuiteOptions,
  run: (isFirstPass: boolean) => Promise<TestRunOutcome>,
): Promise<TestRunOutcome> {
  const isFirstPass = timeMs !== undefined && isIsolated;
  const first = await run(isFirstPass);
  const testsLeftBy = ({ lastTest }: TestRunOutcome): string =>
    lastTest === undefined ? "all tests" : `the tests from "${lastTest.name || lastTest.file}" on`;
  if (first.stoppedBy === "time") {
    const left = `${testsLeftBy(first)}${isFirstPass ? ", and all but the first attempts of those before" : ""}`;
    return { ...first, notes: [notTested(`${left}: --time ended the run`), ...first.notes] };
  }
  if (!isFirstPass || first.stoppedBy !== undefined || first.error !== undefined || first.evidence.databases.length === 0)
    return first;
  const second = await run(false);
  const both = { ...second, ...joinRuns([first, second]), cutShort: second.cutShort, hasFirstPass: true };
  if (second.stoppedBy === undefined) return both;
  const routes = racedIn(first).filter((route) => !racedIn(second).includes(route));
  const left = `all but the first attempts of ${testsLeftBy(second)}${routes.length === 0 ? "" : `, and so of ${routes.join(", ")}`}`;
  const notes = new Set([notTested(`${left}: the run was stopped`), ...second.notes, ...first.notes]);
  return { ...both, testCount: first.testCount, bursts: first.bursts, notes: [...notes] };
}

/** Adds the routes that only the run without attempts has reached. A disturbed test may have ended before its later requests. */
function withRoutesOf(plain: TestRunOutcome, outcome: TestRunOutcome): TestRunOutcome {
  const { coverage, uncalled } = outcome;
  const reason =
    "attempts disturbed the tests before they reached it; run its test by itself, or switch off what counts requests, such as a rate limiter";
  const missed = plain.coverage.operations
    .filter(({ name }) => hasFailures(outcome) && !coverage.operations.some((one) => one.name === name))
    .map((one) => (one.status === "skipped" ? one : { ...one, reason }));
  return {
    ...outcome,
    coverage: { ...coverage, operations: [...coverage.operations, ...missed] },
    uncalled: uncalled?.filter((route) => plain.uncalled?.includes(route) ?? true),
  };
}

function unmatchedNames({ unmatched: first }: TestRunOutcome, { unmatched: second }: TestRunOutcome): Observation[] {
  const inBoth = (flag: "skip" | "ignore"): string[] => first[flag].filter((value) => second[flag].includes(value));
  return [
    ...inBoth("skip").map((value) => `--skip "${value}" matches no route`),
    ...inBoth("ignore").map((value) => `--ignore "${value}" matches no table, column or field that was compared`),
  ].map((text) => ({ code: "unmatched-name", text: `${text}; check its spelling, or remove it` }));
}

/** Whether each run also starts programs whose effects seedquake can neither block nor undo. These run at most twice. */
const hasUnguardedParts = ({ setup, command }: SuiteOptions, { seal }: TestRunOutcome): boolean =>
  seal !== undefined && (setup !== undefined || seal.isWrapped || shellCommand.test(command[0]!));

/** A shell that ends with `exec` gives its process to the test runner, so the seal cannot see that it was there. */
const shellCommand = /(?:^|[/.])(?:ba|da|k|z)?sh$/;

/**
 * Whether an unguarded set-up may have run without its clean-up, because a wrapper script has failed or the clean-up was a blocked program.
 * A second run could then overwrite what the first has set aside.
 */
function isHalfDone(options: SuiteOptions, last: TestRunOutcome): boolean {
  const { seal, exitCode } = last;
  return (seal?.isWrapped === true && exitCode !== 0) || (hasUnguardedParts(options, last) && seal!.blocked.some(isProgram));
}

const testsOf = ({ saved }: SuiteOptions): Test[] =>
  saved.flatMap(({ test, partner }) => [test, ...(partner === undefined ? [] : [partner.test])]);

/** The files of the saved races, or the whole suite if one of them is unknown. */
function wholeFilesOf(options: SuiteOptions): Order["only"] {
  const files = [...new Set(testsOf(options).map(({ file }) => file))];
  return files.includes("") ? undefined : { files };
}

/** A test may build on those before it in its file, so the whole files run if the tests alone do not reach the race. */
async function replay(
  options: SuiteOptions,
  run: (only: Order["only"]) => Promise<TestRunOutcome>,
  mayRunAgain: (last: TestRunOutcome) => boolean,
): Promise<TestRunOutcome> {
  const [whole, names] = [wholeFilesOf(options), testsOf(options).map(({ name }) => name)];
  if (whole === undefined || names.includes("")) return run(whole);
  const alone = await run({ ...whole, names });
  const isOver = alone.findings.length > 0 || alone.error !== undefined || alone.stoppedBy !== undefined;
  // The one further run that is allowed then goes to the whole files with their real effects.
  const isLastSealed = hasUnguardedParts(options, alone) && needsUnsealedRun(alone, true);
  return isOver || isLastSealed || !mayRunAgain(alone) ? alone : run(whole);
}

function confinementFor({ consent, folder }: RaceOptions, hosts: SuiteOptions["hosts"]): Confinement {
  const names = [...hosts.flatMap(({ host }) => host ?? []), ...Object.values(standards).flatMap((standard) => standard.hosts)];
  return confinementOf(consent, { project: folder, hosts: names.filter((name) => !/^[\d.]+$/.test(name)), copiesPackages: true });
}

/** `stops`: what ends the run, by the name of the reason. */
function runSupervisor(
  confinement: Confinement,
  order: Order,
  listener: SuiteListener,
  stops: Record<Stop, AbortSignal | undefined>,
): Promise<TestRunOutcome> {
  const stdio = ["ignore", "ignore", "inherit", "pipe", "pipe"] as const;
  const child = launch(confinement, { args: [helperFile("race-supervisor")], stdio, cwd: order.folder });
  const [orders, events] = [child.stdio[3] as Writable, child.stdio[4] as Readable];
  orders.on("error", () => {}).write(`${JSON.stringify(order)}\n`);
  const ended = new AbortController();
  for (const [reason, signal] of Object.entries(stops)) {
    const stop = (): void => void orders.write(`${reason}\n`);
    if (signal?.aborted === true) stop();
    signal?.addEventListener("abort", stop, { signal: ended.signal });
  }
  let outcome: TestRunOutcome | undefined;
  createInterface({ input: events }).on("line", (line) => {
    const event = parseResult(line) as SupervisorEvent;
    if (event.kind === "output") listener.output(event.text);
    else if (event.kind === "progress") listener.progress(event.state);
    else if (event.kind === "finding") listener.finding(event.finding);
    else outcome = event.outcome;
  });
  return new Promise((done, fail) => {
    child.on("error", fail).on("close", (code) => {
      ended.abort();
      if (outcome === undefined)
        fail(new Error(`the process that supervises the tests exited with code ${code}, without a result`));
      else done(outcome);
    });
  });
}
