/** What each server knows, as the rules learn it from its facts and from the messages that it receives. */

import type { ClusterView, FactSource, Monitor, Ms, NodeId, Receiving } from "../../../harness/protocol.ts";
import { sharedAmongMonitors } from "../../monitoring/index.ts";
import { type Members, withMembers } from "../members-of-facts.ts";
import type { AppendEntriesResponse, Message } from "../messages.ts";
import { type Settings, settingsOf } from "../settings.ts";

/** What a leader has received from one follower in its term. */
interface Follower {
  /** The highest index that it has acknowledged. */
  match: number;
  respondedAt: Ms;
  /** The latest read round that it has answered. */
  round: Ms;
}

/** One server since its last start. Times are by its own clock. */
export class KnownServer {
  readonly id: NodeId;
  term = 0;
  /** Undefined unless it leads. */
  followers: Map<NodeId, Follower> | undefined = undefined;
  /** When it last received a message. */
  now: Ms = 0;
  /** When it last heard from a leader. The start counts too, as it may have heard from one just before. */
  heardLeaderAt: Ms = 0;
  /** How often it has heard from a leader. */
  fromLeaders = 0;
  checkedAt: Ms = 0;

  constructor(id: NodeId) {
    this.id = id;
  }
}

/** Deadlines are checked when a server receives a message, at most this often. */
const checkEveryMs = 50;

export class Knowledge {
  readonly settings: Settings;
  /** Called before a server handles a message of a higher term. Returns what to check afterwards. */
  onHigherTerm: ((server: KnownServer, message: Message, from: NodeId) => unknown) | undefined = undefined;
  /** The same for a message from a leader of a lower term. */
  onOldLeader: ((server: KnownServer, message: Message, from: NodeId) => unknown) | undefined = undefined;
  /** Checks of what a server must have done by now. */
  readonly deadlines: ((server: KnownServer, punctualMs: Ms) => void)[] = [];
  private readonly servers = new Map<NodeId, KnownServer>();

  constructor({ options = {} }: ClusterView) {
    this.settings = settingsOf(options);
  }

  of(node: NodeId): KnownServer {
    return this.servers.get(node) ?? this.servers.set(node, new KnownServer(node)).get(node)!;
  }

  /** Whether the server leads, or has heard from a leader within the minimum election timeout (thesis §4.2.3). */
  knowsLeader({ followers, now, heardLeaderAt }: KnownServer): boolean {
    return followers !== undefined || now - heardLeaderAt < this.settings.electionTimeout.min;
  }

  /** Whether the server may act as if this message had not arrived. */
  mayIgnore(server: KnownServer, message: Message): boolean {
    return message.type === "RequestVote" && this.settings.stickyLeader && message.transfer !== true && this.knowsLeader(server);
  }

  private arrive({ to, elapsedMs, punctualMs }: Receiving): KnownServer {
    const server = this.of(to);
    server.now = elapsedMs;
    if (elapsedMs - server.checkedAt >= checkEveryMs) {
      server.checkedAt = elapsedMs;
      for (const check of this.deadlines) check(server, punctualMs);
    }
    return server;
  }

  follow(): Monitor {
    const compareTerms = (server: KnownServer, message: Message, { from }: Receiving): unknown =>
      message.term > server.term ? this.onHigherTerm?.(server, message, from) : undefined;
    const other = (message: Message, receiving: Receiving): unknown => compareTerms(this.arrive(receiving), message, receiving);
    const fromLeader = (message: Message, receiving: Receiving): unknown => {
      const server = this.arrive(receiving);
      if (message.term < server.term) return this.onOldLeader?.(server, message, receiving.from);
      server.heardLeaderAt = server.now;
      server.fromLeaders += 1;
      return compareTerms(server, message, receiving);
    };
    const fromFollower = (response: AppendEntriesResponse, receiving: Receiving): unknown => {
      const server = this.arrive(receiving);
      const { followers } = server;
      if (followers === undefined || response.term !== server.term) return compareTerms(server, response, receiving);
      const { from } = receiving;
      const follower = followers.get(from) ?? followers.set(from, { match: 0, respondedAt: 0, round: 0 }).get(from)!;
      follower.respondedAt = server.now;
      if (response.round > follower.round) follower.round = response.round;
      if (response.success && response.index > follower.match) follower.match = response.index;
      return undefined;
    };
    return {
      facts: {
        term: ({ term }: { term: number }, { node }: FactSource) => {
          this.of(node).term = term;
        },
        leader: (_: object, { node }: FactSource) => {
          this.of(node).followers = new Map();
        },
        "stepped-down": (_: object, { node }: FactSource) => {
          this.of(node).followers = undefined;
        },
      },
      receives: {
        request: (_: object, receiving: Receiving) => void this.arrive(receiving),
        AppendEntries: fromLeader,
        InstallSnapshot: fromLeader,
        AppendEntriesResponse: fromFollower,
        RequestVote: other,
        RequestVoteResponse: other,
        PreVote: other,
        PreVoteResponse: other,
        TimeoutNow: other,
      },
      onCrash: (node) => void this.servers.delete(node),
    };
  }
}

const withShared = sharedAmongMonitors((cluster) => new Knowledge(cluster));

/** A monitor that knows what each server knows, and the members and logs. */
export function withKnowledge(cluster: ClusterView, create: (known: Knowledge, members: Members) => Monitor): Monitor {
  return withMembers(cluster, (members) => withShared(cluster, (known) => create(known, members)));
}
