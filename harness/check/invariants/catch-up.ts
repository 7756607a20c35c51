/** The monitor of `after ... eventually ... by: all`: every server must record the second fact. */

import type { ClusterView, Monitor, NodeId } from "../../protocol.ts";
import { type Eventually, perOf, splitValue } from "./shapes.ts";
import { Reader, type Sighting } from "./sightings.ts";

/** What one server has recorded since its disk was last empty. */
interface Progress {
  readonly keys: Set<string>;
  /** The highest position of its snapshots. */
  snapshot: number;
}

/** When servers have joined, as spares or after their removal. */
class Joins {
  /** By server that was added: how many facts were due before. It may have received their result instead of recording each one. */
  readonly dueBefore = new Map<NodeId, number>();
  private readonly servers: readonly NodeId[];
  /** The servers that have not been members since the start, or since their removal was accepted. */
  private readonly outside: Set<NodeId>;

  constructor(members: readonly NodeId[], spares: readonly NodeId[]) {
    this.servers = [...members, ...spares];
    this.outside = new Set(spares);
  }

  update(members: readonly NodeId[], undecided: readonly NodeId[], dueCount: number): void {
    for (const node of this.servers) {
      if (!members.includes(node) && !undecided.includes(node)) this.outside.add(node);
      else if (members.includes(node) && this.outside.delete(node)) this.dueBefore.set(node, dueCount);
    }
  }
}

/** Reports the initial members that the fact under `catchUp.members` omits. Undefined if the protocol declares no such fact. */
export function removalsOf(
  { nodes, role, catchUp: declared }: ClusterView,
  onRemoved: (node: NodeId) => void,
): Reader | undefined {
  const { fact, field } = splitValue(declared?.members ?? "");
  if (fact === undefined) return undefined;
  return new Reader(fact, field, [], ({ node: source, data }) => {
    const listed = data[field];
    if (!Array.isArray(listed)) throw new Error(`catchUp.members needs a list of nodes, found ${JSON.stringify(listed)}`);
    for (const node of nodes) if (role(node) === role(source) && !listed.includes(node)) onRemoved(node);
  });
}

/** `onBehind` is called at the end with the first fact that a server has not followed. */
export function catchUp(
  shape: Eventually,
  cluster: ClusterView,
  onBehind: (due: Sighting, server: NodeId | undefined) => void,
  onFollowed: () => void,
): Monitor {
  const { nodes, spares, role, catchUp: declared } = cluster;
  const per = perOf(shape);
  const due = new Map<string, Sighting>();
  const progress = new Map(
    [...nodes, ...spares].map((node): [NodeId, Progress] => [node, { keys: new Set(), snapshot: -Infinity }]),
  );
  let members = nodes;
  const joins = new Joins(nodes, spares);
  /** Only roles of which some server records the second fact are expected to. */
  const roles = new Set<string>();
  const damaged = new Set<NodeId>();
  const down = new Set<NodeId>();
  let away: ReadonlySet<NodeId> | undefined;

  const positionOf = ({ data }: Sighting): number => (per.length === 1 ? Number(data[per[0]!]) : Number.NaN);
  const begins = new Reader(shape.after, undefined, per, (now) => {
    // What begins after the heal may begin in the last moment of the run.
    if (away === undefined && !due.has(now.key)) due.set(now.key, now);
  });
  const ends = new Reader(shape.eventually, undefined, per, ({ node, key }) => {
    if (progress.get(node)?.keys.add(key) === undefined || !members.includes(node)) return;
    roles.add(role(node));
    if (due.has(key)) onFollowed();
  });
  const snapshotFact = declared?.snapshots?.[shape.eventually];
  const snapshots = new Reader(snapshotFact ?? "", undefined, per, (now) => {
    const own = progress.get(now.node);
    if (own !== undefined && positionOf(now) > own.snapshot) own.snapshot = positionOf(now);
  });
  const removals = removalsOf(cluster, (node) => void progress.delete(node));
  const readers = [ends, ...(snapshotFact === undefined ? [] : [snapshots]), ...(removals === undefined ? [] : [removals])];
  const followers = readers.map((reader) => reader.hooks().facts!);

  // A server that finds its disk damaged may refuse to start.
  const isExpected = (node: NodeId): boolean =>
    members.includes(node) && roles.has(role(node)) && away?.has(node) !== true && !(damaged.has(node) && down.has(node));
  const overdue = (): Parameters<typeof onBehind> | undefined => {
    const servers = [...progress].filter(([node]) => isExpected(node));
    for (const [i, one] of [...due.values()].entries()) {
      if (roles.size === 0) return [one, undefined];
      const behind = servers.find(
        ([node, { keys, snapshot }]) =>
          i >= (joins.dueBefore.get(node) ?? 0) && !keys.has(one.key) && !(positionOf(one) <= snapshot),
      );
      if (behind !== undefined) return [one, behind[0]];
    }
    return undefined;
  };
  return {
    ...begins.hooks(),
    // A crash may fall between a write and its fact, and the server then rightly does not repeat the work.
    onFactAhead(name, data, source) {
      for (const facts of followers) if (Object.hasOwn(facts, name)) facts[name]!(data as never, source);
    },
    onMembers(current, undecided) {
      joins.update(current, undecided, due.size);
      members = current;
    },
    onCrash: (node) => void down.add(node),
    onRestart: (node) => void down.delete(node),
    onDataLoss: (node) => void damaged.add(node),
    onWipe(node) {
      damaged.delete(node);
      if (progress.has(node)) progress.set(node, { keys: new Set(), snapshot: -Infinity });
    },
    onHeal(_atMs, left) {
      away = left;
    },
    // A server that returns with an empty disk is beyond the tolerance of most protocols, and is the likeliest to stay behind.
    isUnconditional: true,
    awaits: () => overdue() !== undefined,
    end() {
      const first = overdue();
      if (first !== undefined) onBehind(...first);
    },
    unexercised: () => begins.missing(),
  };
}
