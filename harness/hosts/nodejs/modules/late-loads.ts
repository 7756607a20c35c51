/** Records what a program loads beyond its bundle, so that a later command can detect whether those files have changed. */

import { createHash } from "node:crypto";
import type { LoadKind } from "./resolve.ts";
import type { Sources } from "./sources.ts";

/** A method of `Sources` with its arguments. */
export type Lookup =
  | readonly [method: "find", name: string, from: string, way: LoadKind]
  | readonly [method: "read" | "packageOf" | "listData" | "readData" | "readFile", path: string]
  | readonly [method: "pathOf", file: string];

/** A lookup and a hash of its result. Plain data. */
export type LateLoad = readonly [lookup: Lookup, hash: string];

export function lateLoadOf(lookup: Lookup, result: unknown): LateLoad {
  return [
    lookup,
    createHash("sha256")
      .update(Buffer.isBuffer(result) ? result : JSON.stringify([result]))
      .digest("hex"),
  ];
}

/** Whether the lookups, made again in their order, have the same results. */
export function areUnchanged(loads: readonly LateLoad[], sources: Sources): boolean {
  try {
    return loads.every(([lookup, hash]) => lateLoadOf(lookup, resultOf(lookup, sources))[1] === hash);
  } catch {
    // A file is gone or unreadable.
    return false;
  }
}

function resultOf(lookup: Lookup, sources: Sources): unknown {
  if (lookup[0] === "find") return sources.find(lookup[1], lookup[2], lookup[3]);
  return sources[lookup[0]](lookup[1]);
}
