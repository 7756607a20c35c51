/** remove-others: a server is cut off from its peers, and then asked to remove them. If it does, it is a majority by itself. */

import type { Fault } from "./fault.ts";
import { checkChange, generateMember } from "./membership.ts";
import { nodeFault } from "./node-fault.ts";
import { linksBetween, splitOff } from "./sides.ts";

/** The time between two requests. All of them should arrive before a leader notices that it is alone. */
const gapUs = 10_000;

export const removeOthers = nodeFault({
  word: "remove-others",
  doc: "Cuts a member off from the other servers of its role, and asks it to remove each of the other members, without waiting for its responses. Clients still reach it.",
  effect: "the server was sent a request, or a message was lost",
  whose: "the member that is cut off",
  whoseOrder: "of several, the first",
  examples: ["leader", "any", "n1"],
  traits: { changesMembers: true },
  checkTarget: (value, cluster) => checkChange("remove", value, cluster, "remove-others"),
  generateTarget: generateMember,
  begin(world, id, nodes) {
    const { operator } = world;
    const receiver = nodes.find((node) => operator?.standingOf(node) === "member");
    if (operator === undefined || receiver === undefined) return () => {};
    const peers = world.servers.filter((server) => operator.standingOf(server) !== undefined);
    const links = linksBetween(splitOff([receiver], peers), "both", () => false);
    for (const link of links) world.cut(id, link);
    let isOver = false;
    const others = operator.members.filter((member) => member !== receiver);
    for (const [i, server] of others.entries())
      world.later(i * gapUs, () => {
        if (!isOver) operator.request(id, { kind: "remove", server, receiver, retry: false });
      });
    return () => {
      isOver = true;
      for (const link of links) world.uncut(id, link);
    };
  },
}) as Fault;
