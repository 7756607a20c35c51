/** What the clients share about errors. */

/** An error of `ready` that waiting cannot cure, unless a job still sets the servers up. */
export class PermanentError extends Error {
  readonly isPermanent = true;
}

/** The error, and what caused it, from the outside in. KafkaJS keeps the causes in `errors`. */
export function chainOf(error: unknown): Readonly<Record<string, unknown>>[] {
  const chain: Record<string, unknown>[] = [];
  for (let at = error; at !== undefined && at !== null && chain.length < 10; at = Object(at).cause ?? Object(at).errors?.[0])
    chain.push(Object(at));
  return chain;
}

/** The names, codes and messages of an error and its causes, as one text for patterns. */
export function describeError(error: unknown): string {
  const fields = chainOf(error).flatMap(({ name, code, codeName, type, errno, message }) => [
    name,
    code,
    codeName,
    type,
    errno,
    message,
  ]);
  return fields.filter((field) => field !== undefined).join(" ");
}
