/** The properties that Chubby guarantees. Every server states the facts of the log, so the first statement of each counts. */

import { invariant } from "../../harness/check/invariants/index.ts";
import type { FactSource, Invariant, Monitor, Ms, NodeId, Selector } from "../../harness/protocol.ts";
import type {
  AcceptedFact,
  AcquiredFact,
  ExpiredFact,
  JeopardyFact,
  LeaseFact,
  LockedFact,
  MasterFact,
  ReadFact,
  SessionEndedFact,
  SessionId,
  UnlockedFact,
  WrittenFact,
} from "./messages.ts";

/** A tolerance for clock drift: a lease may appear to be over up to this share of its length too early or too late. */
const doubt = 0.01;

/** Until when each client relies on its session, in true time. */
class Leases {
  private readonly until = new Map<SessionId, Ms>();

  hear({ session, forMs }: LeaseFact, { atMs }: FactSource): void {
    this.until.set(session, Math.max(this.untilMs(session), atMs + forMs * (1 - doubt)));
  }

  untilMs(session: SessionId): Ms {
    return this.until.get(session) ?? 0;
  }
}

const sessionIsKept: Invariant = {
  name: "session is kept",
  states: "No session is ended while its client relies on its lease (§2.8).",
  monitor(_cluster, fail) {
    const leases = new Leases();
    const ended = new Set<SessionId>();
    return {
      facts: {
        lease(fact: LeaseFact, source: FactSource): void {
          leases.hear(fact, source);
          if (fact.forMs > 0 && ended.has(fact.session))
            fail(
              `${source.node} relies on its session ${fact.session} for another ${Math.ceil(fact.forMs)} ms, but that session has ended.`,
              "counts-on-ended-session",
              { node: source.node, session: fact.session, forMs: Math.ceil(fact.forMs) },
            );
        },
        "session-ended"({ session }: SessionEndedFact, { node, atMs }: FactSource): void {
          const leftMs = leases.untilMs(session) - atMs;
          if (!ended.has(session) && leftMs > 0)
            fail(
              `${node} ended the session ${session}, on which its client relies for another ${Math.ceil(leftMs)} ms.`,
              "ended-live-session",
              { node, session, leftMs: Math.ceil(leftMs) },
            );
          ended.add(session);
        },
      },
    };
  },
};

const graceIsGiven: Invariant = {
  name: "grace is given",
  states:
    "A client gives up its session only if the session has ended, or after a full grace period without an answer from a master (§2.8).",
  monitor(_cluster, fail) {
    const ended = new Set<SessionId>();
    const jeopardy = new Map<SessionId, { readonly sinceMs: Ms; readonly graceMs: Ms }>();
    return {
      facts: {
        "session-ended": ({ session }: SessionEndedFact): void => {
          ended.add(session);
        },
        jeopardy({ session, graceMs }: JeopardyFact, { atMs }: FactSource): void {
          jeopardy.set(session, { sinceMs: atMs, graceMs });
        },
        lease({ session }: LeaseFact): void {
          jeopardy.delete(session);
        },
        expired({ session }: ExpiredFact, { node, atMs }: FactSource): void {
          if (ended.has(session)) return;
          const since = jeopardy.get(session);
          if (since === undefined)
            fail(`${node} gave up its session ${session}, which was valid and not in jeopardy.`, "gave-up-without-jeopardy", {
              node,
              session,
            });
          else if (atMs - since.sinceMs < since.graceMs * (1 - doubt))
            fail(
              `${node} gave up its session ${session}, which was valid, after ${Math.round(atMs - since.sinceMs)} ms of a grace period of ${since.graceMs} ms.`,
              "gave-up-within-grace",
              { node, session, afterMs: Math.round(atMs - since.sinceMs), graceMs: since.graceMs },
            );
        },
      },
    };
  },
};

/** A holding of a lock, and whether it was released. */
interface LockTenure extends LockedFact {
  released: boolean;
  /** Undefined until the client knows that it has the lock. */
  delayMs: Ms | undefined;
}

