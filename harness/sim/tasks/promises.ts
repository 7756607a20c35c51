/**
 * Runs the promise callbacks of a node as part of its handler. After each handler the microtask queue is drained, so a callback
 * runs in the event that resolved its promise, and no callback is left for another node or a later run. All this begins with the
 * first promise that a node creates, or its first tick or microtask, so a synchronous protocol pays nothing for it.
 */

import { type AsyncLocalStorage, AsyncResource, executionAsyncId, executionAsyncResource } from "node:async_hooks";
import { promiseHooks } from "node:v8";
import { isNoResponseError } from "../../protocol.ts";
import { effectKind, logKind } from "../contract/effects.ts";
import { enterHandler, findRunningWith, type GuardedContext, leaveHandler, type RealCall } from "../contract/guards.ts";
import { handlerKind, handlerLabel } from "../contract/handler-kinds.ts";
import { awaitSite } from "../contract/sites.ts";
import { asyncCheck, ContractError, violationFromResult } from "../contract/violation.ts";
import type { ActiveHandler } from "../node/active-handler.ts";
import type { SimNode } from "../node/node.ts";
import { canDrain, drain } from "./drain.ts";
import { Escapes, lateError, nextResourceId } from "./escapes.ts";
import { catchRejections } from "./rejections.ts";
import { assign, isThenable, type Task, taskOf } from "./task.ts";
import type { TaskTrace } from "./task-trace.ts";

const misplaced =
  'a protocol that uses promises was run inside a promise callback (after an await, in a test, or at the top level of a module), where Node cannot run the protocol\'s own promises; write `await inMacrotask(() => ...)` around the call, with inMacrotask from "seedquake", or use runScenarios';

/**
 * The limit for each handler. Finding the line of a wait takes a hundred times as long as the wait, so the remaining waits of an
 * oversized handler get no line.
 */
const maxTracedPromises = 50_000;

export class Promises {
  /** Whether a node has created a promise in this run. */
  isUsed = false;
  /** False in the world of hosted programs, which run their own callbacks. */
  servesProtocol = false;
  /** How many promises the nodes have created. */
  total = 0;
  /** Only in a traced run. */
  readonly trace: TaskTrace | undefined;
  private readonly handler: ActiveHandler;
  private readonly escapes = new Escapes(() => this.currentTask());
  /** The functions that remove the hooks and listeners. Empty while promises are not watched. */
  private readonly releases: (() => void)[] = [];
  /** The node whose callbacks are being drained. */
  private node: SimNode | undefined = undefined;
  /** The queue may also hold callbacks of the program around the simulator. This flag is set while no callback of a node runs. */
  private isOutside = false;
  /** `total` before the running handler. */
  private totalBefore = 0;
  private hasDrained = false;
  /** Whether the run was started inside a microtask. That matters only once a promise of a node has a callback. */
  private isMisplaced = false;
  private hasCallbacks = false;
  /** Set if resources are only counted. */
  private firstResourceId: number | undefined;
  /** The asynchronous context in which the run was started. */
  private outerScope: AsyncResource | undefined;
  /** The storages whose `enterWith` the running handler has called, each with the store that it had before the run. */
  private readonly entered = new Map<AsyncLocalStorage<unknown>, unknown>();

  constructor(handler: ActiveHandler, trace: TaskTrace | undefined) {
    this.handler = handler;
    this.trace = trace;
  }

  /**
   * Lets nodes use promises until the returned function is called. Watching the resources that Node creates slows every promise
   * down. So without `watchesResources`, resources are only counted, and the returned function reports whether any were created.
   * The run must then be repeated with `watchesResources`.
   */
  watch(watchesResources: boolean): () => boolean {
    this.servesProtocol = true;
    this.outerScope = this.captureScope();
    if (watchesResources) this.releases.push(this.escapes.watch());
    else this.firstResourceId = nextResourceId();
    this.releases.push(promiseHooks.onInit(this.created) as () => void);
    return () => {
      const hasMissedResources = this.firstResourceId !== undefined && nextResourceId() > this.firstResourceId + 1;
      for (const release of this.releases.splice(0)) release();
      // Node stops numbering promises only in a microtask. Until then, the next run would mistake promises for resources.
      if (this.hasDrained && watchesResources) drain();
      this.trace?.close();
      return hasMissedResources;
    };
  }

