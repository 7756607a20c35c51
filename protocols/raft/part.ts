/**
 * A node as a component of another node: two Raft groups in one server, or a lock service with a replicated log inside. The component gets
 * a ctx that prefixes its messages, timers, disk names and facts with its name ("users/AppendEntries", "users/election"), so several can
 * run in one node without knowing about each other. `invariantOf` and `selectorOf` apply a protocol's invariants to one component.
 */

import type {
  Context,
  Disk,
  FactSource,
  Invariant,
  Labels,
  Log,
  Monitor,
  Ms,
  Node,
  NodeId,
  Selector,
} from "../../harness/protocol.ts";
import { InnerContext } from "./inner-context.ts";

/** A component's message on the network. */
interface WrappedMessage {
  /** The component's name and the message's own type. */
  readonly type: string;
  readonly content: unknown;
}

export class Part<Inner extends Node> {
  readonly name: string;
  readonly node: Inner;

  /**
   * Call this in the constructor of the containing node. `create` makes the component with the ctx that it is given. `members`
   * lists the servers on which the component runs, including this one; default: all.
   */
  constructor(name: string, ctx: Context, create: (ctx: Context) => Inner, members?: readonly NodeId[]) {
    this.name = name;
    this.node = create(new PartContext(name, ctx, members));
  }

  /** Call this in onStart of the containing node. */
  start(): void {
    this.node.onStart?.();
  }

  /** Call this in onMessage. Returns true if the message belonged to this component, which has then handled it. */
  handleMessage(from: NodeId, message: { readonly type: string }): boolean {
    if (!message.type.startsWith(`${this.name}/`)) return false;
    this.node.onMessage(from, (message as WrappedMessage).content);
    return true;
  }

  /** Call this in onTimer. Returns true if the timer belonged to this component. */
  handleTimer(timer: string, data?: unknown): boolean {
    const prefix = `${this.name}/`;
    if (!timer.startsWith(prefix)) return false;
    this.node.onTimer?.(timer.slice(prefix.length), data);
    return true;
  }
}

class PartContext extends InnerContext {
  private readonly prefix: string;
  private readonly members: readonly NodeId[] | undefined;
  private readonly ownPeers: readonly NodeId[];
  private readonly ownDisk: Disk;

  constructor(name: string, ctx: Context, members: readonly NodeId[] | undefined) {
    super(ctx);
    this.prefix = `${name}/`;
    this.members = members;
    this.ownPeers = members?.filter((id) => id !== ctx.id) ?? ctx.peers;
    this.ownDisk = new PartDisk(this.prefix, ctx.disk);
  }

  override get peers(): readonly NodeId[] {
    return this.ownPeers;
  }
  override get disk(): Disk {
    return this.ownDisk;
  }
  override nodes(role?: string): readonly NodeId[] {
    const nodes = super.nodes(role);
    return this.members === undefined ? nodes : nodes.filter((id) => this.members?.includes(id));
  }
  override send(to: NodeId, message: unknown): void {
    super.send(to, this.wrap(message));
  }
  override broadcast(message: unknown, to?: readonly NodeId[]): void {
    super.broadcast(this.wrap(message), to);
  }
  override setTimer(name: string, afterMs: Ms, data?: unknown): void {
    super.setTimer(this.prefix + name, afterMs, data);
  }
  override cancelTimer(name: string): void {
    super.cancelTimer(this.prefix + name);
  }
  override log(message: string, data?: unknown): void {
    super.log(this.prefix + message, data);
  }
  override fact(name: string, data?: object): void {
    super.fact(this.prefix + name, data);
  }
  override count(name: string, by?: number, labels?: Labels): void {
    super.count(this.prefix + name, by, labels);
  }
  override gauge(name: string, value: number, labels?: Labels): void {
    super.gauge(this.prefix + name, value, labels);
  }
  override observe(name: string, value: number, labels?: Labels): void {
    super.observe(this.prefix + name, value, labels);
  }

  private wrap(message: unknown): WrappedMessage {
    return { type: this.prefix + (message as { readonly type: string }).type, content: message };
  }
}

/** All components share one disk: a sync makes durable what any of them has written. */
class PartDisk implements Disk {
  private readonly prefix: string;
  private readonly disk: Disk;

  constructor(prefix: string, disk: Disk) {
    this.prefix = prefix;
    this.disk = disk;
  }
  read<T>(name: string): T | undefined {
    return this.disk.read<T>(this.prefix + name);
  }
  write(name: string, value: unknown): void {
    this.disk.write(this.prefix + name, value);
  }
  log<Entry>(name: string): Log<Entry> {
    return this.disk.log<Entry>(this.prefix + name);
  }
  sync(): void {
    this.disk.sync();
  }
  flush(): Promise<void> {
    return this.disk.flush();
  }
}

/** The invariant, applied to the component of this name. `members` lists the servers on which it runs; default: all. */
export function invariantOf(part: string, invariant: Invariant, members?: readonly NodeId[]): Invariant {
  return {
    ...invariant,
    name: `${part}: ${invariant.name}`,
    states: `${invariant.states} (Of ${part}.)`,
    monitor: (cluster, fail) =>
      scopeMonitor(
        part,
        // It shares nothing with the monitors of other components.
        invariant.monitor({ ...cluster, nodes: members ?? cluster.nodes, shared: new Map() }, (sentence, code, data) =>
          fail(`${part}: ${sentence}`, code, { ...data, part }),
        ),
      ),
  };
}

/** The selector, applied to the component of this name. */
export function selectorOf(part: string, selector: Selector): Selector {
  return {
    states: `${selector.states} (Of ${part}.)`,
    track: (cluster) => {
      const tracked = selector.track(cluster);
      return { ...scopeMonitor(part, tracked), current: () => tracked.current() };
    },
  };
}

type Hook<Source> = (data: never, source: Source) => unknown;

/** Goals and answers to clients are not passed on, as they may be another component's. */
function scopeMonitor(part: string, { goals: _goals, onReturn: _onReturn, onReply: _onReply, ...monitor }: Monitor): Monitor {
  const facts = Object.entries<Hook<FactSource>>(monitor.facts ?? {}).map(([name, hook]) => [`${part}/${name}`, hook] as const);
  const { messages = {}, receives = {} } = monitor;
  return {
    ...monitor,
    facts: Object.fromEntries(facts),
    messages: unwrapFor(part, messages),
    receives: unwrapFor(part, receives),
  };
}

/** Hooks for the wrapped messages of a component, which pass their content on. */
function unwrapFor<Source>(part: string, hooks: Readonly<Record<string, Hook<Source>>>): Record<string, Hook<Source>> {
  return Object.fromEntries(
    Object.entries(hooks).map(([type, hook]) => [
      `${part}/${type}`,
      ({ content }: WrappedMessage, source: Source) => hook(content as never, source),
    ]),
  );
}
