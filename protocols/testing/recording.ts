/** The fake ctx of protocols with one role, whose messages are recorded as JSON. */

import type { NodeId, Random } from "../../harness/protocol.ts";
import { FakeContext, FakeDisk } from "./fake-context.ts";

export class Recording<Message> extends FakeContext<Message> {
  /** The smallest number, the first of a list, and lists in their order. */
  override readonly random: Random = {
    integer: (min) => min,
    real: () => 0,
    pick: ([first]) => first!,
    shuffle: (list) => [...list],
  };

  constructor(id: NodeId, nodes: readonly NodeId[]) {
    super({ id, servers: { server: nodes }, formatMessage: (message) => JSON.stringify(message) }, new FakeDisk());
  }

  /** The effects since the last call that begin with this. */
  take(prefix = ""): readonly string[] {
    const taken = this.effects.filter((line) => line.startsWith(prefix));
    this.effects = [];
    return taken;
  }
}
