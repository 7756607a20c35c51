/** What SWIM promises: completeness within a bound, a chance to refute, and one order of updates that everybody keeps to. */

import type { FactSource, Invariant, NodeId, Sending } from "../../../harness/protocol.ts";
import { accuracyInTheEnd, tolerance } from "../invariants.ts";
import { type Message, overrides, type State, type Update } from "./messages.ts";

/** The fact "joined": a member has started, with these times in milliseconds. */
interface Joined {
  readonly periodMs: number;
  readonly suspicionMs: number;
}

/** The fact "view": a member has changed its opinion of another one. */
interface View extends Update {
  /** Its own conclusion, not hearsay. */
  readonly own: boolean;
  /** On the member's own stopwatch. */
  readonly elapsedMs: number;
}

type Ping = Extract<Message, { readonly type: "ping" }>;

/** A member that runs, and what it has learnt of the others. */
interface Observer extends Joined {
  runningSinceMs: number;
  lastPingMs: number;
  /** When it last had a reason to consider another member alive or suspected. */
  readonly reasonMs: Map<NodeId, number>;
  readonly dead: Set<NodeId>;
}

const completeness: Invariant = {
  name: "completeness",
  states: "Every running member declares a crashed one dead within 2n periods plus the suspicion timeout.",
  monitor(cluster, fail) {
    const observers = new Map<NodeId, Observer>();
    const down = new Map<NodeId, number>();
    let nowMs = 0;
    return {
      facts: {
        joined(times: Joined, { node, atMs }: FactSource) {
          down.delete(node);
          observers.set(node, { ...times, runningSinceMs: atMs, lastPingMs: atMs, reasonMs: new Map(), dead: new Set() });
        },
        answered: ({ member }: { member: NodeId }, { node, atMs }: FactSource) =>
          void observers.get(node)?.reasonMs.set(member, atMs),
        view({ member, state }: View, { node, atMs }: FactSource) {
          const observer = observers.get(node);
          if (state === "dead") observer?.dead.add(member);
          else observer?.dead.delete(member);
          observer?.reasonMs.set(member, atMs);
        },
      },
      messages: {
        /** A member that pings runs, so its timers are due too. After a pause they need a moment. */
        ping({ asker }: Ping, { from, atMs }: Sending) {
          nowMs = atMs;
          const observer = observers.get(from);
          if (observer === undefined || asker !== from) return;
          if (atMs - observer.lastPingMs > 2 * observer.periodMs) observer.runningSinceMs = atMs;
          observer.lastPingMs = atMs;
          const boundMs = tolerance * (2 * cluster.nodes.length * observer.periodMs + observer.suspicionMs);
          for (const [peer, downSinceMs] of down) {
            if (observer.dead.has(peer)) continue;
            const silentMs = Math.round(atMs - Math.max(observer.runningSinceMs, observer.reasonMs.get(peer) ?? 0, downSinceMs));
            if (silentMs > boundMs)
              fail(
                `${peer} has been down for ${silentMs}ms and ${from} has not declared it dead; the bound is ${Math.round(boundMs)}ms.`,
                "not-declared-dead",
                { node: from, peer, silentMs, boundMs: Math.round(boundMs) },
              );
          }
        },
      },
      onCrash(node) {
        observers.delete(node);
        down.set(node, nowMs);
      },
      onRestart: (node) => void down.delete(node),
    };
  },
};

const chanceToRefute: Invariant = {
  name: "a chance to refute",
  lemma: true,
  states: "A member declares another one dead only after it has suspected it for the whole suspicion timeout.",
  monitor(_cluster, fail) {
    const suspicionMs = new Map<NodeId, number>();
    const suspectedAt = new Map<string, number>();
    return {
      facts: {
        joined: (times: Joined, { node }: FactSource) => void suspicionMs.set(node, times.suspicionMs),
        view({ member, state, own, elapsedMs }: View, { node }: FactSource) {
          const key = `${node} ${member}`;
          const since = suspectedAt.get(key);
          if (state === "suspect") suspectedAt.set(key, elapsedMs);
          else suspectedAt.delete(key);
          if (state !== "dead" || !own) return;
          const waitedMs = since === undefined ? 0 : Math.round(elapsedMs - since);
          if (waitedMs < suspicionMs.get(node)!)
            fail(
              since === undefined
                ? `${node} declares ${member} dead without having suspected it.`
                : `${node} declares ${member} dead ${waitedMs}ms after it began to suspect it; a suspicion lasts ${suspicionMs.get(node)}ms.`,
              "no-chance-to-refute",
              { node, peer: member, waitedMs },
            );
        },
      },
    };
  },
};

const indirectPings: Invariant = {
  name: "others are asked first",
  lemma: true,
  states: "A member suspects another one for its silence only after it has asked others to ping it.",
  monitor(cluster, fail) {
    /** By member: whom it has asked others to ping since its latest own ping. */
    const asked = new Map<NodeId, NodeId>();
    const dead = new Map<NodeId, Set<NodeId>>(cluster.nodes.map((node) => [node, new Set()]));
    /** By member: whom it has considered dead at some time since its latest own ping, so that they may not have been asked. */
    const deadSincePing = new Map<NodeId, Set<NodeId>>(cluster.nodes.map((node) => [node, new Set()]));
    const hasHelper = (node: NodeId, target: NodeId): boolean =>
      cluster.nodes.some((other) => other !== node && other !== target && !deadSincePing.get(node)!.has(other));
    return {
      facts: {
        joined: (_times: Joined, { node }: FactSource) => dead.get(node)!.clear(),
        view({ member, state, own }: View, { node }: FactSource) {
          if (state === "dead") {
            dead.get(node)!.add(member);
            deadSincePing.get(node)!.add(member);
          } else dead.get(node)!.delete(member);
          if (state === "suspect" && own && asked.get(node) !== member && hasHelper(node, member))
            fail(`${node} suspects ${member} without having asked another member to ping it.`, "no-indirect-ping", {
              node,
              peer: member,
            });
        },
      },
      messages: {
        "ping-request": ({ target }: { target: NodeId }, { from }: Sending) => void asked.set(from, target),
        ping({ asker }: Ping, { from }: Sending) {
          if (asker !== from) return;
          asked.delete(from);
          deadSincePing.set(from, new Set(dead.get(from)));
        },
      },
    };
  },
};

