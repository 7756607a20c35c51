/** Starts a server once, and collects what it did and what it lacked. */

import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { type Observation, observeInto, type ProblemCause } from "../../../hosts/nodejs/diagnostics/observations.ts";
import { newStatementFilter } from "../../../hosts/simulated-databases/sql-activity.ts";
import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { extendedAppText } from "../app-text.ts";
import { problemOf, tryScenario, withTrialFiles } from "../trial.ts";
import { excerptOf } from "./output.ts";

export interface Started {
  readonly port: number;
  /** The path at which it serves an OpenAPI document. */
  readonly schema?: string | undefined;
  readonly createsTables: boolean;
  /** The value for `ready`, if the server still changes its database after it has begun to listen. */
  readonly sqlIdleMs: number | undefined;
}

export interface StartEvidence {
  /** What a server that has started did, or why it did not start. */
  readonly outcome: Started | string;
  /** Everything that the programs printed. */
  readonly printed: string;
  readonly observations: readonly Observation[];
}

/** Whether the outcome states a problem with this cause, and if `name` is given, with that package. */
export function hasCause({ outcome, observations }: Omit<StartEvidence, "printed">, cause: ProblemCause, name?: string): boolean {
  return observations.some(
    (one) =>
      one.kind === "problem" &&
      one.cause === cause &&
      (name === undefined || one.name === name) &&
      String(outcome).includes(one.text),
  );
}

/** Does `work`, and returns also what the programs of its runs asked for. Their warnings are among that, and are not printed. */
export async function observing<T>(work: () => Promise<T>): Promise<[T, Observation[]]> {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-observations-"));
  const file = join(folder, "observations.jsonl");
  try {
    writeFileSync(file, "");
    observeInto(file);
    const result = await work();
    const lines = new Set(readFileSync(file, "utf8").split("\n").slice(0, -1));
    return [result, [...lines].map((line) => JSON.parse(line) as Observation)];
  } finally {
    observeInto(undefined);
    rmSync(folder, { recursive: true, force: true });
  }
}

/** For this long the server gets no request, so that all its SQL belongs to its start. */
const undisturbedMs = 3_000;

/** Port 80 of server.test leads to whatever port the server listens on. */
const trialFields = (schemaPaths: readonly string[], isLive: boolean): string => `
  roles: Object.fromEntries(Object.entries(app.roles).map(([name, role], i) => [name, i > 0 ? role : { ...role, hosts: [...(role.hosts ?? []), "server.test"] }])),
  async setup() {
    await new Promise((done) => setTimeout(done, ${isLive ? 500 : undisturbedMs}));
    const ask = (url) => fetch(url, { redirect: "manual", signal: AbortSignal.timeout(${isLive ? 3_000 : 400}) });
    for (const schema of ${JSON.stringify(schemaPaths)}) {
      const text = await ask("http://server.test" + schema).then((response) => (response.ok ? response.text() : ""), () => "");
      if (/^(?!\\s*<)[^]*\\b(?:openapi|swagger)"?\\s*:\\s*["']?[23]/.test(text) && /\\bpaths"?\\s*:\\s*(?!\\s|\\{\\s*\\})/.test(text)) return { schema };
    }
    return {};
  },
  operate: (_op, { session }) => session,
`;

