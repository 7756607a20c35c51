/** Applies a mutation during a run: changes the effects of its call site, and counts how often that mattered. */

import { Effects, effectKind, type SkippedEffect } from "../contract/effects.ts";
import { freezeAndHash } from "../contract/plain.ts";
import { callPath } from "../contract/sites.ts";
import { channelNumber, eventKind, type ScheduledEvent } from "../model/events.ts";
import { Damaged, type DiskWrite } from "../node/disk.ts";
import type { MutationHooks } from "../node/hooks.ts";
import type { SimNode } from "../node/node.ts";
import { type Flush, OwnTimer } from "../node/wakeups.ts";
import { typeOf } from "../trace/moments.ts";
import type { Recorder } from "../trace/recorder.ts";
import { type ActWord, actOf, actOfOperator, type Mutation, matchesAct } from "./mutation.ts";

/** What a mutation changed in one run. */
export interface MutationSeen {
  /** How often the mutated line was executed. */
  readonly executed: number;
  /** How often the mutation made a difference: a sync that had something to make durable, or a write that changed a value. */
  readonly mattered: number;
  /** How often the difference could be noticed: a node restarted with a record that lacks a write. */
  readonly tested: number;
  /** For late-*: how often a crash fell between the message that was sent too early and the effect that should have come before it. */
  readonly exposed?: number;
}

/** A period in which a node has sent messages, but the state that they report is not yet durable. */
interface Window {
  /** How many messages the whole run had sent when the handler began. */
  readonly messages: number;
  /** Set if the window belongs to a flush, which outlasts the handler. */
  readonly isFlush?: true;
}

interface Dependencies {
  readonly recorder: Recorder;
  /** How many messages the whole run has sent. */
  readonly messages: () => number;
}

export class Mutator implements MutationHooks {
  readonly mutation: Mutation;
  readonly effects: Effects;
  private readonly deps: Dependencies;
  private readonly word: ActWord | undefined;
  private readonly isLate: boolean;
  private readonly counts = { executed: 0, mattered: 0, tested: 0, exposed: 0 };
  private node: SimNode | undefined = undefined;
  /** late-*: the places of the effects to delay, among the effects of this handler. */
  private readonly late: number[] = [];
  private readonly windows = new Map<SimNode, Window>();
  /** no-write: nodes whose disk lacks a write. */
  private readonly lacking = new Set<SimNode>();
  /** older: the versions of each record, by node. */
  private readonly versions = new Map<SimNode, Map<string, { readonly hash: number; readonly value: unknown }[]>>();
  private readonly logs = new Map<SimNode, Set<string>>();
  /** twice: messages that are delivered for the second time. */
  private readonly again = new Set<ScheduledEvent>();

  constructor(deps: Dependencies, mutation: Mutation) {
    this.deps = deps;
    this.mutation = mutation;
    this.word = actOfOperator[mutation.operator];
    this.isLate = mutation.operator.startsWith("late-");
    this.effects = new MutatedEffects(this);
  }

  get seen(): MutationSeen {
    const { executed, mattered, tested, exposed } = this.counts;
    return { executed, mattered, tested, ...(this.isLate ? { exposed } : {}) };
  }

  /** All effects of the node's last handler have been applied by now. */
  handlerBegins(node: SimNode): void {
    this.node = node;
    this.late.length = 0;
    const window = this.windows.get(node);
    if (window !== undefined && ((this.word === "sync" && !window.isFlush) || node.disk.unsynced === 0))
      this.windows.delete(node);
  }

  /** Decides whether an effect is left out; undefined when it is recorded as usual. */
  skip(kind: number, subject: unknown, detail: unknown, number: number, hash: number): SkippedEffect | undefined {
    const { word, mutation } = this;
    if (mutation.operator === "older") {
      if (kind === effectKind.disk) this.keep(subject as DiskWrite, hash);
      return undefined;
    }
    if (word === undefined) return undefined;
    const act = actOf(kind, subject, detail, number);
    if (act === undefined || act.word !== word || !matchesAct(mutation, act, callPath)) return undefined;
    const changes = kind !== effectKind.disk || this.changes(subject as DiskWrite, hash);
    if (this.isLate && kind === effectKind.flush) {
      this.returnEarly(subject as Flush);
      return undefined;
    }
    if (this.isLate) {
      if (changes) this.late.push(this.effects.count);
      else this.counts.executed++;
      return undefined;
    }
    this.counts.executed++;
    // A write that changes nothing is recorded as usual, so the run stays the same.
    if (!changes) return undefined;
    if (kind === effectKind.disk) this.lacking.add(this.node!);
    const matters = word === "write" || word === "send" || word === "reply" ? true : undefined;
    if (matters) this.counts.mattered++;
    return { kind, subject, detail, number, hash, matters };
  }

