/** Aims the operations of a workload at chosen servers, and learns from their responses who leads. */

import type { NodeId } from "../../../protocol.ts";
import { isMaintenance } from "../../../workloads/servers/maintenance.ts";
import type { Op, PlannedOperation, RoundTrip } from "../../../workloads/workload.ts";
import type { Stage, StageListener } from "../../../worlds/servers/stage.ts";
import { primariesOf } from "./primaries.ts";
import { Traffic } from "./traffic.ts";

export type RequestKind = "read" | "write" | "maintenance";

/** What a search knows of the clients. */
export interface ClientFacts {
  readonly clients: readonly NodeId[];
  readonly usesTcp: boolean;
  /** Whether they perform `recycle-log`. */
  readonly recyclesLog?: boolean;
  /** It is given if only markers can show lost writes. See `Workload.markerWrite`. */
  readonly markerWrite?: ((number: number) => Op) | undefined;
  /** These two are given if a service is tested for lost work. See `Healthy.timesShown`. */
  readonly roundTrip?: RoundTrip | undefined;
  readonly timesShown?: number | undefined;
  isRead(op: Op): boolean;
  /** Reads that show which of these operations have been lost. Empty if the workload cannot count losses. */
  readsOfAll(operations: readonly Op[]): Op[];
}

export interface Request {
  readonly id: string;
  readonly kind: RequestKind;
  /** The server that it was meant for, or the one that has carried it out. */
  readonly server: NodeId;
  readonly sentUs: number;
  readonly sendsBefore: ReadonlyMap<NodeId, number>;
  readonly sendsOnLinksBefore: ReadonlyMap<string, number>;
}

export type Response = Omit<Parameters<StageListener["onReturn"]>[0], "id" | "client">;

export class Requests implements StageListener {
  readonly traffic: Traffic;
  /** Gets each request when it ends, with the server that it was meant for. */
  onResult: ((client: NodeId, request: Request, isOk: boolean) => void) | undefined;
  /** The operations that have been sent. */
  readonly offered: Op[] = [];
  /** By id: the responses to maintenance operations, and to those of a round trip. */
  readonly responses = new Map<string, Response>();
  /** How many writes have succeeded at another server than the leader. */
  forwards = 0;
  /** The latest successful request of each kind, with the server that its client has used, directly or through a proxy. */
  readonly successes: Partial<Record<RequestKind, Request>> = {};
  /** The names of the workload's writes. */
  readonly writeNames: readonly string[];
  /** While it is set, writes have this name as far as such operations are left. */
  preferredWrite: string | undefined;
  /** The server that has sent the most messages during the last write, even if another server forwarded that write. */
  private busiest: NodeId | undefined;
  private readonly stores: readonly NodeId[];
  private readonly stage: Stage;
  readonly facts: ClientFacts;
  private readonly proxies: readonly NodeId[];
  /** By client: the operations that it has not sent, in their order. */
  private readonly unsent: Map<NodeId, PlannedOperation[]>;
  /** How often a request has first gone to the server that it was meant for, and how often to another. */
  private readonly aims = { hit: 0, missed: 0 };
  private readonly open = new Map<NodeId, Request>();

  constructor(
    stage: Stage,
    facts: ClientFacts,
    operations: readonly PlannedOperation[],
    proxies: readonly NodeId[] = [],
    stores: readonly NodeId[] = [],
  ) {
    this.stores = stores;
    this.proxies = proxies;
    this.stage = stage;
    this.facts = facts;
    this.traffic = new Traffic(facts.clients, facts.usesTcp);
    this.unsent = new Map(facts.clients.map((client) => [client, operations.filter((one) => one.client === client)]));
    this.writeNames = [...new Set(operations.flatMap(({ op }) => (this.kindOf(op) === "write" ? op.f : [])))];
    stage.listener = this;
  }

  /** A primary that is not out, by the servers' own word. If they name none, it is inferred from the traffic. */
  get leader(): NodeId | undefined {
    const primaries = primariesOf(this.stage.roles, this.stores).filter((node) => !this.traffic.ignored.includes(node));
    return primaries.find((node) => node === this.busiest) ?? primaries[0] ?? this.busiest;
  }

  has(kind: RequestKind): boolean {
    return [...this.unsent.values()].some((own) => own.some(({ op }) => this.kindOf(op) === kind));
  }

  get isExhausted(): boolean {
    return !this.has("write") && !this.has("read");
  }

  get openCount(): number {
    return this.open.size;
  }

  get hasIdleClient(): boolean {
    return this.open.size < this.facts.clients.length;
  }

  /** How many clients wait for this server. */
  openAt(server: NodeId): number {
    return [...this.open.keys()].filter((client) => this.serverOf(client) === server).length;
  }

  /** Has an idle client send its next operation of this kind, unless half of the clients already wait for this server. */
  send(server: NodeId, kind: RequestKind): void {
    const { clients } = this.facts;
    if (this.openAt(server) >= clients.length / 2) return;
    const idle = this.idleClients(kind);
    const client = this.aims.missed > this.aims.hit / 4 ? this.stickyClientFor(server, kind, idle) : idle[0];
    if (client !== undefined) this.sendNext(client, server, kind);
  }

  /** Has the idle client whose turn it is send to its own server, however many wait there. Undefined if none is idle. */
  sendFromIdle(serverOf: (client: NodeId) => NodeId, kind: RequestKind): Request | undefined {
    const [client] = this.idleClients(kind);
    return client === undefined ? undefined : this.sendNext(client, serverOf(client), kind);
  }

