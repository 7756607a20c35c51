/** What replication and fail-over promise. */

import type { FactSource, Invariant, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import type { Extended } from "../../locking/index.ts";
import { Table } from "../../monitoring/index.ts";
import type { Acquire, Extend, Granted } from "../messages.ts";
import type { Ping, Pong, PrimaryFact, Replicate, Replicated } from "./messages.ts";

/** The same for a request and its answer. */
function requestOf(node: NodeId, message: Acquire | Extend | Granted | Extended): string {
  return `${node} ${message.owner} ${"nth" in message ? message.nth : 0}`;
}

export const answersWait: Invariant = {
  name: "answers wait for replicas",
  lemma: true,
  states:
    "With `wait`, a primary confirms a grant or an extension only after that many replicas have acknowledged it. A replica keeps what it has acknowledged, also after a crash.",
  monitor({ options }, fail) {
    const wait = Number(options?.["wait"] ?? 0);
    /** By primary: the request that it has received last, and the one that its next copy carries. */
    const [received, executed] = [new Map<NodeId, string>(), new Map<NodeId, string | undefined>()];
    /** By request: the copies that carried it first. A duplicated request has several. */
    const copies = new Table<string | undefined, Replicate[]>(() => []);
    /** By epoch and replica: the offset that the primary knows it to hold. */
    const acknowledged = new Table<number, Map<NodeId, number>>(() => new Map());
    const promised = new Map<NodeId, Replicated>();
    const ask = (request: Acquire | Extend, { to }: Receiving): void => void received.set(to, requestOf(to, request));
    const isSafe = ({ epoch, offset }: Replicate): boolean =>
      [...acknowledged.of(epoch).values()].filter((held) => held >= offset).length >= wait;
    const isOlder = (a: Pong | Replicated, b: Replicated | undefined): boolean =>
      b !== undefined && (a.epoch - b.epoch || a.offset - b.offset) < 0;
    const answer = (message: Granted | Extended, { from: node }: Sending): void => {
      const { type, owner } = message;
      if (wait > 0 && !copies.of(requestOf(node, message)).some(isSafe))
        fail(`${node} answered "${type}" to ${owner} before enough replicas had acknowledged it.`, "not-replicated", {
          node,
          type,
          owner,
        });
    };
    return {
      facts: { granted: (_: object, { node }: FactSource) => void executed.set(node, received.get(node)) },
      receives: {
        "set-nx": ask,
        "extend-if-mine": ask,
        replicated({ epoch, offset }: Replicated, { from }: Receiving) {
          const replicas = acknowledged.of(epoch);
          replicas.set(from, Math.max(offset, replicas.get(from) ?? 0));
        },
      },
      messages: {
        granted: answer,
        extended: answer,
        replicate(copy: Replicate, { from }: Sending) {
          if (executed.has(from)) copies.of(executed.get(from)).push(copy);
          executed.delete(from);
        },
        replicated(promise: Replicated, { from }: Sending) {
          if (!isOlder(promise, promised.get(from))) promised.set(from, promise);
        },
        pong(pong: Pong, { from: node }: Sending) {
          if (!isOlder(pong, promised.get(node))) return;
          const { epoch, offset } = promised.get(node)!;
          fail(`${node} no longer holds change ${offset} of epoch ${epoch}, which it had acknowledged.`, "copy-lost", {
            node,
            epoch,
            offset,
          });
        },
      },
      onWipe: (node) => void promised.delete(node),
    };
  },
};

export const epochsBind: Invariant = {
  name: "epochs bind",
  lemma: true,
  states:
    "Once the sentinel has announced an epoch, or a server has answered that announcement, it does nothing for an older epoch, also after a crash.",
  monitor(_cluster, fail) {
    const [heard, bound, led] = [new Map<NodeId, number>(), new Map<NodeId, number>(), new Map<NodeId, number>()];
    const bind = (node: NodeId, epoch = 0): void => void bound.set(node, Math.max(epoch, bound.get(node) ?? 0));
    const act = (node: NodeId, type: string, epoch = 0): void => {
      const known = bound.get(node) ?? 0;
      if (epoch < known)
        fail(`${node} sent "${type}" for epoch ${epoch}, although it knew of epoch ${known}.`, "old-epoch", {
          node,
          type,
          epoch,
          known,
        });
      bind(node, epoch);
    };
    const named = ({ type, epoch }: Ping | Replicate | Replicated, { from }: Sending): void => act(from, type, epoch);
    const asPrimary = ({ type }: Granted | Extended, { from }: Sending): void => act(from, type, led.get(from));
    return {
      facts: { primary: ({ epoch }: PrimaryFact, { node }: FactSource) => void led.set(node, epoch) },
      receives: { ping: ({ epoch }: Ping, { to }: Receiving) => void heard.set(to, epoch) },
      messages: {
        pong: (_: object, { from }: Sending) => bind(from, heard.get(from)),
        ping: named,
        "primary-is": named,
        replicate: named,
        replicated: named,
        granted: asPrimary,
        extended: asPrimary,
      },
      onWipe: (node) => void bound.delete(node),
    };
  },
};
