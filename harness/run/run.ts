/** The result of one run: its verdict, its digest, and what happened in it. Plain data. */

import type { Operation } from "../check/history.ts";
import type { Code } from "../codes.ts";
import type { Figures } from "../observe/figures.ts";
import type { NodeId, ViolationData } from "../protocol.ts";
import type { Plan } from "../scenario/scenario.ts";
import type { SilentCheck } from "../sim/index.ts";
import type { NodeState, Sample, TraceRecord } from "../sim/model/trace.ts";
import type { Op } from "../workloads/workload.ts";

/** What was violated. Two violations are of the same kind when `family` and `check` are equal. */
export interface Violation {
  /** "contract": the protocol broke the rules of protocol.ts (threw, returned a Promise, sent a Map, never ended). */
  readonly family: "linearizable" | "invariant" | "liveness" | "contract";
  /** "linearizable", "liveness", "contract", or the invariant's name ("election safety"). */
  readonly check: string;
  /** The whole story in one sentence. */
  readonly sentence: string;
  /** What went wrong within the check ("two-leaders"), however it is worded; absent for an invariant that gives none. */
  readonly code?: string;
  /** The values that the sentence names. */
  readonly data?: ViolationData;
  readonly atUs: number;
}

/** A recorded operation: what the checkers judge, with what reports want to know beside it. */
export interface RecordedOperation extends Operation<Op, unknown> {
  /** Its id in the plan, or "probe-c1-0". */
  readonly id: string;
  readonly client: NodeId;
  readonly invokedAtUs: number;
  /** Infinity when it never returned; then `infoAtUs` is when the client gave up, if it did. */
  readonly returnedAtUs: number;
  readonly infoAtUs?: number;
  /** The position of that moment among the invocations and returns. */
  readonly infoAt?: number;
  /** Why a `fail` or an `info`. */
  readonly reason?: string;
}

/** How many messages, requests and answers were sent, and what became of them. A held or doubled one is sent once. */
export interface MessageFates {
  readonly sent: number;
  readonly delivered: number;
  /** By the ordinary network or by a fault. */
  readonly lost: number;
  /** By a partition, a broken connection, or because the receiver was down. */
  readonly cut: number;
}

export interface Run {
  readonly seed: number;
  /** 16 hex digits over everything that happened, in order. */
  readonly digest: string;
  readonly verdict: "valid" | "invalid" | "unknown";
  readonly violation?: Violation;
  /** Why "unknown", in a sentence. */
  readonly unknown?: string;
  /** The same as a code of `seedquake explain`. */
  readonly unknownCode?: Code;
  /** That more durable state was destroyed than the protocol bears, in a sentence without a stop. */
  readonly exceeded?: string;
  /** The strategy drew options, gave orders or removed servers, although the scenario does not ask for that. */
  readonly hasExtras?: true;
  readonly events: number;
  readonly messages: number;
  readonly post: MessageFates;
  readonly virtualUs: number;
  /** Of the plan (probes not counted); `asked` were planned, the others add up to those that were invoked. */
  readonly operations: { readonly asked: number; readonly ok: number; readonly fail: number; readonly info: number };
  /** Virtual time from the heal until every client was answered; absent when it did not come to that. */
  readonly settledUs?: number;
  /** By the planned fault's id: how often it really had an effect. A planned fault without one is listed with 0. */
  readonly effects: Readonly<Record<string, number>>;
  readonly goals: readonly string[];
  /** Invariants whose monitors observed nothing; absent when there is none. */
  readonly silent?: readonly SilentCheck[];
  /** Names of the facts that were stated; only beside `silent`. */
  readonly facts?: readonly string[];
  readonly figures: Figures;
}

/** A run with everything kept. Its digest equals that of the bare run. */
export interface TracedRun extends Run {
  readonly plan: Plan;
  readonly history: readonly RecordedOperation[];
  readonly trace: readonly TraceRecord[];
  /** What nodes said through ctx.count, ctx.gauge and ctx.observe. */
  readonly samples: readonly Sample[];
  /** What nodes showed of themselves through `inspect()`. */
  readonly states: readonly NodeState[];
}
