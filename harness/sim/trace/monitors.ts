/** Passes facts, messages and the events of nodes to the monitors of invariants and selectors. */

import type {
  ClusterView,
  FactSource,
  Interval,
  Invariant,
  Monitor,
  Ms,
  NodeId,
  Receiving,
  ReportViolation,
  Returned,
  Selector,
  Sending,
} from "../../protocol.ts";

type Callback<Source> = (data: never, source: Source) => unknown;
interface Hook<Source> {
  readonly listener: Listener;
  readonly callback: Callback<Source>;
}

/** The hooks for one name of a fact, type of message or goal. */
interface Subscription<Source> {
  readonly hooks: Hook<Source>[];
  /** Whether the fact, message or goal has occurred in this run. This flag avoids adding its name to a set at each event. */
  hasOccurred: boolean;
}
type Hooks<Source> = Map<string, Subscription<Source>>;

type NodeEvent = "onStart" | "onCrash" | "onRestart" | "onClientCrash" | "onClientRestart" | "onWipe" | "onDataLoss";

/** An invariant whose monitor observed none of the facts, messages and responses that it waits for. */
export interface SilentCheck {
  readonly check: string;
  /** Names of facts and types of messages. */
  readonly waitsFor: readonly string[];
}

const monitorKeys = Object.keys({
  facts: true,
  messages: true,
  receives: true,
  goals: true,
  onFact: true,
  onFactAhead: true,
  onSend: true,
  onState: true,
  onInterval: true,
  unexercised: true,
  onReturn: true,
  onReply: true,
  onStart: true,
  onCrash: true,
  onRestart: true,
  onClientCrash: true,
  onClientRestart: true,
  onMembers: true,
  onWipe: true,
  onDataLoss: true,
  onHeal: true,
  end: true,
  awaits: true,
} satisfies Record<Exclude<keyof Monitor, "isUnconditional">, true>);

/** A monitor, and its name in an error. */
interface Listener {
  readonly name: string;
  readonly monitor: Monitor;
}

/** What a monitor wants to check after the receiver of a message has handled it. */
export interface Afterwards {
  readonly listener: Listener;
  readonly check: () => void;
}

export class Monitors {
  private readonly factHooks: Hooks<FactSource> = new Map();
  private readonly sendHooks: Hooks<Sending> = new Map();
  private readonly receiveHooks: Hooks<Receiving> = new Map();
  private readonly goalHooks: Hooks<FactSource> = new Map();
  private readonly all: Listener[] = [];
  /** The monitors that have a hook for the event, from its first occurrence on. */
  private readonly nodeListeners = new Map<NodeEvent, readonly Listener[]>();
  private readonly responseListeners: Listener[] = [];
  private readonly replied: Listener[] = [];
  private readonly everyFact: Listener[] = [];
  private readonly everyFactAhead: Listener[] = [];
  private readonly everySend: Listener[] = [];
  private readonly everyState: Listener[] = [];
  private readonly everyInterval: Listener[] = [];
  private readonly tracked = new Map<string, Monitor & { current(): NodeId | undefined }>();
  private readonly broke: ReportViolation;
  /** Monitors that judge what must have happened by the end. */
  private readonly judges: Monitor[] = [];
  /** `end` may be called before the final requests and again after them. The second call is only for monitors that await something. */
  private hasEnded = false;
  /** True during the final check of a monitor that is still waiting for something. */
  isOverdue = false;
  private readonly invariants: { readonly name: string; readonly monitor: Monitor }[] = [];
  /** Names of all facts that were recorded. */
  readonly statedFacts = new Set<string>();
  private readonly observedMessages = new Set<string>();
  private readonly reachedGoals = new Set<string>();
  private returnedOnce = false;
  private repliedOnce = false;
  /** Whether a monitor observes messages. */
  observesMessages = false;
  /** Whether a monitor observes what nodes receive. */
  observesReceipts = false;
  /** Whether a monitor observes the state of servers. */
  observesStates = false;
  /** Whether a monitor observes facts before they take effect. */
  observesAhead = false;

