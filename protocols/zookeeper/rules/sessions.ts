/** A session lives for exactly as long as some server hears from its client (section 4.4 of the ZooKeeper paper). */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { Table } from "../../monitoring/index.ts";
import type { ClientPing, Closed, Connected } from "../client-messages.ts";
import type { ExpiresFact, Ping } from "../messages.ts";
import type { SessionId } from "../tree.ts";
import { type Tenure, withKnowledge } from "./knowledge.ts";

export const sessionsAreResumed: Invariant = {
  name: "sessions are resumed",
  lemma: true,
  states:
    "A server accepts a client only under an established leader, in the open session that the client names, and with a state as new as the client has seen. It calls no living session expired.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) => {
      const expired = new Set<SessionId>();
      return {
        facts: { expires: ({ session }: ExpiresFact) => void expired.add(session) },
        messages: {
          connected({ attempt, session }: Connected, { from: node, to: client }: Sending) {
            const { session: named, seen = 0 } = known.hellos.get(`${client} ${attempt}`) ?? {};
            const refuse = (code: string, why: string): void =>
              fail(`${node} accepted ${client} in session ${session}, but ${why}.`, code, { node, client, session });
            if (known.tenures.get(node)?.phase !== "serving") refuse("not-serving", "it has no established leader");
            else if ((named ?? session) !== session) refuse("other-session", `the client has session ${named}`);
            else if (states.of(node).sessions[session] !== client) refuse("not-open", "the client has no such open session");
            else if (named !== null && states.lastOf(node) < seen)
              refuse("behind", `it lacks ${seen}, which the client has seen`);
          },
          closed(message: Closed, { from: node, to: client }: Sending) {
            if (message.expired !== true) return;
            const session = known.hellos.get(`${client} ${message.attempt}`)?.session ?? 0;
            if (!expired.has(session) && states.of(node).sessions[session] !== undefined)
              fail(`${node} told ${client} that session ${session} has expired, but no leader has ended it.`, "not-expired", {
                node,
                client,
                session,
              });
          },
        },
      };
    }),
};

export const heardSessionsLive: Invariant = {
  name: "heard sessions live",
  lemma: true,
  states:
    "A follower reports the sessions that it has heard from in its next ping. A leader lets no session expire within the time-out after it has heard of it.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      /** When a leader last heard of each session; on followers, the sessions that are still to be reported. */
      const heard = new Table<Tenure, Map<SessionId, Ms>>(() => new Map());
      /** By follower. A leader ignores those that it has dropped, so a report counts only once the leader pings its sender again. */
      const reports = new Table<Tenure | undefined, Map<NodeId, readonly [readonly SessionId[], Ms]>>(() => new Map());
      const fromClient =
        ({ connection }: ClientPing, { to, elapsedMs }: Receiving) =>
        () => {
          const [tenure, session] = [known.tenures.get(to), known.ifOpen(connection)?.session];
          if (tenure !== undefined && session !== undefined) heard.of(tenure).set(session, elapsedMs);
        };
      return {
        facts: {
          expires({ session, elapsedMs }: ExpiresFact, { node }: FactSource) {
            const tenure = known.leading(node);
            const afterMs = Math.ceil(elapsedMs - ((tenure && heard.of(tenure).get(session)) ?? Number.NEGATIVE_INFINITY));
            if (afterMs < known.limit("session-timeout"))
              fail(`${node} let session ${session} expire ${afterMs} ms after it had heard of it.`, "expired-early", {
                node,
                session,
                afterMs,
              });
          },
        },
        receives: {
          ping: fromClient,
          call: fromClient,
          PING({ sessions = [] }: Ping, { from, to, elapsedMs }: Receiving) {
            if (sessions.length > 0) reports.of(known.leading(to)).set(from, [sessions, elapsedMs]);
          },
          FOLLOWERINFO: (_: object, { from, to }: Receiving) => void reports.of(known.leading(to)).delete(from),
        },
        messages: {
          PING({ sessions = [] }: Ping, { from: node, to }: Sending) {
            const tenure = known.tenures.get(node);
            if (tenure === undefined) return;
            const times = heard.of(tenure);
            if (tenure.leader === node) {
              const [reported = [], atMs = 0] = reports.of(tenure).get(to) ?? [];
              for (const session of reported) times.set(session, Math.max(atMs, times.get(session) ?? 0));
            } else if (times.size > 0) {
              const session = [...times.keys()].find((owed) => !sessions.includes(owed));
              if (session !== undefined)
                fail(`${node} has heard from session ${session}, but did not tell its leader.`, "not-reported", {
                  node,
                  session,
                });
              times.clear();
            }
          },
        },
      };
    }),
};

export const silentSessionsExpire: Invariant = {
  name: "silent sessions expire",
  lemma: true,
  states:
    "A leader ends every session that it has not heard of for the time-out. A follower reports no session that it has not heard from.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) => {
      const tickMs = known.limit("tick");
      const limitMs = known.limit("session-timeout") + 3 * tickMs;
      /** The last message that may have renewed each session; on followers, since it was last reported. */
      const records = new Table<
        Tenure | undefined,
        { checkedMs: Ms; readonly heard: Map<SessionId | null | undefined, Ms>; readonly ended: Set<SessionId> }
      >(() => ({ checkedMs: 0, heard: new Map(), ended: new Set() }));
      const recordOf = (node: NodeId) => records.of(known.tenures.get(node));
      const hear = ({ session }: { readonly session?: SessionId | null }, { to, elapsedMs }: Receiving): void =>
        void recordOf(to).heard.set(session, elapsedMs);
      const fromClient = ({ connection }: ClientPing, receiving: Receiving): void =>
        hear(known.connections.get(connection) ?? {}, receiving);
      const check = ({ to: node, elapsedMs, punctualMs }: Receiving): void => {
        const record = recordOf(node);
        if (elapsedMs - record.checkedMs < tickMs) return;
        record.checkedMs = elapsedMs;
        for (const session of Object.keys(states.of(node).sessions).map(Number)) {
          if (!record.heard.has(session)) record.heard.set(session, elapsedMs);
          const forMs = Math.round(elapsedMs - record.heard.get(session)!);
          if (forMs > limitMs && punctualMs > 3 * tickMs && !record.ended.has(session))
            fail(`${node} has not heard of session ${session} for ${forMs} ms, but has not ended it.`, "not-expired", {
              node,
              session,
              forMs,
            });
        }
      };
      return {
        facts: {
          /** A new leader gives every session the full time. */
          established: (_: object, { node }: FactSource) => recordOf(node).heard.clear(),
          expires: ({ session }: ExpiresFact, { node }: FactSource) => void recordOf(node).ended.add(session),
        },
        receives: {
          connect: hear,
          REQUEST: hear,
          REVALIDATE: hear,
          ping: fromClient,
          call: fromClient,
          PING({ sessions = [] }: Ping, receiving: Receiving) {
            if (known.leading(receiving.to) === undefined) return;
            for (const session of sessions) hear({ session }, receiving);
            check(receiving);
          },
        },
        messages: {
          PING({ sessions = [] }: Ping, { from: node }: Sending) {
            for (const session of sessions)
              if (!recordOf(node).heard.delete(session))
                fail(`${node} kept session ${session} alive without having heard from its client.`, "not-heard", {
                  node,
                  session,
                });
          },
        },
      };
    }),
};
