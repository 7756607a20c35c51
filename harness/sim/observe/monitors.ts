/** Passes facts, messages and the events of nodes to the monitors of invariants and selectors. */

import type {
  ClusterView,
  FactSource,
  Invariant,
  Monitor,
  Ms,
  NodeId,
  ReportViolation,
  Returned,
  Selector,
  Sending,
} from "../../protocol.ts";

type Hear<Source> = (data: never, source: Source) => void;
interface Hearer<Source> {
  readonly listener: Listener;
  readonly hear: Hear<Source>;
}
type Hearers<Source> = Map<string, Hearer<Source>[]>;

/** An invariant whose monitor observed none of the facts, messages and answers that it waits for. */
export interface SilentCheck {
  readonly check: string;
  /** Names of facts and types of messages. */
  readonly waitsFor: readonly string[];
}

const monitorKeys = Object.keys({
  facts: true,
  messages: true,
  goals: true,
  onReturn: true,
  onStart: true,
  onCrash: true,
  onRestart: true,
  onClientCrash: true,
  onClientRestart: true,
  onWipe: true,
  onHeal: true,
  end: true,
  awaits: true,
} satisfies Record<keyof Monitor, true>);

/** A monitor, and its name in an error. */
interface Listener {
  readonly name: string;
  readonly monitor: Monitor;
}

export class Monitors {
  private readonly hearers: Hearers<FactSource> = new Map();
  private readonly observers: Hearers<Sending> = new Map();
  private readonly reached: Hearers<FactSource> = new Map();
  private readonly all: Listener[] = [];
  private readonly answered: Listener[] = [];
  private readonly tracked = new Map<string, Monitor & { current(): NodeId | undefined }>();
  private readonly broke: ReportViolation;
  /** Monitors that judge what must have happened by the end. */
  private readonly judges: Monitor[] = [];
  private readonly invariants: { readonly name: string; readonly monitor: Monitor }[] = [];
  /** Names of all facts that were stated. */
  readonly statedFacts = new Set<string>();
  private readonly observedMessages = new Set<string>();
  private readonly reachedGoals = new Set<string>();
  private returnedOnce = false;
  /** Whether a monitor observes messages. */
  observesMessages = false;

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

  /** Whether a monitor has anything that is called. Without that its invariant would hold in every run, whatever happens. */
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
    this.hearers.clear();
    this.observers.clear();
    this.reached.clear();
    this.tracked.clear();
    for (const list of [this.all, this.answered, this.judges]) list.length = 0;
  }

  private listen(listener: Listener): void {
    this.all.push(listener);
    if (listener.monitor.onReturn !== undefined) this.answered.push(listener);
    for (const [name, hear] of Object.entries(listener.monitor.facts ?? {})) add(this.hearers, name, { listener, hear });
    for (const [type, hear] of Object.entries(listener.monitor.messages ?? {})) add(this.observers, type, { listener, hear });
    for (const [goal, hear] of Object.entries(listener.monitor.goals ?? {}))
      add(this.reached, goal, { listener, hear: (_data: never, source) => hear(source) });
    this.observesMessages = this.observers.size > 0;
  }

  /** Whether a monitor judges the end of the run, however long that takes. */
  get judgesEnd(): boolean {
    return this.judges.some((monitor) => monitor.awaits === undefined);
  }

  /** Whether a monitor still waits for something that must happen by the end. */
  get awaits(): boolean {
    return this.judges.some((monitor) => monitor.awaits?.() === true);
  }

  /** Monitors that observed nothing by now. Those that only follow crashes, restarts and the heal are not among them. */
  silentChecks(): readonly SilentCheck[] {
    return this.invariants.flatMap(({ name, monitor: { facts = {}, messages = {}, goals = {}, onReturn } }) => {
      const [factNames, types, goalNames] = [Object.keys(facts), Object.keys(messages), Object.keys(goals)];
      const waitsFor = [...factNames, ...types, ...goalNames];
      const observed =
        factNames.some((fact) => this.statedFacts.has(fact)) ||
        goalNames.some((goal) => this.reachedGoals.has(goal)) ||
        types.some((type) => this.observedMessages.has(type)) ||
        (onReturn === undefined ? waitsFor.length === 0 : this.returnedOnce);
      return observed ? [] : [{ check: name, waitsFor }];
    });
  }

  message(message: unknown, from: NodeId, to: NodeId, atMs: Ms): void {
    const type = (message as { readonly type?: string } | null)?.type ?? "";
    const observers = this.observers.get(type);
    if (observers === undefined) return;
    this.observedMessages.add(type);
    const sending = { from, to, atMs };
    for (const { listener, hear } of observers) {
      try {
        hear(message as never, sending);
      } catch (error) {
        this.threw(listener, `a message of ${from}`, error);
      }
    }
  }

  fact(name: string, data: unknown, source: () => FactSource): void {
    this.statedFacts.add(name);
    this.hear(this.hearers.get(name), data, source, "fact", name);
  }

  goal(name: string, source: () => FactSource): void {
    this.reachedGoals.add(name);
    this.hear(this.reached.get(name), undefined, source, "goal", name);
  }

  private hear(
    hearers: readonly Hearer<FactSource>[] | undefined,
    data: unknown,
    source: () => FactSource,
    kind: string,
    name: string,
  ): void {
    if (hearers === undefined) return;
    const from = source();
    for (const { listener, hear } of hearers) {
      try {
        hear(data as never, from);
      } catch (error) {
        this.threw(listener, `the ${kind} "${name}" of ${from.node}`, error);
      }
    }
  }

  node(what: "onStart" | "onCrash" | "onRestart" | "onClientCrash" | "onClientRestart" | "onWipe", node: NodeId): void {
    this.tell(`${what} of ${node}`, (monitor) => monitor[what]?.(node));
  }

  returned(what: () => Returned): void {
    if (this.answered.length === 0) return;
    this.returnedOnce = true;
    const returned = what();
    this.tell(`onReturn of ${returned.request}`, (monitor) => monitor.onReturn?.(returned), this.answered);
  }

  heal(atMs: Ms, away: ReadonlySet<NodeId>): void {
    this.tell("onHeal", (monitor) => monitor.onHeal?.(atMs, away));
  }

  /** `excused`: what monitors still wait for need not happen in this run. */
  end(atMs: Ms, excused = false): void {
    this.tell("end", (monitor) => {
      if (monitor.awaits === undefined || (!excused && monitor.awaits())) monitor.end?.(atMs);
    });
  }

  private tell(what: string, call: (monitor: Monitor) => void, listeners: readonly Listener[] = this.all): void {
    for (const listener of listeners) {
      try {
        call(listener.monitor);
      } catch (error) {
        this.threw(listener, what, error);
      }
    }
  }

  /** An error in a monitor is a mistake in the monitor's code, not a violation of its invariant. */
  private threw({ name }: Listener, what: string, error: unknown): void {
    const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    this.broke(`${name} threw at ${what}: ${text}`, "monitor-threw", { monitor: name, event: what, error: text });
  }

  /** The node that the selector names now. Undefined also for an unknown selector, which scenarios cannot contain. */
  select(selector: string): NodeId | undefined {
    return this.tracked.get(selector)?.current();
  }
}

function add<Entry>(entries: Map<string, Entry[]>, name: string, entry: Entry): void {
  const known = entries.get(name);
  if (known === undefined) entries.set(name, [entry]);
  else known.push(entry);
}