  constructor(
    cluster: ClusterView,
    invariants: readonly Invariant[],
    selectors: Readonly<Record<string, Selector>>,
    fail: (invariant: string, ...violation: Parameters<ReportViolation>) => void,
    broke: ReportViolation,
  ) {
    this.broke = broke;
    for (const [name, selector] of Object.entries(selectors)) {
      const monitor = selector.track(cluster);
      this.tracked.set(name, monitor);
      this.listen({ name: `the selector "${name}"`, monitor });
    }
    for (const invariant of invariants) {
      const monitor = invariant.monitor(cluster, (...violation) => fail(invariant.name, ...violation));
      if (!this.canObserve(invariant.name, monitor)) continue;
      if (monitor.end !== undefined) this.judges.push(monitor);
      this.invariants.push({ name: invariant.name, monitor });
      this.listen({ name: `the monitor of "${invariant.name}"`, monitor });
    }
  }

  /** Whether a monitor has any hook that is called. Without a hook, its invariant would hold in every run, whatever happens. */
  private canObserve(invariant: string, monitor: unknown): boolean {
    const keys = typeof monitor === "object" && monitor !== null ? Object.keys(monitor) : undefined;
    // An empty monitor is empty on purpose.
    if (keys !== undefined && (keys.length === 0 || monitorKeys.some((key) => key in (monitor as object)))) return true;
    const found = keys === undefined ? "nothing" : `only ${keys.join(", ")}`;
    const sentence = `the monitor of "${invariant}" returned ${found}, so it would observe nothing; expected at least one of ${monitorKeys.join(", ")}, such as { facts: { ${keys?.[0] ?? "elected"}: (data) => ... } }`;
    this.broke(sentence, "monitor-keys", { monitor: invariant, found });
    return false;
  }

  /** Drops the monitors and what they have kept, when the run is over. */
  release(): void {
    for (const listeners of [this.everyFact, this.everyFactAhead, this.everySend, this.everyState, this.everyInterval])
      listeners.length = 0;
    this.factHooks.clear();
    this.sendHooks.clear();
    this.receiveHooks.clear();
    this.goalHooks.clear();
    this.nodeListeners.clear();
    this.tracked.clear();
    for (const list of [this.all, this.responseListeners, this.replied, this.judges]) list.length = 0;
  }

  private listen(listener: Listener): void {
    this.all.push(listener);
    if (listener.monitor.onReturn !== undefined) this.responseListeners.push(listener);
    if (listener.monitor.onReply !== undefined) this.replied.push(listener);
    for (const [name, callback] of Object.entries(listener.monitor.facts ?? {}))
      add(this.factHooks, name, { listener, callback });
    for (const [type, callback] of Object.entries(listener.monitor.messages ?? {}))
      add(this.sendHooks, type, { listener, callback });
    for (const [goal, callback] of Object.entries(listener.monitor.goals ?? {}))
      add(this.goalHooks, goal, { listener, callback: (_data: never, source) => callback(source) });
    for (const [type, callback] of Object.entries(listener.monitor.receives ?? {}))
      add(this.receiveHooks, type, { listener, callback });
    this.observesReceipts = this.receiveHooks.size > 0;
    if (listener.monitor.onFact !== undefined) this.everyFact.push(listener);
    if (listener.monitor.onSend !== undefined) this.everySend.push(listener);
    if (listener.monitor.onState !== undefined) this.everyState.push(listener);
    if (listener.monitor.onInterval !== undefined) this.everyInterval.push(listener);
    if (listener.monitor.onFactAhead !== undefined) this.everyFactAhead.push(listener);
    this.observesAhead = this.everyFactAhead.length > 0;
    this.observesStates = this.everyState.length > 0;
    this.observesMessages = this.sendHooks.size > 0 || this.everySend.length > 0;
  }

  /** Whether a monitor observes the time between events. */
  get observesIntervals(): boolean {
    return this.everyInterval.length > 0;
  }

  /** Whether a monitor judges the end of the run, however long that takes. */
  get judgesEnd(): boolean {
    return this.judges.some((monitor) => monitor.awaits === undefined);
  }

