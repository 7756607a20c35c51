/** What SWIM's members send, and what they say of each other in it. */

import type { NodeId } from "../../../harness/protocol.ts";

/** "suspect": silent, and asked to refute it. "dead": did not do so in time. */
export type State = "alive" | "suspect" | "dead";

/** A statement about a member, which is piggybacked on other messages. */
export type Update = {
  readonly member: NodeId;
  readonly state: State;
  /** Only the member itself raises it, to refute a suspicion. */
  readonly incarnation: number;
};

export type Message =
  /** `asker` is who wants to know; the sender pings for itself or on its behalf. */
  | { readonly type: "ping"; readonly asker: NodeId; readonly probe: number; readonly updates: readonly Update[] }
  | { readonly type: "ack"; readonly asker: NodeId; readonly probe: number; readonly updates: readonly Update[] }
  | {
      readonly type: "ping-request";
      readonly target: NodeId;
      readonly probe: number;
      readonly updates: readonly Update[];
    };

const rank: Readonly<Record<State, number>> = { alive: 0, suspect: 1, dead: 2 };

/** The paper's order of preference (section 4.2): the higher incarnation wins; within one, dead beats suspect beats alive. */
export function overrides(update: Omit<Update, "member">, known: Omit<Update, "member">): boolean {
  return update.incarnation === known.incarnation
    ? rank[update.state] > rank[known.state]
    : update.incarnation > known.incarnation;
}