const everybodysTurn: Invariant = {
  name: "everybody has a turn",
  lemma: true,
  states: "Among any 2n - 3 consecutive pings of a member, at least one goes to each other member.",
  monitor({ nodes }, fail) {
    /** By member: how many pings it has sent since its latest one to each other member. */
    const since = new Map<NodeId, Map<NodeId, number>>();
    return {
      facts: {
        joined: (_times: Joined, { node }: FactSource) =>
          void since.set(node, new Map(nodes.filter((other) => other !== node).map((other) => [other, 0]))),
      },
      messages: {
        ping({ asker }: Ping, { from, to }: Sending) {
          if (asker !== from) return;
          const turns = since.get(from)!;
          for (const [other, pings] of turns) {
            turns.set(other, other === to ? 0 : pings + 1);
            if (other !== to && pings + 1 > 2 * nodes.length - 4)
              fail(`${from} has sent ${pings + 1} pings since its last one to ${other}.`, "no-turn", { node: from, peer: other });
          }
        },
      },
    };
  },
};

const matchingAnswer: Invariant = {
  name: "the answer fits the ping",
  lemma: true,
  states: "A ping counts as answered only if its target has answered that same ping.",
  monitor(_cluster, fail) {
    /** By member: its present ping, and whether the target has answered it. */
    const pings = new Map<NodeId, { readonly target: NodeId; readonly probe: number; answered: boolean }>();
    return {
      facts: {
        answered({ member }: { member: NodeId }, { node }: FactSource) {
          if (pings.get(node)?.answered !== true)
            fail(`${node} considers its ping to ${member} answered, but ${member} has not answered it.`, "foreign-answer", {
              node,
              peer: member,
            });
        },
      },
      messages: {
        ping({ asker, probe }: Ping, { from, to }: Sending) {
          if (asker === from) pings.set(from, { target: to, probe, answered: false });
        },
        ack({ asker, probe }: Message & { readonly type: "ack" }, { from }: Sending) {
          const ping = pings.get(asker);
          if (ping !== undefined && ping.target === from && ping.probe === probe) ping.answered = true;
        },
      },
    };
  },
};

const newestWins: Invariant = {
  name: "the newest update wins",
  lemma: true,
  states:
    "A member changes its opinion only to a higher incarnation or, within one, from alive to suspected to dead. So a dead member stays dead until it announces a new incarnation.",
  monitor(_cluster, fail) {
    const known = new Map<string, Update>();
    return {
      facts: {
        view(view: View, { node }: FactSource) {
          const key = `${node} ${view.member}`;
          const before = known.get(key) ?? { state: "alive" as State, incarnation: 0 };
          if (!overrides(view, before))
            fail(
              `${node} considered ${view.member} ${formatView(before)}, and now considers it ${formatView(view)}.`,
              "older-update-accepted",
              { node, peer: view.member, state: view.state, before: before.state },
            );
          known.set(key, view);
        },
      },
      onCrash(node) {
        for (const key of known.keys()) if (key.startsWith(`${node} `)) known.delete(key);
      },
    };
  },
};

const ownIncarnation: Invariant = {
  name: "own incarnations",
  lemma: true,
  states: "No update names an incarnation that the member itself has not begun.",
  monitor(_cluster, fail) {
    const begun = new Map<NodeId, number>();
    const check = ({ updates }: Message, { from }: Sending): void => {
      for (const { member, incarnation } of updates)
        if (incarnation > (begun.get(member) ?? 0))
          fail(
            `${from} reports incarnation ${incarnation} of ${member}, which has only reached incarnation ${begun.get(member) ?? 0}.`,
            "foreign-incarnation",
            { node: from, peer: member, incarnation },
          );
    };
    return {
      facts: {
        alive: ({ incarnation }: { incarnation: number }, { node }: FactSource) =>
          void begun.set(node, Math.max(incarnation, begun.get(node) ?? 0)),
      },
      messages: { ping: check, ack: check, "ping-request": check },
    };
  },
};

const accuracy = accuracyInTheEnd((views) => ({
  joined: (_times: Joined, { node }: FactSource) => views.trustAll(node),
  view({ member, state }: View, { node }: FactSource) {
    if (state === "dead") views.distrust(node, member);
    else views.trust(node, member);
  },
}));

function formatView({ state, incarnation }: Omit<Update, "member">): string {
  return `${state === "suspect" ? "suspected" : state} in incarnation ${incarnation}`;
}

export const invariants: readonly Invariant[] = [
  completeness,
  chanceToRefute,
  indirectPings,
  everybodysTurn,
  matchingAnswer,
  newestWins,
  ownIncarnation,
  accuracy,
];