  /** Whether a monitor still waits for something that must happen by the end. */
  get awaits(): boolean {
    return this.judges.some((monitor) => monitor.awaits?.() === true);
  }

  /** The monitors that have observed nothing so far. Monitors that only follow crashes, restarts and the heal are excluded. */
  silentChecks(): readonly SilentCheck[] {
    return this.invariants.flatMap(({ name, monitor }) => {
      const missing = monitor.unexercised?.();
      if (missing !== undefined) return missing.length === 0 ? [] : [{ check: name, waitsFor: missing }];
      const { facts = {}, messages = {}, receives = {}, goals = {}, onReturn, onReply } = monitor;
      const [factNames, types, goalNames] = [Object.keys(facts), Object.keys({ ...messages, ...receives }), Object.keys(goals)];
      const waitsFor = [...factNames, ...types, ...goalNames];
      const observed =
        factNames.some((fact) => this.statedFacts.has(fact)) ||
        goalNames.some((goal) => this.reachedGoals.has(goal)) ||
        types.some((type) => this.observedMessages.has(type)) ||
        (onReply !== undefined && this.repliedOnce) ||
        (onReturn === undefined ? waitsFor.length === 0 && onReply === undefined : this.returnedOnce);
      return observed ? [] : [{ check: name, waitsFor }];
    });
  }

  /** `inspect` passes the node's state to its argument, or throws. */
  state(source: FactSource, inspect: (read: (state: unknown) => void) => void): void {
    try {
      inspect((state) =>
        this.notify(`the state of ${source.node}`, (monitor) => monitor.onState?.(state, source), this.everyState),
      );
    } catch (error) {
      this.threw(this.everyState[0]!, `inspect() of ${source.node}`, error);
    }
  }

  interval(interval: Interval): void {
    this.notify("the state between two events", (monitor) => monitor.onInterval?.(interval), this.everyInterval);
  }

  message(message: unknown, from: NodeId, to: NodeId, atMs: Ms): void {
    if (this.everySend.length > 0) {
      const sending = { from, to, atMs };
      this.notify(`a message of ${from}`, (monitor) => monitor.onSend?.(message, sending), this.everySend);
    }
    const type = (message as { readonly type?: string } | null)?.type ?? "";
    const observers = this.sendHooks.get(type);
    if (observers === undefined) return;
    markOccurred(observers, this.observedMessages, type);
    const sending = { from, to, atMs };
    for (const { listener, callback } of observers.hooks) {
      try {
        callback(message as never, sending);
      } catch (error) {
        this.threw(listener, `a message of ${from}`, error);
      }
    }
  }

  reply(request: string, result: unknown, sending: Sending): void {
    if (this.replied.length === 0) return;
    this.repliedOnce = true;
    this.notify(`onReply of ${request}`, (monitor) => monitor.onReply?.({ request, result }, sending), this.replied);
  }

  /** A node is about to handle a message. Returns what is to be passed to `handled`, if anything. */
  receive(type: string, message: unknown, receiving: Receiving): Afterwards[] | undefined {
    const receivers = this.receiveHooks.get(type);
    if (receivers === undefined) return undefined;
    markOccurred(receivers, this.observedMessages, type);
    let afterwards: Afterwards[] | undefined;
    for (const { listener, callback } of receivers.hooks) {
      try {
        const check = callback(message as never, receiving);
        if (typeof check !== "function") continue;
        afterwards ??= [];
        afterwards.push({ listener, check: check as () => void });
      } catch (error) {
        this.threw(listener, `a message to ${receiving.to}`, error);
      }
    }
    return afterwards;
  }

  /** The node has handled the message, and all its effects are applied. */
  handled(node: NodeId, afterwards: readonly Afterwards[]): void {
    for (const { listener, check } of afterwards) {
      try {
        check();
      } catch (error) {
        this.threw(listener, `a message to ${node}`, error);
      }
    }
  }

