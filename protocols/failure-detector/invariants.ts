/** What a failure detector promises: completeness within a bound, no suspicion without silence, and accuracy in the end (Chandra, Toueg 1996). */

import type { FactSource, Invariant, Monitor, NodeId, Sending } from "../../harness/protocol.ts";
import { Views } from "./views.ts";

/** The fact "watching": a server has started to watch the others, with these times in milliseconds. */
interface Watching {
  readonly intervalMs: number;
  readonly shortestMs: number;
  readonly longestMs: number;
  /** On the server's own stopwatch, as its facts may come late when the process is paused. */
  readonly elapsedMs: number;
}

/** The facts "heard", "suspect" and "trust" of a server about another one and its incarnation. */
interface About {
  readonly peer: NodeId;
  readonly boot: number;
  readonly number?: number;
  readonly elapsedMs: number;
}

/** Clocks may run at a different speed, by a quarter at most in any scenario. */
export const tolerance = 1.25;

/** A server that watches: since when without a break, and when it last heard from each other one. */
interface Observer extends Watching {
  runningSinceMs: number;
  lastBeatMs: number;
  readonly heardMs: Map<NodeId, number>;
  readonly suspected: Set<NodeId>;
}

const completeness: Invariant = {
  name: "completeness",
  states: "A running server suspects every peer that has been silent for the longest timeout.",
  monitor(cluster, fail) {
    const observers = new Map<NodeId, Observer>();
    return {
      facts: {
        watching(times: Watching, { node, atMs }: FactSource) {
          observers.set(node, { ...times, runningSinceMs: atMs, lastBeatMs: atMs, heardMs: new Map(), suspected: new Set() });
        },
        heard: ({ peer }: About, { node, atMs }: FactSource) => void observers.get(node)?.heardMs.set(peer, atMs),
        suspect: ({ peer }: About, { node }: FactSource) => void observers.get(node)?.suspected.add(peer),
        trust: ({ peer }: About, { node }: FactSource) => void observers.get(node)?.suspected.delete(peer),
      },
      messages: {
        /** A heartbeat shows that its sender runs, so its timers are due too. After a pause they need a moment. */
        heartbeat(_message: object, { from, atMs }: Sending) {
          const observer = observers.get(from);
          if (observer === undefined) return;
          if (atMs - observer.lastBeatMs > 2 * observer.intervalMs) observer.runningSinceMs = atMs;
          observer.lastBeatMs = atMs;
          const boundMs = tolerance * observer.longestMs + 3 * observer.intervalMs;
          for (const peer of cluster.nodes) {
            if (peer === from || observer.suspected.has(peer)) continue;
            const silentMs = atMs - Math.max(observer.runningSinceMs, observer.heardMs.get(peer) ?? 0);
            if (silentMs > boundMs)
              fail(
                `${from} has heard nothing from ${peer} for ${Math.round(silentMs)}ms and does not suspect it; the bound is ${Math.round(boundMs)}ms.`,
                "not-suspected",
                { node: from, peer, silentMs: Math.round(silentMs), boundMs: Math.round(boundMs) },
              );
          }
        },
      },
      onCrash: (node) => void observers.delete(node),
    };
  },
};

const silenceFirst: Invariant = {
  name: "silence before suspicion",
  states: "A server suspects a peer only after that peer has been silent for the shortest timeout.",
  monitor(_cluster, fail) {
    const observers = new Map<NodeId, Watching & { readonly heardMs: Map<NodeId, number> }>();
    return {
      facts: {
        watching: (times: Watching, { node }: FactSource) => void observers.set(node, { ...times, heardMs: new Map() }),
        heard: ({ peer, elapsedMs }: About, { node }: FactSource) => void observers.get(node)?.heardMs.set(peer, elapsedMs),
        suspect({ peer, elapsedMs }: About, { node }: FactSource) {
          const observer = observers.get(node);
          if (observer === undefined) return;
          const silentMs = Math.round(elapsedMs - (observer.heardMs.get(peer) ?? observer.elapsedMs));
          const { shortestMs } = observer;
          if (silentMs < shortestMs)
            fail(
              `${node} suspects ${peer} after only ${silentMs}ms without a heartbeat; the shortest timeout is ${shortestMs}ms.`,
              "suspected-too-soon",
              { node, peer, silentMs, shortestMs },
            );
        },
      },
    };
  },
};

const deadStayDead: Invariant = {
  name: "the dead stay dead",
  states: "Every heartbeat counts once, and a heartbeat of an earlier incarnation never counts after one of a later incarnation.",
  monitor(_cluster, fail) {
    const latest = new Map<string, { readonly boot: number; readonly number: number }>();
    const forget = (node: NodeId): void => {
      for (const key of latest.keys()) if (key.startsWith(`${node} `)) latest.delete(key);
    };
    return {
      facts: {
        heard({ peer, boot, number = 0 }: About, { node }: FactSource) {
          const before = latest.get(`${node} ${peer}`);
          if (before !== undefined && (boot < before.boot || (boot === before.boot && number <= before.number)))
            fail(
              `${node} accepts heartbeat ${number} of ${peer}'s incarnation ${boot} after heartbeat ${before.number} of incarnation ${before.boot}.`,
              "old-heartbeat",
              { node, peer, boot, number, beforeBoot: before.boot, beforeNumber: before.number },
            );
          latest.set(`${node} ${peer}`, { boot, number });
        },
      },
      onCrash: forget,
    };
  },
};

/** The invariant that opinions become right. `read` says how the facts of a protocol change them. */
export function accuracyInTheEnd(read: (views: Views) => Monitor["facts"]): Invariant {
  return {
    name: "accuracy in the end",
    states: "Once all faults are over, there is a moment at which every server trusts exactly the servers that are up.",
    monitor(cluster, fail) {
      const views = new Views(cluster);
      return {
        facts: read(views) ?? {},
        onCrash: (node) => views.crash(node),
        onRestart: (node) => views.restart(node),
        onHeal: (_atMs, away) => views.giveUp(away),
        awaits: () => views.firstMistake() !== undefined,
        end() {
          const mistake = views.firstMistake();
          if (mistake === undefined) return;
          const { observer, peer, up } = mistake;
          fail(
            up
              ? `${observer} still believes that ${peer} is down, although it is up.`
              : `${observer} still trusts ${peer}, which is down.`,
            up ? "still-suspected" : "still-trusted",
            { node: observer, peer },
          );
        },
      };
    },
  };
}

const accuracy = accuracyInTheEnd((views) => ({
  watching: (_data: object, { node }: FactSource) => views.trustAll(node),
  suspect: ({ peer }: About, { node }: FactSource) => views.distrust(node, peer),
  trust: ({ peer }: About, { node }: FactSource) => views.trust(node, peer),
}));

export const invariants: readonly Invariant[] = [completeness, silenceFirst, deadStayDead, accuracy];
