/** The result of a consistency check other than linearizability: a verdict, and the anomalies that support it. */

import { json } from "../text/data.ts";

/** One arrow of a cycle: why one operation must come before the next. */
export interface Dependency {
  /** "ww", "wr" or "rw" between transactions, "process" or "realtime" for the order in which clients acted. */
  readonly kind: string;
  /** The key that it is about, as text. */
  readonly key?: string;
  /** "T2 read x = [1], which T1 appended" */
  readonly because: string;
}

/** One way in which a history breaks a promise, with its smallest example. */
export interface Anomaly {
  /** The name that it has in the literature: "G-single", "lost-update". */
  readonly name: string;
  /** What happened. It calls the operations T1, T2 and so on. */
  readonly sentence: string;
  /** T1, T2 and so on, as indexes into the history. */
  readonly operations: readonly number[];
  /** The values that it is about, such as the one that was lost. Absent if those are the whole results of its operations. */
  readonly values?: readonly unknown[];
  /** How often it occurs. Cycles are not counted. */
  readonly count?: number;
  /** If it is a cycle: the arrow from each operation to the next, and from the last to the first. */
  readonly cycle?: readonly Dependency[];
}

/** The verdict on a history, for one promise. */
export interface ConsistencyResult {
  /** The promise that was checked: "snapshot-isolation", "causal". */
  readonly consistency: string;
  readonly verdict: "valid" | "invalid" | "unknown";
  /** Why, in a sentence. */
  readonly reason: string;
  /** Those that break the promise, the gravest first. */
  readonly anomalies: readonly Anomaly[];
  /** What was counted or measured. A name ends with its unit, if there is one: `stalenessMs`. */
  readonly figures?: Readonly<Record<string, number>>;
  /** What the verdict does not cover, in sentences. */
  readonly notes?: readonly string[];
}

/** Collects anomalies: the first example of each, and how many there are. */
export class Anomalies {
  readonly #found = new Map<string, Anomaly & { count: number }>();

  /** `sentence` is called for the first example only. */
  add(name: string, operations: readonly number[], sentence: () => string, values?: readonly unknown[]): void {
    const known = this.#found.get(name);
    if (known === undefined)
      this.#found.set(name, { name, sentence: sentence(), operations, ...(values && { values }), count: 1 });
    else known.count++;
  }

  has(name: string): boolean {
    return this.#found.has(name);
  }

  list(): readonly Anomaly[] {
    return [...this.#found.values()];
  }
}

/** A value in a sentence. Of a long list, the end says most. */
export function show(value: unknown): string {
  if (Array.isArray(value))
    return `[${[...(value.length > 8 ? [`... ${value.length - 4} values`] : []), ...value.slice(value.length > 8 ? -4 : 0).map(show)].join(", ")}]`;
  const text = json(value) ?? "nothing";
  return text.length <= 60 ? text : `${text.slice(0, 57)}...`;
}

/** A key in a sentence: x, but "key 3", since a bare number would look like a value. */
export function showKey(key: unknown): string {
  return typeof key === "string" && /^[A-Za-z][\w.:/-]{0,40}$/.test(key) ? key : `key ${show(key)}`;
}
