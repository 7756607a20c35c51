/** What clients may expect of a service registry, and the lemmas behind it. */

import type { ClusterView, FactSource, Invariant, Ms, NodeId, Sending } from "../../harness/protocol.ts";
import type { Alive } from "../load-balancer/index.ts";
import type { Catalogue, CheckedFact, HealthFact, KnowsFact, NobodyFact, StartedFact, Watch } from "./messages.ts";

/** A stopwatch may be a tenth too slow. The registry and the client each count their own part of a lease, so their errors do not add up. */
const doubt = 1 / 0.9;

function leaseOf({ options }: ClusterView): Ms {
  return Number(options?.["lease"] ?? 0);
}

/** Which instances are up and want requests, and since when the others do not. */
class Service {
  readonly instances: readonly NodeId[];
  /** Undefined for an instance that has crashed since the last thing that was seen. */
  private readonly downMs = new Map<NodeId, Ms | undefined>();
  private readonly drainedMs = new Map<NodeId, Ms>();

  constructor(cluster: ClusterView) {
    this.instances = cluster.nodes.filter((node) => cluster.role(node) === "instance");
  }

  /** A crash has no time of its own. It counts from the next thing that is seen. */
  observeTime({ atMs }: { readonly atMs: Ms }): void {
    for (const [node, sinceMs] of this.downMs) this.downMs.set(node, sinceMs ?? atMs);
  }

  readonly facts = {
    drained: (_fact: object, { node, atMs }: FactSource) => void this.drainedMs.set(node, this.drainedMs.get(node) ?? atMs),
    serving: (_fact: object, { node }: FactSource) => void this.drainedMs.delete(node),
  };

  crash(node: NodeId): void {
    this.downMs.set(node, undefined);
    this.drainedMs.delete(node);
  }

  restart(node: NodeId): void {
    this.downMs.delete(node);
  }

  serves(node: NodeId): boolean {
    return !this.downMs.has(node) && !this.drainedMs.has(node);
  }

  /** For how long the instance has taken no requests. */
  outMs(node: NodeId, atMs: Ms): Ms {
    return atMs - (this.downMs.get(node) ?? this.drainedMs.get(node) ?? atMs);
  }

  isDown(node: NodeId): boolean {
    return this.downMs.has(node);
  }
}

const noTrafficToTheDead: Invariant = {
  name: "no traffic to the dead",
  states:
    "No client sends a request to an instance that has been down or drained for longer than a lease, on a stopwatch that is a tenth too slow.",
  monitor(cluster, fail) {
    const leaseMs = leaseOf(cluster);
    const service = new Service(cluster);
    return {
      facts: { ...service.facts, checked: (_fact: CheckedFact, source: FactSource) => service.observeTime(source) },
      messages: {
        work(_work: object, sending: Sending): void {
          service.observeTime(sending);
          const { from, to, atMs } = sending;
          const forMs = Math.round(service.outMs(to, atMs));
          if (forMs > leaseMs * doubt)
            fail(
              `${from} sent a request to ${to}, which had been ${service.isDown(to) ? "down" : "drained"} for ${forMs} ms; a lease lasts ${leaseMs} ms.`,
              "asked-the-dead",
              { client: from, instance: to, forMs, leaseMs },
            );
        },
      },
      onCrash: (node) => service.crash(node),
      onRestart: (node) => service.restart(node),
    };
  },
};

const everybodyLearns: Invariant = {
  name: "everybody learns",
  states: "After all faults have ended, every registry and every client soon knows exactly the instances that serve.",
  monitor(cluster, fail) {
    const service = new Service(cluster);
    const known = new Map<NodeId, string>();
    let away: ReadonlySet<NodeId> = new Set();
    const expectedInstances = (): string =>
      service.instances
        .filter((node) => service.serves(node) && !away.has(node))
        .sort()
        .join(", ");
    const findMistakenNode = (): NodeId | undefined => {
      const inService = expectedInstances();
      for (const [node, instances] of known) if (instances !== inService && !away.has(node)) return node;
      return undefined;
    };
    return {
      facts: {
        ...service.facts,
        started: (_fact: object, { node }: FactSource) => void known.set(node, ""),
        knows: ({ instances }: KnowsFact, { node }: FactSource) => void known.set(node, [...instances].sort().join(", ")),
      },
      onCrash: (node) => service.crash(node),
      onRestart: (node) => service.restart(node),
      onClientCrash: (client) => void known.delete(client),
      onHeal(_atMs, left): void {
        away = left;
      },
      awaits: () => findMistakenNode() !== undefined,
      end(): void {
        const node = findMistakenNode();
        if (node !== undefined)
          fail(
            `${node} knows ${known.get(node) || "no instance"}, although all faults have ended; in service: ${expectedInstances() || "none"}.`,
            "not-learned",
            { node, knows: known.get(node), serving: expectedInstances() },
          );
      },
    };
  },
};