  private returnEarly(flush: Flush): void {
    this.counts.executed++;
    if (!this.covers(this.effects.count)) return;
    this.counts.mattered++;
    flush.returnsEarly = true;
    this.windows.set(this.node!, { messages: this.deps.messages(), isFlush: true });
    this.log(this.node!, "here a flush is not awaited");
  }

  /** Whether the disk holds something else after this write. */
  private changes(write: DiskWrite, hash: number): boolean {
    const { disk } = this.node!;
    if (write.kind === "append") return true;
    if (write.kind === "truncate") return disk.log(write.name).length > write.length;
    return hashOf(disk.read(write.name)) !== hash;
  }

  /** Moves late effects behind the messages that follow them. */
  handlerReturned(): void {
    const { effects, late } = this;
    for (let i = late.length - 1; i >= 0; i--) {
      const at = late[i]!;
      const last = this.word === "sync" ? this.lastSent(at + 1) : this.lastSent(this.nextSync(at + 1));
      if (last < 0) continue;
      this.counts.executed++;
      if (this.word === "sync" && !this.covers(at)) continue;
      this.counts.mattered++;
      this.windows.set(this.node!, { messages: this.deps.messages() });
      this.log(this.node!, `here a ${this.word} is delayed until after the sends that follow it`);
      effects.delay(this.findEffectsToDelay(at, last), last);
    }
    late.length = 0;
  }

  /** The index of the last message between `from` and the next use of the disk, or -1 if there is no such message. */
  private lastSent(from: number): number {
    const { kinds, count } = this.effects;
    let last = -1;
    for (let i = from; i >= 0 && i < count; i++) {
      if (kinds[i] === effectKind.send || kinds[i] === effectKind.done) last = i;
      if (kinds[i] === effectKind.sync || (last >= 0 && kinds[i] === effectKind.disk)) break;
    }
    return last;
  }

  /**
   * The index after the next sync. Returns -1 if a message comes first, because that message is sent before the write is durable
   * in any case.
   */
  private nextSync(from: number): number {
    const { kinds, count } = this.effects;
    for (let i = from; i < count; i++) {
      if (kinds[i] === effectKind.sync) return i + 1;
      if (kinds[i] === effectKind.send || kinds[i] === effectKind.done) return -1;
    }
    return -1;
  }

  /** Whether this sync has any write to make durable. */
  private covers(at: number): boolean {
    const { kinds } = this.effects;
    for (let i = at - 1; i >= 0; i--) {
      if (kinds[i] === effectKind.sync) return false;
      if (kinds[i] === effectKind.disk) return true;
    }
    return this.node!.disk.unsynced > 0;
  }

  /** Later writes to the same record or log are delayed as well, so that they keep their order. */
  private findEffectsToDelay(at: number, last: number): number[] {
    const { kinds, subjects } = this.effects;
    const found = [at];
    if (kinds[at] !== effectKind.disk) return found;
    const { name } = subjects[at] as DiskWrite;
    for (let i = at + 1; i < last; i++) {
      if (kinds[i] === effectKind.disk && (subjects[i] as DiskWrite).name === name) found.push(i);
    }
    return found;
  }

  recordSkipped(node: SimNode, effect: SkippedEffect): string {
    if (effect.matters === undefined && mattersNow(node, effect)) this.counts.mattered++;
    return describeSkipped(effect);
  }

