/**
 * The selector `leader` for a system that does not define that selector, such as a program. The leader is inferred from the
 * traffic between servers.
 */

import type { NodeId, Selector, Sending } from "../../protocol.ts";

/** Messages to different servers within this time count as one broadcast, in ms. */
const broadcastMs = 1;

/**
 * Followers respond to one server, whereas leaders and candidates send to all. A candidate that loses does not broadcast again before
 * another server does, so the leader is the last server that made two broadcasts in a row. In a group of two, the last guess remains.
 */
export const likelyLeader: Selector = {
  states: "The last server that made two broadcasts in a row.",
  track({ nodes, spares }) {
    const servers = new Set([...nodes, ...spares]);
    /** By sender: the first message of its latest burst, and whether that burst has reached a second server. */
    const bursts = new Map<NodeId, { readonly first: Sending; isBroadcast: boolean }>();
    let lastBroadcaster: NodeId | undefined;
    let leader: NodeId | undefined;
    return {
      onSend(_message, sending) {
        const { from, to, atMs } = sending;
        if (from === to || !servers.has(from) || !servers.has(to)) return;
        const burst = bursts.get(from);
        if (burst === undefined || atMs - burst.first.atMs > broadcastMs)
          bursts.set(from, { first: sending, isBroadcast: false });
        else if (!burst.isBroadcast && to !== burst.first.to) {
          burst.isBroadcast = true;
          if (lastBroadcaster === from) leader = from;
          lastBroadcaster = from;
        }
      },
      current: () => leader,
    };
  },
};

/** The name of this selector for Linux servers. */
export const likelyLeaderName = "likely-leader";
