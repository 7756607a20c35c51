/** Selects the consistency check that `seedquake check` runs instead of linearizability, by --model and --consistency. */

import { type ConsistencyResult, show } from "../../check/anomaly.ts";
import type { FileOperation, Reading, RecordedHistory } from "../../check/formats/index.ts";
import { parseValue } from "../../check/formats/initial.ts";
import { type FileTransaction, transactionReading, unpack } from "../../check/formats/transactions.ts";
import type { History } from "../../check/history.ts";
import type { Model } from "../../check/model.ts";
import { modelName, models } from "../../check/models/registry.ts";
import { judgeIsolation } from "../../check/transactions/isolation.ts";
import { type IsolationLevel, isolationLevels } from "../../check/transactions/levels.ts";
import { type KeyPromise, keyPromises } from "../../check/transactions/registers.ts";
import { Steps, type TransactionModel } from "../../check/transactions/steps.ts";
import { checkBankTotal } from "../../check/weak/bank.ts";
import { checkKafka, checkTotalQueue } from "../../check/weak/delivery.ts";
import { checkSequential, checkStaleness } from "../../check/weak/orders.ts";
import { checkConvergence, checkCounterBounds } from "../../check/weak/replicas.ts";
import { checkSessions, sessionGuarantees } from "../../check/weak/sessions.ts";
import type { Request } from "../../check/weak/shared.ts";
import { isModelFile } from "../../project/histories.ts";
import { didYouMean } from "../../text/suggest.ts";
import { UsageError } from "../usage.ts";
import { checkEcho, checkFinalCounts, checkGrowingSet, maelstromWorkloads } from "./maelstrom.ts";

export interface PromiseFlags {
  readonly model: string;
  readonly consistency?: string;
  readonly assume?: string;
  /** In ms. */
  readonly bound?: number;
  readonly initial?: string;
  readonly nil?: "absent" | "unknown";
}

/** A verdict, and the operations that its anomalies point to. */
export interface Verdict {
  readonly result: ConsistencyResult;
  readonly count: number;
  operation(place: number): FileOperation;
}

/** The check of one file. */
export interface PromiseCheck {
  /** It only names and describes; it does not judge. */
  readonly model: Model;
  readonly reading: Partial<Reading>;
  judge(history: RecordedHistory): Verdict;
}

/** Makes the check for each file. Undefined if linearizability is asked for. @throws UsageError */
export function promiseOf(flags: PromiseFlags): (() => PromiseCheck) | undefined {
  const { model, assume } = flags;
  const known = modelName(model);
  const named = Object.hasOwn(namedChecks, model) ? namedChecks[model] : undefined;
  if (known === undefined && named === undefined && !isModelFile(model))
    throw new UsageError(`--model ${model}: there is no such model; ${didYouMean(model, modelNames)}`, "unknown-name");
  // Maelstrom's default for its transactional workloads.
  const consistency = flags.consistency ?? (model.startsWith("txn-") && known !== undefined ? "strict-serializable" : undefined);
  const kind = known === "list-append" ? known : known === "multi-register" ? "rw-register" : undefined;
  if (assume !== undefined && (kind !== "rw-register" || consistency === undefined))
    throw new UsageError(`--assume ${assume}: expected --model rw-register and --consistency with it`, "option-value");
  if (flags.bound !== undefined && consistency !== "bounded-staleness")
    throw new UsageError("--bound: expected --consistency bounded-staleness with it", "option-value");
  if (named !== undefined && consistency === undefined) return weak(named.reads, named.check, flags);
  if (consistency === undefined || (consistency === "linearizable" && (known !== undefined || named === undefined)))
    return undefined;
  if (named?.withDuplicates !== undefined && consistency === "at-least-once")
    return weak(named.reads, named.withDuplicates, flags);
  const weaker = weakerChecks(known ?? "", flags);
  if (Object.hasOwn(weaker, consistency)) return weak(known!, weaker[consistency]!, flags);
  if (named !== undefined && consistency === "eventual") return weak(named.reads, named.check, flags);
  const offered: readonly string[] = kind === undefined ? Object.keys(weaker) : isolationLevels;
  const asked = consistency === "strong-serializable" ? "strict-serializable" : consistency;
  if (kind !== undefined && offered.includes(asked as IsolationLevel)) return isolation(kind, asked as IsolationLevel, flags);
  const levels = [
    ...offered,
    ...(named?.withDuplicates === undefined ? [] : ["at-least-once"]),
    known === undefined && named !== undefined ? "eventual" : "linearizable",
  ];
  throw new UsageError(
    `--consistency ${consistency}: the model ${model} has no such level; ${didYouMean(consistency, levels)}`,
    "unknown-name",
  );
}

