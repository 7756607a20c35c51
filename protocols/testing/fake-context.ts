/** A ctx for tests of single handlers: records every effect as a short line, in order, and keeps a disk in memory. */

import type { Context, Disk, Log, Ms, NodeId, Random, Request } from "../../harness/protocol.ts";

export interface Setting<Message> {
  readonly id: NodeId;
  /** All servers by their roles. */
  readonly servers: Readonly<Record<string, readonly NodeId[]>>;
  /** A message in a few words. */
  formatMessage(message: Message): string;
}

export class FakeContext<Message> implements Context<Message> {
  readonly rpc = unused;
  readonly sleep = unused;
  readonly id: NodeId;
  readonly role: string;
  readonly peers: readonly NodeId[];
  readonly spares: readonly NodeId[] = [];
  readonly disk: FakeDisk;
  /** Effects since the test last looked: "acceptor1 <- prepare d1 1.proposer1", "sync", "reply c1#1 7". */
  effects: string[] = [];
  elapsedMs = 0;
  private readonly setting: Setting<Message>;

  constructor(setting: Setting<Message>, disk: FakeDisk) {
    const { id, servers } = setting;
    this.setting = setting;
    this.id = id;
    this.role = Object.keys(servers).find((role) => servers[role]!.includes(id))!;
    this.peers = this.nodes().filter((server) => server !== id);
    this.disk = disk;
    disk.recordEffect = (line) => this.effects.push(line);
  }

  /** The middle of every range: no test depends on chance. */
  readonly random: Random = { integer: unused, real: () => 0.5, pick: unused, shuffle: unused };

  nodes(role?: string): readonly NodeId[] {
    const { servers } = this.setting;
    return role === undefined ? Object.values(servers).flat() : servers[role]!;
  }
  now(): Ms {
    throw new Error("no decision of Paxos is made by the wall clock");
  }
  elapsed(): Ms {
    return this.elapsedMs;
  }
  send(to: NodeId, message: Message): void {
    this.effects.push(`${to} <- ${this.setting.formatMessage(message)}`);
  }
  broadcast(message: Message, to: readonly NodeId[] = this.peers): void {
    for (const peer of to) this.send(peer, message);
  }
  reply(request: Request, result: unknown): void {
    this.effects.push(`reply ${request.id} ${JSON.stringify(result)}`);
  }
  fail(): void {
    throw new Error("Paxos never knows that a request will not happen");
  }
  redirect(request: Request, to?: NodeId): void {
    this.effects.push(`redirect ${request.id} to ${to}`);
  }
  setTimer(name: string, afterMs: Ms): void {
    this.effects.push(`timer ${name} ${afterMs}ms`);
  }
  cancelTimer(name: string): void {
    this.effects.push(`cancel ${name}`);
  }
  fact(name: string, data: object = {}): void {
    this.effects.push(`fact ${name} ${JSON.stringify(data)}`);
  }
  sometimes(goal: string): void {
    this.effects.push(`sometimes ${goal}`);
  }
  log(): void {}
  count(): void {}
  gauge(): void {}
  observe(): void {}
}

/** A test may change its contents to simulate a crash. */
export class FakeDisk implements Disk {
  readonly flush = unused;
  readonly records = new Map<string, unknown>();
  readonly logs = new Map<string, unknown[]>();
  recordEffect: (line: string) => void = () => undefined;

  read<T>(name: string): T | undefined {
    return this.records.get(name) as T | undefined;
  }
  write(name: string, value: unknown): void {
    this.records.set(name, value);
    this.recordEffect(`write ${name}`);
  }
  sync(): void {
    this.recordEffect("sync");
  }
  log<Entry>(name: string): Log<Entry> {
    const entries = this.logs.get(name) ?? [];
    this.logs.set(name, entries);
    return {
      get length() {
        return entries.length;
      },
      get: unused,
      entries: () => [...entries] as Entry[],
      append: (entry) => {
        entries.push(entry);
        this.recordEffect(`append ${name}`);
      },
      truncate: (length) => {
        entries.length = Math.min(length, entries.length);
        this.recordEffect(`truncate ${name} ${length}`);
      },
    };
  }
}

function unused(): never {
  throw new Error("Paxos has no use for this");
}
