/** Records what happens in a run: always into the digest, and as a readable trace when one is kept. */

import type { Labels, NodeId } from "../../protocol.ts";
import { withBytesAsText } from "../contract/bytes.ts";
import { Digest } from "../core/digest.ts";
import type { EventLoop } from "../core/loop.ts";
import type { Stop } from "../model/budgets.ts";
import type { DiskRead } from "../model/disk-reads.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { Sample, TraceRecord } from "../model/trace.ts";
import type { KnownFindings } from "./known-findings.ts";

/** The kinds of things that the digest tells apart. The numbers are part of every digest and never change. */
export const digestKind = {
  start: 1,
  send: 2,
  lost: 3,
  cut: 4,
  deliver: 6,
  drop: 7,
  timer: 8,
  disk: 9,
  sync: 10,
  fact: 11,
  goal: 12,
  log: 13,
  crash: 14,
  restart: 15,
  wipe: 16,
  pause: 17,
  resume: 18,
  invoke: 19,
  done: 20,
  heal: 21,
  call: 22,
  jump: 23,
  rate: 24,
  connect: 25,
  disconnect: 26,
  order: 27,
  destroyed: 28,
} as const;

/** A trace record without the fields that the recorder fills in. */
type BareRecord<R> = R extends TraceRecord ? Omit<R, "n" | "atUs" | "node" | "cause" | "site"> : never;

/** Keeps the metrics of nodes for a monitor that scrapes them. */
export interface Exporter {
  add(node: NodeIdentity, sample: Pick<Sample, "kind" | "name" | "value" | "labels">): void;
  answer(node: NodeIdentity, scrape: unknown): object;
}

export class Recorder {
  exporter: Exporter | undefined = undefined;
  knownFindings: KnownFindings | undefined = undefined;
  readonly trace: TraceRecord[] = [];
  readonly samples: Sample[] = [];
  readonly diskReads: DiskRead[] = [];
  /** The messages with byte arrays, by the number of their send. The trace has those bytes only as text. */
  readonly binaryMessages = new Map<number, unknown>();
  /** Whether a trace is kept. It changes nothing else. */
  readonly tracing: boolean;
  /** The node whose events and messages the trace leaves out. */
  readonly hidden: NodeId | undefined;
  private readonly loop: EventLoop;
  private readonly digest = new Digest();
  /** How often each kind of thing happened, by its number in `digestKind`. */
  readonly counts = new Uint32Array(32);

  constructor(loop: EventLoop, tracing: boolean, hidden?: NodeId) {
    this.loop = loop;
    this.tracing = tracing;
    this.hidden = hidden;
  }

  /** Adds something that happened to the digest. `where` and `contents` are hashes. */
  addToDigest(kind: number, where: number, contents: number): void {
    this.digest.fold(kind, where, this.loop.nowUs | 0, contents);
    this.counts[kind]!++;
  }

  /**
   * Adds a record to the trace and returns its number, which other records name as their cause. Returns 0 for a hidden record.
   * Call this only while `tracing`.
   */
  record(node: NodeId, cause: number, bare: BareRecord<TraceRecord>, site?: string): number {
    if (this.hidden !== undefined && [node, Object(bare).from, Object(bare).to].includes(this.hidden)) return 0;
    const n = this.trace.length + 1;
    const fields = withBytesAsText(bare);
    if (fields !== bare && bare.kind === "send") this.binaryMessages.set(n, bare.message);
    // With a spread, V8 would give each record a new hidden class, which takes memory and slows down every reader of the trace.
    const record = Object.assign({ n, atUs: this.loop.nowUs, node, cause }, fields);
    this.trace.push((site === undefined ? record : Object.assign(record, { site })) as TraceRecord);
    return n;
  }

  /** Keeps one value of a metric in a traced run. Metrics are not part of the digest. */
  sample(node: NodeIdentity, kind: Sample["kind"], name: string, value: number, labels?: Labels): void {
    this.exporter?.add(node, labels === undefined ? { kind, name, value } : { kind, name, value, labels });
    if (!this.tracing) return;
    const { nowUs } = this.loop;
    this.samples.push({ atUs: nowUs, node: node.id, kind, name, value, ...(labels === undefined ? {} : { labels }) });
  }

  /** Ends the run, unless it has already ended. `overdue` goes into the violation's trace record. */
  halt(
    family: Stop["family"],
    check: string,
    sentence: string,
    details: Pick<Stop, "code" | "data" | "where"> = {},
    overdue = false,
  ): void {
    const { loop } = this;
    if (loop.stop !== undefined) return;
    loop.stop = { family, check, sentence, atUs: loop.nowUs, ...details };
    if (this.tracing) this.record("", this.trace.length, { kind: "violation", check, sentence, ...(overdue && { overdue }) });
  }

  /** Like `halt`, but the run goes on if this violation of an invariant is known. */
  violate(check: string, sentence: string, details: Pick<Stop, "code" | "data">, overdue: boolean): void {
    const violation = { check, sentence, ...details };
    if (this.knownFindings?.has(violation) !== true) this.halt("invariant", check, sentence, details, overdue);
    else if (this.loop.stop === undefined) this.knownFindings.add(violation);
  }

  digestText(): string {
    return this.digest.text();
  }
}

/** A link in the digest. Its two directions have different hashes. */
export function linkHash(from: NodeIdentity, to: NodeIdentity): number {
  return from.key ^ ((to.key << 7) | (to.key >>> 25));
}