function isolation(kind: TransactionModel, level: IsolationLevel, { initial, assume, nil }: PromiseFlags): () => PromiseCheck {
  if (initial !== undefined && kind === "list-append")
    throw new UsageError(
      `--initial ${initial}: expected lists that start empty; record their initial contents as a first transaction`,
      "option-value",
    );
  const promises = assume === "nothing" ? [] : assume?.split(",");
  if (promises?.some((name) => !keyPromises.includes(name as KeyPromise)) === true)
    throw new UsageError(`--assume ${assume}: expected nothing, or some of ${keyPromises.join(",")}`, "option-value");
  const first = initial === undefined ? undefined : parseValue(initial);
  const byKey = typeof first === "object" && first !== null ? new Map(Object.entries(first)) : undefined;
  const options = {
    ...(promises !== undefined && { assume: promises as KeyPromise[] }),
    ...(first !== undefined && { initial: (key: unknown): unknown => (byKey === undefined ? first : byKey.get(String(key))) }),
  };
  return () => {
    const steps = new Steps(kind);
    const reading = transactionReading(steps, nil === "unknown");
    return {
      model: { ...models[reading.model]!, name: kind },
      reading,
      judge({ operations, loose, hasInvocations }) {
        const all = operations as readonly FileTransaction[];
        // Where clocks were coarse, only the order that is certain counts. A loose operation's process is its place.
        const placed = loose?.map(({ process, invoked, returned }) => ({ ...all[process]!, invoked, returned, place: process }));
        const transactions = placed?.sort((a, b) => a.place - b.place) ?? all;
        const result = judgeIsolation(steps, transactions, level, { ...options, realTime: hasInvocations !== false });
        return { result, count: all.length, operation: (place) => unpack(steps, all[place]!) };
      },
    };
  };
}

type WeakCheck = (history: History, model: Model) => ConsistencyResult;

interface NamedCheck {
  /** The model as whose operations the file is read; "" leaves them as they are. */
  readonly reads: string;
  readonly check: WeakCheck;
  /** The check for `--consistency at-least-once`. */
  readonly withDuplicates?: WeakCheck;
}

const growingSet = {
  check: (history: History) => checkGrowingSet(history),
  withDuplicates: (history: History) => checkGrowingSet(history, true),
};

/** Checks that --model names. */
export const namedChecks: Readonly<Record<string, NamedCheck>> = {
  "set-full": { reads: "", ...growingSet },
  broadcast: { reads: "", ...growingSet },
  "g-set": { reads: "g-set", ...growingSet },
  "g-counter": { reads: "counter", check: checkFinalCounts },
  "pn-counter": { reads: "counter", check: checkFinalCounts },
  echo: { reads: "", check: checkEcho },
  "total-queue": { reads: "", check: checkTotalQueue },
  kafka: { reads: "", check: checkKafka },
  bank: { reads: "", check: (history, { init }) => checkBankTotal(history, typeof init === "number" ? init : undefined) },
};

/** All that --model accepts, without aliases. */
export const modelNames: readonly string[] = [...new Set([...Object.keys({ ...models, ...namedChecks }), ...maelstromWorkloads])];

/** By the name of the promise. */
function weakerChecks(model: string, { bound }: PromiseFlags): Readonly<Record<string, WeakCheck>> {
  const stale = { "bounded-staleness": (history: History, own: Model) => checkStaleness(history, own, bound) };
  if (model === "counter")
    return { ...stale, eventual: (history) => checkConvergence(history, "counter"), "counter-bounds": checkCounterBounds };
  if (model === "set" || model === "g-set") return { ...stale, eventual: (history) => checkConvergence(history, "set") };
  if (model !== "register" && model !== "cas-register") return {};
  return {
    ...stale,
    ...Object.fromEntries(
      sessionGuarantees.map((name) => [name, (history: History, { init }: Model) => checkSessions(history, name, init)]),
    ),
    sequential: checkSequential,
    eventual: (history, { init }) => checkConvergence(history, "register", init),
  };
}

function weak(reads: string, check: WeakCheck, { model: name, initial, nil }: PromiseFlags): () => PromiseCheck {
  const init = initial === undefined ? undefined : parseValue(initial);
  if (
    init !== undefined &&
    !(reads.endsWith("register") ? init === null || typeof init !== "object" : name === "bank" && typeof init === "number")
  )
    throw new UsageError(
      `--initial ${initial}: this check takes only the initial value of a register, or the total of a bank${reads === "g-set" || reads === "counter" ? "; add --consistency linearizable" : ""}`,
      "option-value",
    );
  const describe = (input: unknown, output: unknown): string => {
    const { f, value } = input as Request;
    return `${f}${value === null ? "" : ` ${show(value)}`}${output === undefined ? "" : ` -> ${show(output)}`}`;
  };
  const model = {
    ...(models[reads] ?? { init: null, step: () => undefined, describe }),
    name,
    ...(init !== undefined && { init }),
  };
  return () => ({
    model,
    reading: { model: reads, nilReads: nil ?? (reads === "counter" ? "unknown" : "absent") },
    judge({ operations, failed }) {
      const all = [...operations, ...failed].sort((a, b) => a.invoked - b.invoked);
      return { result: check(all, model), count: all.length, operation: (place) => all[place]! };
    },
  });
}
