/** Detects that a node waits for something outside the simulation, which would complete in real time, after the run. */

import { AsyncResource, createHook } from "node:async_hooks";
import { engineJob } from "../contract/engine-jobs.ts";
import { handlerLabel } from "../contract/handler-kinds.ts";
import { builtinCall, siteOf } from "../contract/sites.ts";
import { type ContractViolation, describeUnsimulated } from "../contract/violation.ts";
import { isInWebCrypto, isJob, PoolJob } from "./pool-jobs.ts";
import type { Task } from "./task.ts";

/** By the resource types of node:async_hooks: what the resource is, and what to use instead. */
const resources: readonly (readonly [type: RegExp, what: string, instead: string])[] = [
  [/^(?:Timeout|Immediate)$/, "a real timer", "ctx.sleep"],
  [/^(?:FSREQ|FILEHANDLE|DIRHANDLE|FSEVENT)/, "the real file system", "ctx.disk"],
  [/^(?:GETADDRINFO|GETNAMEINFO|QUERYWRAP|TCP|UDP|PIPECONNECT)/, "the real network", "ctx.rpc or ctx.send"],
  [/^(?:PROCESSWRAP|WORKER)$/, "another process or thread", "a role of its own"],
  [/^ZLIB$|REQUEST$/, "Node's thread pool", "the synchronous function"],
];

/**
 * These resources call no code in real time: ticks are drained, a Blob is in memory, and the remaining resources serve the
 * standard streams and signals.
 */
const harmless = /^(?:TickObject|BLOBREADER|PIPEWRAP|TTYWRAP|WRITEWRAP|SIGNALWRAP)$/;

/** Node numbers its resources, such as timers and requests for files. This function takes the next number. */
export const nextResourceId = (): number => new AsyncResource("seedquake", { requireManualDestroy: true }).asyncId();

interface Escape {
  readonly task: Task;
  readonly what: string;
  readonly advice: string;
  readonly site: string | undefined;
  /** For work that the synchronous function creates too. */
  readonly job?: PoolJob | undefined;
  /** Whether nothing shows that the node waits for the resource. Then the run has no verdict, instead of a violation. */
  readonly isUncertain?: boolean;
}

export class Escapes {
  /** Whether a node has used a promise in this run. Until then, no node can wait for a resource. */
  canWait = false;
  private readonly currentTask: () => Task | undefined;
  private readonly started: Escape[] = [];
  /** The waits for promises that the node has not created. They are harmless if those promises are already settled. */
  private readonly waits = new Map<object, Escape>();
  /** The newest resource, if it is a job. */
  private lastJob: PoolJob | undefined;

  constructor(currentTask: () => Task | undefined) {
    this.currentTask = currentTask;
  }

  /** Watches Node's resources until the returned function is called. */
  watch(): () => void {
    const hook = createHook({
      init: (_id, type, _trigger, resource) => {
        if (type === "PROMISE") this.lastJob?.isFollowedByPromise();
        this.lastJob = undefined;
        if (type !== "PROMISE") this.created(type, resource);
      },
    }).enable();
    return () => void hook.disable();
  }

  /** Called when a run's first promise is made. Nothing has watched resources so far, and `crypto.subtle` may make its job first. */
  checkFirstPromise(task: Task): void {
    if (isInWebCrypto()) this.add(task, "Node's thread pool", "the synchronous functions of node:crypto");
  }

  private created(type: string, resource: object): void {
    const task = this.currentTask();
    if (task === undefined) return;
    if (type.startsWith(engineJob)) {
      const advice = "await it at the top level of the module";
      this.started.push({ task, what: type.slice(engineJob.length), advice, site: builtinCall().site });
      return;
    }
    const found = resources.find(([types]) => types.test(type));
    if (found !== undefined) {
      if (isJob(type)) this.lastJob = new PoolJob(type, resource);
      this.add(task, found[1], found[2], this.lastJob, !this.canWait);
    } else if (!harmless.test(type) && !(resource instanceof AsyncResource)) {
      // An AsyncResource only carries a context, and starts nothing.
      this.add(task, `Node's resource ${type}`, "the functions of ctx, or test the code as an app", undefined, true);
    }
  }

  private add(task: Task, what: string, instead: string, job?: PoolJob, isUncertain = false): void {
    const { name, site, isPrinting } = builtinCall();
    if (isPrinting) return;
    this.started.push({
      task,
      what: name === undefined ? what : `${what} (${name})`,
      advice: `use ${instead}`,
      site,
      job,
      isUncertain,
    });
  }

  waitsForOther(promise: object, task: Task, site: string | undefined): void {
    const advice = "create the promise in a handler of this node, or await it at the top level of the module";
    this.waits.set(promise, { task, what: "a promise that it has not created", advice, site });
  }

  continues(promise: object): void {
    if (this.waits.size > 0) this.waits.delete(promise);
  }

  get isEmpty(): boolean {
    return this.started.length + this.waits.size === 0;
  }

  /**
   * Called after the callbacks of a handler have run. Returns their first escape, or a sentence that says why the run has no
   * verdict.
   */
  take(): ContractViolation | string | undefined {
    if (this.isEmpty) return undefined;
    const found = [...this.started.splice(0), ...this.waits.values()].filter(({ job }) => job?.mayBeInPool ?? true);
    this.waits.clear();
    const certain = found.find(({ isUncertain }) => isUncertain !== true);
    if (certain !== undefined || found.length === 0) return certain && violationOf(certain);
    const { task, what, advice, site } = found[0]!;
    return describeUnsimulated(task.context.id, handlerLabel(task.kind, task.subject), what, advice, site);
  }
}

/** The task has thrown `error` after the end of its run, so it must have waited for something outside the simulation. */
export function lateError(task: Task, error: unknown): ContractViolation {
  const advice = `it continued after the end of the run, and threw ${String(error)}`;
  return violationOf({ task, what: "a promise", advice, site: siteOf(error) });
}

function violationOf({ task, what, advice, site }: Escape): ContractViolation {
  const [node, handler] = [task.context.id, handlerLabel(task.kind, task.subject)];
  return {
    sentence: `${node}, in ${handler}, waits for ${what}, which is outside the simulation; ${advice}`,
    code: "async",
    data: { node, handler, why: "outside the simulation" },
    ...(site !== undefined && { where: site }),
  };
}
