/** Applies the effects of a handler one by one, in the order written. A crash or any other fault may fall between two of them. */

import type { DiskError, MembershipChange } from "../../protocol.ts";
import type { NodeResponse } from "../contract/client-context.ts";
import { type Effects, effectKind, logKind, type SkippedEffect, type TraceNote } from "../contract/effects.ts";
import type { ContractViolation } from "../contract/violation.ts";
import type { Cover } from "../contract/write-order.ts";
import { assertInvariant } from "../core/assert.ts";
import { type CurrentRoots, hashText, mix, randomForFault } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { channelNumber, eventKind } from "../model/events.ts";
import type { ActionPlace, CutPlace } from "../model/fault-target.ts";
import { acceptanceFacts } from "../model/membership.ts";
import type { ContainerOutput, MachineEvent, StatedFact, Statement } from "../model/trace.ts";
import type { Transport } from "../network/transport.ts";
import type { Delay, DelayRule } from "../servers/delays.ts";
import type { GoroutineDelays } from "../servers/goroutine-delays.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { type MomentWord, momentOf, type Side, type Watches } from "../trace/moments.ts";
import type { Monitors } from "../trace/monitors.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";
import type { ActiveHandler } from "./active-handler.ts";
import { effectsBefore, isPersisting, placesToCrash, pointAfter } from "./crash-points.ts";
import type { Crashes, CrashPlace } from "./crashes.ts";
import type { DiskWrite } from "./disk.ts";
import type { DiskFaults, FailedSync } from "./disk-faults.ts";
import type { MutationHooks, OperationHooks, Outcome } from "./hooks.ts";
import type { ArmedCrash, BusyState, SimNode } from "./node.ts";
import type { Timers } from "./timers.ts";
import { Flush } from "./wakeups.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
  readonly watches: Watches;
  readonly monitors: Monitors;
  readonly handler: ActiveHandler;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly diskFaults: DiskFaults;
  readonly delays: GoroutineDelays;
  readonly crashes: Crashes;
  readonly operations: OperationHooks;
  readonly mutation: MutationHooks | undefined;
  /** Absent if the members do not change. */
  readonly operator:
    | { changeOf(request: string): MembershipChange | undefined; onResponse(response: NodeResponse): void }
    | undefined;
  /** The goals that ctx.sometimes may name. */
  readonly goals: readonly string[];
}

/** An armed crash that falls after this many of the effects that are being applied. */
interface DueCrash {
  readonly crash: ArmedCrash;
  readonly after: number;
  readonly point?: ActionPlace | undefined;
}

export class EffectRunner {
  /**
   * The node whose effects are being applied, and how many have been applied. A crash that a fault causes at this moment falls at
   * this position.
   */
  position: { readonly node: SimNode; readonly place: CrashPlace; readonly cause: number } | undefined = undefined;
  /** The goals that were reached. */
  readonly goals = new Set<string>();
  private readonly deps: Dependencies;
  private readonly knownGoals: ReadonlySet<string>;

  constructor(deps: Dependencies) {
    this.deps = deps;
    this.knownGoals = new Set(deps.goals);
  }

  /** Called after the send, so that a story shows the response. Returns false if a monitor has ended the run. */
  private observeResponse(response: NodeResponse, from: SimNode, to: SimNode): boolean {
    const { monitors, loop } = this.deps;
    const { stop } = loop;
    if (response.kind === "ok")
      monitors.reply(response.request, response.result, { from: from.id, to: to.id, atMs: loop.nowUs / 1000 });
    return loop.stop === stop;
  }

