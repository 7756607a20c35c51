/**
 * Decides which carriers have a value.
 *
 * A *rare* value, such as "shyFly", is sought as a whole token in all text. A *common* one, such as 2, is also a version, an index and a term,
 * so it counts only in a field that holds submitted values: throughout the run, everything in that field is a value of some operation, and
 * no node has it there before a request or a message has brought it that value. In `{v: 0, op: [{at: 1, insert: 2}]}`, that leaves `insert`.
 */

import type { TracedRun } from "../../../run/run.ts";
import { asJson, Bytes, type Carrier, parsed } from "./carriers.ts";
import { control, readingsAsBytes } from "./encoded.ts";

export type Value = string | number;

export interface Matches {
  readonly having: ReadonlySet<Carrier>;
  /** For a common value: the fields in which it was found. */
  readonly fields?: readonly string[];
}

const shortestRare = 6;
const deepest = 40;

/** The values that an operation submits. Its other fields say what it does, and where. */
export function submittedBy(input: object): Value[] {
  return Object.entries(input).flatMap(([name, value]: [string, unknown]) =>
    !["f", "key", "replica"].includes(name) && (typeof value === "string" || typeof value === "number") ? [value] : [],
  );
}

type Visit = (leaf: Value | Bytes, field: string) => void;

/** Visits numbers, texts and bytes, each with the name of its field. The keys of an object are in the field "name{}". */
function visitLeaves(data: unknown, visit: Visit, field = "", depth = 0): void {
  const inner = typeof data === "string" ? parsed(data) : data;
  if (typeof inner === "number" || typeof inner === "string" || inner instanceof Bytes) visit(inner, field);
  else if (typeof inner !== "object" || inner === null || depth === deepest) return;
  else if (Array.isArray(inner)) for (const item of inner) visitLeaves(item, visit, field, depth + 1);
  else
    for (const [key, item] of Object.entries(inner)) {
      visit(key, `${field}{}`);
      // `$Set` and `$message` only wrap a value.
      visitLeaves(item, visit, /^(?:\$|\d+$)/.test(key) ? `${field}${key[0] === "$" ? "" : "[]"}` : key, depth + 1);
    }
}

/** It ends with a letter or a digit, but is no part of the next token: `\n`, `\u0001`, `%22`. */
const escapeSequence = String.raw`\\[bfnrt]|\\u[\da-fA-F]{4}|%[\da-fA-F]{2}`;

/** A sign, a decimal point or a letter makes a number another token. */
export function tokenPattern(value: Value): RegExp {
  const source = String(value).replace(/\W/g, (sign) => (sign < "\x80" ? `\\${sign}` : sign));
  const [before, after] = typeof value === "number" ? ["[\\w.-]", "\\w|\\.\\d"] : ["[A-Za-z\\d]", "[A-Za-z\\d]"];
  return new RegExp(`(?:(?<!${before})|(?<=${escapeSequence}))${source}(?!${after})`);
}

/** Bytes have no boundaries between tokens, as a length or an id may look like a letter. So no other value may contain this one. */
function matchRare(carriers: readonly Carrier[], value: Value, submitted: ReadonlySet<string>): Matches {
  const [pattern, text] = [tokenPattern(value), String(value)];
  const isUnique = typeof value === "string" && ![...submitted].some((other) => other !== text && other.includes(text));
  const has = (carrier: Carrier): boolean => {
    const parts = [carrier.data, carrier.raw, carrier.kind === "state" ? "" : carrier.name];
    let isFound = false;
    visitLeaves(parts, (leaf) => {
      const own = leaf instanceof Bytes ? leaf.text : String(leaf);
      isFound ||= pattern.test(own) || (isUnique && (leaf instanceof Bytes || control.test(own)) && own.includes(text));
    });
    return isFound || (isUnique && [...readingsAsBytes(asJson(parts))].some((bytes) => bytes.includes(text)));
  };
  // The deletion of a key has the key in its name, but carries nothing.
  return { having: new Set(carriers.filter((one) => !(one.place !== undefined && one.data === "") && has(one))) };
}

/** By node and value: the record from which the node may know it. */
class Knowledge {
  private readonly since = new Map<string, number>();

  add(node: string, value: string, n: number): void {
    this.since.set(`${node} ${value}`, Math.min(n, this.since.get(`${node} ${value}`) ?? n));
  }

  has(node: string, value: string, n: number): boolean {
    return (this.since.get(`${node} ${value}`) ?? Number.POSITIVE_INFINITY) <= n;
  }
}

function knowledgeFromRequests({ trace, history }: TracedRun): Knowledge {
  const known = new Knowledge();
  const clients = new Set(history.map(({ client }) => client));
  const open = new Map<string, Value[]>();
  for (const record of trace) {
    if (record.kind === "invoke") open.set(record.node, submittedBy(Object(record.input)));
    if (record.kind !== "send" || !clients.has(record.node)) continue;
    for (const value of open.get(record.node) ?? []) known.add(record.to, String(value), record.n);
  }
  return known;
}

function matchCommon(run: TracedRun, carriers: readonly Carrier[], value: Value): Matches {
  const known = knowledgeFromRequests(run);
  const ruledOut = new Set([""]);
  const found = new Map<Carrier, string[]>();
  for (const carrier of carriers) {
    const { node, record, arrivals, data } = carrier;
    visitLeaves(data, (leaf, field) => {
      if (ruledOut.has(field)) return;
      const text = leaf instanceof Bytes ? "" : String(leaf);
      if (!known.has(node, text, record.n)) return void ruledOut.add(field);
      if (arrivals[0] !== undefined) known.add(arrivals[0].node, text, arrivals[0].n);
      if (text === String(value)) found.set(carrier, [...(found.get(carrier) ?? []), field]);
    });
  }
  const isKept = (field: string): boolean => !ruledOut.has(field);
  return {
    having: new Set([...found].flatMap(([carrier, fields]) => (fields.some(isKept) ? carrier : []))),
    fields: [...new Set([...found.values()].flat())].filter(isKept).map((field) => field.replace(/\{\}|\[\]/g, "")),
  };
}

export function findMatches(run: TracedRun, carriers: readonly Carrier[], value: Value): Matches {
  if (String(value).length < shortestRare) return matchCommon(run, carriers, value);
  return matchRare(carriers, value, new Set(run.history.flatMap(({ input }) => submittedBy(input)).map(String)));
}
