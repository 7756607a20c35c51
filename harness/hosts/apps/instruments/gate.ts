/** Holds what requests send, receive and wait for, until the schedule lets them go on. */

import type { Hold, HoldState, Schedule } from "../../../worlds/servers/schedule.ts";
import { running } from "../../machine/loop.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { forLineOfNow, lineToKeep } from "../../nodejs/places.ts";
import type { Background } from "./background.ts";

interface Item {
  readonly request: string | undefined;
  readonly hold: Hold;
  readonly run: () => void;
}

/** One direction of a connection, or one timer. Its items keep their order, so one request's data can be queued behind another's. */
export interface Lane {
  readonly proc: AppProcess;
  readonly items: Item[];
}

export interface GateSite {
  nowUs(): number;
  /** Returns control to the script after the current handler. */
  interrupt(): void;
}

export class RequestGate {
  /** Undefined while requests run freely. */
  schedule: Schedule | undefined;
  /** The lanes with items, in the order in which they got their first. */
  private readonly lanes = new Set<Lane>();
  private readonly site: GateSite;

  private readonly background: Background | undefined;

  constructor(site: GateSite, background: Background | undefined) {
    this.background = background;
    this.site = site;
  }

  /** Calls `run` now, or when the request is released. `request` is undefined for background work, which only waits for its lane. */
  pass(lane: Lane, request: string | undefined, hold: Hold, run: () => void): void {
    if (lane.items.length === 0 && this.admits(lane.proc, request, hold)) {
      run();
      return;
    }
    lane.items.push({ request, hold, run: withOrigin(lane.proc, forLineOfNow(run)) });
    this.lanes.add(lane);
    const blockers = lane.items.slice(0, -1).filter((item) => this.background?.makeWay(item.request, request) === true);
    if (blockers.length > 0) lane.proc.loop.after(0, () => this.release(lane.proc));
    if (this.schedule !== undefined || this.background === undefined) this.site.interrupt();
  }

  stateOf(request: string): HoldState {
    const lanes = [...this.lanes].filter(({ proc }) => !proc.dead);
    if (lanes.some(({ items }) => this.actorOf(items[0]!.request) === request)) return "ready";
    return lanes.some(({ items }) => items.some((item) => this.actorOf(item.request) === request)) ? "queued" : "none";
  }

  /** The processes in which something is held. */
  get processes(): readonly AppProcess[] {
    return [...new Set([...this.lanes].map(({ proc }) => proc))].filter(({ dead }) => !dead);
  }

  /** Lets all items of a process go that the schedule admits now. Call it inside a handler of that process. */
  release(proc: AppProcess): void {
    for (const lane of [...this.lanes]) {
      if (lane.proc.dead) this.lanes.delete(lane);
      else if (lane.proc === proc)
        this.drain(
          lane,
          ({ request, hold }) => this.admits(proc, request, hold),
          (run) => proc.act(run),
        );
    }
  }

  /** Lets the items of a lane go whatever the schedule says, as its socket is being closed. */
  flush(lane: Lane): void {
    this.drain(
      lane,
      () => true,
      (run) => run(),
    );
  }

  private drain(lane: Lane, admits: (item: Item) => boolean, call: (run: () => void) => void): void {
    while (lane.items.length > 0 && admits(lane.items[0]!)) {
      const { run } = lane.items.shift()!;
      if (lane.items.length === 0) this.lanes.delete(lane);
      call(run);
    }
  }

  /** The id under which a schedule and the activities know the work of an async context. */
  actorOf<Context extends string | undefined>(context: Context): string | Context {
    return context === undefined ? context : (this.background?.actorOf(context) ?? context);
  }

  private admits(proc: AppProcess, request: string | undefined, hold: Hold): boolean {
    if (request === undefined) return true;
    if (this.background?.admits(request, proc, hold) === false) return false;
    return this.schedule?.admit(this.actorOf(request), hold, this.site.nowUs()) ?? true;
  }
}

/** Makes the trace show held work as following from the event, and the line of source, at which it was held. */
function withOrigin(proc: AppProcess, run: () => void): () => void {
  const { record } = running;
  const { occasion, follows } = proc.loop;
  const origin = lineToKeep() ?? proc.origin;
  return () => {
    if (record > 0) proc.host.continues?.(record);
    Object.assign(proc.loop, { occasion, follows });
    proc.origin = origin;
    run();
    proc.origin = undefined;
  };
}
