/** Thesis §6.4, checked when a read is answered. The history shows a stale read only if its very key was written meanwhile. */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Request } from "../../../harness/protocol.ts";
import { Table } from "../../monitoring/index.ts";
import type { Fact, Recovered } from "../logs-of-facts.ts";
import { withKnowledge } from "./knowledge.ts";

/** The first arrival of a read at a server: its clock, and the last entry that was applied anywhere. */
interface Arrival {
  readonly elapsedMs: Ms;
  readonly index: number;
}

export const readsAreCurrent: Invariant = {
  name: "reads are current",
  lemma: true,
  states:
    "A server answers a read only after it has applied all that was applied anywhere when the read arrived. Without leases it has also received a majority's responses to a round that began since then (thesis §6.4).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, members) => {
      const servers = new Table<NodeId, { applied: number; readonly reads: Map<string, Arrival> }>(() => ({
        applied: 0,
        reads: new Map(),
      }));
      let latest = 0;
      const reach = ({ index }: Fact, { node }: FactSource): void => {
        servers.of(node).applied = index;
        latest = Math.max(latest, index);
      };
      return {
        facts: {
          applied: reach,
          installed: reach,
          recovered: ({ snapshot }: Recovered, source: FactSource) => snapshot && reach(snapshot, source),
        },
        receives: {
          request({ id, op }: Request<{ readonly f?: string } | undefined>, { to, elapsedMs }: Receiving) {
            const { reads } = servers.of(to);
            if (op?.f === "read" && !reads.has(id)) reads.set(id, { elapsedMs, index: latest });
          },
        },
        onReply({ request }, { from: node }) {
          const { applied, reads } = servers.of(node);
          const read = reads.get(request);
          if (read === undefined) return;
          const { index, elapsedMs } = read;
          if (applied < index)
            fail(
              `${node} answered the read ${request} from entry ${applied}, but entry ${index} was applied before it arrived.`,
              "stale",
              { node, request, applied, index },
            );
          if (known.settings.leases) return;
          const { followers } = known.of(node);
          const count = members.lacking(node, (server) => server === node || (followers?.get(server)?.round ?? -1) >= elapsedMs);
          if (count !== undefined)
            fail(
              `${node} answered the read ${request}, although only ${count} had confirmed since its arrival that ${node} leads.`,
              "unconfirmed",
              { node, request, count },
            );
        },
        onCrash: (node) => void servers.delete(node),
      };
    }),
};