  /** `cause`: the trace record of the handler call. `isKernel`: the effects are a kernel's, and no fault waits for them. */
  apply(node: SimNode, effects: Effects, cause: number, isKernel = false): void {
    const count = effects.count;
    if (count === 0 && effects.notes === undefined) return;
    const { deps } = this;
    const armed = node.armed.length === 0 || isKernel ? undefined : this.findArmedCrash(node, effects);
    let crashAt = armed === undefined ? -1 : armed.after;
    while (crashAt > 0 && effects.isJoined(crashAt)) crashAt--;
    const { kinds, subjects, details, numbers, hashes, sites, base } = effects;
    const isWatched = !deps.watches.none && !isKernel;
    for (let i = 0; i < count; i++) {
      const site = sites === undefined ? undefined : sites[i];
      if (effects.notes !== undefined) this.traceNotes(node, effects.notes, i, cause);
      if (i === crashAt) {
        this.crashBetween(node, armed!, { after: base + i, of: base + count, cause, site });
        return;
      }
      if (isWatched && !this.passMoment(node, effects, i, "before", cause)) return;
      const hash = hashes[i]!;
      switch (kinds[i]) {
        case effectKind.send:
          if (!this.send(node, effects, i, cause)) return;
          break;
        case effectKind.setTimer:
          deps.timers.set(node, subjects[i] as string, details[i], numbers[i]!, hash, cause, site);
          break;
        case effectKind.cancelTimer:
          deps.timers.cancel(node, subjects[i] as string, details[i]);
          break;
        case effectKind.disk:
          this.write(node, subjects[i] as DiskWrite, hash, cause, site, details[i] as string | undefined);
          break;
        case effectKind.flush:
          (subjects[i] as Flush).covers = node.disk.pending.slice();
          break;
        case effectKind.sync:
          if (details[i] instanceof Flush) this.flush(node, details[i] as Flush, cause, site);
          else if (!this.beginSync(node, effects, i, cause)) return;
          break;
        case effectKind.synced:
          this.sync(node, subjects[i] as string | undefined, cause, site, numbers[i]!, details[i] as Cover | undefined);
          break;
        case effectKind.step:
          if (!this.interrupt(node, effects, i + 1, cause, subjects[i] as () => void)) return;
          break;
        case effectKind.syncBegins:
          if (isWatched && !this.interrupt(node, effects, i + 1, cause, this.dueAt(node, "before", "sync", ""))) return;
          break;
        case effectKind.failedSync:
          deps.diskFaults.failSync(node, subjects[i] as string, details[i] as FailedSync, site);
          break;
        case effectKind.breach:
          deps.handler.reportViolation(subjects[i] as ContractViolation);
          return;
        case effectKind.delay:
          deps.delays.apply(node, subjects[i] as Delay, details[i] as DelayRule, hash, cause);
          break;
        case effectKind.terminated:
          deps.crashes.terminated(node, cause);
          break;
        case effectKind.fact:
          this.stateFact(node, subjects[i] as StatedFact, details[i], hash, cause, site);
          if (deps.loop.stop !== undefined) return;
          break;
        case effectKind.statement:
          deps.recorder.addToDigest(digestKind.fact, node.key, hash);
          if (deps.recorder.tracing)
            deps.recorder.record(node.id, cause, { kind: "statement", ...(subjects[i] as Statement) }, site);
          break;
        case effectKind.goal:
          this.reachGoal(node, subjects[i] as string, cause, site);
          if (deps.loop.stop !== undefined) return;
          break;
        case effectKind.log:
          if (numbers[i] === logKind.flood) this.logInFlood(node, subjects[i] as string, cause, details[i] as ContainerOutput);
          else this.log(node, subjects[i] as string, details[i], hash, cause, site, numbers[i] === logKind.event);
          break;
        case effectKind.done:
          deps.operations.recordCompletion(node, {
            outcome: subjects[i] as Outcome,
            detail: details[i],
            timedOut: numbers[i] === 1,
            hash,
            cause,
            site,
          });
          break;
        case effectKind.tellOperator:
          this.tellOperator(node, subjects[i] as NodeResponse, hash, cause, site);
          if (deps.loop.stop !== undefined) return;
          break;
        case effectKind.skipped:
          this.skip(node, subjects[i] as SkippedEffect, cause, site);
          break;
        case effectKind.die:
          deps.crashes.die(node, subjects[i] as DiskError, cause, site);
          return;
      }
      if (isWatched && !this.passMoment(node, effects, i, "after", cause)) return;
    }
    if (effects.notes !== undefined) this.traceNotes(node, effects.notes, count, cause);
  }

