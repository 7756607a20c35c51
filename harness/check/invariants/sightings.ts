/** Extracts the values that an invariant refers to from facts and from the state of nodes, and formats them. */

import type { FactSource, Monitor, NodeId } from "../../protocol.ts";

type Fields = Readonly<Record<string, unknown>>;

/** A fact that a node recorded, or a value that the node had after a handler. */
export interface Sighting<Data = Fields> extends FactSource {
  /** Undefined for the state of a node. */
  readonly fact: string | undefined;
  /** The fact's data, or for a state, the fields that the invariant names. */
  readonly data: Data;
  /** The value that the invariant is about, and the values under `per`, as texts that are equal when the values are. */
  readonly value: string;
  readonly key: string;
}

/** Keys are sorted, as their order means nothing. Lists, maps and sets are compared by their contents. */
export function textOf(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join(", ")}]`;
  if (value instanceof Uint8Array) return `bytes:${Array.from(value, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
  if (value instanceof Set) return `[${[...value].map(textOf).sort().join(", ")}]`;
  const fields = entriesOf(value).flatMap(([key, inner]) => (inner === undefined ? [] : [`${key}: ${textOf(inner)}`]));
  return `{ ${fields.sort().join(", ")} }`;
}

/** The entries of a map or the fields of an object, with each key as a text. */
export function entriesOf(value: object): [string, unknown][] {
  if (!(value instanceof Map)) return Object.entries(value);
  return [...value].map(([key, inner]) => [typeof key === "string" ? key : textOf(key), inner]);
}

/** The maximum number of characters of a value that a message shows. */
export const longest = 160;

/** `n1 recorded "leader" { term: 2 } at 310 ms`, or `n1 had { term: 2 } at 310 ms`. */
export function describeSighting({ node, fact, data, atMs }: Pick<Sighting, "node" | "fact" | "data" | "atMs">): string {
  const text = Object.keys(data).length === 0 ? "" : ` ${textOf(data)}`;
  const shown = text.length > longest ? `${text.slice(0, longest)}...` : text;
  return `${node} ${fact === undefined ? "had" : `recorded "${fact}"`}${shown} at ${Math.round(atMs)} ms`;
}

/** Passes on each sighting of a fact, or each change of a field of the state, that has all the fields that an invariant names. */
export class Reader {
  private readonly fact: string | undefined;
  private readonly field: string | undefined;
  private readonly names: readonly string[];
  private readonly see: (sighting: Sighting) => void;
  private readonly last = new Map<NodeId, Sighting>();
  /** A field that was absent, and the fields that were there instead. */
  private lacked: { readonly name: string; readonly among: readonly string[] } | undefined;
  private hasSeen = false;

  constructor(fact: string | undefined, field: string | undefined, per: readonly string[], see: (sighting: Sighting) => void) {
    this.fact = fact;
    this.field = field;
    this.names = field === undefined ? per : [field, ...per];
    this.see = see;
  }

  hooks(): Pick<Monitor, "facts" | "onState"> {
    if (this.fact === undefined) return { onState: (state, source) => this.readState(state, source) };
    return { facts: { [this.fact]: (data: Fields, source: FactSource) => void this.read(data, source) } };
  }

  /** After a restart the node's state is passed on even if it is the same. */
  forget(node: NodeId): void {
    this.last.delete(node);
  }

  /** What the reader needed but never saw. */
  missing(): readonly string[] {
    const { fact, field, lacked } = this;
    if (this.hasSeen) return [];
    if (lacked === undefined) return [fact ?? field!];
    return [`the field ${lacked.name} of ${fact ?? "inspect()"}, which has ${lacked.among.join(", ") || "no fields"}`];
  }

  private readState(state: unknown, source: FactSource): void {
    if (typeof state !== "object" || state === null) return;
    const fields = state as Fields;
    const last = this.last.get(source.node)?.data;
    // Most handlers change nothing. An object may have changed inside.
    const isSame = (name: string): boolean =>
      last![name] === fields[name] && (typeof last![name] !== "object" || last![name] === null);
    if (last !== undefined && this.names.every(isSame)) return;
    const copy = (value: unknown): unknown => (typeof value === "object" && value !== null ? structuredClone(value) : value);
    // A field that is undefined is not set yet.
    const data = Object.fromEntries(this.names.filter((name) => name in fields).map((name) => [name, copy(fields[name])]));
    const sighting = this.read(data, source, fields);
    if (sighting !== undefined) this.last.set(source.node, sighting);
  }

  private read(data: Fields, { node, atMs }: FactSource, all = data): Sighting | undefined {
    const { fact, field } = this;
    let [value, key] = ["", ""];
    for (let i = 0; i < this.names.length; i++) {
      const name = this.names[i]!;
      const has = Object.hasOwn(data, name) && (fact === undefined || data[name] !== undefined);
      if (!has && name !== "node") {
        // A process shows no fields while it starts.
        if (!this.lacked?.among.length) this.lacked = { name, among: Object.keys(all) };
        return undefined;
      }
      const text = textOf(has ? data[name] : node);
      if (i === 0 && field !== undefined) value = text;
      else key = key === "" ? text : `${key}\n${text}`;
    }
    this.hasSeen = true;
    const sighting = { node, atMs, fact, data, value, key };
    this.see(sighting);
    return sighting;
  }
}
