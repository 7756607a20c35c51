/** What a client needs from its driver and its servers. The checks, their messages and the manual's table all come from this. */

import { describeError, PermanentError } from "./errors.ts";

export interface Need {
  readonly kind: "version" | "right" | "setting";
  /** It completes "the client needs". */
  readonly what: string;
  /** Matches the names, codes and messages of an error of the start that shows its lack. Without it, the client checks the need itself. */
  readonly sign?: RegExp;
}

export interface Needs {
  /** The oldest version of each package. */
  readonly drivers: Readonly<Record<string, string>>;
  /** Whether an older driver may work with these options, if the string demands no TLS. It then gets a note, and is otherwise refused. */
  toleratesOlder?(options: Readonly<Record<string, string>>): boolean;
  /** The first row whose sign matches explains an error. */
  readonly server: Readonly<Record<string, Need>>;
}

export const lacking = ({ what }: Pick<Need, "what">, cause?: unknown): PermanentError =>
  new PermanentError(`the client needs ${what}`, { cause });

export function findNeed<Row extends Pick<Need, "sign">>(rows: readonly Row[], error: unknown): Row | undefined {
  const text = describeError(error);
  return rows.find(({ sign }) => sign?.test(text));
}

/** Compares the numbers of two versions, such as "6.2.0-beta.1" and "6.10". compare-versions throws for those of PostgreSQL, such as "17beta1". */
export function isOlder(version: string, oldest: string): boolean {
  const numbersOf = (text: string): number[] => (/\d+(?:\.\d+)*/.exec(text)?.[0] ?? "").split(".").map(Number);
  const own = numbersOf(version);
  const differences = numbersOf(oldest).map((number, i) => (own[i] ?? 0) - number);
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