  /** Applies the effect `i`. Returns false if a monitor has ended the run. */
  private send(node: SimNode, { subjects, details, numbers, hashes, sites }: Effects, i: number, cause: number): boolean {
    const { monitors, loop, transport } = this.deps;
    const receiver = subjects[i] as SimNode;
    if (monitors.observesMessages && numbers[i] === channelNumber.message && !node.isMonitor) {
      monitors.message(details[i], node.id, receiver.id, loop.nowUs / 1000);
      if (loop.stop !== undefined) return false;
    }
    if (numbers[i] === channelNumber.request) this.deps.operations.recordReceiver(node, receiver);
    if (this.deps.recorder.knownFindings !== undefined) node.disk.expose();
    transport.transmit(node, receiver, numbers[i]!, details[i], hashes[i]!, cause, sites?.[i]);
    return numbers[i] !== channelNumber.answer || this.observeResponse(details[i] as NodeResponse, node, receiver);
  }

  private traceNotes(node: SimNode, notes: TraceNote[], applied: number, cause: number): void {
    while (notes.length > 0 && notes[0]!.after <= applied) {
      const { record, site } = notes.shift()!;
      this.deps.recorder.record(node.id, cause, record, site);
    }
  }

  /** Applies these effects after a while. The node is busy until then. */
  postpone(node: SimNode, effects: Effects, cause: number, delayUs: number): void {
    const { loop, handler } = this.deps;
    const { kind, subject } = handler;
    const busy: BusyState = { effects, untilUs: loop.nowUs + Math.ceil(delayUs), cause, kind, subject };
    node.busy = busy;
    loop.push(busy.untilUs, {
      kind: eventKind.resume,
      node,
      from: undefined,
      channel: 0,
      subject: busy,
      hash: 0,
      cause: 0,
    });
  }

  /** Calls `work`, which may run the handlers of other nodes, although the effects of one node are being applied. */
  betweenEffects(work: () => void): void {
    const { position } = this;
    if (position === undefined) return void work();
    const { handler } = this.deps;
    const { kind, subject, record } = handler;
    const restore = handler.effects.save();
    this.position = undefined;
    work();
    restore();
    Object.assign(handler, { kind, subject, record });
    this.position = position;
  }

  /** Applies the effects that were postponed. */
  resume(node: SimNode): void {
    const { handler } = this.deps;
    const { effects, cause, kind, subject } = node.busy!;
    node.busy = undefined;
    handler.kind = kind;
    handler.subject = subject;
    this.apply(node, effects, cause);
  }

  /** Starts the faults that wait for this moment. False when the node cannot continue with its effects now. */
  private passMoment(node: SimNode, effects: Effects, i: number, at: Side, cause: number): boolean {
    const moment = momentOf(effects.kinds[i]!, effects.subjects[i], effects.details[i], effects.numbers[i]!);
    // For a slow sync, the "before" moment has already passed when the sync began.
    if (moment === undefined || (at === "before" && effects.kinds[i] === effectKind.synced)) return true;
    const next = at === "before" ? i : i + 1;
    if (effects.isJoined(next)) return true;
    return this.interrupt(node, effects, next, cause, this.dueAt(node, at, moment.what, moment.name));
  }

  /** Returns a function that begins the faults that wait for a moment, or undefined if no fault waits for it. */
  private dueAt(node: SimNode, at: Side, what: MomentWord, name: string): (() => void) | undefined {
    const { watches } = this.deps;
    const due = watches.due(node, at, what, name);
    return due && (() => watches.fire(due));
  }

