/** The messages between coordinator and participants, and the location of accounts. */

import type { NodeId } from "../../harness/protocol.ts";
import type { Balances, BankOp } from "../../harness/workloads/bank.ts";

/** A client's operation. */
export type Op = BankOp;

/** Whether a transfer was executed, or the balances read. */
export type Result = boolean | Balances;

/** "t7": the seventh transaction that the coordinator started. */
export type Txn = string;

export type Outcome = "commit" | "abort";

/** One participant's part of a transaction. */
export interface Work {
  /** The amount to add to each account. */
  readonly changes: Balances;
  readonly reads: readonly string[];
}

/** Asks for a vote. Lists all participants, so that one in doubt can ask the others. */
export interface Prepare {
  readonly type: "prepare";
  readonly txn: Txn;
  readonly work: Work;
  readonly participants: readonly NodeId[];
}

/** A yes vote promises to follow the decision, and to neither commit nor abort before it arrives. Contains the balances read. */
export interface Vote {
  readonly type: "vote";
  readonly txn: Txn;
  readonly yes: boolean;
  readonly read: Balances;
}

/** The decision, sent by the coordinator or by another participant that knows it. */
export interface Decision {
  readonly type: Outcome;
  readonly txn: Txn;
}

/** The participant has committed, so the coordinator need not send the decision again. */
export interface Ack {
  readonly type: "ack";
  readonly txn: Txn;
}

/** Sent by a participant that voted yes and has not received the decision. */
export interface Inquire {
  readonly type: "inquire";
  readonly txn: Txn;
}

export type Message = Prepare | Vote | Decision | Ack | Inquire;

/** The participant that holds an account, always the same. */
export function homeOf(account: string, participants: readonly NodeId[]): NodeId {
  let sum = 0;
  for (let i = 0; i < account.length; i += 1) sum += account.charCodeAt(i);
  return participants[sum % participants.length]!;
}

/** Splits an operation into the parts of the participants involved. */
export function splitWork(op: Op, participants: readonly NodeId[]): ReadonlyMap<NodeId, Work> {
  const splitWork = new Map<NodeId, { changes: Record<string, number>; reads: string[] }>();
  const workFor = (account: string): { changes: Record<string, number>; reads: string[] } => {
    const home = homeOf(account, participants);
    const part = splitWork.get(home) ?? { changes: {}, reads: [] };
    splitWork.set(home, part);
    return part;
  };
  if (op.f === "read") for (const account of op.accounts) workFor(account).reads.push(account);
  else if (op.from === op.to) workFor(op.from).changes[op.from] = 0;
  else {
    workFor(op.from).changes[op.from] = -op.amount;
    workFor(op.to).changes[op.to] = op.amount;
  }
  return splitWork;
}
