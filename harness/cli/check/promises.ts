/** What `seedquake check` judges instead of linearizability, by --model and --consistency. */

import type { ConsistencyResult } from "../../check/anomaly.ts";
import type { FileOperation, Reading, RecordedHistory } from "../../check/formats/index.ts";
import { parseValue } from "../../check/formats/initial.ts";
import { type FileTransaction, transactionReading, unpack } from "../../check/formats/transactions.ts";
import type { Model } from "../../check/model.ts";
import { modelName, models } from "../../check/models/registry.ts";
import { judgeIsolation } from "../../check/transactions/isolation.ts";
import { type IsolationLevel, isolationLevels } from "../../check/transactions/levels.ts";
import { type KeyPromise, keyPromises } from "../../check/transactions/registers.ts";
import { Steps, type TransactionModel } from "../../check/transactions/steps.ts";
import { didYouMean } from "../../text/suggest.ts";
import { UsageError } from "../usage.ts";

export interface PromiseFlags {
  readonly model: string;
  readonly consistency?: string;
  readonly assume?: string;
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
  const { model, consistency, assume } = flags;
  const known = modelName(model);
  const kind = known === "list-append" ? known : known === "multi-register" ? "rw-register" : undefined;
  if (assume !== undefined && (kind !== "rw-register" || consistency === undefined))
    throw new UsageError(`--assume ${assume}: expected --model rw-register and --consistency with it`, "option-value");
  if (consistency === undefined || consistency === "linearizable") return undefined;
  const offered = kind === undefined ? [] : isolationLevels;
  const asked = consistency === "strong-serializable" ? "strict-serializable" : consistency;
  if (kind !== undefined && offered.includes(asked as IsolationLevel)) return isolation(kind, asked as IsolationLevel, flags);
  throw new UsageError(
    `--consistency ${consistency}: the model ${model} has no such level; ${didYouMean(consistency, [...offered, "linearizable"])}`,
    "unknown-name",
  );
}

function isolation(kind: TransactionModel, level: IsolationLevel, { initial, assume, nil }: PromiseFlags): () => PromiseCheck {
  if (initial !== undefined && kind === "list-append")
    throw new UsageError(
      `--initial ${initial}: expected lists that are empty at first; record what they hold as a first transaction`,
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