/** Calls `passed` when a lock goes from one session to another, and `clash` when two sessions get the same generation. */
function locks(
  passed: (from: LockTenure, to: LockedFact, source: FactSource) => void,
  clash: (known: LockedFact, now: LockedFact, source: FactSource) => void,
): Monitor {
  const byGeneration = new Map<string, LockTenure>();
  const newest = new Map<string, LockTenure>();
  const key = ({ file, generation }: UnlockedFact): string => `${file} ${generation}`;
  return {
    facts: {
      locked(now: LockedFact, source: FactSource): void {
        const known = byGeneration.get(key(now));
        if (known !== undefined) {
          if (known.session !== now.session) clash(known, now, source);
          return;
        }
        const before = newest.get(now.file);
        if (before !== undefined && before.session !== now.session) passed(before, now, source);
        const holding: LockTenure = { ...now, released: false, delayMs: undefined };
        byGeneration.set(key(now), holding);
        newest.set(now.file, holding);
      },
      unlocked(fact: UnlockedFact): void {
        const holding = byGeneration.get(key(fact));
        if (holding !== undefined) holding.released = true;
      },
      acquired(fact: AcquiredFact): void {
        const holding = byGeneration.get(key(fact));
        if (holding?.session === fact.session) holding.delayMs = fact.delayMs;
      },
    },
  };
}

const mutualExclusion: Invariant = {
  name: "mutual-exclusion",
  states:
    "Each new holder of a lock gets a new generation, and only after the previous one has released it or its session lease is over.",
  monitor(_cluster, fail) {
    const leases = new Leases();
    const { facts } = locks(
      (from, to, { node, atMs }) => {
        const leftMs = leases.untilMs(from.session) - atMs;
        if (!from.released && leftMs > 0)
          fail(
            `${node} gave the lock of ${to.file} to ${to.session}, while ${from.session} held it with ${Math.ceil(leftMs)} ms of its lease left.`,
            "taken-from-live-session",
            { node, file: to.file, session: to.session, holder: from.session, leftMs: Math.ceil(leftMs) },
          );
      },
      (known, now, { node }) =>
        fail(
          `${node} gave the lock of ${now.file} to ${now.session} in generation ${now.generation}, in which ${known.session} already has it.`,
          "two-holders-in-generation",
          { node, file: now.file, session: now.session, generation: now.generation, holder: known.session },
        ),
    );
    return { facts: { ...facts, lease: (fact: LeaseFact, source: FactSource) => leases.hear(fact, source) } };
  },
};

const lockDelay: Invariant = {
  name: "lock-delay",
  states: "After a holder's session is lost, no other session gets the lock before the lease and the lock-delay are over (§2.4).",
  monitor(_cluster, fail) {
    const leases = new Leases();
    const { facts } = locks(
      (from, to, { node, atMs }) => {
        if (from.released || from.delayMs === undefined) return;
        const sinceMs = atMs - leases.untilMs(from.session);
        if (sinceMs < from.delayMs * (1 - doubt))
          fail(
            `${node} gave the lock of ${to.file} to ${to.session} ${Math.round(sinceMs)} ms after the lease of ${from.session}, which held it; its lock-delay is ${from.delayMs} ms.`,
            "delay-not-kept",
            {
              node,
              file: to.file,
              session: to.session,
              afterMs: Math.round(sinceMs),
              holder: from.session,
              delayMs: from.delayMs,
            },
          );
      },
      () => undefined,
    );
    return { facts: { ...facts, lease: (fact: LeaseFact, source: FactSource) => leases.hear(fact, source) } };
  },
};

const noLostWrite: Invariant = {
  name: "no-lost-write",
  states: "After the resource has accepted a write of a newer lock holder, it accepts none of an older one.",
  monitor(_cluster, fail) {
    /** Sorted by when they got the lock. */
    const order: string[] = [];
    const newest = new Map<string, { readonly fact: AcceptedFact; readonly place: number }>();
    const key = ({ file, generation, session }: LockedFact): string => `${file} ${generation} ${session}`;
    return {
      facts: {
        locked(fact: LockedFact): void {
          if (!order.includes(key(fact))) order.push(key(fact));
        },
        accepted(fact: AcceptedFact, { node }: FactSource): void {
          const place = order.indexOf(key(fact));
          const last = newest.get(fact.file);
          if (last !== undefined && place >= 0 && place < last.place)
            fail(
              `${node} accepted the write of ${fact.value} under the lock of ${fact.file} in generation ${fact.generation}, after that of ${last.fact.value} in generation ${last.fact.generation}: the newer write is lost.`,
              "newer-generation-lost",
              {
                node,
                value: fact.value,
                file: fact.file,
                generation: fact.generation,
                newerValue: last.fact.value,
                newerGeneration: last.fact.generation,
              },
            );
          newest.set(fact.file, { fact, place });
        },
      },
    };
  },
};

