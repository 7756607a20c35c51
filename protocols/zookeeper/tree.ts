/**
 * The replicated state, as pure functions: a tree of znodes, and the open sessions.
 *
 * Requests become transactions before they are proposed: the leader decides whether a request succeeds, which version it makes and which
 * number a sequential znode gets. So a transaction states a new value, and applying it needs no decision.
 */

import { type NodeId, never } from "../../harness/protocol.ts";
import type { Zxid } from "./zxid.ts";

export type Path = string;

/** The zxid of the transaction that opened the session. */
export type SessionId = Zxid;

export interface Znode {
  readonly data: number | null;
  /** Counts the changes of the data. */
  readonly version: number;
  /** The transactions that created the znode, changed its data last, and changed its set of children last. */
  readonly czxid: Zxid;
  readonly mzxid: Zxid;
  readonly pzxid: Zxid;
  /** How many children it has ever had: the next number of a sequential one. */
  readonly sequence: number;
  /** The session with which an ephemeral znode ends. */
  readonly owner: SessionId | null;
}

/** Plain data. */
export interface Tree {
  readonly znodes: Readonly<Record<Path, Znode>>;
  readonly sessions: Readonly<Record<SessionId, NodeId>>;
}

/** What a client asks to change. `sync` changes nothing: a client that gets its answer has seen everything that was committed before. */
export type Change =
  | { readonly f: "sync" }
  | {
      readonly f: "create";
      readonly path: Path;
      readonly data: number | null;
      readonly ephemeral?: true;
      /** The leader appends a number that grows. */
      readonly sequential?: true;
    }
  /** `version`: fail if the znode has another one. */
  | { readonly f: "setData"; readonly path: Path; readonly data: number; readonly version?: number }
  | { readonly f: "delete"; readonly path: Path }
  | { readonly f: "createSession"; readonly client: NodeId }
  | { readonly f: "closeSession" };

export type ErrorCode = "NoNode" | "NodeExists" | "BadVersion" | "SessionExpired";

export type Txn =
  | { readonly f: "sync" }
  | { readonly f: "create"; readonly path: Path; readonly data: number | null; readonly owner: SessionId | null }
  | { readonly f: "setData"; readonly path: Path; readonly data: number; readonly version: number }
  | { readonly f: "delete"; readonly path: Path }
  | { readonly f: "createSession"; readonly client: NodeId }
  | { readonly f: "closeSession"; readonly session: SessionId }
  /** The request failed. It has a place in the order all the same, so that its answer is as recent as any other. */
  | { readonly f: "error"; readonly error: ErrorCode };

const root: Znode = { data: null, version: 0, czxid: 0, mzxid: 0, pzxid: 0, sequence: 0, owner: null };

export const emptyTree: Tree = { znodes: { "/": root }, sessions: {} };

export function parentOf(path: Path): Path {
  return path.slice(0, Math.max(1, path.lastIndexOf("/")));
}

export function childrenOf({ znodes }: Tree, path: Path): readonly Path[] {
  return Object.keys(znodes).filter((other) => other !== "/" && parentOf(other) === path);
}

/** Turns a request into the transaction that this state calls for. */
export function prepare(tree: Tree, session: SessionId, change: Change): Txn {
  if (change.f === "createSession") return change;
  if (tree.sessions[session] === undefined) return { f: "error", error: "SessionExpired" };
  switch (change.f) {
    case "sync":
      return change;
    case "closeSession":
      return { f: "closeSession", session };
    case "create": {
      const { data, ephemeral, sequential } = change;
      const parent = tree.znodes[parentOf(change.path)];
      if (parent === undefined) return { f: "error", error: "NoNode" };
      const path = sequential ? `${change.path}${String(parent.sequence).padStart(4, "0")}` : change.path;
      if (tree.znodes[path] !== undefined) return { f: "error", error: "NodeExists" };
      return { f: "create", path, data, owner: ephemeral ? session : null };
    }
    case "setData": {
      const { path, data } = change;
      const znode = tree.znodes[path];
      if (znode === undefined) return { f: "error", error: "NoNode" };
      if ((change.version ?? znode.version) !== znode.version) return { f: "error", error: "BadVersion" };
      return { f: "setData", path, data, version: znode.version + 1 };
    }
    case "delete":
      return tree.znodes[change.path] === undefined ? { f: "error", error: "NoNode" } : change;
    default:
      return never(change);
  }
}

export function apply(tree: Tree, zxid: Zxid, txn: Txn): Tree {
  switch (txn.f) {
    case "sync":
    case "error":
      return tree;
    case "createSession":
      return { ...tree, sessions: { ...tree.sessions, [zxid]: txn.client } };
    case "closeSession": {
      const { [txn.session]: _closed, ...sessions } = tree.sessions;
      let { znodes } = tree;
      for (const path of ephemeralsOf(tree, txn.session)) znodes = withoutZnode(znodes, zxid, path);
      return { znodes, sessions };
    }
    case "create": {
      const { path, data, owner } = txn;
      const parent = parentOf(path);
      const above = tree.znodes[parent]!;
      const znode: Znode = { data, version: 0, czxid: zxid, mzxid: zxid, pzxid: zxid, sequence: 0, owner };
      const changed = { ...above, pzxid: zxid, sequence: above.sequence + 1 };
      return { ...tree, znodes: { ...tree.znodes, [parent]: changed, [path]: znode } };
    }
    case "setData": {
      const { path, data, version } = txn;
      const znode = { ...tree.znodes[path]!, data, version, mzxid: zxid };
      return { ...tree, znodes: { ...tree.znodes, [path]: znode } };
    }
    case "delete":
      return { ...tree, znodes: withoutZnode(tree.znodes, zxid, txn.path) };
    default:
      return never(txn);
  }
}

function withoutZnode(znodes: Tree["znodes"], zxid: Zxid, path: Path): Tree["znodes"] {
  const { [path]: _deleted, ...rest } = znodes;
  const parent = parentOf(path);
  return { ...rest, [parent]: { ...rest[parent]!, pzxid: zxid } };
}

export function ephemeralsOf({ znodes }: Tree, session: SessionId): readonly Path[] {
  return Object.keys(znodes).filter((path) => znodes[path]!.owner === session);
}