  /**
   * The handler has returned `result`. Runs all callbacks that are ready, and returns what is left of the result.
   * @throws if there are callbacks, and the run was started inside a microtask
   */
  settle(node: SimNode, result: unknown): unknown {
    if (this.releases.length === 0) return result;
    const isPromise = isThenable(result);
    if (isPromise) this.follow(node, result);
    const { handler } = this;
    // A handler cannot tell a call from another message, so it may return a response to either.
    const rest = isPromise || handler.kind === handlerKind.message ? undefined : result;
    if (!this.isUsed) {
      if (!this.escapes.isEmpty) this.reportEscape();
      return rest;
    }
    this.node = node;
    this.leaveCallback();
    findRunningWith(this.findMicrotaskOwner);
    if (this.hasDrained) drain();
    else this.drainFirst();
    findRunningWith(undefined);
    if (this.entered.size > 0) this.leaveStores();
    this.node = undefined;
    if (this.isMisplaced && this.hasCallbacks) throw new Error(misplaced);
    this.reportEscape();
    this.trace?.settled(handler.record);
    this.totalBefore = this.total;
    handler.task = undefined;
    return rest;
  }

  /** Whether `settle` has work to do after a handler that has returned nothing. */
  get mustSettle(): boolean {
    return this.isUsed || !this.escapes.isEmpty;
  }

  private reportEscape(): void {
    // `take` may start jobs itself, and those jobs do not belong to the node.
    this.leaveCallback();
    const escaped = this.escapes.take();
    this.isOutside = false;
    if (typeof escaped === "string") this.handler.endWithoutVerdict(escaped);
    else if (escaped !== undefined) this.handler.reportViolation(escaped);
  }

  /** Waits for the promise that the running handler has returned. `respond` is given if its value is the response to a call. */
  follow(node: SimNode, result: PromiseLike<unknown>, respond?: (value: unknown) => void): void {
    const task = this.currentTask()!;
    const onValue =
      respond ??
      ((value: unknown): void => {
        if (value === undefined || task.kind === handlerKind.message) return;
        this.handler.reportViolation(violationFromResult(node.id, handlerLabel(task.kind, task.subject), value));
      });
    Promise.resolve(result).then(onValue, (error: unknown) => this.rejected(task, error));
  }

  /** Wraps the callback of a tick or a microtask, so that it runs as part of the current task. The drain keeps Node's order. */
  asCallback(callback: RealCall): RealCall {
    const task = this.currentTask()!;
    if (!this.isUsed) this.begin();
    this.hasCallbacks = true;
    this.skipResource();
    return (...args) => {
      const { node, handler } = this;
      // The run has ended before the drain.
      if (node === undefined || task.context !== handler.context) return;
      this.enterTask(task);
      try {
        callback(...args);
      } catch (error) {
        this.rejected(task, error);
      }
      this.leaveCallback();
    };
  }

  /** The current asynchronous context, for a callback that runs in a later event. */
  captureScope(): AsyncResource {
    this.skipResource();
    return new AsyncResource("seedquake.scope", { requireManualDestroy: true });
  }

  /**
   * `enterWith` lasts for the rest of the synchronous execution, which is the whole run. Its effect must end with the handler.
   */
  entersStore(storage: AsyncLocalStorage<unknown>): void {
    if (!this.isUsed) this.begin();
    if (this.entered.has(storage)) return;
    this.entered.set(
      storage,
      this.outerScope!.runInAsyncScope(() => storage.getStore()),
    );
  }

  private leaveStores(): void {
    for (const [storage, store] of this.entered) storage.enterWith(store);
    this.entered.clear();
  }

  /** The next resource that Node numbers belongs to the simulator, so it is not a reason to repeat the run. */
  private skipResource(): void {
    if (this.firstResourceId !== undefined) this.firstResourceId++;
  }

