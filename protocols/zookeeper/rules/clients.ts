/** The duties of the client library and of the recipes. */

import type { FactSource, Invariant, Monitor, NodeId, Returned, Sending } from "../../../harness/protocol.ts";
import { sharedAmongMonitors, Table } from "../../monitoring/index.ts";
import type { Connect } from "../client-messages.ts";
import type { AcquiredFact, ReadFact, SawFact } from "../guarantees.ts";
import { directory } from "../lock.ts";
import type { DeliveredFact } from "../messages.ts";
import { childrenOf, ephemeralsOf, type Path, parentOf, type SessionId } from "../tree.ts";
import { noZxid, type Zxid } from "../zxid.ts";
import { withKnowledge } from "./knowledge.ts";

/** A client, until it crashes or learns that its session has expired. */
interface KnownClient {
  session: SessionId | null;
  seen: Zxid;
  holds: boolean;
  /** The mzxid of each watched znode. */
  readonly watches: Map<Path, Zxid>;
}

class Clients extends Table<NodeId, KnownClient> {
  follow(): Monitor {
    const hold =
      (holds: boolean) =>
      (_: object, { node }: FactSource) => {
        this.of(node).holds = holds;
      };
    return {
      facts: {
        saw: ({ session, zxid }: SawFact, { node }: FactSource) => void Object.assign(this.of(node), { session, seen: zxid }),
        read: ({ path, mzxid, watch }: ReadFact, { node }: FactSource) => {
          if (watch) this.of(node).watches.set(path, mzxid);
        },
        event: ({ path }: { readonly path: Path }, { node }: FactSource) => void this.of(node).watches.delete(path),
        expired: (_: object, { node }: FactSource) => void this.delete(node),
        acquired: hold(true),
        left: hold(false),
      },
      onClientCrash: (client) => void this.delete(client),
    };
  }
}

const withClients = sharedAmongMonitors(
  () => new Clients(() => ({ session: null, seen: noZxid, holds: false, watches: new Map() })),
);

export const clientsResume: Invariant = {
  name: "clients resume",
  lemma: true,
  states:
    "A client that connects again brings its session, the newest zxid that it has seen and all its watches, unless it has reported the session as expired.",
  monitor: (cluster, fail) =>
    withClients(cluster, (clients) => ({
      messages: {
        connect(hello: Connect, { from: client }: Sending) {
          const { session, seen, watches } = clients.of(client);
          const refuse = (code: string, what: string): void =>
            fail(`${client} connected again without ${what}.`, code, { client });
          if (session !== null && hello.session !== session) refuse("no-session", `its session ${session}`);
          if (hello.seen < seen) refuse("no-zxid", `saying that it has seen ${seen}`);
          for (const [path, mzxid] of watches)
            if (!hello.watches.some((watch) => watch.path === path && watch.mzxid === mzxid))
              refuse("no-watch", `its watch of ${path}`);
        },
      },
    })),
};

export const recipesTidyUp: Invariant = {
  name: "recipes mind their znodes",
  lemma: true,
  states:
    "A client takes the lock only with the oldest znode, watches an older one until then, and writes only while it holds the lock. It deletes its own ephemeral znodes, and no others.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) =>
      withClients(cluster, (clients) => ({
        facts: {
          acquired({ path }: AcquiredFact, { node: client }: FactSource) {
            const state = states.at(clients.of(client).seen);
            if (state === undefined) return;
            const [first] = childrenOf(state, directory).toSorted((a, b) => state.znodes[a]!.czxid - state.znodes[b]!.czxid);
            if (first !== path)
              fail(`${client} took the lock by ${path}, but the first in the queue is ${first ?? "nobody"}.`, "not-first", {
                client,
                path,
                first,
              });
          },
          delivered({ zxid, txn }: DeliveredFact) {
            if (txn.f !== "delete") return;
            const [{ path }, origin] = [txn, known.origins.get(zxid)];
            const owner = states.previous?.sessions[states.previous.znodes[path]?.owner ?? noZxid];
            if (origin && owner !== undefined && owner !== origin.client)
              fail(`${origin.client} deleted ${path}, which belongs to ${owner}.`, "foreign-znode", {
                client: origin.client,
                path,
                owner,
              });
          },
        },
        messages: {
          write(_: object, { from: client }: Sending) {
            if (!clients.of(client).holds)
              fail(`${client} wrote to the resource, although it knew that it does not hold the lock.`, "no-holder", { client });
          },
          /** A client pings only while it has no call in progress. */
          ping(_: object, { from: client }: Sending) {
            const { session, seen, holds, watches } = clients.of(client);
            const state = states.at(seen);
            if (holds || session === null || state === undefined) return;
            const path = ephemeralsOf(state, session).find((own) => parentOf(own) === directory);
            if (path === undefined) return;
            const isAhead = ([other, mzxid]: readonly [Path, Zxid]): boolean =>
              parentOf(other) === directory && mzxid !== noZxid && mzxid < state.znodes[path]!.czxid;
            if (![...watches].some(isAhead))
              fail(`${client} waits in the queue with ${path}, but watches no znode before it.`, "never-woken", { client, path });
          },
        },
        onReturn({ client, outcome }: Returned) {
          const { session } = clients.of(client);
          const [path] = session === null || outcome === "info" ? [] : ephemeralsOf(states.latest, session);
          if (path !== undefined)
            fail(`${client} has finished, but left ${path} behind for as long as its session lives.`, "left-behind", {
              client,
              path,
            });
        },
      })),
    ),
};