  fact(name: string, data: unknown, source: () => FactSource): void {
    const subscription = this.factHooks.get(name);
    if (subscription === undefined) this.statedFacts.add(name);
    else markOccurred(subscription, this.statedFacts, name);
    if (this.everyFact.length > 0)
      this.notify(`the fact "${name}"`, (monitor) => monitor.onFact?.(name, data, source()), this.everyFact);
    this.callHooks(subscription?.hooks, data, source, "fact", name);
  }

  factAhead(name: string, data: unknown, source: FactSource): void {
    this.notify(`the fact "${name}"`, (monitor) => monitor.onFactAhead?.(name, data, source), this.everyFactAhead);
  }

  goal(name: string, source: () => FactSource): void {
    this.reachedGoals.add(name);
    this.callHooks(this.goalHooks.get(name)?.hooks, undefined, source, "goal", name);
  }

  private callHooks(
    hooks: readonly Hook<FactSource>[] | undefined,
    data: unknown,
    source: () => FactSource,
    kind: string,
    name: string,
  ): void {
    if (hooks === undefined) return;
    const from = source();
    for (const { listener, callback } of hooks) {
      try {
        callback(data as never, from);
      } catch (error) {
        this.threw(listener, `the ${kind} "${name}" of ${from.node}`, error);
      }
    }
  }

  node(what: NodeEvent, node: NodeId): void {
    let listeners = this.nodeListeners.get(what);
    if (listeners === undefined) {
      listeners = this.all.filter(({ monitor }) => monitor[what] !== undefined);
      this.nodeListeners.set(what, listeners);
    }
    this.notify(`${what} of ${node}`, (monitor) => monitor[what]?.(node), listeners);
  }

  returned(what: () => Returned): void {
    if (this.responseListeners.length === 0) return;
    this.returnedOnce = true;
    const returned = what();
    this.notify(`onReturn of ${returned.request}`, (monitor) => monitor.onReturn?.(returned), this.responseListeners);
  }

  members(members: readonly NodeId[], undecided: readonly NodeId[]): void {
    this.notify("onMembers", (monitor) => monitor.onMembers?.(members, undecided));
  }

  /** Adds one of the simulator's internal monitors. The monitor receives each event after the selectors. */
  observe(name: string, monitor: Monitor): void {
    this.listen({ name, monitor });
  }

  heal(atMs: Ms, away: ReadonlySet<NodeId>): void {
    this.notify("onHeal", (monitor) => monitor.onHeal?.(atMs, away));
  }

  /** `excused`: what monitors still wait for need not happen in this run. */
  end(atMs: Ms, excused = false): void {
    this.notify("end", (monitor) => {
      const isExcused = excused && monitor.isUnconditional !== true;
      this.isOverdue = monitor.awaits !== undefined;
      if (monitor.awaits === undefined ? !this.hasEnded : !isExcused && monitor.awaits()) monitor.end?.(atMs);
    });
    this.isOverdue = false;
    this.hasEnded = true;
  }

  private notify(what: string, call: (monitor: Monitor) => void, listeners: readonly Listener[] = this.all): void {
    for (const listener of listeners) {
      try {
        call(listener.monitor);
      } catch (error) {
        this.threw(listener, what, error);
      }
    }
  }

  /** An error in a monitor is an error in the monitor's code, not a violation of its invariant. */
  private threw({ name }: Listener, what: string, error: unknown): void {
    const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    this.broke(`${name} threw at ${what}: ${text}`, "monitor-threw", { monitor: name, event: what, error: text });
  }

  hasSelector(name: string): boolean {
    return this.tracked.has(name);
  }

  /** The node that the selector names now. Undefined also for an unknown selector, which scenarios cannot contain. */
  select(selector: string): NodeId | undefined {
    return this.tracked.get(selector)?.current();
  }
}

function add<Source>(hooks: Hooks<Source>, name: string, hook: Hook<Source>): void {
  const known = hooks.get(name);
  if (known === undefined) hooks.set(name, { hooks: [hook], hasOccurred: false });
  else known.hooks.push(hook);
}

function markOccurred<Source>(subscription: Subscription<Source>, occurred: Set<string>, name: string): void {
  if (subscription.hasOccurred) return;
  subscription.hasOccurred = true;
  occurred.add(name);
}
