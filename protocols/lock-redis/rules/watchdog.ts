/** The promise of a client's watchdog: a lease does not run out merely because nobody asked to extend it. */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Returned, Sending } from "../../../harness/protocol.ts";
import type { Use } from "../../../harness/workloads/lock.ts";
import type { AcquiredFact, Owner } from "../../locking/index.ts";

/** Times are true ones. */
interface Holding {
  readonly owner: Owner;
  readonly sinceMs: Ms;
  /** The last request for an extension, or the start. */
  askedMs: Ms;
  /** The longest time between two requests. */
  gapMs: Ms;
  wasPunctual: boolean;
}

export const watchdogRuns: Invariant = {
  name: "watchdog runs",
  lemma: true,
  states: "A client with `extend` that holds the lock asks for an extension at least once in every lease, unless it was paused.",
  monitor(_cluster, fail) {
    const holdings = new Map<NodeId, Holding>();
    return {
      facts: {
        acquired({ owner }: AcquiredFact, { node, atMs }: FactSource) {
          if (holdings.get(node)?.owner !== owner)
            holdings.set(node, { owner, sinceMs: atMs, askedMs: atMs, gapMs: 0, wasPunctual: false });
        },
      },
      messages: {
        "extend-if-mine"(_: object, { from, atMs }: Sending) {
          const holding = holdings.get(from);
          if (holding === undefined) return;
          holding.gapMs = Math.max(holding.gapMs, atMs - holding.askedMs);
          holding.askedMs = atMs;
        },
      },
      receives: {
        released({ owner }: { readonly owner: Owner }, { to, atMs, punctualMs }: Receiving) {
          const holding = holdings.get(to);
          if (holding?.owner === owner) holding.wasPunctual = punctualMs >= atMs - holding.sinceMs;
        },
      },
      onReturn({ client, op, outcome }: Returned) {
        const { extend, hold, lease } = op as Use;
        const holding = holdings.get(client);
        if (outcome !== "ok" || extend !== true || holding?.wasPunctual !== true) return;
        const forMs = Math.round(Math.max(holding.gapMs, holding.sinceMs + hold - holding.askedMs));
        if (forMs > lease)
          fail(
            `${client} held the lock for ${forMs} ms under a lease of ${lease} ms, and never asked to extend it in that time.`,
            "not-extended",
            { client, hold, lease },
          );
      },
    };
  },
};
