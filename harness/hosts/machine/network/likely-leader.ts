/** The selector `likely-leader` of Linux servers, which needs no facts. */

import type { NodeId, Selector } from "../../../protocol.ts";
import { likelyLeader } from "../../../sim/servers/likely-leader.ts";
import { icmpType, type Segment } from "./segment.ts";

/** Looks only at what the programs of the first role send, since every kernel sends acknowledgements. */
export const likelyLeaderOfServers: Selector = {
  states: "The last server of the first role that sent to several peers twice in a row, or else the last that sent anything.",
  track(cluster) {
    const isOfFirstRole = (node: NodeId): boolean => cluster.role(node) === cluster.role(cluster.nodes[0]!);
    const broadcasts = likelyLeader.track({ ...cluster, nodes: cluster.nodes.filter(isOfFirstRole) });
    let lastSender: NodeId | undefined;
    return {
      onSend(message, sending) {
        const { kind, type } = message as Segment;
        const isFromProgram = kind === "data" || (kind === "datagram" && type !== icmpType);
        if (!isFromProgram || !isOfFirstRole(sending.from)) return;
        lastSender = sending.from;
        broadcasts.onSend!(message, sending);
      },
      current: () => broadcasts.current() ?? lastSender,
    };
  },
};