/** `folder`: where the app file with this text belongs. `name`: what messages call it. */
export async function runStartTrial(
  folder: string,
  name: string,
  text: string,
  schemaPaths: readonly string[],
  isLive: boolean,
  deadlineMs: number,
): Promise<StartEvidence> {
  const scenario = "clients: 1\nworkload: { counter: { operations: 1, within: 10ms } }\ncheck: [invariants]\nstrategy: random\n";
  const app = extendedAppText(text, trialFields(schemaPaths, isLive));
  const [tried, observations] = await observing(() =>
    withTrialFiles(folder, app, scenario, (file) => tryScenario(file, { isLive, deadlineMs })),
  );
  const named = (problem: string): string => problem.replace(/\.trial-[\d-]+/g, name).replace(/\\u001b\[[\d;]*m/g, "");
  if (!("run" in tried)) return { outcome: named(tried.problem), printed: "", observations };

  const { trace, history, violation } = tried.run;
  const logs = trace.flatMap((record) => (record.kind === "log" ? [record] : []));
  const printed = stripVTControlCharacters(
    [...logs.map(({ message }) => message), violation?.data?.["printed"] ?? ""].join("\n"),
  );
  const project = realpathSync(dirname(folder));
  if (isLive) return liveEvidence(tried.run, observations, project, named);
  const server = trace[0]?.node;
  const own = logs.filter(({ node }) => node === server);
  const listens = own.find(({ event }) => event?.kind === "listen" && event.protocol === "tcp");
  const succeeded = history.find(({ outcome }) => outcome === "ok");
  if (succeeded === undefined || listens === undefined) {
    const hasWaited = succeeded !== undefined || hasCause({ outcome: problemOf(tried.run), observations }, "not-ready");
    const isSilent = violation === undefined && listens === undefined && hasWaited;
    const last = own.slice(-5).map(({ message }) => `  ${stripVTControlCharacters(message).slice(0, 300)}`);
    const silent = [`${server} never listens on a port`, ...(last.length === 0 ? [] : [`${server} printed last:`, ...last])];
    const problem = named(problemOf(tried.run));
    const [stack] = observations.flatMap((one) => (one.kind === "stack" ? one.text : []));
    const output = excerptOf(`${printed}\n${stack?.replace(/^(?!\s+at ).*/gm, "") ?? ""}`, project);
    // The last lines alone may be the end of a stack, without its message.
    const explained =
      violation?.data?.["node"] === server && output.length > 0 ? [named(violation!.sentence), ...output].join("\n") : problem;
    return { outcome: isSilent ? silent.join("\n") : explained, printed, observations };
  }
  const started = {
    port: Number(/\d+/.exec(listens.message)![0]),
    schema: (succeeded.output as Pick<Started, "schema">).schema,
    createsTables: trace.some((record) => record.kind === "statement" && /\bcreate\s+table\b/i.test(record.text)),
    sqlIdleMs: idleTimeNeeded(trace, listens.atUs),
  };
  return { outcome: started, printed, observations };
}

/** What the MongoDB driver and Mongoose print for a URL that is missing or is none. */
export const badMongoUrl = /`uri` parameter|Invalid (?:scheme|connection string)|MongoParseError|reading 'startsWith'/;

function liveEvidence(
  run: TracedRun,
  observations: readonly Observation[],
  project: string,
  named: (text: string) => string,
): StartEvidence {
  const sentence = named(run.violation?.sentence ?? run.unknown ?? "no request got a response");
  const server = run.trace[0]?.node;
  const failed = /^(\w+) (?:exited|did not listen)/.exec(sentence)?.[1] ?? server;
  const printed = stripVTControlCharacters(
    run.trace.flatMap((one) => (one.kind === "log" && one.node === failed ? one.message : [])).join("\n"),
  );
  const failure = (what: string): StartEvidence => ({
    outcome: [what, ...excerptOf(printed, project)].join("\n"),
    printed,
    observations,
  });
  const succeeded = run.history.find(({ outcome }) => outcome === "ok");
  const [port = 0] = observations.flatMap((one) => (one.kind === "listens" && one.node === server ? one.port : []));
  if (succeeded === undefined) return failure(printed === "" ? sentence : sentence.replace(/; its last output was: .*/s, ""));
  // Many servers log that they cannot connect, and listen all the same.
  const hasConnected = observations.some((one) => one.kind === "connection" && one.packages.includes("mongodb"));
  if (!hasConnected && (badMongoUrl.test(printed) || printed.includes("refused the name _mongodb")))
    return failure(`${server} listens, but has not connected to MongoDB`);
  const creations = observations.filter((one) => one.kind === "creates-table");
  const started = {
    port,
    schema: (succeeded.output as Pick<Started, "schema">).schema,
    createsTables: creations.length > 0,
    sqlIdleMs: undefined,
  };
  return { outcome: started, printed, observations };
}

/** Somewhat more than the longest pause before a start-up write. Undefined if there is no such write, or if the SQL never stops. */
export function idleTimeNeeded(trace: readonly TraceRecord[], listensUs: number): number | undefined {
  const isNew = newStatementFilter();
  const late = trace
    .flatMap((record) => (record.kind === "statement" && record.language === "sql" && isNew(record) ? [record] : []))
    .map((record) => ({ ...record, afterMs: (record.atUs - listensUs) / 1_000 }))
    .filter(({ afterMs }) => afterMs > 0 && afterMs < undisturbedMs);
  const isSchemaChange = ({ verb }: (typeof late)[number]): boolean => /^(?:CREATE|ALTER|DROP|DO)$/.test(verb);
  const lastWrite = late.findLastIndex((one) => isSchemaChange(one) || (one.verb !== "SELECT" && (one.rowCount ?? 0) > 0));
  if (lastWrite < 0) return undefined;
  const pauses = late.map(({ afterMs }, i) => afterMs - (late[i - 1]?.afterMs ?? 0));
  const idleMs = Math.ceil((1.25 * Math.max(...pauses.slice(0, lastWrite + 1)) + 100) / 100) * 100;
  const endsIdle = [...pauses.slice(lastWrite + 1), undisturbedMs - late.at(-1)!.afterMs].some((ms) => ms >= idleMs);
  return endsIdle || isSchemaChange(late[lastWrite]!) ? idleMs : undefined;
}
