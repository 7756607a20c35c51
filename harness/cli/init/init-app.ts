/** Writes an app file and a scenario that fit a project's server, tries them, and reports what works and what is still needed. */

import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { CodedError } from "../../codes.ts";
import { isLoopback } from "../../hosts/common/hosts.ts";
import type { Observation } from "../../hosts/nodejs/diagnostics/observations.ts";
import { writeUserFile } from "../../project/write-file.ts";
import { formatUs } from "../../text/units.ts";
import type { Learned } from "../../web/learner/learn.ts";
import { isListed } from "../../web/races/settings.ts";
import { isUserError } from "../user-errors.ts";
import { appText, type Cases, extendedAppText, helperTexts, type Server, scenarioText } from "./app-text.ts";
import { earlierLessons, withEarlierLessons } from "./earlier.ts";
import { keepWorkingFiles, usersText, writeGenerated } from "./generated.ts";
import { learnProject } from "./learn-project.ts";
import type { LiveConfig } from "./live/live-config.ts";
import { liveScenarioText } from "./live/texts.ts";
import { filesOf, folder } from "./server.ts";
import { type Config, environmentOf, firstConfig, isSame, roleNames, workerOf } from "./start/config.ts";
import { findStart, isSameFailure, type Start } from "./start/find-start.ts";
import { missingPackages, missingPrerequisite } from "./start/prerequisites.ts";
import { observed, repair, serviceOf } from "./start/repairs.ts";
import { observing, runStartTrial, type StartEvidence, type Started } from "./start/start-trial.ts";
import { compareNodes, replicatedRoles } from "./start/two-nodes.ts";
import { withLackingVariables } from "./start/variables.ts";
import {
  advice,
  changesNothing,
  findings,
  firstStep,
  judgeTrial,
  noWrites,
  section,
  untested,
  warnings,
  withoutSucceeded,
} from "./summary.ts";
import { type Tried, timeIsUp, tryScenario } from "./trial.ts";
import { webhookAdvice } from "./workload-text.ts";

export { findServer, namedServer } from "./server.ts";

export interface Written {
  /** The files that are new or have changed, from the project's folder. */
  readonly files: readonly string[];
  /** What was found, what works, and what is still needed. */
  readonly lines: readonly string[];
  readonly scenario: string;
  /** The packages, with their versions, that hosting the server needs and that its package.json does not list. */
  readonly packages: Readonly<Record<string, string>>;
  /** Whether requests succeeded in the trial run, so that a search makes sense. */
  readonly isRunnable: boolean;
  /** Whether the next step is to learn for longer. */
  readonly needsTime?: boolean;
  /** The operations that are reported as working, such as "POST /orders". */
  readonly working?: readonly string[];
  /** Whether the server was meant to be started, and did not start. */
  readonly hasFailed?: boolean;
  /** Whether the scenario runs on real processes. */
  readonly isLive?: boolean;
  /** The command that builds what the scenario runs. */
  readonly build?: string;
}

/** In ms of real time. */
export interface TimeLimits {
  /** For starting the server and learning its requests together, and the value of `performance.now()` at which that ends. */
  readonly learningMs: number;
  readonly deadlineMs: number;
  /** For the trial run and the comparison of two nodes together. */
  readonly trialsMs: number;
}

export interface InitOptions {
  /** Given for a server that runs on real processes. */
  readonly live?: LiveConfig;
  /** Default: none. */
  readonly limits?: TimeLimits | undefined;
}

/** One call of `initApp`. */
interface Job extends Server, InitOptions {
  readonly progress: (line: string) => void;
  /** The text of the app file if the user has changed it. It is then tried as it is, and nothing is repaired. */
  readonly own: string | undefined;
  readonly written: Set<string>;
}

/** How often the requests are learned, if they keep showing that something is missing. */
const maxRounds = 3;
const slowStartMs = 20_000;
/** While requests are learned, the stub serves every outside host. The app file then lists those that were called. */
const anyHost = ["*:80", "*:443"];

