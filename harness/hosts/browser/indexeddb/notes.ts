/** The words for a transaction in a story. */

import { type Content, cloneContent } from "../../../sim/model/contents.ts";
import type { StorageAccess, StorageNote } from "../tab.ts";
import type { Key, Range } from "./keys.ts";

/** A request as it is recorded in every run. A generated key is added once it is known. */
export interface Access {
  readonly action: StorageAccess["action"];
  readonly store: string;
  readonly index?: string;
  range: Range;
  /** What a put writes. */
  readonly value?: unknown;
}

const maxKeyLength = 60;
const maxAccesses = 6;

function showKey(key: Key): string {
  if (typeof key !== "object") return typeof key === "string" ? JSON.stringify(key) : String(key);
  if (Array.isArray(key)) return `[${key.map(showKey).join(", ")}]`;
  return key instanceof Uint8Array ? `0x${Buffer.from(key).toString("hex")}` : (key as Date).toISOString();
}

function showRange({ lower, upper, lowerOpen, upperOpen }: Range): string | undefined {
  if (lower !== undefined && lower === upper) return showKey(lower);
  const from = lower === undefined ? [] : [`${lowerOpen ? "above" : "from"} ${showKey(lower)}`];
  const to = upper === undefined ? [] : [`${upperOpen ? "below" : "up to"} ${showKey(upper)}`];
  return [...from, ...to].join(" ") || undefined;
}

export function showAccess({ action, store, index, range, value }: Access): StorageAccess {
  const key = showRange(range);
  return { action, store, key: key !== undefined && index !== undefined ? `${index} ${key}` : key, value };
}

/** What a transaction has put or deleted. A deleted range is a place of its own, which no put has. */
export function contentsOf(note: StorageNote): Content[] {
  if (note.mode === "delete") return [{ text: "", place: [note.database] }];
  return note.accesses().flatMap(({ action, store, key, value }) => {
    const place = [note.database, store, ...(key === undefined ? [] : [key])];
    return action === "read" ? [] : { ...(action === "put" ? cloneContent(value) : { text: "" }), place };
  });
}

/** For example: `commits a transaction in notes: put "cursor" in meta, delete 4 in outbox`. It names neither tab nor line. */
export function describeNote(note: StorageNote): string {
  const { database, mode, abortReason } = note;
  if (mode === "delete") return `deletes the database ${database}`;
  const all = note.accesses();
  const writes = all.filter(({ action }) => action !== "read");
  const texts = [...new Set((writes.length > 0 ? writes : all).map(describeAccess))];
  const more = texts.length > maxAccesses ? `, and ${texts.length - maxAccesses} more` : "";
  const stores = note.stores.length === 0 ? "" : ` on ${note.stores.join(", ")}`;
  const requests = texts.length === 0 ? stores : `: ${texts.slice(0, maxAccesses).join(", ")}${more}`;
  const what = mode === "versionchange" ? `an upgrade of ${database}` : `a transaction in ${database}`;
  if (abortReason !== undefined) return `${what} is aborted, because ${abortReason}${requests}`;
  return `${mode === "readonly" ? "finishes" : "commits"} ${what}${requests}`;
}

/** For example: `put "cursor" in meta`. */
export function describeFirstWrite(note: StorageNote): string {
  return describeAccess(note.accesses().find(({ action }) => action !== "read")!);
}

function describeAccess({ action, store, key }: StorageAccess): string {
  if (key === undefined) return action === "put" ? `put in ${store}` : `${action} ${store}`;
  return `${action} ${key.length > maxKeyLength ? `${key.slice(0, maxKeyLength)}…` : key} in ${store}`;
}
