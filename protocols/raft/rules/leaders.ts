/** Figure 2, the rules for leaders; check-quorum (thesis §6.2) and changes of members (§6). */

import type { FactSource, Invariant, Ms, NodeId, Receiving, Request, Sending } from "../../../harness/protocol.ts";
import { isSame } from "../../monitoring/index.ts";
import { allMembers, isMember, parseMembers } from "../configuration.ts";
import type { Fact, Recovered } from "../logs-of-facts.ts";
import { withKnowledge } from "./knowledge.ts";

export const commitsAreAcknowledged: Invariant = {
  name: "commits are acknowledged",
  lemma: true,
  states:
    "A leader commits an entry only after it has received the acknowledgements of a majority in its term (Figure 2, leaders).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, members) => ({
      facts: {
        committed({ index, term }: Fact, { node }: FactSource) {
          const { followers } = known.of(node);
          const count = members.lacking(node, (server) => server === node || (followers?.get(server)?.match ?? 0) >= index);
          if (count !== undefined)
            fail(
              `${node} committed entry ${index} in term ${term}, which only ${count} had acknowledged to it.`,
              "not-acknowledged",
              { node, index, term, count },
            );
        },
      },
    })),
};

/** What a leader does during one election timeout and a little more. A change of members starts another period. */
interface Period {
  readonly beganAt: Ms;
  readonly sentTo: Set<NodeId>;
  /** Whether the latest configuration was committed when the period began. */
  readonly isSettled: boolean;
}

export const leadersKeepWorking: Invariant = {
  name: "leaders keep working",
  lemma: true,
  states:
    "Within about an election timeout a leader contacts every member and leaves a committed joint consensus. It steps down once its removal is committed and, with check-quorum, when no majority responds (Figure 2, §6, thesis §6.2).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, members) => {
      const { electionTimeout, heartbeat, checkQuorum } = known.settings;
      const periodMs = electionTimeout.max + 2 * heartbeat;
      const periods = new Map<NodeId, Period>();
      const commits = new Map<NodeId, number>();
      const omission = (
        node: NodeId,
        { beganAt, sentTo, isSettled }: Period,
      ): readonly [code: string, what: string] | undefined => {
        const { followers } = known.of(node);
        const configuration = members.of(node);
        const forgotten = allMembers(configuration).find((server) => server !== node && !sentTo.has(server));
        if (forgotten !== undefined) return ["no-heartbeat", `without sending anything to ${forgotten}`];
        if (isSettled && configuration.next !== undefined)
          return ["stays-joint", "without leaving a joint consensus that is committed"];
        if (isSettled && !isMember(node, configuration)) return ["removed", "after its own removal was committed"];
        const count = members.lacking(
          node,
          (server) => server === node || (followers?.get(server)?.respondedAt ?? -1) >= beganAt,
        );
        return checkQuorum && count !== undefined ? ["no-quorum", `while it heard from only ${count}`] : undefined;
      };
      known.deadlines.push(({ id: node, now, followers }, punctualMs) => {
        if (followers === undefined) return;
        const period = periods.get(node);
        const lastedMs = now - (period?.beganAt ?? 0);
        if (period !== undefined && lastedMs <= punctualMs) {
          if (lastedMs <= periodMs) return;
          const [code, what] = omission(node, period) ?? [];
          if (code !== undefined) fail(`${node} has led for ${Math.round(lastedMs)} ms ${what}.`, code, { node, what });
        }
        const index = commits.get(node);
        const isSettled = index !== undefined && isSame(members.of(node, index), members.of(node));
        periods.set(node, { beganAt: now, sentTo: new Set(), isSettled });
      });
      const send = (_: object, { from, to }: Sending): void => void periods.get(from)?.sentTo.add(to);
      return {
        facts: {
          leader(_: object, { node }: FactSource) {
            periods.delete(node);
            commits.delete(node);
          },
          configured: (_: object, { node }: FactSource) => void periods.delete(node),
          committed: ({ index }: Fact, { node }: FactSource) => void commits.set(node, index),
        },
        messages: { AppendEntries: send, InstallSnapshot: send },
      };
    }),
};

export const writesAreAppended: Invariant = {
  name: "writes are appended",
  lemma: true,
  states:
    "A leader appends a new write at once, or within an election timeout if it is handing over. Only the leader of a term creates entries of that term (Figure 2, thesis §3.10).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known) => {
      const limitMs = known.settings.electionTimeout.max + 2 * known.settings.heartbeat;
      /** By id: the writes that servers have received, until one appends them. */
      const received = new Map<Fact["request"], Request>();
      /** By client: its latest write in any log. No client waits for an older one. */
      const serials = new Map<NodeId, number>();
      /** By leader: the oldest write that it still owes. */
      const owed = new Map<NodeId, { readonly request: Request; readonly since: Ms }>();
      /** By term: the last index of that term in any log. */
      const ends: number[] = [];
      const isOpen = ({ client, serial }: Request): boolean => serial > (serials.get(client) ?? 0);
      const record = ({ index, term, request: id }: Fact): void => {
        ends[term] = Math.max(index, ends[term] ?? 0);
        const request = received.get(id);
        if (received.delete(id) && isOpen(request!)) serials.set(request!.client, request!.serial);
      };
      known.deadlines.push(({ id: node, now, followers }, punctualMs) => {
        const write = followers && owed.get(node);
        if (write === undefined || !isOpen(write.request) || Math.min(punctualMs, now - write.since) <= limitMs) return;
        const [request, forMs] = [write.request.id, Math.round(now - write.since)];
        fail(
          `${node} still leads, but has not appended request ${request}, which it received ${forMs} ms ago.`,
          "write-ignored",
          { node, request, forMs },
        );
      });
      return {
        facts: {
          leader: (_: object, { node }: FactSource) => void owed.delete(node),
          appended(entry: Fact, { node }: FactSource) {
            const { index, term } = entry;
            if (index <= (ends[term] ?? 0)) return;
            const server = known.of(node);
            if (server.followers === undefined || server.term !== term)
              fail(`${node} created entry ${index} of term ${term}, which it does not lead.`, "foreign-entry", {
                node,
                index,
                term,
              });
            record(entry);
          },
          recovered: ({ entries }: Recovered) => entries.forEach(record),
        },
        receives: {
          request(request: Request<{ readonly f?: string } | undefined>, { to, elapsedMs }: Receiving) {
            if (request.op?.f !== "write" && request.op?.f !== "cas") return;
            received.set(request.id, request);
            const oldest = owed.get(to);
            if (oldest === undefined || !isOpen(oldest.request)) owed.set(to, { request, since: elapsedMs });
          },
        },
      };
    }),
};

export const oneChangeAtATime: Invariant = {
  name: "one change at a time",
  lemma: true,
  states: "A leader appends a configuration only after the one before it is committed (§6, thesis §4.1).",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, { logs }) => {
      let committed = 0;
      return {
        facts: {
          committed({ index }: Fact) {
            committed = Math.max(committed, index);
          },
          configured({ index }: Fact, { node }: FactSource) {
            if (known.of(node).followers === undefined) return;
            for (let before = index - 1; before > committed; before--)
              if (parseMembers(logs.of(node).at(before)?.request) !== undefined)
                fail(
                  `${node} changed the members in entry ${index}, but the change in entry ${before} is not committed.`,
                  "two-changes",
                  { node, index, before },
                );
          },
        },
      };
    }),
};
