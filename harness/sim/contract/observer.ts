/** A function that observes every handler of a run, for search strategies that measure what a run covers. It changes nothing. */

import type { NodeId } from "../../protocol.ts";
import type { Effects } from "./effects.ts";

/** A handler that has returned. */
interface Handled {
  readonly atUs: number;
  /** One of `handlerKind`. */
  readonly kind: number;
  /** What the handler was called with: the message, the timer's name ... */
  readonly subject: unknown;
}

/** Called after each handler with its label ("message AppendEntries") and its effects, whose arrays are overwritten afterwards. */
export type Observer = (
  node: { readonly id: NodeId; readonly isClient: boolean },
  handler: string,
  effects: Effects,
  handled: Handled,
) => void;