/** Overwrites nothing that the user has written or changed. */
export async function initApp(
  server: Server,
  progress: (line: string) => void = () => {},
  options: InitOptions = {},
): Promise<Written> {
  const { project, name, base } = server;
  const [app, scenario] = filesOf(name);
  const job: Job = { ...server, ...options, progress, own: usersText(join(project, app)), written: new Set() };
  mkdirSync(join(project, folder), { recursive: true });

  const earlier = earlierLessons(project, name);
  const restore = keepWorkingFiles(project, name);
  const explored = await explore(job, restore === undefined);
  const requests = explored.requests && withEarlierLessons(explored.requests, earlier);
  if (restore !== undefined && (requests === undefined || requests.hasFailed === true)) {
    restore();
    const { outcome } = explored.start;
    const problems = typeof outcome === "string" ? [outcome, ...advice(server, explored.start)] : (requests?.needed ?? []);
    const lines = [...section("found", ["the files of an earlier init, which are kept"]), ...section("still needed", problems)];
    return { files: [], lines, scenario, packages: {}, isRunnable: false, hasFailed: true };
  }
  const { config: first, outcome } = explored.start;
  const hasStarted = typeof outcome !== "string";
  const usesRedis = observed(explored.start, "connection").some((one) => serviceOf(one) === "redis");
  const casesOf = ({ stores }: Config): Cases => ({
    hasSql: stores.postgres || stores.sqlite,
    links: [...(stores.postgres ? [roleNames.postgres] : []), ...(stores.redis && usesRedis ? [roleNames.redis] : [])].filter(
      (role) => job.own?.includes(`${role}:`) !== false,
    ),
    hasReplicas: (job.own ?? "")
      .split(/\b(?:postgres|redis)\(/)
      .slice(1)
      .every((options) => /\breplicas: 1/.test(options)),
    doubled: [],
  });
  const isLive = job.live !== undefined;
  const hasOwnRequests = /\bflows\b/.test(job.own ?? "") || ownSettings(job)?.["har"] !== undefined;
  const lacksWrites = requests?.writeCount === 0 && !hasOwnRequests;
  const hasWrites = hasOwnRequests || requests?.hasWorkingWrite === true;
  const { trialsMs = Number.POSITIVE_INFINITY, deadlineMs: learningEndsMs = trialsMs } = job.limits ?? {};
  // A project in which no write works gets its advice within the time for learning. So does one that was too slow to be learned in that
  // time, since a trial run would not finish either.
  const hasOwnLimit = hasWrites && requests?.endedBefore === undefined;
  const deadlineMs = Math.min(performance.now() + trialsMs, hasOwnLimit ? Number.POSITIVE_INFINITY : learningEndsMs);
  const writeAndTry = async (config: Config): Promise<[Tried, readonly Observation[]]> => {
    writeApp(job, config, requests);
    write(job, scenario, isLive ? liveScenarioText(name, requests) : scenarioText(name, requests, casesOf(config)));
    if (!hasStarted) return [{ problem: outcome }, explored.start.observations];
    // On real processes a trial run would take as long again as learning, and the search could not reuse it.
    if (isLive || lacksWrites)
      return [{ problem: lacksWrites ? noWrites(server) : "" }, observed(explored.start, "listed-folder")];
    return requests?.openapi === undefined && job.own === undefined && ownSettings(job)?.["har"] === undefined
      ? [{ problem: "" }, []]
      : makeTrialRun(job, deadlineMs);
  };
  let [tried, observations] = await writeAndTry(first);
  const config = hasStarted && job.own === undefined ? repair(base, first, { ...explored.start, observations }) : first;
  if (!isSame(config, first)) [tried, observations] = await writeAndTry(config);

  const start = { ...explored.start, config, observations: [...observed(explored.start, "sql-error"), ...observations] };
  const isUntried = hasStarted && "problem" in tried && tried.problem === timeIsUp;
  const trial =
    "run" in tried
      ? judgeTrial(tried.run)
      : { works: [], succeeded: [], hasWritten: false, needed: [!isUntried && (tried.problem || undefined)] };
  // A live search is not cached, so it would be lost when the other writes are learned.
  const needsTime = requests?.needsTime === true && (isLive || !hasWrites);
  const isRunnable =
    isLive || isUntried
      ? hasStarted && !lacksWrites && hasWrites && !needsTime
      : trial.works.length > 0 && (hasWrites || trial.hasWritten);
  const nodes =
    isRunnable && !isLive
      ? await addTwoNodes(job, config, requests, casesOf(config), deadlineMs, earlier.hasTwoNodes, tried)
      : undefined;
  const stuck = withoutSucceeded(requests?.needed ?? [], trial.succeeded);
  const idle = isRunnable ? stuck.filter(changesNothing) : [];
  const lines = [
    ...section("found", [
      ...(job.own === undefined ? findings(server, start) : [`your changes to ${app}, which are kept`]),
      ...(requests?.found ?? []),
      nodes,
      ownSettings(job)?.["webhooks"] === undefined && webhookAdvice(requests, scenario),
    ]),
    ...section("works", [hasStarted && "the server starts", ...trial.works]),
    ...section("succeeded without changing data", idle),
    ...section("not tested yet", [
      ...("run" in tried ? untested(tried.run, requests?.needed ?? []) : []),
      isUntried && isRunnable && "the trial run did not finish in time",
      isRunnable && requests?.droppedReads,
    ]),
    ...section("warnings", warnings(server, start)),
    ...section(isRunnable ? "still needed to test more" : "still needed", [
      ...trial.needed,
      ...advice(server, start),
      ...stuck.filter((item) => !idle.includes(item)),
      ...missingSettings(job, requests),
    ]),
    ...section("do this first", [
      hasStarted && !isRunnable && !lacksWrites && firstStep(advice(server, start), requests?.needed ?? []),
    ]),
  ];
  return {
    files: [...job.written],
    lines,
    scenario,
    packages: missingPackages(project, base, config),
    isRunnable,
    needsTime: needsTime || outcome === timeIsUp,
    working: requests?.working ?? [],
    isLive,
    hasFailed: !hasStarted || lacksWrites,
  };
}

const forUpTo = (ms: number | undefined): string => (ms === undefined ? "" : `, for up to ${formatUs(ms * 1_000)}`);

function write({ project, written }: Job, file: string, text: string): void {
  if (writeGenerated(join(project, file), text)) written.add(file);
}

function makeTrialRun({ project, name, progress, limits }: Job, deadlineMs: number): Promise<[Tried, Observation[]]> {
  const file = join(project, filesOf(name)[1]);
  progress(`making a trial run${forUpTo(limits?.trialsMs)}`);
  const firstCase = /^cases:\s+([\w-]+):/m.exec(readFileSync(file, "utf8"))?.[1];
  return observing(() => tryScenario(file, { chosen: firstCase, isSerial: true, deadlineMs }));
}

/** The settings of the workload in a scenario that the user has changed. */
function ownSettings({ project, name }: Job): Readonly<Record<string, unknown>> | undefined {
  const text = usersText(join(project, filesOf(name)[1]));
  const document = text === undefined ? undefined : parseDocument(text);
  return document === undefined || document.errors.length > 0 ? undefined : Object(document.toJS()?.workload?.api);
}

/** What was learned and cannot be written, because the user has changed the scenario. */
function missingSettings(job: Job, requests: Learned | undefined): string[] {
  const own = ownSettings(job);
  if (own === undefined || requests === undefined) return [];
  const { openapi, skip } = requests;
  const lacksDocument = openapi !== undefined && own["openapi"] !== openapi && own["har"] === undefined;
  const unskipped = skip.filter((f) => !isListed([own["skip"] ?? []].flat().map(String), f));
  const where = `of the workload in ${filesOf(job.name)[1]}`;
  return [
    ...(lacksDocument ? [`set \`openapi\` ${where} to ${openapi}`] : []),
    ...(unskipped.length > 0 ? [`add ${unskipped.join(", ")} to \`skip\` ${where}`] : []),
  ];
}

/** Writes the programs that this configuration needs, and removes those that only an earlier trial needed. */
function writeHelpers(job: Job, config: Config): void {
  const texts = helperTexts(job, config);
  for (const file of job.written) {
    if (!/\.(?:[cm]js|sql)$/.test(file) || texts.has(file.slice(folder.length + 1))) continue;
    rmSync(join(job.project, file));
    job.written.delete(file);
  }
  for (const [file, text] of texts) write(job, `${folder}/${file}`, text);
}

/** A file that the user has changed only gains the log-in, if it has none. */
function writeApp(job: Job, config: Config, requests: Learned | undefined): void {
  const { project, name, own, written } = job;
  const [app] = filesOf(name);
  if (own === undefined) {
    writeHelpers(job, config);
    write(job, app, appText(job, config, requests?.fields));
    return;
  }
  const start = /^export default defineApp\(\{[ \t]*\r?\n/m;
  if (!requests?.fields || /^\s*(?:async )?login\b/m.test(own) || !start.test(own)) return;
  writeUserFile(
    join(project, app),
    own.replace(start, (line) => `${line}${requests.fields}\n`),
  );
  written.add(app);
}

/** Gets the server running and learns its requests. What those turn out to need is repaired too. `isFirst`: no earlier files work. */
async function explore(job: Job, isFirst: boolean): Promise<{ readonly start: Start; readonly requests?: Learned }> {
  const { project, name, base, survey, own } = job;
  const document = `${folder}/${name}.openapi.yaml`;
  const hadDocument = existsSync(join(project, document));
  const deadlineMs = job.limits?.deadlineMs ?? Number.POSITIVE_INFINITY;
  let start = await getRunning(job, firstConfig(base, survey, job.live), deadlineMs);
  // On real processes, learning again for each variable that a handler turns out to need would take too long.
  if (job.live !== undefined && own === undefined && typeof start.outcome !== "string")
    start = { ...start, config: withLackingVariables(base, start.config, start, "unread") };
  for (let round = 1; typeof start.outcome !== "string"; round++) {
    const { config } = start;
    // An interruption then loses nothing of what made the server start.
    if (isFirst) writeApp(job, config, undefined);
    if (round === 1 && job.limits !== undefined)
      job.progress(`the server starts; finding its requests${forUpTo(job.limits.learningMs)} in all`);
    const beganMs = performance.now();
    const [requests, more] = await observing(() => learn(job, start, deadlineMs));
    const hasTime = deadlineMs - performance.now() > performance.now() - beganMs;
    for (const file of requests.files) job.written.add(file);
    const seen = { ...start, observations: [...start.observations, ...more] };
    if (own !== undefined) return { start: seen, requests };
    const repaired = repair(base, config, seen);
    // The stub has served its new hosts already, unless they need another port or a DNS lookup.
    const pending = observed(seen, "connection").filter(
      ({ host, peer, port = 0 }) =>
        (job.live === undefined ? peer !== roleNames.httpStub : isLoopback(host)) || ![80, 443].includes(port),
    );
    const others = seen.observations.filter(({ kind }) => kind !== "connection");
    const hasLacked = !isSame(repair(base, config, { ...seen, observations: [...others, ...pending] }), config);
    // A server error may come from a variable that only a handler needs, such as the lifetime of a token.
    const filled =
      !hasLacked && requests.hasServerErrors === true ? withLackingVariables(base, repaired, seen, "read") : repaired;
    if (
      (!hasLacked && isSame(filled, repaired)) ||
      requests.needed.length === 0 ||
      requests.needsTime === true ||
      round === maxRounds
    )
      return { start: { ...seen, config: repaired }, requests };
    if (!hasTime) {
      const more =
        "some requests lacked a variable, host or file, and no time was left to retry them; run init again with --time 10m";
      return { start: { ...seen, config: repaired }, requests: { ...requests, needed: [...requests.needed, more] } };
    }
    job.progress("some requests lacked a variable, host or file; learning again with those");
    const next = await getRunning(job, filled, deadlineMs);
    if (typeof next.outcome === "string" || performance.now() >= deadlineMs) return { start: seen, requests };
    if (!hadDocument && job.written.delete(document)) rmSync(join(project, document));
    start = { ...next, seedProblem: start.seedProblem };
  }
  return { start };
}

async function getRunning(job: Job, first: Config, deadlineMs: number): Promise<Start> {
  const { project, name, base, survey, own, progress } = job;
  const runTrial = (text: string) =>
    runStartTrial(join(project, folder), name, text, survey.schemaPaths, job.live !== undefined, deadlineMs);
  const missing = own === undefined ? missingPrerequisite(project, base, survey, first) : undefined;
  if (missing !== undefined) return { config: first, outcome: missing, printed: "", observations: [] };
  if (own !== undefined) {
    progress(`starting the server as ${filesOf(name)[0]} says`);
    const evidence = await runTrial(own);
    return { ...evidence, config: repair(base, first, evidence) };
  }
  const failures: string[] = [];
  const tryConfig = async (config: Config, trial: number): Promise<StartEvidence> => {
    progress(trial === 1 ? "starting the server" : `starting the server with a changed configuration (trial ${trial})`);
    writeHelpers(job, config);
    const timer =
      trial > 1
        ? undefined
        : setTimeout(progress, slowStartMs, "still starting; the first start also prepares the databases and the packages");
    const evidence = await runTrial(appText(job, config)).finally(() => clearTimeout(timer));
    const { outcome } = evidence;
    if (typeof outcome !== "string") return evidence;
    const isKnown = failures.some((one) => isSameFailure(one, outcome));
    for (const line of section("", [isKnown ? "it fails in the same way" : outcome.replace(/^\S+\.app\.ts: /, "")]).slice(2))
      progress(line);
    failures.push(outcome);
    return evidence;
  };
  return findStart(base, survey, first, tryConfig, () => performance.now() < deadlineMs);
}

async function learn(job: Job, { config, outcome }: Start, deadlineMs: number): Promise<Learned> {
  const { project, name, base, survey, own, progress } = job;
  const found = survey.schemaFile === undefined ? (outcome as Started).schema : `../${survey.schemaFile}`;
  const named = ownSettings(job)?.["openapi"];
  const document = typeof named === "string" && named !== `./${name}.openapi.yaml` ? named : found;
  const isLive = job.live !== undefined;
  const withStub = { ...config, hosts: { ...config.hosts, httpStub: [...config.hosts.httpStub, ...anyHost] } };
  const text = (fields: string): string => (own === undefined ? appText(job, withStub, fields) : extendedAppText(own, fields));
  if (own === undefined) writeHelpers(job, config);
  try {
    return await learnProject({
      project,
      name,
      appText: text,
      document,
      env: environmentOf(base, config).values,
      progress,
      isLive,
      deadlineMs,
    });
  } catch (error) {
    if (!isUserError(error) && !(error instanceof CodedError)) throw error;
    const problem = error.message.replace(/\.trial-[\w-]+/g, name);
    // The user's edit of the learned document may be what is wrong, and the scenario must go on naming it.
    const learned = `./${name}.openapi.yaml`;
    const openapi = existsSync(join(project, folder, learned)) ? learned : document;
    return { openapi, skip: [], files: [], fields: "", found: [], needed: [problem], hasFailed: true };
  }
}

/** Adds the case `two-nodes` to the scenario if it is meaningful. Returns the line that says so, or why not. */
async function addTwoNodes(
  job: Job,
  config: Config,
  requests: Learned | undefined,
  cases: Cases,
  deadlineMs: number,
  hadTwoNodes: boolean,
  tried: Tried,
): Promise<string | undefined> {
  const { project, name, base, progress } = job;
  const [, scenario] = filesOf(name);
  // Each node has a disk of its own.
  if (config.stores.sqlite || cases.links.length === 0 || usersText(join(project, scenario)) !== undefined) return undefined;
  const { api: deployment, worker } = replicatedRoles(
    base,
    job.own?.includes("worker:") === false ? undefined : workerOf(config),
  );
  const workers = worker === undefined ? [] : ["worker"];
  if (worker !== undefined) write(job, scenario, scenarioText(name, requests, { ...cases, doubled: workers }));
  if (worker !== undefined && deployment === undefined) return `two nodes: tested for the worker, because ${worker} runs several`;
  if ("run" in tried) progress("comparing one node with two");
  const text = scenarioText(name, requests, { ...cases, doubled: ["api", ...workers] });
  const [result] = await observing(async () =>
    "problem" in tried
      ? undefined
      : compareNodes(tried.loaded, deadlineMs).catch((error: unknown) => {
          if (error instanceof CodedError) return "fails" as const;
          throw error;
        }),
  );
  if (result === undefined && !hadTwoNodes)
    return "two nodes: not tested, because the comparison did not finish in time; run init again with a longer --time, such as 10m";
  if (result === "fails") return "two nodes: not tested, because two do not start together";
  if (result === "differs")
    return `two nodes: not tested, because requests that alternate between two get other responses than on one; if you run several, add the case \`two-nodes: { nodes: { api: 2 } }\` to ${scenario}`;
  if (result === "unknown" && deployment === undefined)
    return "two nodes: not tested, because no write succeeded in the comparison";
  write(job, scenario, text);
  if (result === undefined) return "two nodes: tested, as an earlier init decided";
  if (result === "start-up")
    return "two nodes: tested; they behave as one only if they start one after the other, which suggests a race at start-up";
  return `two nodes: tested, because ${deployment === undefined ? "requests that alternate between two behave as on one" : `${deployment} runs several`}`;
}