  /** Has an idle client perform an operation that the workload has not generated. Returns its id, unless none is idle. */
  perform(serverOf: (client: NodeId) => NodeId, op: Op): string | undefined {
    const client = [...this.unsent.keys()].find((one) => !this.open.has(one));
    return client === undefined ? undefined : this.offer(client, serverOf(client), `r${this.offered.length + 1}`, op).id;
  }

  private idleClients(kind: RequestKind): NodeId[] {
    return [...this.unsent.keys()].filter((client) => !this.open.has(client) && this.nextOf(client, kind) >= 0);
  }

  private sendNext(client: NodeId, server: NodeId, kind: RequestKind): Request {
    const { id, op } = this.unsent.get(client)!.splice(this.nextOf(client, kind), 1)[0]!;
    return this.offer(client, server, id, op);
  }

  private offer(client: NodeId, server: NodeId, id: string, op: Op): Request {
    const own = this.unsent.get(client)!;
    // The clients take turns.
    this.unsent.delete(client);
    this.unsent.set(client, own);
    const request = {
      id,
      kind: this.kindOf(op),
      server,
      sentUs: this.stage.nowUs,
      sendsBefore: new Map(this.traffic.sends),
      sendsOnLinksBefore: new Map(this.traffic.sendsOnLinks),
    };
    this.open.set(client, request);
    this.offered.push(op);
    this.traffic.contacts.delete(client);
    this.stage.offer({ id, client, op, ...(this.facts.usesTcp && { via: server }) });
    return request;
  }

  onSend(from: NodeId, to: NodeId, message: unknown): void {
    const { contacts } = this.traffic;
    const aimedAt = contacts.has(from) ? undefined : this.open.get(from)?.server;
    this.traffic.onSend(from, to, message, this.stage.nowUs);
    if (aimedAt !== undefined && contacts.has(from) && !this.proxies.includes(to)) this.aims[to === aimedAt ? "hit" : "missed"]++;
  }

  onReturn({ id, client, outcome, output, reason }: Parameters<StageListener["onReturn"]>[0]): void {
    const request = this.open.get(client.id);
    if (request?.id !== id) return;
    const server = this.backendOf(client.id, request) ?? this.serverOf(client.id);
    this.open.delete(client.id);
    if (request.kind === "maintenance" || this.facts.roundTrip !== undefined) this.responses.set(id, { outcome, output, reason });
    this.onResult?.(client.id, request, outcome === "ok");
    if (outcome !== "ok" || this.traffic.ignored.includes(server)) return;
    this.successes[request.kind] = { ...request, server };
    if (request.kind === "write") this.findLeader(request, server);
  }

  /**
   * An app that chooses its servers itself keeps doing so, and mostly stays with the one that has last responded. So a request is aimed by
   * the choice of its client. A client leaves a server that is out after one timeout, and the last of them is kept for a read from it.
   */
  private stickyClientFor(server: NodeId, kind: RequestKind, idle: readonly NodeId[]): NodeId | undefined {
    const { contacts, ignored } = this.traffic;
    const misled = idle.filter((client) => ignored.includes(contacts.get(client) ?? ""));
    const isOut = ignored.includes(server);
    const spare =
      misled.length > 1 || (isOut && kind === "read") || (this.open.size === 0 && idle.length === 1) ? misled[0] : undefined;
    return isOut ? spare : (idle.find((client) => !misled.includes(client)) ?? spare);
  }

  private findLeader({ sendsBefore }: Request, server: NodeId): void {
    const { sends, ignored } = this.traffic;
    const counts = [...sends].flatMap(([node, count]) =>
      ignored.includes(node) || this.proxies.includes(node) ? [] : { node, count: count - (sendsBefore.get(node) ?? 0) },
    );
    const [first, second] = counts.sort((a, b) => b.count - a.count);
    if (first === undefined || first.count === (second?.count ?? 0)) return;
    this.busiest = first.node;
    if (first.node !== server) this.forwards++;
  }

  /** A client that waits for a proxy counts as waiting for the server that its request was meant for. */
  private serverOf(client: NodeId): NodeId {
    const contact = this.traffic.contacts.get(client);
    return contact === undefined || this.proxies.includes(contact) ? this.open.get(client)!.server : contact;
  }

  /** The server to which the client's proxy has sent the most during its request. Undefined if the client has used no proxy. */
  private backendOf(client: NodeId, { sendsOnLinksBefore }: Request): NodeId | undefined {
    const { contacts, sendsOnLinks, addressedUs } = this.traffic;
    const proxy = contacts.get(client);
    if (proxy === undefined || !this.proxies.includes(proxy)) return undefined;
    const sentTo = (node: NodeId): number =>
      (sendsOnLinks.get(`${proxy} ${node}`) ?? 0) - (sendsOnLinksBefore.get(`${proxy} ${node}`) ?? 0);
    const backends = [...addressedUs.keys()].filter((node) => sentTo(node) > 0);
    return backends.sort((a, b) => sentTo(b) - sentTo(a))[0];
  }

  private kindOf(op: Op): RequestKind {
    if (isMaintenance(op)) return "maintenance";
    return this.facts.isRead(op) ? "read" : "write";
  }

  /** The index of a client's next operation of this kind. A workload without reads or without writes uses the others in their place. */
  private nextOf(client: NodeId, kind: RequestKind): number {
    const own = this.unsent.get(client)!;
    const preferred = kind === "write" ? own.findIndex(({ op }) => op.f === this.preferredWrite) : -1;
    if (preferred >= 0) return preferred;
    const index = own.findIndex(({ op }) => this.kindOf(op) === kind);
    return index >= 0 || kind === "maintenance" ? index : own.findIndex(({ op }) => !isMaintenance(op));
  }
}
