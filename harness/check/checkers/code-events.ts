/** What a world reports about the project's own code during a search: its places, and what happened at each. Plain data. */

export interface CodePlace {
  /** Unique in the project. */
  readonly id: string;
  /** The source file, relative to the project's folder. */
  readonly file: string;
  readonly line: number;
  /** An excerpt of the source. It has no values of a run. */
  readonly text: string;
  /**
   * - `write`: a call that visibly writes, by its SQL or the name of its method.
   * - `step`: another awaited call, or an assignment in a branch.
   * - `incidental`: like a step, but not worth reporting if it never runs, such as a call in a `catch` block.
   * - `route`: a call that registers a route.
   * - `file`, `unmeasured-file`: a whole file. The latter has the reason as its text.
   */
  readonly kind: "write" | "step" | "incidental" | "route" | "function" | "file" | "unmeasured-file";
  /** The ids of the enclosing functions, from the outermost. */
  readonly functions: readonly string[];
  /** Identifies the innermost enclosing block. */
  readonly block?: string;
}

/**
 * - `wrote`, `wrote-at-start-up`: it sent a write to a store, after or before the first request.
 * - `matched`: the write succeeded, and matched a row.
 * - `changed`, `unchanged`: whether the contents of the store differed afterwards. Neither is reported if that is not known.
 * - `overlapped`: its request or job was interleaved with a conflicting one.
 */
export type CodeFact = "loaded" | "ran" | "wrote" | "wrote-at-start-up" | "matched" | "changed" | "unchanged" | "overlapped";

export type CodeEvent = readonly [CodePlace, CodeFact];
