/** The promise of a client's watchdog: a lease does not run out merely because nobody asked to extend it. */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Returned, Sending } from "../../harness/protocol.ts";
import type { Use } from "../../harness/workloads/lock.ts";
import type { AcquiredFact, Owner } from "../locking/index.ts";

export const watchdogRuns: Invariant = {
  name: "watchdog runs",
  lemma: true,
  states: "A client with `extend` that holds the lock for longer than its lease asks for an extension, unless it was paused.",
  monitor(_cluster, fail) {
    const holdings = new Map<NodeId, { readonly owner: Owner; readonly sinceMs: Ms; asked: boolean; wasPunctual: boolean }>();
    return {
      facts: {
        acquired({ owner }: AcquiredFact, { node, atMs }: FactSource) {
          if (holdings.get(node)?.owner !== owner) holdings.set(node, { owner, sinceMs: atMs, asked: false, wasPunctual: false });
        },
      },
      messages: {
        "extend-if-mine"(_: object, { from }: Sending) {
          const holding = holdings.get(from);
          if (holding !== undefined) holding.asked = true;
        },
      },
      receives: {
        released(_: object, { to, atMs, punctualMs }: Receiving) {
          const holding = holdings.get(to);
          if (holding !== undefined) holding.wasPunctual = punctualMs >= atMs - holding.sinceMs;
        },
      },
      onReturn({ client, op, outcome }: Returned) {
        const { extend, hold, lease } = op as Use;
        const holding = holdings.get(client);
        if (outcome === "ok" && extend === true && hold > lease && holding?.wasPunctual === true && !holding.asked)
          fail(
            `${client} held the lock for ${hold} ms under a lease of ${lease} ms, and never asked to extend it.`,
            "not-extended",
            { client, hold, lease },
          );
      },
    };
  },
};
