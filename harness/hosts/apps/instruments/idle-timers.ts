/** Keeps the timers with which an idle app waits for its next round of work, so that a script can fire them early or postpone them. */

import type { IdleTimer } from "../../../check/checkers/background.ts";
import type { Task } from "../../machine/loop.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { framesNow } from "../../nodejs/places.ts";

/** The place that sets a timer. The timers of one loop or interval share it. */
export interface TimerSite {
  readonly name: string;
  readonly isProject: boolean;
  /** A timer from here has been pending outside any job. */
  isIdle: boolean;
  hasFired: boolean;
  makesSteps: boolean;
}

export interface TimerRequest {
  readonly ms: number;
  readonly isInterval: boolean;
  readonly run: () => void;
}

export interface PendingTimer {
  site: TimerSite;
  readonly isInterval: boolean;
  readonly proc: AppProcess;
  readonly task: Task;
  readonly delayMs: number;
  readonly dueAtMs: number;
  /** A script has made it due. */
  isHurried: boolean;
  /** The operation of a schedule that its callback will be. */
  member?: string;
}

/** Enough to reach the caller of a helper such as `sleep`. */
const stackDepth = 18;
/** Cron patterns name whole minutes, or multiples of a few seconds. */
const roundTime = { everyMs: 5_000, toleranceMs: 2 } as const;

export class IdleTimers {
  private readonly sites = new Map<string, TimerSite>();
  private readonly pending = new Set<PendingTimer>();

  /** The site of the timer that is being set; undefined if no program is on the stack, as when an interval repeats. */
  siteNow(): TimerSite | undefined {
    const frames = framesNow(stackDepth);
    const [innermost] = frames;
    if (innermost === undefined) return undefined;
    const isProject = !innermost.isPackage;
    // In `sleep`, the first two frames are the executor of a promise and the helper itself.
    const caller = innermost.isExecutor ? frames[2] : undefined;
    const { line } = caller?.isPackage === innermost.isPackage ? caller : innermost;
    return this.siteAt(line, isProject);
  }

  /** A library's interval has called the project's code at this line, so from now on it counts as a timer of the project. */
  handOver(fired: PendingTimer, line: string): void {
    const next = this.all().findLast(({ site, proc }) => site === fired.site && proc === fired.proc);
    for (const timer of next === undefined ? [fired] : [fired, next]) timer.site = this.siteAt(line, true);
  }

  private siteAt(line: string, isProject: boolean): TimerSite {
    const name = `${isProject ? "TIMER" : "LIBRARY"} ${line}`;
    if (!this.sites.has(name)) this.sites.set(name, { name, isProject, isIdle: false, hasFired: false, makesSteps: false });
    return this.sites.get(name)!;
  }

  /** `postponeMs` is called when the timer is due, and `run` once that returns 0. */
  set(
    proc: AppProcess,
    site: TimerSite,
    { ms: delayMs, isInterval }: TimerRequest,
    postponeMs: (timer: PendingTimer) => number,
    run: (timer: PendingTimer) => void,
  ): Task {
    const task = proc.loop.after(delayMs, () => {
      const ms = postponeMs(timer);
      if (ms > 0) {
        proc.loop.move(task.ref(), ms);
        return;
      }
      this.pending.delete(timer);
      site.hasFired = true;
      run(timer);
    });
    const timer: PendingTimer = { site, proc, task, delayMs, isInterval, dueAtMs: proc.host.now() + delayMs, isHurried: false };
    site.isIdle = true;
    this.pending.add(timer);
    return task;
  }

  all(): PendingTimer[] {
    for (const timer of this.pending) if (timer.proc.dead || timer.task.run === undefined) this.pending.delete(timer);
    return [...this.pending];
  }
}

/** Undefined for the other timers of libraries, most of which are timeouts that must not fire early. */
export function kindOfTimer({ site, delayMs, dueAtMs, isInterval }: PendingTimer): IdleTimer["kind"] | undefined {
  if (site.isProject) return "project";
  if (site.makesSteps) return "poll";
  if (isInterval) return "interval";
  if (site.hasFired && delayMs === 1_000) return "tick";
  return (dueAtMs + roundTime.toleranceMs) % roundTime.everyMs <= 2 * roundTime.toleranceMs ? "cron" : undefined;
}
