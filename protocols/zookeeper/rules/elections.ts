/** Phase 0, and the time-outs that lead back to it. */

import type { Invariant, Ms, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { Table } from "../../monitoring/index.ts";
import type { Notification } from "../messages.ts";
import { compareRecency } from "../peer.ts";
import { type Tenure, withKnowledge } from "./knowledge.ts";

export const betterVotesWin: Invariant = {
  name: "better votes win",
  lemma: true,
  states:
    "A looking server adopts a later round, and within its round a vote for a more recent history. A server that leads or follows tells a looking one who its leader is.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      const said = new Table<NodeId, { last: Notification | undefined; count: number }>(() => ({ last: undefined, count: 0 }));
      const isBehind = (a: Notification, b: Notification): boolean => (a.round - b.round || compareRecency(a.vote, b.vote)) < 0;
      return {
        messages: {
          NOTIFICATION(notification: Notification, { from: node }: Sending) {
            const own = said.of(node);
            const [named, leader] = [notification.vote.leader, known.tenures.get(node)?.leader];
            if (leader !== undefined && named !== leader)
              fail(`${node} named ${named} as its leader, which is ${leader}.`, "other-leader", { node, named, leader });
            own.last = notification;
            own.count += 1;
          },
        },
        receives: {
          NOTIFICATION(heard: Notification, { from, to: node }: Receiving) {
            const own = said.of(node);
            if (heard.state !== "LOOKING" || own.last === undefined) return undefined;
            const { count } = own;
            if (known.tenures.has(node))
              return () => {
                if (own.count === count)
                  fail(`${node} has a leader, but did not tell ${from}, which is looking for one.`, "no-answer", { node, from });
              };
            if (!isBehind(own.last, heard)) return undefined;
            return () => {
              const { round } = heard;
              if (own.last?.state === "LOOKING" && isBehind(own.last, heard))
                fail(`${node} kept an older vote after it had received that of ${from} in round ${round}.`, "vote-ignored", {
                  node,
                  from,
                  round,
                });
            };
          },
        },
        onCrash: (node) => void said.delete(node),
      };
    }),
};

export const silenceEndsEpochs: Invariant = {
  name: "silence ends epochs",
  lemma: true,
  states:
    "A server looks for a new leader when it is not synchronised within the init limit, or has not heard from its leader or its quorum for the sync limit.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      const slackMs = 3 * known.limit("tick");
      const [initMs, syncMs] = [known.limit("init-limit") + slackMs, known.limit("sync-limit") + slackMs];
      /** When the server last heard from each other one, by its own clock. Under its own name: when the tenure began. */
      const contacts = new Table<Tenure, Map<NodeId, Ms>>(() => new Map());
      const hear = (_: object, { from, to, elapsedMs }: Receiving): void => {
        const tenure = known.tenures.get(to);
        if (tenure !== undefined) contacts.of(tenure).set(from, elapsedMs);
      };
      const check = (_: object, { to: node, elapsedMs, punctualMs }: Receiving): void => {
        const tenure = known.tenures.get(node);
        if (tenure === undefined) return;
        const heard = contacts.of(tenure);
        if (!heard.has(node)) heard.set(node, elapsedMs);
        const forMs = Math.min(punctualMs, elapsedMs - heard.get(node)!);
        const isHeard = (server: NodeId): boolean => elapsedMs - (heard.get(server) ?? 0) <= syncMs;
        const { leader, phase } = tenure;
        if (phase !== "serving") {
          if (forMs > initMs)
            fail(`${node} has waited for more than ${initMs} ms for the epoch of ${leader} to begin.`, "never-synchronised", {
              node,
              leader,
            });
        } else if (forMs > syncMs && !(leader === node ? known.hasQuorum(node, isHeard) : isHeard(leader))) {
          const silent = leader === node ? "a quorum" : "its leader";
          fail(`${node} still serves, but has not heard from ${silent} for ${syncMs} ms.`, "serves-alone", { node, silent });
        }
      };
      const packets = ["PING", "ACK", "PROPOSAL", "COMMIT", "UPTODATE", "REQUEST", "REVALIDATE", "VALIDATED", "FOLLOWERINFO"];
      return {
        receives: {
          ...Object.fromEntries(packets.map((type) => [type, hear])),
          NOTIFICATION: check,
          connect: check,
          ping: check,
        },
      };
    }),
};
