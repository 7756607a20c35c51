/** The result of a consistency check other than linearizability: a verdict, and the anomalies that support it. */

import { json } from "../text/data.ts";

/** One edge of a cycle: why one operation must come before the next. */
export interface Dependency {
  /** "ww", "wr" or "rw" between transactions, "process" or "realtime" for the order in which clients acted. */
  readonly kind: string;
  /** The key that the dependency concerns, as text. */
  readonly key?: string;
  /** The reason in words, such as "T2 read x = [1], which T1 appended". */
  readonly because: string;
}

/** One way in which a history breaks a guarantee, with its smallest example. */
export interface Anomaly {
  /** The anomaly's name in the literature: "G-single", "lost-update". */
  readonly name: string;
  /** What happened. The sentence calls the operations T1, T2 and so on. */
  readonly sentence: string;
  /** T1, T2 and so on, as indexes into the history. */
  readonly operations: readonly number[];
  /**
   * The values that the anomaly concerns, such as the value that was lost. Absent if these values are the whole results of its
   * operations.
   */
  readonly values?: readonly unknown[];
  /** How often the anomaly occurs. Cycles are not counted. */
  readonly count?: number;
  /** If the anomaly is a cycle: the edge from each operation to the next, and from the last operation to the first. */
  readonly cycle?: readonly Dependency[];
}

/** The verdict on a history, for one guarantee. */
export interface ConsistencyResult {
  /** The guarantee that was checked: "snapshot-isolation", "causal". */
  readonly consistency: string;
  readonly verdict: "valid" | "invalid" | "unknown";
  /** The reason for the verdict, as a sentence. */
  readonly reason: string;
  /** The anomalies that break the guarantee, the most severe first. */
  readonly anomalies: readonly Anomaly[];
  /** What was counted or measured. A name ends with its unit, if there is one: `stalenessMs`. */
  readonly figures?: Readonly<Record<string, number>>;
  /** What the verdict does not cover, in sentences. */
  readonly notes?: readonly string[];
}

/** Collects anomalies: the first example of each anomaly, and how often it occurs. */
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

/** Formats a value for a sentence. A long list is shortened to its end, which is the most informative part. */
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