  private log(node: SimNode, sentence: string): void {
    const { recorder } = this.deps;
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "log", message: `mutation: ${sentence}` });
  }

  // Crashes

  beforeCrash(node: SimNode): void {
    const window = this.windows.get(node);
    if (window === undefined) return;
    this.windows.delete(node);
    // A late write may not even have been applied. What counts is that a message was sent before it.
    const due = this.word === "write" || node.disk.unsynced > 0;
    if (due && this.deps.messages() > window.messages) this.counts.exposed++;
  }

  afterCrash(node: SimNode): void {
    if (this.lacking.has(node)) this.counts.tested++;
    if (this.mutation.operator === "older") this.rollBackDisk(node);
  }

  private keep(write: DiskWrite, hash: number): void {
    const { name } = this.mutation;
    if (name !== "*" && name !== write.name) return;
    const node = this.node!;
    if (write.kind !== "write") {
      getOrCreate(this.logs, node, () => new Set<string>()).add(write.name);
      return;
    }
    const versions = getOrCreate(
      getOrCreate(this.versions, node, () => new Map<string, { hash: number; value: unknown }[]>()),
      write.name,
      () => [],
    );
    if (versions.at(-1)?.hash !== hash) versions.push({ hash, value: write.value });
  }

  private rollBackDisk(node: SimNode): void {
    const { disk } = node;
    let went = false;
    for (const [name, versions] of this.versions.get(node) ?? []) {
      const hash = hashOf(disk.read(name));
      const at = versions.findLastIndex((version) => version.hash === hash);
      if (at < 1) continue;
      versions.length = at;
      force(node, { kind: "write", name, value: versions.at(-1)!.value });
      this.log(node, `${name} is rolled back by one write`);
      went = true;
    }
    for (const name of this.logs.get(node) ?? []) {
      const { length } = disk.log(name);
      if (length === 0) continue;
      force(node, { kind: "truncate", name, length: length - 1 });
      this.log(node, `${name} loses its last entry`);
      went = true;
    }
    if (!went) return;
    this.counts.executed++;
    this.counts.mattered++;
    this.counts.tested++;
  }

  // Deliveries

  repeats(node: SimNode, event: ScheduledEvent): boolean {
    const { operator, name } = this.mutation;
    if (operator !== "twice" || event.kind !== eventKind.deliver) return false;
    if (this.again.delete(event)) return false;
    const isTarget =
      event.channel === channelNumber.request
        ? !node.isClient && name === "request"
        : event.channel === channelNumber.message && name === `message ${typeOf(event.subject)}`;
    if (!isTarget) return false;
    this.again.add(event);
    this.log(node, `${name} is handled twice`);
    this.counts.executed++;
    this.counts.mattered++;
    return true;
  }
}

/** The sentence in the trace for an effect that was left out. */
function describeSkipped({ kind, subject }: SkippedEffect): string {
  const name = kind === effectKind.disk ? ` of ${(subject as DiskWrite).name}` : typeof subject === "string" ? ` ${subject}` : "";
  const words: Readonly<Record<number, string>> = {
    [effectKind.sync]: "sync",
    [effectKind.flush]: "flush",
    [effectKind.disk]: "write",
    [effectKind.send]: "send",
    [effectKind.done]: "answer",
    [effectKind.setTimer]: "timer",
    [effectKind.cancelTimer]: "cancelling of",
  };
  return `mutation: here a ${words[kind]}${name} is left out`;
}

/** Whether the effect would have changed something now. */
function mattersNow(node: SimNode, { kind, subject, detail, number, hash }: SkippedEffect): boolean {
  if (kind === effectKind.sync || kind === effectKind.flush) return node.disk.unsynced > 0;
  const timer = node.timers.get(detail instanceof OwnTimer ? detail.key : (subject as string));
  if (kind === effectKind.cancelTimer) return timer?.armed === true;
  return !(timer?.armed === true && timer.dueElapsedUs === number && timer.hash === hash);
}

/** Used only in worlds with a mutation, so that other worlds pay nothing for it. */
class MutatedEffects extends Effects {
  private readonly mutator: Mutator;

  constructor(mutator: Mutator) {
    super();
    this.mutator = mutator;
  }

  override add(kind: number, subject: unknown, detail: unknown, number: number, hash: number): boolean {
    const skipped = this.mutator.skip(kind, subject, detail, number, hash);
    if (skipped === undefined) return super.add(kind, subject, detail, number, hash);
    super.add(effectKind.skipped, skipped, undefined, 0, 0);
    return false;
  }
}

function getOrCreate<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let found = map.get(key);
  if (found === undefined) {
    found = make();
    map.set(key, found);
  }
  return found;
}

/** The hash of a record; undefined when there is none, or it is damaged. */
function hashOf(value: unknown): number | undefined {
  return value === undefined || value instanceof Damaged ? undefined : freezeAndHash(value);
}

/** Makes a write durable on the disk of a node that is down. */
function force({ disk }: SimNode, write: DiskWrite): void {
  disk.applyToView(write);
  disk.addPending(write);
  disk.sync();
}
