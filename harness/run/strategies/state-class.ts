/**
 * Sorts the states of a node into classes, so that coverage does not count every new number as a new state.
 * Booleans and short words keep their value. A number is reduced to zero, one or more, and a node name to self or
 * other. Other text counts only as present. A collection is reduced to its size (zero, one or more) and the classes of
 * its members.
 */

import type { NodeId } from "../../protocol.ts";
import { finish, hashText, mix } from "../../sim/index.ts";

/** The deepest level at which objects are inspected. Below it, only primitive values are distinguished. */
const deepest = 1;
/** How many members of a collection are inspected. For a list these are the last ones, because it grows at the end. */
const mostMembers = 8;
/** The maximum length of an enum-like word. Longer strings count as data. */
const longestWord = 24;

/** Hash tags that distinguish the kinds of values from each other and from any word. */
const kind = {
  none: 1,
  false: 2,
  true: 3,
  number: 4,
  self: 5,
  other: 6,
  text: 7,
  word: 8,
  members: 9,
  fields: 10,
  deep: 11,
  code: 12,
  failed: 13,
} as const;

/** Gives access to a node's state: see `Handled`. */
interface StateSource {
  inspected<T>(read: (state: unknown) => T): T;
}

/** Makes the classes of one run's states. `nodes` are all names, those of clients too. */
export class StateClasses {
  private readonly nodes: ReadonlySet<NodeId>;
  private readonly texts = new Map<string, number>();
  private readonly names = new Map<string, number>();
  private self: NodeId = "";

  constructor(nodes: Iterable<NodeId>) {
    this.nodes = new Set(nodes);
  }

  /** Hashes the class of a node's state. Never throws: all states that cannot be inspected share one class. */
  of(node: StateSource, self: NodeId): number {
    this.self = self;
    try {
      return finish(node.inspected((state) => this.value(state, 0)));
    } catch {
      return kind.failed;
    }
  }

  private value(value: unknown, depth: number): number {
    switch (typeof value) {
      case "undefined":
        return kind.none;
      case "boolean":
        return value ? kind.true : kind.false;
      case "number":
        return mix(kind.number, magnitude(value));
      case "bigint":
        return mix(kind.number, magnitude(Number(value)));
      case "string":
        return this.text(value);
      case "object":
        return value === null ? kind.none : this.object(value, depth);
      default:
        return kind.code;
    }
  }

  private text(text: string): number {
    const known = this.texts.get(text);
    if (known !== undefined) return known === kind.other && text === this.self ? kind.self : known;
    const made = this.nodes.has(text) ? kind.other : isWord(text) ? mix(kind.word, hashText(text)) : kind.text;
    this.texts.set(text, made);
    return this.text(text);
  }

  private object(value: object, depth: number): number {
    if (depth > deepest) return kind.deep;
    if (Array.isArray(value)) return this.members(value.length, last(value), depth);
    if (value instanceof Map) return this.members(value.size, value.values(), depth);
    if (value instanceof Set) return this.members(value.size, value, depth);
    if (ArrayBuffer.isView(value)) return mix(kind.members, Math.min(value.byteLength, 2));
    return this.fields(value as Readonly<Record<string, unknown>>, depth);
  }

  /** Hashes a collection, ignoring the order of its members and how often each class occurs. */
  private members(count: number, values: Iterable<unknown>, depth: number): number {
    const hash = mix(kind.members, Math.min(count, 2));
    if (count === 0) return hash;
    const classes = new Set<number>();
    let left = mostMembers;
    for (const value of values) {
      classes.add(finish(this.value(value, depth + 1)));
      if (--left === 0) break;
    }
    return mix(hash, sum(classes));
  }

  /** Hashes a record, ignoring field order. A record whose keys are all data (node names, ids) is treated as a map. */
  private fields(record: Readonly<Record<string, unknown>>, depth: number): number {
    const keys = Object.keys(record);
    if (keys.length > 0 && keys.every((key) => this.nodes.has(key) || !isWord(key))) {
      return this.members(keys.length, Object.values(record), depth);
    }
    let total = 0;
    for (const key of keys) {
      const field = record[key];
      if (field === undefined || typeof field === "function") continue;
      total = (total + finish(mix(this.name(key), this.value(field, depth + 1)))) | 0;
    }
    return mix(kind.fields, total);
  }

  private name(key: string): number {
    let hash = this.names.get(key);
    if (hash === undefined) {
      hash = hashText(key);
      this.names.set(key, hash);
    }
    return hash;
  }
}

/** Text with a digit counts as data, such as an id, a key or a time. */
function isWord(text: string): boolean {
  return text.length <= longestWord && !/\d/.test(text);
}

/**
 * Reduces a number to zero, one or several, as protocols distinguish them. In measurements, finer steps made nearly
 * every run new.
 */
function magnitude(value: number): number {
  if (Number.isNaN(value)) return 3;
  return value < 0 ? -1 : value === 0 ? 0 : value < 2 ? 1 : 2;
}

/** An order-independent hash. */
function sum(classes: ReadonlySet<number>): number {
  let total = 0;
  for (const one of classes) total = (total + one) | 0;
  return total;
}

function last(list: readonly unknown[]): readonly unknown[] {
  return list.length <= mostMembers ? list : list.slice(-mostMembers);
}