  /** Begins faults before the effect `next`. False when the node cannot continue with its effects now. */
  private interrupt(node: SimNode, effects: Effects, next: number, cause: number, begin: (() => void) | undefined): boolean {
    const { handler, loop, crashes } = this.deps;
    const { incarnation } = node;
    if (begin !== undefined) {
      const place = { handler: handler.label(), after: effects.base + next, of: effects.base + effects.count };
      this.position = { node, place, cause };
      begin();
      this.position = undefined;
      if (node.killedBy !== undefined) {
        const by = node.killedBy;
        node.killedBy = undefined;
        // Another fault of the same moment may have cut the node's power.
        if (node.up) crashes.endProcess(node, { by, cause, place });
        return false;
      }
    }
    if (loop.stop !== undefined || node.incarnation !== incarnation || !node.up) return false;
    if (!node.isHalted) return true;
    // The node continues with the next effect when it is resumed.
    if (next < effects.count) {
      this.deps.faultEffects.countAll(node.pausedBy);
      this.postpone(node, effects.rest(next), cause, 0);
    } else if (effects.notes !== undefined) this.traceNotes(node, effects.notes, next, cause);
    return false;
  }

  /** The first armed crash that fits this handler, and after how many of these effects it falls. */
  private findArmedCrash(node: SimNode, effects: Effects): DueCrash | undefined {
    const { handler, random } = this.deps;
    const { kinds, count } = effects;
    const label = handler.label();
    for (const crash of node.armed) {
      const { where } = crash;
      if (typeof where === "object") {
        const due = where.handler === label ? this.dueAtPlace(crash, where, effects) : undefined;
        if (due !== undefined) return due;
        continue;
      }
      const places = placesToCrash(effects);
      if (places.length === 0) continue;
      const own = kinds.slice(0, count);
      if (where === "persists" && !own.some(isPersisting)) continue;
      if (where === "sends" && !own.includes(effectKind.send)) continue;
      // The end of a flush is also a crash point of this work, but it belongs to another handler.
      if (
        where !== "sends" &&
        own.includes(effectKind.flush) &&
        randomForFault(random.roots, crash.id, `flush ${label}`) % 2 === 0
      )
        continue;
      const place = places[randomForFault(random.roots, crash.id, `cut ${label}`) % places.length]!;
      const keepsFacts = randomForFault(random.roots, crash.id, `facts ${label}`) < 0x8000_0000;
      return { crash, after: keepsFacts ? place.next : place.previous + 1 };
    }
    return undefined;
  }

  private dueAtPlace(crash: ArmedCrash, place: CutPlace | ActionPlace, effects: Effects): DueCrash | undefined {
    const kinds = effects.kindsOfHandler();
    const index = "after" in place ? place.after : effectsBefore(kinds, place);
    if (index === undefined || index < effects.base) return undefined;
    crash.passed ??= [];
    if (index >= kinds.length) {
      if (this.deps.recorder.tracing) crash.passed.push(kinds);
      return undefined;
    }
    const point = "after" in place ? pointAfter(kinds, index, crash.passed) : undefined;
    return { crash, after: index - effects.base, point: point && { handler: place.handler, ...point } };
  }

  private crashBetween(
    node: SimNode,
    { crash: { id, then, only }, point }: DueCrash,
    at: { readonly after: number; readonly of: number; readonly cause: number; readonly site: string | undefined },
  ): void {
    const { handler, crashes, faultEffects } = this.deps;
    const { after, of, cause, site } = at;
    node.armed = node.armed.filter((other) => other.id !== id);
    const reason = { by: id, cause, place: { handler: handler.label(), after, of }, point, site };
    if (only === undefined) crashes.crash(node, reason);
    else crashes.endProcess(node, reason);
    faultEffects.count(id);
    then();
  }

