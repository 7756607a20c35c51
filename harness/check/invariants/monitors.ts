/** The monitor for each form of invariant. */

import type { ClusterView, Monitor, NodeId } from "../../protocol.ts";
import { catchUp } from "./catch-up.ts";
import { equalAtEnd } from "./equal-at-end.ts";
import { oneAtATime } from "./one-at-a-time.ts";
import {
  type Agree,
  type AtMostOne,
  type Before,
  type Eventually,
  type InvariantShape,
  type OnlyGrows,
  perOf,
  type SurvivesRestart,
  splitValue,
} from "./shapes.ts";
import { Reader, type Sighting } from "./sightings.ts";

/** How an invariant was broken. Baselines identify a failure by this word. */
export type BreachCode = "two-nodes" | "repeated" | "different" | "fell" | "forgotten" | "stated" | "missing" | "too-early";

/** Where a monitor reports. */
export interface Verdicts {
  /** `earlier` and `later` contradict each other. With `by: all`, `later.node` is the server that is behind. Otherwise they are the same for "stated" and "missing", and for "too-early" where no node has stated the other fact. */
  broken(code: BreachCode, earlier: Sighting, later: Sighting): void;
  /** Something happened that could have broken the invariant, and did not. */
  kept(): void;
}

/** The monitor of one invariant for one run. */
export function monitorOf(shape: InvariantShape, cluster: ClusterView, verdicts: Verdicts): Monitor {
  if ("at-most-one" in shape) return atMostOne(shape, verdicts);
  if ("equal-at-end" in shape)
    return equalAtEnd(shape, cluster, (...both) => verdicts.broken("different", ...both), verdicts.kept);
  if ("one-at-a-time" in shape)
    return oneAtATime(shape, cluster, {
      onOverlap: (...both) => verdicts.broken("two-nodes", ...both),
      onVacancy: (vacancy) => verdicts.broken("missing", vacancy, vacancy),
      onTaken: verdicts.kept,
    });
  if ("agree" in shape) return agree(shape, verdicts);
  if ("only-grows" in shape) return onlyGrows(shape, verdicts);
  if ("survives-restart" in shape) return survivesRestart(shape, verdicts);
  if ("after" in shape && shape.by === "all")
    return catchUp(shape, cluster, (due, node = due.node) => verdicts.broken("missing", due, { ...due, node }), verdicts.kept);
  if ("after" in shape) return eventually(shape, cluster, verdicts);
  if ("before" in shape) return before(shape, cluster, verdicts);
  return {
    ...new Reader(shape.never, undefined, [], (now) => verdicts.broken("stated", now, now)).hooks(),
    unexercised: () => [],
  };
}

const following = (reader: Reader): Monitor => ({ ...reader.hooks(), unexercised: () => reader.missing() });

/** In a state, null and undefined mean "not known yet", which contradicts nothing. */
const isUnset = ({ fact, data }: Sighting): boolean =>
  fact === undefined && Object.values(data).some((value) => value === null || value === undefined);

function atMostOne(shape: AtMostOne, { broken, kept }: Verdicts): Monitor {
  const first = new Map<string, Sighting>();
  return following(
    new Reader(shape["at-most-one"], undefined, perOf(shape), (now) => {
      const before = first.get(now.key);
      if (before === undefined) {
        first.set(now.key, now);
        kept();
      } else if (before.node !== now.node) broken("two-nodes", before, now);
      else if (shape.once === true) broken("repeated", before, now);
    }),
  );
}

function agree(shape: Agree, { broken, kept }: Verdicts): Monitor {
  const { fact, field } = splitValue(shape.agree);
  const first = new Map<string, Sighting>();
  /** Of a state, by node and key: the values since the node's last message. Nobody can know of them, so a crash may undo them. */
  const untold = new Map<NodeId, Map<string, Sighting>>();
  const reader = new Reader(fact, field, perOf(shape), (now) => {
    if (isUnset(now)) return;
    let before = first.get(now.key);
    for (const own of untold.values()) before ??= own.get(now.key);
    if (before !== undefined && before.value !== now.value) return broken("different", before, now);
    if (before !== undefined) kept();
    if (first.has(now.key)) return;
    const values = fact === undefined ? (untold.get(now.node) ?? untold.set(now.node, new Map()).get(now.node)!) : first;
    if (!values.has(now.key)) values.set(now.key, now);
  });
  const tell = (_: unknown, { from }: { readonly from: NodeId }): void => {
    for (const [key, sighting] of untold.get(from) ?? []) if (!first.has(key)) first.set(key, sighting);
    untold.delete(from);
  };
  return {
    ...following(reader),
    ...(fact === undefined && { onSend: tell, onReply: tell, onCrash: (node: NodeId) => void untold.delete(node) }),
    onRestart: (node) => reader.forget(node),
  };
}

