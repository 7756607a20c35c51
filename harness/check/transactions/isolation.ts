/**
 * Checks transactions against an isolation level: finds their anomalies, and derives which levels hold and which are violated.
 */

import { countOf } from "../../text/count.ts";
import { listWords } from "../../text/lists.ts";
import { type Anomaly, type ConsistencyResult, type Dependency, show, showKey } from "../anomaly.ts";
import type { History } from "../history.ts";
import { HistoryError } from "../search/order.ts";
import { Accesses, type Transaction } from "./accesses.ts";
import { type Arrow, type Cycle, findCycles } from "./cycles.ts";
import { ONWARD, PROCESS, REALTIME, RW, WR, WW } from "./graph.ts";
import { anomalyNames, forbids, type IsolationLevel, isolationLevels, strongestOf, weakestOf } from "./levels.ts";
import { inferFromLists } from "./lists.ts";
import { inferFromRegisters, type RegisterOptions } from "./registers.ts";
import { Steps, type TransactionModel } from "./steps.ts";

/** The verdict on transactions for one level, and what the transactions show about the other levels. */
export interface IsolationResult extends ConsistencyResult {
  readonly consistency: IsolationLevel;
  /** The anomalies that only other levels forbid. */
  readonly allowed: readonly Anomaly[];
  /** The strongest levels that no anomaly breaks. Empty if the history could not be judged whole. */
  readonly holds: readonly IsolationLevel[];
  /** The weakest levels that an anomaly breaks. */
  readonly broken: readonly IsolationLevel[];
}

export interface IsolationOptions extends RegisterOptions {
  /** False if the positions of different processes say nothing about real time. Default: true. */
  readonly realTime?: boolean;
}

/**
 * Judges transactions by an isolation level. A transaction's input is `{ value: steps }`. Its output is the same steps with what the reads
 * found, or false if it was aborted. No value may be written twice to one key; such a key makes a valid history "unknown".
 *
 * @throws HistoryError when an operation is not a transaction, RangeError when there is no such level
 */
export function checkTransactions(
  history: History,
  model: TransactionModel,
  level: IsolationLevel,
  options: IsolationOptions = {},
): IsolationResult {
  if (!isolationLevels.includes(level))
    throw new RangeError(`expected one of the levels ${isolationLevels.join(", ")}, found ${show(level)}`);
  const steps = new Steps(model);
  const transactions = history.map(({ process, input, output, outcome, invoked, returned }, i): Transaction => {
    const hasResponse = outcome === "ok" && output !== false && output !== null && output !== undefined;
    const given = hasResponse ? output : (input as { readonly value?: unknown } | null)?.value;
    const row = steps.add(given, hasResponse);
    if (row === -1)
      throw new HistoryError(
        `expected ${hasResponse ? "the result of" : "the value of"} operation ${i} to be ${stepsExample(model)}, found ${show(given)}`,
      );
    return { process, outcome: outcome === "ok" && output === false ? "fail" : outcome, invoked, returned, row };
  });
  return judgeIsolation(steps, transactions, level, options);
}

/** How steps are written, for the sentence of an error. */
export function stepsExample(model: TransactionModel): string {
  return model === "list-append"
    ? '[["r", key, null or a list], ["append", key, value], ...]'
    : '[["r", key, null or a value], ["w", key, value], ...]';
}

/** The same for transactions whose steps are in columns already. */
export function judgeIsolation(
  steps: Steps,
  transactions: readonly Transaction[],
  level: IsolationLevel,
  options: IsolationOptions = {},
): IsolationResult {
  const accesses = new Accesses(steps, transactions);
  const { realTime = true } = options;
  let inherited = 0;
  if (steps.model === "list-append") inferFromLists(accesses);
  else inherited = inferFromRegisters(accesses, options, realTime);
  linkClients(accesses, realTime);
  const cycles = [...findCycles(accesses.edges)].map(([name, cycle]) => explainCycle(accesses, name, cycle));
  const all = [...accesses.anomalies.list(), ...cycles].sort(
    (a, b) => anomalyNames.indexOf(a.name) - anomalyNames.indexOf(b.name),
  );
  const anomalies = all.filter(({ name }) => forbids(level, name));
  const broken = isolationLevels.filter((one) => all.some(({ name }) => forbids(one, name)));
  const doubt = doubtAbout(accesses);
  const verdict = anomalies.length > 0 ? "invalid" : doubt === undefined ? "valid" : "unknown";
  const notes = [
    ...(verdict === "invalid" && doubt !== undefined ? [`Also, ${doubt}`] : []),
    ...(verdict === "valid" && steps.model === "rw-register"
      ? ["Registers do not show the order of all writes, so an anomaly may stay hidden; lists show more."]
      : []),
    ...(inherited > 0
      ? [
          `Not judged: ${countOf(inherited, "read")} of a value that nobody wrote, which the register may have held before the history began. If the initial value is stated, such a read is an anomaly.`,
        ]
      : []),
  ];
  return {
    consistency: level,
    verdict,
    reason:
      verdict === "unknown"
        ? doubt!
        : verdict === "valid"
          ? `the transactions show no anomaly that ${level} forbids.`
          : describeForbidden("transactions", anomalies, level),
    anomalies,
    allowed: all.filter(({ name }) => !forbids(level, name)),
    holds: doubt === undefined ? strongestOf(isolationLevels.filter((one) => !broken.includes(one))) : [],
    broken: weakestOf(broken),
    ...(notes.length > 0 && { notes }),
  };
}

