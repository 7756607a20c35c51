/** Has clients perform the operator's requests. The servers of an app understand only their own protocol, which only its clients speak. */

import type { NodeId } from "../../protocol.ts";
import type { ClientOperation, Operations } from "../clients/operations.ts";
import type { NodeResponse } from "../contract/client-context.ts";
import { hashText } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { acceptanceFacts } from "../model/membership.ts";
import type { Order, SimNode } from "../node/node.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import type { Watches } from "../trace/moments.ts";
import type { Monitors } from "../trace/monitors.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly monitors: Monitors;
  readonly watches: Watches;
  readonly faultEffects: FaultEffects;
  readonly operations: Operations;
  readonly onResponse: (response: NodeResponse) => void;
}

/** A request may first wait for the operation that its client has begun. So the operator waits for this many timeouts of a client. */
export const clientTimeoutsPerRequest = 3;

/** Asks a client to send the change to `receiver`. An operation with an unknown outcome gives the operator no response. */
export function requestThroughClient(deps: Dependencies, receiver: SimNode, { change, by }: Order): void {
  const { loop, faultEffects, operations, watches, onResponse } = deps;
  const { id: request, serial, op } = change!;
  const respond = ({ outcome, reason = "" }: ClientOperation): void => {
    if (outcome === "ok") {
      stateAcceptance(deps, receiver, acceptanceFacts[op.f], op.server);
      onResponse({ kind: "ok", request, result: null });
    } else if (outcome === "fail") onResponse({ kind: "fail", request, reason });
  };
  faultEffects.count(by!);
  const operation = { f: `${op.f}_server`, server: op.server, replica: receiver.id, maintenance: true };
  // The operation ends in the middle of a handler of its client.
  operations.offerFirst(`operator-${serial}`, operation, (done) => loop.call(loop.nowUs, () => respond(done)));
  watches.trigger(receiver, "after", "order", `${op.f}-server ${op.server}`);
}

function stateAcceptance({ loop, recorder, monitors, watches }: Dependencies, node: SimNode, name: string, server: NodeId): void {
  watches.trigger(node, "before", "fact", name);
  recorder.addToDigest(digestKind.fact, node.key, hashText(name));
  if (recorder.tracing) recorder.record(node.id, 0, { kind: "fact", name, data: { server } });
  monitors.fact(name, { server }, () => ({ node: node.id, atMs: loop.nowUs / 1000 }));
  watches.trigger(node, "after", "fact", name);
}