  private sync(
    node: SimNode,
    name: string | undefined,
    cause: number,
    site: string | undefined,
    later: number,
    cover: Cover | undefined,
  ): void {
    const { recorder, loop, diskFaults } = this.deps;
    const covers = recorder.tracing && node.code?.witness !== undefined ? [] : undefined;
    node.disk.committedRecords = covers;
    if (node.disk.sound) node.disk.sync(loop.nowUs, name, later, cover);
    else diskFaults.sync(node, name, later, cover);
    recorder.addToDigest(digestKind.sync, node.key, name === undefined ? 0 : hashText(name));
    node.disk.committedRecords = undefined;
    if (!recorder.tracing) return;
    const isPretended = [...node.disk.defects.values()].some(({ kind }) => kind === "lies");
    const result = covers && { covers, ...(isPretended && { isPretended }) };
    recorder.record(node.id, cause, { kind: "sync", ...(name !== undefined && { of: name }), ...result }, site);
  }

  /** Returns false if the disk is slow. The sync and the effects after it are then applied later. */
  private beginSync(node: SimNode, effects: Effects, i: number, cause: number): boolean {
    const delayUs = node.disk.sound ? 0 : this.deps.diskFaults.syncDelayUs(node);
    if (delayUs > 0) {
      const rest = effects.rest(i);
      rest.kinds[0] = effectKind.synced;
      this.postpone(node, rest, cause, delayUs);
      return false;
    }
    const { subjects, details, sites } = effects;
    this.sync(node, subjects[i] as string | undefined, cause, sites?.[i], 0, details[i] as Cover | undefined);
    return true;
  }

  /** Makes durable what was written before the flush began. */
  private flush(node: SimNode, { covers }: Flush, cause: number, site: string | undefined): void {
    const { recorder, loop, diskFaults } = this.deps;
    const { disk } = node;
    const sync = (name?: string, cover?: Cover): void =>
      disk.sound ? disk.sync(loop.nowUs, name, 0, cover) : diskFaults.sync(node, name, 0, cover);
    if (disk.pending.at(-1) === covers.at(-1)) sync();
    else {
      const covered = new Set(covers);
      for (const name of new Set(covers.map((write) => write.name)))
        sync(name, (own) => new Set(own.filter((one) => covered.has(one))));
    }
    recorder.addToDigest(digestKind.sync, node.key, 0);
    if (!recorder.tracing) return;
    const later = disk.pending.filter((write) => !covers.includes(write)).length;
    recorder.record(node.id, cause, { kind: "sync", ...(later > 0 && { later }) }, site);
  }

  /**
   * A skipped write or sync counts in the digest like a real write or sync, so a digest differs only by what follows from the
   * mutation.
   */
  private skip(node: SimNode, effect: SkippedEffect, cause: number, site: string | undefined): void {
    const { recorder, mutation } = this.deps;
    const message = mutation!.recordSkipped(node, effect);
    if (effect.kind === effectKind.sync) recorder.addToDigest(digestKind.sync, node.key, 0);
    else if (effect.kind === effectKind.disk)
      recorder.addToDigest(digestKind.disk, node.key, hashOfWrite(effect.subject as DiskWrite, effect.hash));
    if (recorder.tracing) recorder.record(node.id, cause, { kind: "log", message }, site);
  }

  private write(node: SimNode, write: DiskWrite, hash: number, cause: number, site?: string, caller?: string): void {
    const { recorder } = this.deps;
    assertInvariant(node.up, "a node that is down writes nothing");
    if (write.stamp !== undefined) write.stamp.appliedUs = this.deps.loop.nowUs;
    node.disk.addPending(write);
    recorder.addToDigest(digestKind.disk, node.key, hashOfWrite(write, hash));
    if (!recorder.tracing) return;
    if (write.stamp !== undefined) write.stamp.record = recorder.trace.length + 1;
    const { change, path = write.name } = write.stamp ?? {};
    if (write.kind === "write") {
      for (const { name, value, summary } of write.also === undefined ? [write] : [write, write.also])
        recorder.record(
          node.id,
          cause,
          { kind: "write", record: name, value: summary ?? value, ...(change && { change }), ...(caller && { caller }) },
          site,
        );
    } else if (write.kind === "append") {
      const { name: log, index, value } = write;
      recorder.record(
        node.id,
        cause,
        { kind: "append", log, index, value, ...(path !== log && { path }), ...(caller && { caller }) },
        site,
      );
    } else recorder.record(node.id, cause, { kind: "truncate", log: write.name, length: write.length }, site);
  }