/** The reason of an invalid verdict. `subjects`: what the history consists of, in the plural. */
export function describeForbidden(subjects: string, anomalies: readonly Anomaly[], level: string): string {
  return `the ${subjects} show ${listWords(anomalies.map(({ name }) => name))}, which ${level} forbids.`;
}

/** Why a history without anomalies is not known to be valid. */
function doubtAbout({ transactions, ambiguous, steps }: Accesses): string | undefined {
  if (!transactions.some(({ outcome }) => outcome === "ok"))
    return "the history is inconclusive, because no transaction committed.";
  const [first] = ambiguous;
  if (first === undefined) return undefined;
  const [key, value] = first;
  return `${countOf(ambiguous.size, "key")} could not be judged, because a read does not show which write it saw: ${showKey(steps.keys[key])} gets the value ${show(value)} twice. Write each value once to a key.`;
}

/**
 * Links each committed transaction to the later ones of its process, and to all that began after it ended. No such edge leaves a
 * transaction of unknown outcome, because it may commit at any later time.
 */
function linkClients({ transactions, edges }: Accesses, realTime: boolean): void {
  const possible: number[] = [];
  for (let t = 0; t < transactions.length; t++) if (transactions[t]!.outcome !== "fail") possible.push(t);
  possible.sort((a, b) => transactions[a]!.invoked - transactions[b]!.invoked);
  const ended = realTime ? possible.filter((t) => transactions[t]!.outcome === "ok") : [];
  ended.sort((a, b) => transactions[a]!.returned - transactions[b]!.returned);
  const sessions = new Map<number, number>();
  let now = -1;
  let next = 0;
  for (const t of possible) {
    const { process, outcome, invoked } = transactions[t]!;
    const before = now;
    for (; next < ended.length && transactions[ended[next]!]!.returned < invoked; next++) {
      if (now === before) now = edges.junction();
      edges.link(ended[next]!, now, REALTIME);
    }
    if (before !== -1) edges.link(before, now, ONWARD);
    if (now !== -1) edges.link(now, t, ONWARD);
    const session = sessions.get(process);
    if (session !== undefined) edges.link(session, t, ONWARD);
    if (outcome !== "ok") continue;
    const after = edges.junction();
    edges.link(t, after, PROCESS);
    if (session !== undefined) edges.link(session, after, ONWARD);
    sessions.set(process, after);
  }
}

/** The cycle begins with its earliest transaction. */
function explainCycle(accesses: Accesses, name: string, found: Cycle): Anomaly {
  const first = found.reduce((best, { from }, i) => (from < found[best]!.from ? i : best), 0);
  const arrows = [...found.slice(first), ...found.slice(0, first)];
  const names = (i: number): readonly [string, string] => [`T${i + 1}`, `T${((i + 1) % arrows.length) + 1}`];
  const cycle = arrows.map((arrow, i) => explainArrow(accesses, arrow, ...names(i)));
  const sentences = cycle.map(({ because }, i) => `${names(i).join(" comes before ")}, because ${because}.`);
  return { name, sentence: sentences.join(" "), operations: arrows.map(({ from }) => from), cycle };
}

function explainArrow(accesses: Accesses, { kind, fromStep, toStep }: Arrow, a: string, b: string): Dependency {
  if (kind === PROCESS) return { kind: "process", because: `one process ran ${a} and then ${b}` };
  if (kind === REALTIME) return { kind: "realtime", because: `${a} ended before ${b} began` };
  const { steps } = accesses;
  const key = String(steps.keys[steps.key.data[fromStep]!]);
  const [first, second] = [`${a} ${accesses.did(fromStep)}`, `${b} ${accesses.did(toStep)}`];
  if (kind === WW) return { kind: "ww", key, because: `${second} after ${first}` };
  if (kind === WR) return { kind: "wr", key, because: `${first} and ${second}` };
  const value = show(steps.valueAt(toStep));
  if (steps.model === "list-append") return { kind: "rw", key, because: `${first}, without the ${value} that ${b} appended` };
  const known =
    kind === RW ? "" : (kind & PROCESS) !== 0 ? " (a process had them in this order)" : " (clients had them in this order)";
  return { kind: "rw", key, because: `${first}, which is older than the ${value} that ${b} wrote${known}` };
}