  /**
   * Node's own modules, such as its web streams, queue microtasks that pass neither a trap nor a promise hook, and call the
   * user's code from those microtasks. Such microtasks belong to the node if they were queued during the run.
   */
  private readonly findMicrotaskOwner = (): GuardedContext | undefined =>
    executionAsyncId() > this.outerScope!.asyncId() && executionAsyncResource() instanceof AsyncResource
      ? this.node?.context
      : undefined;

  /** Undefined if no code of a node is running. */
  private currentTask(): Task | undefined {
    const { handler } = this;
    const context = handler.context ?? handler.constructing;
    if (context === undefined || (this.isOutside && this.findMicrotaskOwner() === undefined)) return undefined;
    handler.task ??= { context, kind: handler.kind, subject: handler.subject, record: handler.record };
    return handler.task;
  }

  /** `parent` is the promise that the new promise waits for, after an `await` or a `then`. */
  private readonly created = (promise: object, parent: object | undefined): void => {
    const task = this.currentTask();
    if (task === undefined) return;
    if (!this.isUsed) {
      this.begin();
      this.escapes.checkFirstPromise(task);
    }
    this.total++;
    assign(promise, task);
    if (parent === undefined) return;
    this.hasCallbacks = true;
    if (taskOf(parent)?.context !== task.context) this.escapes.waitsForOther(promise, task, awaitSite(this.created)?.site);
    if (this.total - this.totalBefore <= maxTracedPromises) this.trace?.waits(promise, parent, task, awaitSite(this.created));
  };

  private begin(): void {
    this.isUsed = true;
    this.escapes.canWait = true;
  }

  private drainFirst(): void {
    this.hasDrained = true;
    this.releases.push(
      promiseHooks.createHook({
        before: (promise) => this.enterCallback(promise),
        after: () => this.leaveCallback(),
      }) as () => void,
      catchRejections(
        (error, promise) => {
          const task = taskOf(promise);
          if (task !== undefined) this.rejected(task, error, promise);
          return task !== undefined;
        },
        (promise) => this.trace?.awaitedLate(promise),
      ),
    );
    this.isMisplaced = !canDrain();
  }

  private enterCallback(promise: object): void {
    const task = taskOf(promise);
    if (task === undefined) return;
    const { handler } = this;
    if (task.context !== handler.context) {
      const node = this.node!.id;
      const whose = task.context.id === node ? `an earlier incarnation or run of ${node}` : task.context.id;
      const sentence = `${node}, in ${handler.label()}, resolved a promise for which ${whose} was waiting; nodes share no memory, so keep promises in the node object and not in a module`;
      handler.breakContract(sentence, "async", { node, why: "shared promise" });
    }
    this.enterTask(task);
    this.escapes.continues(promise);
    this.trace?.continues(promise, task);
  }

  private enterTask(task: Task): void {
    this.isOutside = false;
    this.handler.task = task;
    enterHandler(this.node?.context);
  }

  private leaveCallback(): void {
    this.isOutside = true;
    leaveHandler();
  }

  /**
   * Nothing has caught the error. A missing response only ends the work, and any other error counts as if a handler had thrown it.
   * `unawaited` is the rejected promise, unless the handler has returned it.
   */
  private rejected(task: Task, error: unknown, unawaited?: object): void {
    const { handler, node } = this;
    if (error instanceof ContractError) return;
    if (node === undefined) {
      handler.reportViolation(lateError(task, error));
      return;
    }
    handler.task = task;
    const site = this.trace?.lastSiteOf(task);
    if (!isNoResponseError(error)) {
      handler.threw(node, error, site, unawaited === undefined ? undefined : asyncCheck);
      return;
    }
    const { effects } = handler;
    const whose = `${unawaited === undefined ? "" : "work begun by "}its handler of ${handlerLabel(task.kind, task.subject)}`;
    const event = { kind: "uncaught" } as const;
    effects.add(effectKind.log, `${whose} ends with an uncaught ${error.name}: ${error.message}`, event, logKind.event, 0);
    if (effects.sites !== undefined) effects.sites[effects.count - 1] = site;
    if (unawaited !== undefined) this.trace?.unawaited(unawaited, event, error);
  }
}
