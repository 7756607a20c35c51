/** Background jobs in a story: where each starts, and the statements of queue and lock libraries in plain words. */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { describeJob } from "../../../../text/jobs.ts";
import type { RecordOf } from "../../../words/events.ts";
import { visible } from "../../../words/text.ts";

type StatementRecord = RecordOf<"statement">;

const statementsIn = (trace: readonly TraceRecord[]): StatementRecord[] => trace.filter((one) => one.kind === "statement");
const keysOf = ({ reads = [], writes = [] }: StatementRecord): string[] => [...writes, ...reads];
const isScript = ({ language, verb }: StatementRecord): boolean => language === "command" && verb.startsWith("EVAL");

/** By the id of each run of a job: its name in words, and its first statement. */
export function jobStartsIn(
  trace: readonly TraceRecord[],
): Map<string | undefined, { readonly name: string; readonly first: StatementRecord }> {
  const starts: ReturnType<typeof jobStartsIn> = new Map();
  for (const first of statementsIn(trace))
    if (first.job !== undefined && !starts.has(first.operation))
      starts.set(first.operation, { name: visible(describeJob(first.job)), first });
  return starts;
}

/** The group of a plan in which a job overlaps something. A job is in no history, so it gets an operation here, with its node as the client. */
export function raceWithJob({ plan, history, trace }: TracedRun): readonly [RecordedOperation, RecordedOperation] | undefined {
  const group = plan.operations.find(({ op }) => op["job"] !== undefined)?.op["group"];
  if (group === undefined) return undefined;
  const starts = jobStartsIn(trace);
  const [one, other] = plan.operations
    .filter(({ op }) => op["group"] === group)
    .map(({ id, op }): RecordedOperation | undefined => {
      const { first } = starts.get(id) ?? {};
      if (first === undefined) return history.find((operation) => operation.id === id);
      const times = { invoked: 0, returned: 0, invokedAtUs: first.atUs, returnedAtUs: first.atUs };
      return { id, client: first.from, process: -1, input: op, output: undefined, outcome: "ok", ...times };
    });
  return one && other && [one, other];
}

/** Returns the words for a statement of a queue or lock library: "" if it is not worth showing, undefined for any other statement. */
export function libraryWords(trace: readonly TraceRecord[]): (statement: StatementRecord) => string | undefined {
  const statements = statementsIn(trace);
  const queues = [...new Set(statements.flatMap(({ queues = [] }) => queues))];
  const locks = lockWords(statements);
  return (statement) => {
    const { error, operation, job, writes, verb } = statement;
    const queue = queues.find((name) =>
      keysOf(statement).some((key) => (name.endsWith(":") ? key.startsWith(name) : key === name)),
    );
    if (queue === undefined || error !== undefined) return locks.get(statement);
    if (operation === undefined || writes === undefined) return "";
    return `${job === undefined && verb === "INSERT" ? "adds a job to" : "writes to"} the queue ${visible(queue.replace(/:$/, ""))}`;
  };
}

/** A lock is a key that is written with a token and a time to live, and later passed to a script with that token alone. */
function lockWords(statements: readonly StatementRecord[]): Map<StatementRecord, string> {
  const uses = statements.flatMap((statement) => {
    const form = isScript(statement) ? /^\S+ \S+ 1 (\S+) (\S{16,})( \d+)?$/ : /^SET (\S+) (\S{16,})( .*\bNX\b.*)$/i;
    const [, key, token, expiry] = (statement.language === "command" && form.exec(statement.text)) || [];
    return key === undefined || statement.error !== undefined ? [] : [{ statement, key, token, isRelease: expiry === undefined }];
  });
  const taken = new Set(uses.filter(({ isRelease }) => !isRelease).map(({ token }) => token));
  const locks = new Set(uses.filter(({ isRelease, token }) => isRelease && taken.has(token)).map(({ key }) => key));
  const holders = new Set<string | undefined>();
  const words = new Map<StatementRecord, string>();
  for (const { statement, key, token, isRelease } of uses.filter(({ key }) => locks.has(key))) {
    const hasWritten = statement.writes !== undefined;
    const lock = `the lock ${visible(key)}`;
    if (holders.has(token))
      words.set(statement, `${hasWritten ? (isRelease ? "releases" : "extends") : "no longer holds"} ${lock}`);
    else words.set(statement, isRelease ? "" : hasWritten ? `takes ${lock}` : `finds ${lock} taken`);
    if (hasWritten) holders.add(token);
  }
  return words;
}
