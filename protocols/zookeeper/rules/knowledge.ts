/** What each server is doing and which clients it serves, as the rules learn it from messages. */

import type { ClusterView, FactSource, Monitor, Ms, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { sharedAmongMonitors, Table } from "../../monitoring/index.ts";
import type { Call, Closed, Connect, Connected, ConnectionId, Op } from "../client-messages.ts";
import type { Diff, Entry, Notification, Origin, Proposal } from "../messages.ts";
import { type States, withStates } from "../states.ts";
import type { SessionId } from "../tree.ts";
import type { Zxid } from "../zxid.ts";

/** One server from an election to the next one, or to its crash. Rules use it as the key of what ends with it. */
export interface Tenure {
  readonly leader: NodeId;
  /** "synchronised": a follower has acknowledged its leader's history. */
  phase: "joining" | "synchronised" | "serving";
}

export interface KnownConnection {
  readonly server: NodeId;
  readonly client: NodeId;
  readonly session: SessionId;
  /** By cxid. */
  readonly calls: Map<number, Op>;
}

export class Knowledge {
  readonly servers: readonly NodeId[];
  /** Of the servers that lead or follow. */
  readonly tenures = new Map<NodeId, Tenure>();
  /** All that were ever opened. */
  readonly connections = new Map<ConnectionId, KnownConnection>();
  /** By "client attempt". */
  readonly hellos = new Map<string, Connect>();
  readonly origins = new Map<Zxid, Origin | null>();
  /** By server and client. */
  private readonly open = new Table<NodeId, Map<NodeId, ConnectionId>>(() => new Map());
  private readonly cluster: ClusterView;

  constructor(cluster: ClusterView) {
    this.cluster = cluster;
    this.servers = cluster.nodes.filter((node) => cluster.role(node) === "server");
  }

  limit(option: "tick" | "init-limit" | "sync-limit" | "session-timeout"): Ms {
    return Number(this.cluster.options?.[option] ?? 0);
  }

  /** Whether the leader and the servers that count are a quorum. */
  hasQuorum(leader: NodeId, counts: (server: NodeId) => boolean): boolean {
    return 2 * this.servers.filter((server) => server === leader || counts(server)).length > this.servers.length;
  }

  /** The tenure of an established leader. */
  leading(node: NodeId): Tenure | undefined {
    const tenure = this.tenures.get(node);
    return tenure?.leader === node && tenure.phase === "serving" ? tenure : undefined;
  }

  /** Undefined if the server may have dropped the connection. */
  ifOpen(id: ConnectionId): KnownConnection | undefined {
    const connection = this.connections.get(id);
    return connection && this.open.of(connection.server).get(connection.client) === id ? connection : undefined;
  }

  private join(node: NodeId, leader: NodeId): Tenure {
    if (this.tenures.get(node)?.leader !== leader) this.tenures.set(node, { leader, phase: "joining" });
    return this.tenures.get(node)!;
  }

  follow(): Monitor {
    const record = ({ zxid, origin }: Entry): void => void this.origins.set(zxid, origin);
    const advance = (node: NodeId, leader: NodeId, from: Tenure["phase"], to: Tenure["phase"]): void => {
      const tenure = this.tenures.get(node);
      if (tenure?.leader === leader && tenure.phase === from) tenure.phase = to;
    };
    return {
      facts: {
        established: (_: object, { node }: FactSource) => {
          this.join(node, node).phase = "serving";
        },
      },
      messages: {
        NOTIFICATION: ({ state }: Notification, { from }: Sending) => {
          if (state === "LOOKING") this.tenures.delete(from);
          else if (state === "LEADING") this.join(from, from);
        },
        FOLLOWERINFO: (_: object, { from, to }: Sending) => void this.join(from, to),
        LEADERINFO: (_: object, { from }: Sending) => void this.join(from, from),
        ACK: (_: object, { from, to }: Sending) => advance(from, to, "joining", "synchronised"),
        PROPOSAL: ({ entry }: Proposal) => record(entry),
        DIFF: ({ entries }: Diff) => entries.forEach(record),
        connected: ({ connection, session }: Connected, { from: server, to: client }: Sending) => {
          this.connections.set(connection, { server, client, session, calls: new Map() });
          this.open.of(server).set(client, connection);
        },
        closed: ({ connection }: Closed, { from, to }: Sending) => {
          if (this.open.of(from).get(to) === connection) this.open.of(from).delete(to);
        },
        call: ({ connection, cxid, op }: Call) => void this.connections.get(connection)?.calls.set(cxid, op),
      },
      receives: {
        UPTODATE: (_: object, { from, to }: Receiving) => advance(to, from, "synchronised", "serving"),
        connect: (hello: Connect, { from, to }: Receiving) => {
          this.hellos.set(`${from} ${hello.attempt}`, hello);
          this.open.of(to).delete(from);
        },
      },
      onCrash: (node) => {
        this.tenures.delete(node);
        this.open.delete(node);
      },
    };
  }
}

const withShared = sharedAmongMonitors((cluster) => new Knowledge(cluster));

/** A monitor that knows what each server is doing, and the committed states. */
export function withKnowledge(cluster: ClusterView, create: (known: Knowledge, states: States) => Monitor): Monitor {
  return withStates(cluster, (states) => withShared(cluster, (known) => create(known, states)));
}
