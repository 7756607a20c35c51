/** Changes one field of plain data: one bit of a number or a byte array, a boolean, or one letter of a text. */

import { freezeAndHash } from "../contract/plain.ts";
import { below, finish, mix } from "../core/chance.ts";

type Path = readonly (string | number)[];
type Leaf = number | bigint | boolean | string | Uint8Array;

/** A changed copy, frozen, and its hash. */
export interface Forgery {
  readonly message: unknown;
  readonly hash: number;
}

/**
 * Returns a copy of a message with one field changed: the field of this name at any depth, or a random field other than `type`,
 * by which handlers distinguish messages. The same random number changes equal messages in the same way. Undefined when there is
 * nothing to change.
 */
export function falsifyMessage(message: unknown, random: number, bits: number, field?: string): Forgery | undefined {
  const all = leaves(message, []);
  const fit = all.filter(({ path }) => (field === undefined ? path.length !== 1 || path[0] !== "type" : path.includes(field)));
  if (fit.length === 0) return undefined;
  const { path, leaf } = fit[below(random, fit.length)]!;
  const copy = put(message, path, changeLeaf(leaf, finish(mix(random, 1)), bits));
  return { message: copy, hash: freezeAndHash(copy) };
}

/** The order does not depend on how the message was built. */
function leaves(value: unknown, path: Path): readonly { readonly path: Path; readonly leaf: Leaf }[] {
  if (typeof value !== "object") return value === undefined ? [] : [{ path, leaf: value as Leaf }];
  if (value === null) return [];
  if (value instanceof Uint8Array) return value.length === 0 ? [] : [{ path, leaf: value }];
  if (Array.isArray(value)) return value.flatMap((item, i) => leaves(item, [...path, i]));
  const fields = value as Readonly<Record<string, unknown>>;
  return Object.keys(fields)
    .sort()
    .flatMap((key) => leaves(fields[key], [...path, key]));
}

function changeLeaf(leaf: Leaf, random: number, bits: number): Leaf {
  switch (typeof leaf) {
    case "object": {
      const copy = Uint8Array.prototype.slice.call(leaf);
      copy[below(random, copy.length)]! ^= 1 << (random & 7);
      return copy;
    }
    case "boolean":
      return !leaf;
    case "bigint":
      return leaf ^ 1n;
    case "number":
      return (leaf | 0) === leaf ? leaf ^ (1 << below(random, bits)) : leaf + 1;
    case "string": {
      const at = below(random, leaf.length);
      return leaf === "" ? "?" : leaf.slice(0, at) + String.fromCharCode(leaf.charCodeAt(at) ^ 1) + leaf.slice(at + 1);
    }
  }
}

function put(value: unknown, [key, ...rest]: Path, leaf: Leaf): unknown {
  if (key === undefined) return leaf;
  if (Array.isArray(value)) return value.map((item, i) => (i === key ? put(item, rest, leaf) : item));
  const fields = value as Readonly<Record<string, unknown>>;
  return { ...fields, [key]: put(fields[key], rest, leaf) };
}
