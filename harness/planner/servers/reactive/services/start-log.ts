/** Records the moments at which a starting server may have stored something, such as a lock. It knows no protocol. */

import type { NodeId } from "../../../../protocol.ts";
import type { DiskUse } from "../../../../sim/servers/disk-steps.ts";
import type { Stage } from "../../../../worlds/servers/stage.ts";
import type { Packet } from "./messages.ts";

/**
 * The most likely signs of a lock come first. "commit", "write" and "response" are responses of a dependency which has synced its disk
 * since the request, has only changed it, or has done neither. "volume" is a change of the server's own volume.
 */
const kinds = ["commit", "volume", "write", "response"] as const;
type Kind = (typeof kinds)[number];
/** So many commits come before all other moments. */
const likelyCommits = 3;

/** It is the `nth` of its kind in a start, from 1. */
export interface Moment {
  readonly kind: Kind;
  readonly nth: number;
}

type Counts = Readonly<Record<Kind, number>>;

export class StartLog {
  readonly counts: Record<Kind, number> = { commit: 0, volume: 0, write: 0, response: 0 };
  /** The stage gets its earlier listener back. */
  readonly close: () => void;
  private readonly stage: Stage;
  private readonly node: NodeId;
  /** By dependency and connection: what the response to the open request will count as. */
  private readonly open = new Map<NodeId, Map<number, Kind>>();
  private volumeUs: number | undefined;

  constructor(stage: Stage, node: NodeId) {
    this.stage = stage;
    this.node = node;
    const { listener } = stage;
    stage.listener = {
      onReturn: (operation) => listener?.onReturn(operation),
      onSend: (from, to, packet) => {
        listener?.onSend(from, to, packet);
        if (from !== to) this.onSend(from, to, packet as Packet);
      },
      onDiskUse: (user, use) => (user === node ? this.onOwnDisk(use) : this.onOtherDisk(user, use)),
    };
    this.close = () => {
      stage.listener = listener;
    };
  }

  hasReached({ kind, nth }: Moment): boolean {
    return this.counts[kind] >= nth;
  }

  private onSend(from: NodeId, to: NodeId, { kind, c, bytes = "" }: Packet): void {
    if (kind !== "data" || bytes === "") return;
    if (from === this.node && c > 0) {
      const requests = this.open.get(to) ?? new Map<number, Kind>();
      this.open.set(to, requests.set(c, requests.get(c) ?? "response"));
    }
    const awaited = to === this.node ? this.open.get(from)?.get(-c) : undefined;
    if (awaited === undefined) return;
    this.open.get(from)!.delete(-c);
    this.counts[awaited]++;
  }

  /** No fault can fall between the calls of one microsecond. A sync may belong to a file of the volume that is still open. */
  private onOwnDisk(use: DiskUse): void {
    const isInVolume = use === "volume" || (use === "sync" && this.volumeUs !== undefined);
    if (!isInVolume || this.volumeUs === this.stage.nowUs) return;
    this.volumeUs = this.stage.nowUs;
    this.counts.volume++;
  }

  private onOtherDisk(dependency: NodeId, use: DiskUse): void {
    const requests = this.open.get(dependency) ?? new Map<number, Kind>();
    for (const [connection, kind] of requests)
      if (kind !== "commit") requests.set(connection, use === "sync" ? "commit" : "write");
  }
}

/** Returns all moments of a start, the most promising first. After the likeliest commits, the kinds take turns. */
export function momentsOf(counts: Counts): Moment[] {
  const ranked = kinds.flatMap((kind) =>
    orderOf(kind, counts[kind]).map((nth, place) => {
      const isLikely = kind === "commit" && place < likelyCommits && nth < counts.commit;
      return { kind, nth, rank: isLikely ? -1 : place };
    }),
  );
  return ranked.sort((a, b) => a.rank - b.rank).map(({ kind, nth }) => ({ kind, nth }));
}

/** The last write often releases a lock, and the first often takes it. The first responses only belong to a handshake. */
function orderOf(kind: Kind, count: number): number[] {
  const ends = kind === "response" ? [] : [count - 1, 1].filter((nth) => nth >= 1 && nth <= count);
  return [...new Set([...ends, ...halving(count)])];
}

/** Returns the numbers from 1 to `count`: the middle, the middles of both halves, and so on. */
function halving(count: number): number[] {
  const order: number[] = [];
  const ranges: [number, number][] = [[1, count]];
  for (const [first, last] of ranges) {
    if (first > last) continue;
    const middle = Math.floor((first + last) / 2);
    order.push(middle);
    ranges.push([first, middle - 1], [middle + 1, last]);
  }
  return order;
}
