/** The isolation levels, their partial order, and the anomalies that each forbids: Adya's, with Daudjee and Salem's strong forms. */

/** Each level with the levels directly below it. A level forbids everything that those levels forbid. */
const below = {
  "read-uncommitted": [],
  "read-committed": ["read-uncommitted"],
  "repeatable-read": ["read-committed"],
  "snapshot-isolation": ["read-committed"],
  serializable: ["repeatable-read", "snapshot-isolation"],
  "strong-session-snapshot-isolation": ["snapshot-isolation"],
  "strong-session-serializable": ["serializable", "strong-session-snapshot-isolation"],
  "strong-snapshot-isolation": ["strong-session-snapshot-isolation"],
  "strict-serializable": ["strong-session-serializable", "strong-snapshot-isolation"],
} as const;

/** An isolation level. What PostgreSQL calls REPEATABLE READ is "snapshot-isolation". */
export type IsolationLevel = keyof typeof below;

/** All levels. Each level comes after the levels that it implies. */
export const isolationLevels = Object.keys(below) as readonly IsolationLevel[];

const both = ["repeatable-read", "snapshot-isolation"] as const;

/** Each anomaly with the weakest levels that forbid it, the gravest first. */
const forbiddenFrom: Readonly<Record<string, readonly IsolationLevel[]>> = {
  "garbage-read": ["read-uncommitted"],
  "duplicate-elements": ["read-uncommitted"],
  "cyclic-versions": ["read-uncommitted"],
  G0: ["read-uncommitted"],
  G1a: ["read-committed"],
  "dirty-update": ["read-committed"],
  "incompatible-order": ["read-committed"],
  G1b: ["read-committed"],
  "future-read": ["read-committed"],
  G1c: ["read-committed"],
  internal: both,
  "lost-update": both,
  "G-single": both,
  "G-nonadjacent": both,
  "G2-item": ["repeatable-read"],
  "G0-process": ["strong-session-snapshot-isolation"],
  "G1c-process": ["strong-session-snapshot-isolation"],
  "G-single-process": ["strong-session-snapshot-isolation"],
  "G-nonadjacent-process": ["strong-session-snapshot-isolation"],
  "G2-item-process": ["strong-session-serializable"],
  "G0-realtime": ["strong-snapshot-isolation"],
  "G1c-realtime": ["strong-snapshot-isolation"],
  "G-single-realtime": ["strong-snapshot-isolation"],
  "G-nonadjacent-realtime": ["strong-snapshot-isolation"],
  "G2-item-realtime": ["strict-serializable"],
};

/** The names of all anomalies, the gravest first. */
export const anomalyNames: readonly string[] = Object.keys(forbiddenFrom);

/** True when every history that keeps `level` also keeps `other`. */
function implies(level: IsolationLevel, other: IsolationLevel): boolean {
  return level === other || below[level].some((lower) => implies(lower, other));
}

export function forbids(level: IsolationLevel, anomaly: string): boolean {
  return forbiddenFrom[anomaly]!.some((from) => implies(level, from));
}

/** Those of the levels that no other of them implies. */
export function strongestOf(levels: readonly IsolationLevel[]): readonly IsolationLevel[] {
  return levels.filter((level) => !levels.some((other) => other !== level && implies(other, level)));
}

/** Those of the levels that imply no other of them. */
export function weakestOf(levels: readonly IsolationLevel[]): readonly IsolationLevel[] {
  return levels.filter((level) => !levels.some((other) => other !== level && implies(level, other)));
}