  private stateFact(node: SimNode, fact: StatedFact, data: unknown, hash: number, cause: number, site: string | undefined): void {
    const { recorder, monitors, loop } = this.deps;
    const { name, exit } = fact;
    recorder.addToDigest(digestKind.fact, node.key, mix(hashText(name), hash));
    if (recorder.tracing) recorder.record(node.id, cause, { kind: "fact", ...fact, data }, site);
    monitors.fact(name, data, () => ({ node: node.id, atMs: loop.nowUs / 1000, ...(exit && { exit }) }));
  }

  /** An acceptance is recorded as a fact, so that stories show it and faults can wait for it. */
  private tellOperator(node: SimNode, response: NodeResponse, hash: number, cause: number, site: string | undefined): void {
    const { operator } = this.deps;
    const change = operator?.changeOf(response.request);
    if (change === undefined) return;
    const { f, server } = change;
    if (response.kind === "ok") this.stateFact(node, { name: acceptanceFacts[f] }, { server }, hash, cause, site);
    else {
      const why = response.kind === "fail" ? response.reason : `ask ${response.to ?? "another server"}`;
      this.log(node, `refuses to ${f} ${server}: ${why}`, undefined, hash, cause, site);
    }
    operator!.onResponse(response);
  }

  /** `isEvent`: `data` is a `MachineEvent`. */
  private log(node: SimNode, message: string, data: unknown, hash: number, cause: number, site?: string, isEvent = false): void {
    const { recorder } = this.deps;
    recorder.addToDigest(digestKind.log, node.key, mix(hashText(message), hash));
    if (!recorder.tracing) return;
    const details = isEvent ? { event: data as MachineEvent } : data !== undefined && { data };
    recorder.record(node.id, cause, { kind: "log", message, ...details }, site);
  }

  private logInFlood(node: SimNode, message: string, cause: number, event: ContainerOutput | undefined): void {
    const { recorder, loop } = this.deps;
    recorder.addToDigest(digestKind.log, node.key, mix(hashText(message), 0));
    if (!recorder.tracing) return;
    const last = recorder.trace.at(-1);
    const isNext = last?.kind === "log" && last.node === node.id && last.cause === cause && last.atUs === loop.nowUs;
    if (isNext && last.more !== undefined && last.event === event) (last.more as string[]).push(message);
    else recorder.record(node.id, cause, { kind: "log", message, more: [], ...(event && { event }) });
  }

  private reachGoal(node: SimNode, goal: string, cause: number, site: string | undefined): void {
    const { recorder, handler, monitors, loop } = this.deps;
    if (!this.knownGoals.has(goal)) {
      const known = [...this.knownGoals].join(", ") || "it has none";
      const sentence = `${node.id} called ctx.sometimes("${goal}"), which is not among the protocol's goals (${known})`;
      handler.breakContract(sentence, "unknown-goal", { node: node.id, goal, known });
      return;
    }
    recorder.addToDigest(digestKind.goal, node.key, hashText(goal));
    if (recorder.tracing && !this.goals.has(goal)) recorder.record(node.id, cause, { kind: "goal", name: goal }, site);
    this.goals.add(goal);
    monitors.goal(goal, () => ({ node: node.id, atMs: loop.nowUs / 1000 }));
  }
}

function hashOfWrite({ kind, name }: DiskWrite, hash: number): number {
  return mix(mix(hash, kind.length), hashText(name));
}