/** Below 0 if the first is less. Lists compare like words in a dictionary, so that [round, node] is a ballot. */
function compare(one: unknown, other: unknown, isInList = false): number {
  if (Array.isArray(one) && Array.isArray(other)) {
    for (let i = 0; i < Math.min(one.length, other.length); i++) {
      const order = compare(one[i], other[i], true);
      if (order !== 0) return order;
    }
    return one.length - other.length;
  }
  const [a, b] = [numberOf(one), numberOf(other)];
  if (a !== undefined && b !== undefined) return a < b ? -1 : a > b ? 1 : 0;
  if (isInList && typeof one === "string" && typeof other === "string") return one < other ? -1 : one > other ? 1 : 0;
  throw new Error(`only-grows needs numbers or lists of numbers, found ${JSON.stringify(a === undefined ? one : other)}`);
}

/** The facts of apps come from lines of text, where long and fractional numbers stay texts. */
function numberOf(value: unknown): number | bigint | undefined {
  if (typeof value === "number" || typeof value === "bigint") return value;
  if (typeof value !== "string") return undefined;
  if (/^-?\d+$/.test(value)) return BigInt(value);
  return /^-?\d+\.\d+$/.test(value) ? Number(value) : undefined;
}

function onlyGrows(shape: OnlyGrows, { broken, kept }: Verdicts): Monitor {
  const { fact, field } = splitValue(shape["only-grows"]);
  const { within = "node", strictly = false } = shape;
  /** By node, or "" for the cluster, and then by key. */
  const highest = new Map<NodeId, Map<string, Sighting>>();
  /** Of a state: what each change since the node's last message replaced. Nobody can know of these changes, so a crash may undo them. */
  const untold = new Map<NodeId, Map<string, Sighting | undefined>>();
  const mapOf = <T>(maps: Map<NodeId, Map<string, T>>, node: NodeId) => maps.get(node) ?? maps.set(node, new Map()).get(node)!;
  const reader = new Reader(fact, field, perOf(shape), (now) => {
    if (isUnset(now) || now.data[field] === null) return;
    const own = mapOf(highest, within === "cluster" ? "" : now.node);
    const before = own.get(now.key);
    if (fact === undefined && !mapOf(untold, now.node).has(now.key)) mapOf(untold, now.node).set(now.key, before);
    own.set(now.key, now);
    if (before === undefined) return;
    const order = compare(before.data[field], now.data[field]);
    if (order > 0) broken("fell", before, now);
    else if (order < 0) kept();
    else if (strictly) broken("repeated", before, now);
  });
  const restart = (node: NodeId): void => {
    reader.forget(node);
    if (within === "incarnation") highest.delete(node);
    for (const [key, before] of untold.get(node) ?? []) {
      if (before === undefined) highest.get(node)?.delete(key);
      else highest.get(node)?.set(key, before);
    }
    untold.delete(node);
  };
  const tell = (_: unknown, { from }: { readonly from: NodeId }): void => untold.get(from)?.clear();
  const excuse = (node: NodeId): void => {
    highest.delete(node);
    untold.delete(node);
    reader.forget(node);
  };
  return {
    ...following(reader),
    ...(fact === undefined && { onSend: tell, onReply: tell }),
    onRestart: restart,
    onClientRestart: restart,
    onWipe: excuse,
    onDataLoss: excuse,
  };
}

function survivesRestart(shape: SurvivesRestart, { broken, kept }: Verdicts): Monitor {
  const { "survives-restart": field, once = "sent" } = shape;
  /** By node: its value when it last sent a message, and every value since. A restart may bring back any of them. */
  const allowed = new Map<NodeId, { readonly told: Sighting; readonly since: Set<string> }>();
  const current = new Map<NodeId, Sighting>();
  const atBoot = new Map<NodeId, string>();
  let isCompared = false;
  const reader = new Reader(undefined, field, perOf(shape), (now) => {
    const own = allowed.get(now.node);
    if (!atBoot.has(now.node)) atBoot.set(now.node, now.value);
    if (own?.told.key === now.key && !current.has(now.node)) {
      isCompared = true;
      if (own.told.value !== now.value && !own.since.has(now.value)) broken("forgotten", own.told, now);
      else if (now.value !== atBoot.get(now.node)) kept();
    }
    if (own?.told.key === now.key && own.told.value !== now.value) own.since.add(now.value);
    current.set(now.node, now);
  });
  const tell = (_: unknown, { from }: { readonly from: NodeId }): void => {
    const told = current.get(from);
    if (told !== undefined && allowed.get(from)?.told !== told) allowed.set(from, { told, since: new Set() });
  };
  const waitsFor = `a restart of a node that has sent ${once === "sent" ? "something" : once}`;
  return {
    ...reader.hooks(),
    ...(once === "sent" ? { onSend: tell, onReply: tell } : { messages: { [once]: tell } }),
    onRestart(node) {
      reader.forget(node);
      current.delete(node);
    },
    onWipe: (node) => void allowed.delete(node),
    onDataLoss: (node) => void allowed.delete(node),
    unexercised: () => (isCompared ? [] : reader.missing().length > 0 ? reader.missing() : [waitsFor]),
  };
}

