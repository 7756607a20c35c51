/** Infection-style dissemination: which updates the next message carries (SWIM, section 4.1). */

import type { NodeId } from "../../../harness/protocol.ts";
import type { Update } from "./messages.ts";

/** How many updates fit into one message. */
const perMessage = 6;

export class Gossip {
  private readonly spreading = new Map<NodeId, { readonly update: Update; sent: number }>();
  private readonly times: number;

  /** Each update is sent 3 log2(n) times, which reaches everybody with high probability. */
  constructor(members: number) {
    this.times = 3 * (32 - Math.clz32(members));
  }

  /** The latest update about a member replaces earlier ones. */
  add(update: Update): void {
    this.spreading.delete(update.member);
    this.spreading.set(update.member, { update, sent: 0 });
  }

  /** The updates that were sent least often, after `first`, which the receiver needs in any case. */
  next(first: Update | undefined): readonly Update[] {
    const rarest = [...this.spreading.values()].sort((a, b) => a.sent - b.sent).slice(0, perMessage);
    for (const entry of rarest) {
      entry.sent += 1;
      if (entry.sent >= this.times) this.spreading.delete(entry.update.member);
    }
    const updates = rarest.map(({ update }) => update);
    return first === undefined ? updates : [first, ...updates.filter(({ member }) => member !== first.member)];
  }
}