const noOutageByChecks: Invariant = {
  name: "no outage by health checks",
  states: "A client that knows live instances asks one of them, even if all their health checks fail.",
  monitor(_cluster, fail) {
    return {
      facts: {
        nobody({ known }: NobodyFact, { node }: FactSource): void {
          if (known > 0)
            fail(
              `${node} sends its request to no instance: all ${known} instances that it knows are alive, but their health checks fail.`,
              "nobody-asked",
              { client: node, known },
            );
        },
      },
    };
  },
};

const noFlapping: Invariant = {
  name: "no flapping",
  states: "The health of an instance changes only after several equal results in a row.",
  monitor({ options }, fail) {
    const results = new Map<string, boolean[]>();
    const change = (instance: NodeId, node: NodeId, passing: boolean): void => {
      const needed = Number(options?.[passing ? "rise" : "fall"] ?? 1);
      const last = (results.get(`${node} ${instance}`) ?? []).slice(-needed);
      if (last.length < needed || last.includes(!passing))
        fail(
          `${node} considers ${instance} ${passing ? "healthy" : "unhealthy"}, but its last ${needed} health checks did not all ${passing ? "pass" : "fail"}.`,
          "changed-too-soon",
          { registry: node, instance, passing, needed },
        );
    };
    return {
      facts: {
        started: (_fact: object, { node }: FactSource) => {
          for (const key of results.keys()) if (key.startsWith(`${node} `)) results.delete(key);
        },
        checked({ instance, passed }: CheckedFact, { node }: FactSource): void {
          const key = `${node} ${instance}`;
          results.set(key, [...(results.get(key) ?? []).slice(-9), passed]);
        },
        passing: ({ instance }: HealthFact, { node }: FactSource) => change(instance, node, true),
        failing: ({ instance }: HealthFact, { node }: FactSource) => change(instance, node, false),
      },
    };
  },
};

const offersAreLeases: Invariant = {
  name: "offers are leases",
  lemma: true,
  states: "A registry offers an instance for no longer than a lease after a health check that the instance has answered.",
  monitor(cluster, fail) {
    const leaseMs = leaseOf(cluster);
    /** The newest answered question, by the clock of the registry's incarnation. */
    const answered = new Map<string, Ms>();
    return {
      messages: {
        alive({ asked }: Alive, { from }: Sending): void {
          const key = `${asked.boot} ${from}`;
          answered.set(key, Math.max(asked.atMs, answered.get(key) ?? Number.NEGATIVE_INFINITY));
        },
        catalogue({ offers, boot, atMs }: Catalogue, { from }: Sending): void {
          for (const { instance, leftMs } of offers) {
            const agoMs = atMs - (answered.get(`${boot} ${instance}`) ?? Number.NEGATIVE_INFINITY);
            if (agoMs + leftMs > leaseMs + 0.01)
              fail(
                `${from} offers ${instance} for another ${Math.round(leftMs)} ms, but the last health check that the instance answered was sent ${Math.round(agoMs)} ms ago; a lease lasts ${leaseMs} ms.`,
                "lease-too-long",
                { registry: from, instance, leftMs: Math.round(leftMs), agoMs: Math.round(agoMs), leaseMs },
              );
          }
        },
      },
    };
  },
};

const completeAnswers: Invariant = {
  name: "answers are complete",
  lemma: true,
  states: "A registry that has just started serves no catalogue until all instances have had time to register.",
  monitor(cluster, fail) {
    const leaseMs = leaseOf(cluster);
    const started = new Map<NodeId, Ms>();
    return {
      facts: { started: ({ startedMs }: StartedFact, { node }: FactSource) => void started.set(node, startedMs) },
      messages: {
        catalogue({ offers, atMs }: Catalogue, { from, to }: Sending): void {
          const afterMs = Math.round(atMs - (started.get(from) ?? Number.NEGATIVE_INFINITY));
          if (afterMs < leaseMs)
            fail(
              `${from} gave ${to} a catalogue with ${offers.length} instances ${afterMs} ms after its start, when some may not have registered yet.`,
              "answered-too-soon",
              { registry: from, client: to, afterMs, offers: offers.length },
            );
        },
      },
    };
  },
};

const watchesDiffer: Invariant = {
  name: "watches differ",
  lemma: true,
  states:
    "A client never gives two watches the same number, also after a crash, as it counts leases from the watch that a catalogue names.",
  monitor(_cluster, fail) {
    const used = new Set<string>();
    return {
      messages: {
        watch({ number }: Watch, { from: client }: Sending): void {
          if (used.has(`${client} ${number}`))
            fail(
              `${client} sent a second watch with the number ${number}, so an old catalogue can pass for its answer.`,
              "number-reused",
              { client, number },
            );
          used.add(`${client} ${number}`);
        },
      },
    };
  },
};

export const invariants: readonly Invariant[] = [
  noTrafficToTheDead,
  everybodyLearns,
  noOutageByChecks,
  noFlapping,
  offersAreLeases,
  completeAnswers,
  watchesDiffer,
];