function eventually(shape: Eventually, { nodes, spares }: ClusterView, { broken, kept }: Verdicts): Monitor {
  const open = new Map<string, Sighting>();
  /** Filled only with `once`. What cannot be stated again also counts for a later `after`. */
  const done = new Map<string, Sighting>();
  let away: ReadonlySet<NodeId> = new Set();
  let nonMembers: readonly NodeId[] = [];
  let isHealed = false;
  const begins = new Reader(shape.after, undefined, perOf(shape), (now) => {
    // What begins after the heal may begin in the last moment of the run.
    if (!isHealed && !done.has(now.key) && !open.has(now.key)) open.set(now.key, now);
  });
  const ends = new Reader(shape.eventually, undefined, perOf(shape), (now) => {
    const before = done.get(now.key);
    if (before !== undefined) broken("repeated", before, now);
    if (shape.once === true) done.set(now.key, now);
    if (open.delete(now.key)) kept();
  });
  // A node that stays away for good, or is not a member any more, cannot do what only it can do.
  const isExcused = (node: NodeId): boolean => away.has(node) || nonMembers.includes(node);
  const isOwn = perOf(shape).includes("node");
  const overdue = (): Sighting | undefined =>
    [...open.values()].find(({ node, data }) => !isOwn || !isExcused(String(data["node"] ?? node)));
  return {
    facts: { ...begins.hooks().facts, ...ends.hooks().facts },
    onMembers(members) {
      nonMembers = [...nodes, ...spares].filter((node) => !members.includes(node));
    },
    onHeal(_atMs, left) {
      away = left;
      isHealed = true;
    },
    awaits: () => overdue() !== undefined,
    end() {
      const first = overdue();
      if (first !== undefined) broken("missing", first, first);
    },
    unexercised: () => begins.missing(),
  };
}

function before(shape: Before, { nodes, role }: ClusterView, { broken, kept }: Verdicts): Monitor {
  /** By key, and then by node: when it first stated the fact that must come first. */
  const stated = new Map<string, Map<NodeId, Sighting>>();
  const reached = new Set<string>();
  const firsts = new Reader(shape.always, undefined, perOf(shape), (now) => {
    if (reached.has(now.key)) return;
    const own = stated.get(now.key) ?? stated.set(now.key, new Map()).get(now.key)!;
    if (!own.has(now.node)) own.set(now.node, now);
    if (shape.by === undefined || isMajority(own, now.node)) reached.add(now.key);
  });
  /** Only the protocol knows from which point a change applies, so a majority of any earlier members counts too. */
  const rosters = [{ members: nodes, undecided: [] as readonly NodeId[] }];
  const isMajority = (some: ReadonlyMap<NodeId, Sighting>, last: NodeId): boolean =>
    rosters.some(({ members, undecided }) => {
      const peers = [...members, ...undecided.filter((node) => some.has(node))].filter((node) => role(node) === role(last));
      return peers.includes(last) && 2 * peers.filter((node) => some.has(node)).length > peers.length;
    });
  const seconds = new Reader(shape.before, undefined, perOf(shape), (now) => {
    // A removal can turn the servers that have already recorded the fact into a majority.
    const own = reached.has(now.key) ? undefined : stated.get(now.key);
    if (own !== undefined && [...own.keys()].some((node) => isMajority(own, node))) reached.add(now.key);
    if (reached.has(now.key)) kept();
    else broken("too-early", [...(stated.get(now.key)?.values() ?? [])].at(-1) ?? now, now);
  });
  const early = firsts.hooks().facts!;
  return {
    facts: { ...early, ...seconds.hooks().facts },
    onMembers: (members, undecided) => void rosters.push({ members, undecided }),
    // A crash may fall between a write and its fact, and the node then rightly builds on that write.
    onFactAhead: (name, data, source) => void (name === shape.always && early[name]!(data as never, source)),
    unexercised: () => seconds.missing(),
  };
}
