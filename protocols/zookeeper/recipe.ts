/**
 * Programs of clients, written as generators: `yield*` waits for an answer, and errors are thrown, as in ZooKeeper's Java client. The
 * client runs one program at a time; see client.ts.
 */

import type { Ms } from "../../harness/protocol.ts";
import type { Answer, Op } from "./client-messages.ts";
import type { ErrorCode, Path, Znode } from "./tree.ts";
import type { Zxid } from "./zxid.ts";

/** "ConnectionLoss": the connection broke before the answer came. The request may have happened, but will not happen any more. */
export class KeeperError extends Error {
  readonly code: ErrorCode | "ConnectionLoss";

  constructor(code: ErrorCode | "ConnectionLoss") {
    super(code);
    this.name = "KeeperError";
    this.code = code;
  }
}

/** What a program waits for. Each may throw a KeeperError. */
export type Step =
  | { readonly wait: "answer"; readonly op: Op }
  /** The event of a watch that was set before. */
  | { readonly wait: "event"; readonly path: Path }
  | { readonly wait: "time"; readonly ms: Ms }
  /** Writes to the resource that the lock protects. Answered with whether it was accepted. */
  | { readonly wait: "resource"; readonly owner: string; readonly token: Zxid; readonly value: number };

export type Recipe<Result> = Generator<Step, Result, unknown>;

export function* call(op: Op): Recipe<Answer> {
  const answer = (yield { wait: "answer", op }) as Answer;
  if ("error" in answer.result) throw new KeeperError(answer.result.error);
  return answer;
}

/** The znode as this client's server knows it, which may be out of date; null if there is none. */
export function* getData(path: Path, watch?: true): Recipe<Znode | null> {
  const { result } = yield* call({ f: "getData", path, ...(watch && { watch }) });
  return (result as { znode: Znode | null }).znode;
}

export function* getChildren(path: Path): Recipe<readonly Path[]> {
  const { result } = yield* call({ f: "getChildren", path });
  return (result as { children: readonly Path[] }).children;
}

/** Returns the path, which ends in a number if the znode is sequential. */
export function* create(
  path: Path,
  data: number | null,
  kind: { readonly ephemeral?: true; readonly sequential?: true } = {},
): Recipe<Path> {
  const { result } = yield* call({ f: "create", path, data, ...kind });
  return (result as { path: Path }).path;
}

/** Retries an idempotent call until it is answered without a ConnectionLoss. */
export function* untilAnswered<Result>(attempt: () => Recipe<Result>): Recipe<Result> {
  for (;;) {
    try {
      return yield* attempt();
    } catch (error) {
      if (!isError(error, "ConnectionLoss")) throw error;
    }
  }
}

export function isError(error: unknown, ...codes: readonly KeeperError["code"][]): boolean {
  return error instanceof KeeperError && codes.includes(error.code);
}
