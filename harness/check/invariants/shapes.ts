/** Invariants as written in a scenario: nine forms over facts and the state of nodes. Plain JSON. */

/** Names of fields. `node` is the node itself, unless there is a field of that name. */
type Per = string | readonly string[];

interface Named {
  /** The invariant's name in reports and under `expect`. Default: its keys and values, such as "at-most-one leader per term". */
  readonly name?: string;
}

/** At most one node records this fact. With `once`, that node does not repeat it either. */
export interface AtMostOne extends Named {
  readonly "at-most-one": string;
  readonly per?: Per;
  readonly once?: boolean;
}

/** A value is always the same. A value is "fact.field", or the name of a field of `inspect()`. */
export interface Agree extends Named {
  readonly agree: string;
  readonly per?: Per;
}

/** A number never decreases: at each node (the default), at each node until it restarts, or over all nodes. */
export interface OnlyGrows extends Named {
  readonly "only-grows": string;
  readonly per?: Per;
  readonly within?: "node" | "incarnation" | "cluster";
  readonly strictly?: boolean;
}

/**
 * After a restart, a field of `inspect()` has the value that it had when the node sent its last message, or a later value. For
 * example, a node that has announced its vote must still have that vote in `votedFor`.
 */
export interface SurvivesRestart extends Named {
  readonly "survives-restart": string;
  /** The invariant lapses when these fields change, as a vote does with its term. */
  readonly per?: Per;
  /** Only messages of this type commit the node to the value. The default, "sent", stands for any message. */
  readonly once?: string;
}

/** No node records this fact. */
interface Never extends Named {
  readonly never: string;
}

/**
 * One fact is followed by another before the run ends. With `once`, the second fact is recorded exactly once. With `by`, every
 * server records the second fact.
 */
export interface Eventually extends Named {
  readonly after: string;
  readonly eventually: string;
  readonly by?: "all";
  readonly per?: Per;
  readonly once?: boolean;
}

/**
 * The fact `before` is recorded only after the fact `always`. With `by`, more than half of the servers of a role must have
 * recorded `always`.
 */
export interface Before extends Named {
  readonly before: string;
  readonly always: string;
  readonly per?: Per;
  readonly by?: "majority";
}

/**
 * Once the faults have ended, all members eventually have the same value: a field of `inspect()`, or the last "fact.field" of
 * each member.
 */
export interface EqualAtEnd extends Named {
  readonly "equal-at-end": string;
}

/**
 * At any moment, a value is `is` (default: true) on at most one node: a field of `inspect()`, or the last "fact.field" of each process.
 * With `at: "end"`, that must hold only once the servers have had the time to settle.
 */
export interface OneAtATime extends Named {
  readonly "one-at-a-time": string;
  readonly is?: string | number | boolean;
  readonly at?: "end";
  /** `profile` stands for the profile of a browser's tab. */
  readonly per?: Per;
  /** Some node, or some tab of each profile, must also eventually have the value once the faults have ended. */
  readonly "at-least-one"?: "end";
}

/** One item under `invariants:`. */
export type InvariantShape =
  AtMostOne | Agree | OnlyGrows | SurvivesRestart | Never | Eventually | Before | EqualAtEnd | OneAtATime;

/** The fields under `per`, as a list. */
export function perOf(shape: InvariantShape): readonly string[] {
  return "per" in shape ? [shape.per ?? []].flat() : [];
}

/** Splits "applied.command". Without a dot there is no fact: the value is a field of the state. */
export function splitValue(value: string): { readonly fact: string | undefined; readonly field: string } {
  const dot = value.lastIndexOf(".");
  return { fact: dot < 0 ? undefined : value.slice(0, dot), field: value.slice(dot + 1) };
}

/** The invariant's name as a check. */
export function invariantName(shape: InvariantShape): string {
  const words = (value: unknown): string => (value === true ? "" : ` ${[value].flat().join(" and ")}`);
  const keys = ["at-most-one", "agree", "only-grows", "survives-restart", "never", "after", "eventually", "before", "always"];
  const written = new Map<string, unknown>(Object.entries(shape));
  // As text, since `is: false` is a value, and not a flag that is off.
  if ("is" in shape && shape.is !== undefined) written.set("is", String(shape.is));
  const all = [...keys, "equal-at-end", "one-at-a-time", "is", "per", "at", "at-least-one", "within", "strictly", "once", "by"];
  const used = all.filter((key) => (written.get(key) ?? false) !== false);
  return shape.name ?? used.map((key) => `${key}${words(written.get(key))}`).join(" ");
}

/** The invariant in one sentence. */
export function invariantSentence(shape: InvariantShape): string {
  const per = perOf(shape).length === 0 ? "" : ` for each ${perOf(shape).join(" and ")}`;
  if ("never" in shape) return `No node records "${shape.never}".`;
  if ("equal-at-end" in shape) return `After the faults have ended, all members come to have the same ${shape["equal-at-end"]}.`;
  if ("one-at-a-time" in shape) {
    const least = shape["at-least-one"] === undefined ? "" : ", and in the end on one";
    return `${shape.at === "end" ? "After the faults have ended" : "At any moment"}, ${shape["one-at-a-time"]} is ${shape.is ?? true} on at most one node${per}${least}.`;
  }
  if ("before" in shape) {
    const who = shape.by === undefined ? "some node" : "a majority";
    return `No node records "${shape.before}" until ${who} has recorded "${shape.always}"${per}.`;
  }
  if ("agree" in shape) return `There is only one value of ${shape.agree}${per}.`;
  if ("survives-restart" in shape) {
    const message = (shape.once ?? "sent") === "sent" ? "anything" : shape.once;
    return `Once a node has sent ${message}, a restart never resets its ${shape["survives-restart"]} to an earlier value${per}.`;
  }
  if ("only-grows" in shape) {
    const where = { node: "at any node, not even across a restart", incarnation: "while a node runs", cluster: "over all nodes" };
    return `${shape["only-grows"]} never falls${shape.strictly === true ? " or repeats" : ""}${per} ${where[shape.within ?? "node"]}.`;
  }
  const once = shape.once === true ? ", and only once" : "";
  if ("after" in shape)
    return `After "${shape.after}", "${shape.eventually}" is recorded${shape.by === "all" ? " by every server" : ""}${per}${once}.`;
  return `At most one node records "${shape["at-most-one"]}"${per}${once}.`;
}
