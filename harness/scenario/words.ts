/** The scenario keywords that define when a fault happens. */

/** An item has at most one of them. */
export const whenWords = ["at", "every", "when", "before", "after"] as const;

/** Those of them that name a moment. */
export const places = ["when", "before", "after"] as const;

/** The kinds of moments, with the meaning of the name that follows each. */
export const momentWords = {
  send: "a message of this type is sent",
  receive: "a message of this type arrives; request and answer are the messages of clients",
  write: "the record or log of this name is written",
  sync: "the disk is synced (takes no name; write any). On a Linux server, the moment before it is inside the call, while nothing is durable yet",
  reply: "a client gets a response: ok, fail or redirect",
  timer: "the timer of this name fires",
  fact: "a fact of this name is recorded",
  sql: "a database runs a statement that begins with this word, such as COMMIT",
  command: "Redis runs the command of this name, such as EXEC",
  effect: "a node does anything with an effect: it sends, writes, responds ... (takes no name; write any)",
  order: "a server has acted on the operator's order of this name; an order that it ignores does not count",
  restart: "a node or its process has started again (takes no name; write any)",
  start: "the run begins, before any process starts (takes no name; write any)",
  transfer: "a server of an app has received 16 KiB from another within 10 ms, as in a snapshot (takes no name; write any)",
  step: "a Linux server takes the step on its disk of this name, as the report page lists it. With rare, the seed chooses a step, and prefers those that have seldom run. Only for `before`",
} as const;

export type MomentWord = keyof typeof momentWords;

/** Kinds of moments without names. */
export const nameless: readonly MomentWord[] = ["sync", "effect", "restart", "start", "transfer"];

/** Matches every name. */
export const anyName = "any";

/** Under `before` or `after`: every effect in turn, one for each run. */
export const everyEffect = "every effect";

/** Words that other tools, or common sense, have for a key. They are only suggested where the key is allowed. */
export const otherWords: Readonly<Record<string, string>> = {
  duration: "for",
  lasts: "for",
  interval: "every",
  time: "at",
  start: "at",
  probability: "share",
  rate: "share",
  delay: "extra",
  servers: "nodes",
  replicas: "nodes",
  iterations: "runs",
  seeds: "runs",
  checks: "check",
  invariants: "check",
  ops: "operations",
  count: "operations",
};
