/** Counts the steps of servers on their disks within one run, and decides at which of them the waiting faults begin. */

import type { NodeId } from "../../protocol.ts";
import { type CurrentRoots, randomForFault } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import type { FaultId } from "../model/fault-target.ts";
import { rareStep } from "../trace/moments.ts";
import type { DiskUse, StepCoverage, StepPass } from "./disk-steps.ts";

/** A fault that waits for a step. It fires once. */
export interface StepWatch extends Omit<StepPass, "name" | "by"> {
  readonly id: FaultId;
  /** Default: any. */
  readonly name?: string | undefined;
  /** A rare step is chosen more and more readily as this time approaches. */
  readonly untilUs: number;
  /**
   * "call": the fault begins inside the system call, so that it can make the call fail. Other kinds of fault begin when the
   * earlier effects have been applied.
   */
  readonly kind: "call" | "crash" | "other";
  /** The only call that the fault affects. A rare step is chosen among the steps with that call. */
  readonly call?: string | undefined;
  counts(node: NodeId): boolean;
  /** Returns false if the fault is skipped, as in a quiet period. */
  begin(pass: StepPass): boolean;
}

/** The chance at the first pass of a step, while one fault waits. At the nth pass it is divided by n, so all steps get about as many faults. */
const firstChance = 0.04;
/** A greater chance would crash a rare sequence of steps at its beginning, and hide the rest of the sequence. */
const maxChance = 0.2;

interface Passes {
  count: number;
  /** How many of the passes were chosen. */
  hits: number;
  /** The last two distinct times of a pass, and the number of passes at the last time. */
  previousUs: number;
  lastUs: number;
  atLast: number;
}

export class StepWatches {
  /** The faults that have begun at a step. */
  readonly fired = new Set<FaultId>();
  /** This callback must not act on the cluster, except by `finish`. */
  onDiskUse: ((node: NodeId, use: DiskUse) => void) | undefined;
  private readonly loop: EventLoop;
  private readonly random: CurrentRoots;
  /** The watches, each with the number of passes that it has counted. */
  private readonly watches = new Map<StepWatch, number>();
  private readonly passes = new Map<string, Passes>();
  private readonly ran = new Set<string>();
  private readonly crashed = new Set<string>();
  /** The event in which a crash was chosen. The program runs on to the end of that event, but its further steps never happen. */
  private doomedEvent = -1;

  constructor(loop: EventLoop, random: CurrentRoots) {
    this.loop = loop;
    this.random = random;
  }

  get coverage(): StepCoverage | undefined {
    return this.ran.size === 0 ? undefined : { ran: [...this.ran], crashed: [...this.crashed] };
  }

  noteUse(node: NodeId, use: DiskUse): void {
    this.onDiskUse?.(node, use);
  }

  add(watch: StepWatch): void {
    this.watches.set(watch, 0);
  }

  /** The app is ready. No fault could have met the steps so far. */
  endStartUp(): void {
    this.ran.clear();
  }

  clear(): void {
    this.watches.clear();
  }

  /** A node is about to take a step. Returns what must be called at this place among its effects, for each fault that begins there. */
  pass(node: NodeId, name: string, weight = 1): (() => void)[] {
    if (this.doomedEvent === this.loop.events) return [];
    const passes = this.count(node, name);
    const { previousUs, lastUs, atLast } = passes;
    const waiting = [...this.watches.keys()].filter((watch) => watch.fromUs <= lastUs && watch.counts(node));
    const due = waiting.filter((watch) => (watch.name ?? name) === name && this.isNth(watch));
    const open = waiting
      .filter((watch) => watch.name === rareStep && (watch.call === undefined || name.includes(`: ${watch.call} `)))
      .sort((a, b) => a.fromUs - b.fromUs);
    if (open.length > 0 && this.isChosen(open, name, passes, weight)) {
      due.push(open[0]!);
      passes.hits++;
    }
    // The time is halfway from the previous pass, so that it still identifies this pass if shrinking moves both passes a little.
    const pass = { name, by: node, fromUs: Math.ceil((previousUs + 1 + lastUs) / 2), nth: atLast };
    const later: (() => void)[] = [];
    for (const watch of due) {
      this.watches.delete(watch);
      if (watch.kind === "crash") this.doomedEvent = this.loop.events;
      if (watch.kind === "call") this.fire(watch, pass);
      else later.push(() => this.fire(watch, pass));
    }
    return later;
  }

  private fire(watch: StepWatch, pass: StepPass): void {
    this.fired.add(watch.id);
    if (!watch.begin(pass)) this.fired.delete(watch.id);
    else if (watch.kind === "crash") this.crashed.add(pass.name);
  }

  private count(node: NodeId, name: string): Passes {
    const key = `${node} ${name}`;
    const passes = this.passes.get(key) ?? { count: 0, hits: 0, previousUs: -1, lastUs: -1, atLast: 0 };
    this.passes.set(key, passes);
    this.ran.add(name);
    if (passes.lastUs !== this.loop.nowUs) {
      passes.previousUs = passes.lastUs;
      passes.lastUs = this.loop.nowUs;
      passes.atLast = 0;
    }
    passes.count++;
    passes.atLast++;
    return passes;
  }

  private isNth(watch: StepWatch): boolean {
    const seen = this.watches.get(watch)! + 1;
    this.watches.set(watch, seen);
    return seen === watch.nth;
  }

  /**
   * A few faults are kept in reserve for rare steps. The more faults are waiting, and the less time is left, the more readily a
   * fault is used.
   */
  private isChosen(open: readonly StepWatch[], name: string, { count, hits }: Passes, weight: number): boolean {
    const { id, fromUs, untilUs } = open[0]!;
    const haste = (untilUs - fromUs) / Math.max(1, untilUs - this.loop.nowUs);
    const pressure = open.length * haste * haste;
    // Every crash leads to the steps of the start, which would otherwise attract most of the following faults.
    const chance = Math.min(maxChance, (weight * firstChance * pressure * pressure) / count) / (1 + hits / weight / haste);
    return randomForFault(this.random.roots, id, `${name} ${count}`) < chance * 2 ** 32;
  }
}
