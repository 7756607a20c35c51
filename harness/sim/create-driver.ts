/** Makes the driver of a node: from a protocol's class, or from the default client. */

import type { Node } from "../protocol.ts";
import { DefaultClient } from "./clients/default-client.ts";
import { Driver } from "./contract/driver.ts";
import type { ActiveHandler } from "./node/active-handler.ts";
import type { NodeContext } from "./node/context.ts";
import type { Membership } from "./node/membership.ts";
import type { SimNode } from "./node/node.ts";
import type { ClusterOptions } from "./options.ts";

/** Calls the constructor of protocol code. Its errors are not caught here. */
export function createDriver(
  { options, membership, handler }: { options: ClusterOptions; membership: Membership; handler: ActiveHandler },
  context: NodeContext,
  node: SimNode,
): Driver {
  const created = node.isClient ? createClient(options, membership, context) : options.create(context, node.id);
  return new Driver(created, (missing) => {
    const subject = String(handler.subject);
    const sentences = {
      onRequest: `${node.id} got a request, but its node has no onRequest; a ${node.role} that clients talk to must have one`,
      onMessage: `${node.id} got a message, but its node has no onMessage; give it one, or check how it is spelt`,
      onTimer: `${node.id} set the timer "${subject}", but its node has no onTimer`,
      onOrder: `${node.id} got the order "${subject}", but its node has no onOrder; give it one, or aim the order at another role`,
    };
    throw handler.breakContract(sentences[missing], "handler-missing", {
      call: missing,
      node: node.id,
      role: node.role,
      subject,
    });
  });
}

function createClient({ createClient: create, policy }: ClusterOptions, membership: Membership, context: NodeContext): Node {
  return create === undefined ? (new DefaultClient(context, policy, membership.hostsFor(policy)) as Node) : create(context);
}
