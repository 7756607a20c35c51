/**
 * Attributes what a process does after a wait to the input that began it. A machine has one timer for all waits of its process, so the
 * trace alone does not show which of two messages continues.
 *
 * Work belongs to the latest input that it had to wait for. Behind a queue of promises, that is the message which joined the queue, and not
 * the one that left it. In a library's endless loop, it is the message which woke the loop, and not the one that started it.
 */

import { promiseHooks } from "node:v8";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { type EventLoop, running } from "../../machine/loop.ts";

/** The simulator passes a line of source on as it is, so the input can travel behind it. */
const mark = "\0";

/** By the record of a handler: the input for which it worked first. Its effects have their own, but a change of state has only this. */
const firstInputs = new Map<number, number>();

export function noteWork(input: number): void {
  if (input > 0 && !firstInputs.has(running.record)) firstInputs.set(running.record, input);
}

/** The inputs whose work has created and settled a promise, and the promise that it waits for. */
interface Dependence {
  readonly createdBy: number;
  settledBy: number;
  awaited: Dependence | undefined;
}

/** Begins a run. From `follow` until `stop`, the code after an `await` keeps its input. That costs time for every promise. */
export function attributeWork(currentLoop: () => EventLoop | undefined): { follow(): void; stop(): void } {
  firstInputs.clear();
  const known = new WeakMap<object, Dependence>();
  let interrupted: { readonly loop: EventLoop; readonly follows: number } | undefined;
  let stop: (() => void) | undefined;
  const hooks: Parameters<typeof promiseHooks.createHook>[0] = {
    init(promise, parent) {
      const loop = currentLoop();
      if (loop !== undefined) known.set(promise, { createdBy: loop.follows, settledBy: 0, awaited: parent && known.get(parent) });
    },
    settled(promise) {
      const own = known.get(promise);
      if (own !== undefined) Object.assign(own, { settledBy: currentLoop()?.follows ?? 0, awaited: undefined });
    },
    before(promise) {
      const [loop, own] = [currentLoop(), known.get(promise)];
      if (loop === undefined || own === undefined) return;
      interrupted = { loop, follows: loop.follows };
      const wokenBy = Math.max(loop.follows, own.awaited?.settledBy ?? 0);
      // A sleep continues the work that began it. A tick that wakes a loop has nothing to do with the loop's last message.
      const isTick = wokenBy === 0 && loop.timerSetBy !== undefined && loop.timerSetBy !== own.createdBy;
      loop.follows = isTick ? 0 : Math.max(wokenBy, own.createdBy);
      noteWork(loop.follows);
    },
    after() {
      if (interrupted !== undefined) interrupted.loop.follows = interrupted.follows;
      interrupted = undefined;
    },
  };
  return {
    follow() {
      stop ??= promiseHooks.createHook(hooks) as () => void;
    },
    stop: () => stop?.(),
  };
}

/** A line of source, with the input for which the process is working. */
export function withInput(line: string | undefined, loop: EventLoop | undefined): string | undefined {
  return loop === undefined || loop.follows === 0 ? line : `${line ?? ""}${mark}${loop.follows}`;
}

/** Takes the two apart again: `site` is the line, and `follows` the input unless that is the record's `cause`. */
export function withAttributions(trace: readonly TraceRecord[]): TraceRecord[] {
  return trace.map((record) => {
    const { site = "", ...bare } = record;
    const [line, input] = site.split(mark);
    const follows = record.kind === "timer" ? firstInputs.get(record.n) : input && Number(input);
    if (input === undefined && follows === undefined) return record;
    const isNew = follows !== record.n && (follows !== record.cause || record.kind === "timer");
    return { ...bare, ...(line && { site: line }), ...(follows && isNew && { follows }) } as TraceRecord;
  });
}
