/**
 * The packets between servers, by their names in ZooKeeper. The paper calls them CEPOCH, NEWEPOCH, ACK-E, NEWLEADER, ACK-LD and COMMIT-LD.
 * They travel over streams, so they arrive in order until the connection breaks.
 */

import type { Ms, NodeId } from "../../harness/protocol.ts";
import type { ConnectionId } from "./client-messages.ts";
import type { Change, Path, SessionId, Tree, Txn } from "./tree.ts";
import type { Zxid } from "./zxid.ts";

/** A client's request, on its way through the leader. Not present where the leader itself closes a session. */
export interface Origin {
  readonly client: NodeId;
  readonly connection: ConnectionId;
  readonly cxid: number;
}

/** A transaction in the history. Its index, from 1, shows gaps when the history is read from disk. */
export interface Entry {
  readonly index: number;
  readonly zxid: Zxid;
  readonly txn: Txn;
  readonly origin: Origin | null;
}

/** The tree after the first `index` transactions, of which `zxid` is the last. Also the fact "restored", without the tree. */
export interface Snapshot {
  readonly index: number;
  readonly zxid: Zxid;
  readonly tree: Tree;
}

// ---- Election -----------------------------------------------------------------------------------------------------

/** How recent a server's history is: the epoch that it belongs to, then its last transaction. */
export interface Recency {
  readonly currentEpoch: number;
  readonly lastZxid: Zxid;
}

/** For whom a server votes, with that server's recency. */
export interface Vote extends Recency {
  readonly leader: NodeId;
}

export interface Notification {
  readonly type: "NOTIFICATION";
  readonly vote: Vote;
  /** Votes of different rounds are not counted together. */
  readonly round: number;
  readonly state: PeerState;
}

export type PeerState = "LOOKING" | "FOLLOWING" | "LEADING";

// ---- Discovery ----------------------------------------------------------------------------------------------------

/** A follower reports to its leader. */
export interface FollowerInfo {
  readonly type: "FOLLOWERINFO";
  readonly acceptedEpoch: number;
  /** Counts the follower's attempts to join a leader. What belongs to an earlier attempt is ignored. */
  readonly attempt: number;
}

/** The leader proposes a new epoch. */
export interface LeaderInfo {
  readonly type: "LEADERINFO";
  readonly epoch: number;
  readonly attempt: number;
}

/** Promises not to follow the leader of an older epoch any more, and tells how recent the sender's history is. */
export interface AckEpoch extends Recency {
  readonly type: "ACKEPOCH";
  readonly epoch: number;
  /** False if the sender has promised the same epoch before, perhaps to another server. */
  readonly promises: boolean;
}

// ---- Synchronisation ----------------------------------------------------------------------------------------------

/** Drops all transactions after this one: they are not in the leader's history. */
export interface Trunc {
  readonly type: "TRUNC";
  readonly zxid: Zxid;
}

/** Replaces the follower's history: the leader's log no longer reaches back to where that ends. */
export interface Snap {
  readonly type: "SNAP";
  readonly snapshot: Snapshot;
}

/** The transactions that the follower lacks. */
export interface Diff {
  readonly type: "DIFF";
  readonly entries: readonly Entry[];
}

/** The follower's history now equals the leader's, and belongs to this epoch. */
export interface NewLeader {
  readonly type: "NEWLEADER";
  readonly epoch: number;
}

/** The leader is established. Everything up to `committed` is committed. */
export interface UpToDate {
  readonly type: "UPTODATE";
  readonly committed: Zxid;
}

// ---- Broadcast ----------------------------------------------------------------------------------------------------

export interface Proposal {
  readonly type: "PROPOSAL";
  readonly entry: Entry;
}

/** The sender has everything up to this transaction on disk. Also the answer to NEWLEADER. */
export interface Ack {
  readonly type: "ACK";
  readonly zxid: Zxid;
}

export interface Commit {
  readonly type: "COMMIT";
  readonly zxid: Zxid;
}

/** Shows that the sender is alive, in both directions. A follower adds the sessions that it has heard from since the last one. */
export interface Ping {
  readonly type: "PING";
  readonly sessions?: readonly SessionId[];
}

// ---- Requests of clients ------------------------------------------------------------------------------------------

/** A follower passes a client's request on to the leader. */
export interface Forward {
  readonly type: "REQUEST";
  readonly session: SessionId;
  readonly change: Change;
  readonly origin: Origin;
}

/** A client with this session has connected to the sender. Is the session alive? If so, its earlier connection is void. */
export interface Revalidate {
  readonly type: "REVALIDATE";
  readonly session: SessionId;
  /** The newest state that the client has seen. */
  readonly seen: Zxid;
  readonly client: NodeId;
  readonly connection: ConnectionId;
}

export interface Validated {
  readonly type: "VALIDATED";
  readonly client: NodeId;
  readonly connection: ConnectionId;
  readonly alive: boolean;
}

export type Message =
  | Notification
  | FollowerInfo
  | LeaderInfo
  | AckEpoch
  | Trunc
  | Snap
  | Diff
  | NewLeader
  | UpToDate
  | Proposal
  | Ack
  | Commit
  | Ping
  | Forward
  | Revalidate
  | Validated;

// ---- Facts --------------------------------------------------------------------------------------------------------

/** "recovered": what a server found on its disk when it started. */
export interface RecoveredFact extends Recency {
  readonly acceptedEpoch: number;
}

/** "leads": a quorum has promised this epoch to the server, whose history is now that of the epoch. */
export interface LeadsFact {
  readonly epoch: number;
  readonly zxids: readonly Zxid[];
  /** How many transactions come before `zxids`. They are in its snapshot, whose last one is the first of `zxids`. */
  readonly skipped?: number;
}

/** "delivered": the transaction at this place of the history was applied. A restarted server delivers from its snapshot on again. */
export interface DeliveredFact {
  readonly index: number;
  readonly zxid: Zxid;
  readonly txn: Txn;
  /** In which the server delivered it. It may have been proposed in an earlier one. */
  readonly epoch: number;
}

/** "closed": the server has applied the end of a session. `left`: its ephemeral znodes that still exist there. */
export interface ClosedFact {
  readonly session: SessionId;
  readonly left: readonly Path[];
}

/** "established": a quorum has this leader's history. The time is that of its stopwatch. */
export interface EstablishedFact {
  readonly epoch: number;
  readonly elapsedMs: Ms;
}

/** "expires": the leader of this epoch closes a session, because its client was silent. */
export interface ExpiresFact extends EstablishedFact {
  readonly session: SessionId;
}
