/**
 * The queue of messages at the end of a held link: what blocks the queue, which message a full queue drops, and the order in
 * which a shuffle releases the messages.
 */

import { below, finish, mix } from "../core/chance.ts";
import type { FaultId, LinkGate } from "../model/fault-target.ts";

export type { LinkGate };

/** The end of a link. */
export interface Queue<M> {
  readonly heldBy: Set<FaultId>;
  readonly gates: Map<FaultId, LinkGate>;
  readonly waiting: M[];
}

/** Whether no message gets through. A shuffle alone does not block: it releases messages in groups. */
export function isBlocked({ heldBy, gates }: Pick<Queue<unknown>, "heldBy" | "gates">): boolean {
  if (heldBy.size > 0) return true;
  for (const { kind } of gates.values()) if (kind === "jam") return true;
  return false;
}

/** The fault that drops a message from the full queue, and the message's place in the queue; undefined while there is room. */
export function pushedOut(
  { gates, waiting }: Queue<unknown>,
  random: number,
): { readonly by: FaultId; readonly at: number } | undefined {
  for (const [by, gate] of gates) {
    if (gate.kind !== "jam" || waiting.length <= gate.keeps) continue;
    const last = waiting.length - 1;
    return { by, at: gate.drops === "oldest" ? 0 : gate.drops === "newest" ? last : below(random, waiting.length) };
  }
  return undefined;
}

/** The shuffles at a link, and the smallest count and time after which one of them releases the messages. */
export function shuffle({ gates }: Pick<Queue<unknown>, "gates">): { by: FaultId[]; count: number; withinUs: number } {
  const all = { by: [] as FaultId[], count: Number.POSITIVE_INFINITY, withinUs: Number.POSITIVE_INFINITY };
  for (const [by, gate] of gates) {
    if (gate.kind !== "shuffle") continue;
    all.by.push(by);
    all.count = Math.min(all.count, gate.count);
    all.withinUs = Math.min(all.withinUs, gate.withinUs);
  }
  return all;
}

/**
 * Puts messages in a random order. The order depends on each message's contents, so removing one message keeps the order of the
 * other messages.
 */
export function shuffleBurst<M extends { readonly hash: number }>(
  waiting: readonly M[],
  key: number,
): { readonly message: M; readonly place: number }[] {
  const generated = waiting.map((message, place) => ({ message, place, draw: finish(mix(key, message.hash)) }));
  return generated.sort((a, b) => a.draw - b.draw || a.place - b.place);
}

/** How many of the messages come after a message that had arrived later. */
export function countOvertaken(order: readonly { readonly place: number }[]): number {
  let furthest = -1;
  let count = 0;
  for (const { place } of order) {
    if (place < furthest) count++;
    furthest = Math.max(furthest, place);
  }
  return count;
}
