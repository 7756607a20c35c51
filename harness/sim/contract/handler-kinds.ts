/** The kinds of handlers that a node has, and how reports and crash points name a call of a handler. */

export const handlerKind = {
  start: 0,
  request: 1,
  message: 2,
  timer: 3,
  answer: 4,
  connect: 5,
  disconnect: 6,
  order: 7,
} as const;
const names = Object.keys(handlerKind);

/** "message AppendEntries", "timer election", "request": the kind, then the message's `type` or what else the handler was called with. */
export function handlerLabel(kind: number, subject: unknown): string {
  const name = names[kind]!;
  if (kind === handlerKind.timer || kind >= handlerKind.connect) return `${name} ${String(subject)}`;
  if (kind !== handlerKind.message) return name;
  const type = messageTypeOf(subject);
  return type === undefined ? "message" : `message ${type}`;
}

/** The `type` of the message that a handler was called with, or the message itself if it is a string. */
export function messageTypeOf(subject: unknown): string | undefined {
  const type = typeof subject === "object" ? (subject as { readonly type?: unknown } | null)?.type : subject;
  return typeof type === "string" ? type : undefined;
}