/**
 * Compared with what is committed, which may be slightly ahead of what is acknowledged. Cached copies must be gone before either.
 */
const cacheCoherence: Invariant = {
  name: "cache coherence",
  states: "No client serves content from its cache after newer content was written (§2.7).",
  monitor(_cluster, fail) {
    const newest = new Map<string, number>();
    return {
      facts: {
        written({ file, generation }: WrittenFact): void {
          newest.set(file, Math.max(newest.get(file) ?? 0, generation));
        },
        read({ file, generation, cached }: ReadFact, { node }: FactSource): void {
          const now = newest.get(file) ?? 0;
          if (cached && generation < now)
            fail(
              `${node} served generation ${generation} of ${file} from its cache, although generation ${now} had been written.`,
              "stale-cache",
              { node, generation, file, written: now },
            );
        },
      },
    };
  },
};

const eventsAreTrue: Invariant = {
  name: "events are true",
  states: "A client that was notified of a change and then reads the file sees the change (§2.5).",
  monitor(_cluster, fail) {
    return {
      facts: {
        read({ file, generation, told }: ReadFact, { node }: FactSource): void {
          if (generation < told)
            fail(
              `${node} read generation ${generation} of ${file}, after a notification of generation ${told}.`,
              "read-before-event",
              { node, generation, file, reported: told },
            );
        },
      },
    };
  },
};

const oneMaster = invariant<MasterFact>(
  { "at-most-one": "master", per: "epoch", once: true },
  {
    name: "one master an epoch",
    states: "Each epoch has one master, which takes office once (§2.9).",
    tell: ({ node: other }, { node, data: { epoch } }) => [
      `${node} became master in epoch ${epoch}, in which ${other} had already become master.`,
      "two-masters",
      { node, epoch, other },
    ],
  },
);

const noCacheInJeopardy: Invariant = {
  name: "no cache in jeopardy",
  lemma: true,
  states: "A client whose lease has expired serves nothing from its cache until a master has answered (§2.8).",
  monitor(_cluster, fail) {
    const jeopardy = new Set<SessionId>();
    return {
      facts: {
        jeopardy: ({ session }: JeopardyFact): void => void jeopardy.add(session),
        lease: ({ session }: LeaseFact): void => void jeopardy.delete(session),
        read({ session, file, cached }: ReadFact, { node }: FactSource): void {
          if (cached && jeopardy.has(session))
            fail(`${node} served ${file} from its cache, when its session ${session} was in jeopardy.`, "served-in-jeopardy", {
              node,
              file,
              session,
            });
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  sessionIsKept,
  graceIsGiven,
  mutualExclusion,
  lockDelay,
  noLostWrite,
  cacheCoherence,
  eventsAreTrue,
  oneMaster,
  noCacheInJeopardy,
];

export const master: Selector = {
  states: "the master of the latest epoch while it is up, even if it no longer leads",
  track() {
    let current: NodeId | undefined;
    return {
      facts: {
        master(_fact: MasterFact, { node }: FactSource): void {
          current = node;
        },
      },
      onCrash(node): void {
        if (current === node) current = undefined;
      },
      current: () => current,
    };
  },
};

export const holder: Selector = {
  states: "the client that got a lock last and has not left it",
  track() {
    let current: NodeId | undefined;
    return {
      facts: {
        acquired(_fact: AcquiredFact, { node }: FactSource): void {
          current = node;
        },
        left(_fact: object, { node }: FactSource): void {
          if (current === node) current = undefined;
        },
      },
      current: () => current,
    };
  },
};
