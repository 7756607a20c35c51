/**
 * How a call and its response travel. Each is an ordinary message with a `type`, so faults, monitors and stories treat it like
 * any other message. The data that connects the call with its response is stored under a symbol. Faults, monitors and stories do
 * not see the symbol, and it survives the copy that a Byzantine fault makes.
 */

const key = Symbol("seedquake.rpc");

export interface Envelope {
  /** The number of the call at its caller. */
  readonly id: number;
  /**
   * The message is a call, a response that already had a `type`, a response whose `type` was added, or a response whose value is
   * stored under `result`.
   */
  readonly form: "call" | "typed" | "fields" | "value";
  /** What the sender has passed or returned, and the message that was made of it. */
  readonly contents: unknown;
  readonly message: object;
}

type Fields = Readonly<Record<string, unknown>>;
type Wrapped = { [key]?: Envelope };

export function envelopeOf(message: unknown): Envelope | undefined {
  return (message as Wrapped | null | undefined)?.[key];
}

function seal(message: object, id: number, form: Envelope["form"], contents: unknown): object {
  (message as Wrapped)[key] = { id, form, contents, message };
  return Object.freeze(message);
}

export function wrapCall(id: number, message: object): object {
  return seal(Object.assign({}, message), id, "call", message);
}

/** `type` is the type of the call. */
export function wrapResponse(id: number, type: string, result: unknown): object {
  const hasFields = typeof result === "object" && result !== null && !Array.isArray(result) && !(result instanceof Uint8Array);
  if (hasFields && typeof (result as Fields)["type"] === "string") return seal(Object.assign({}, result), id, "typed", result);
  const named = { type: `${type}-response` };
  if (hasFields && !("type" in result)) return seal(Object.assign(named, result), id, "fields", result);
  return seal(result === undefined ? named : { ...named, result }, id, "value", result);
}

/** What the sender has passed or returned, with the changes of a Byzantine fault. */
export function unwrap(received: unknown, { form, contents, message }: Envelope): unknown {
  if (received === message) return contents;
  if (form === "value") return (received as Fields)["result"];
  return Object.freeze(
    Object.fromEntries(Object.entries(received as Fields).filter(([name]) => form !== "fields" || name !== "type")),
  );
}
