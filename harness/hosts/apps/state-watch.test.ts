import { expect, it } from "vitest";
import type { Cluster } from "../../sim/index.ts";
import type { Machine } from "../machine/machine.ts";
import { StateWatch } from "./state-watch.ts";

interface Moment {
  readonly process?: object;
  readonly port?: number;
  readonly isHealthy?: boolean;
  readonly hasOldPod?: boolean;
}

/** Returns the states of a server that goes through these moments. */
function statesOf(...moments: Moment[]): string[] {
  const machines = new Map<string, Moment>();
  const listeners: ((toUs: number) => void)[] = [];
  const cluster = {
    beforeAdvance: listeners.push.bind(listeners),
    isUp: () => true,
    isPaused: () => false,
    isTerminating: () => false,
    orchestrator: { isReady: () => machines.get("a")!.isHealthy, hasServingPredecessor: () => machines.get("a")!.hasOldPod },
  };
  const watch = new StateWatch(cluster as unknown as Cluster, machines as unknown as Map<string, Machine>);
  for (const [i, moment] of moments.entries()) {
    machines.set("a", moment);
    listeners[0]!(i * 1e6);
  }
  return watch.log.map(({ state }) => state);
}

function pod(isReady: boolean, ...running: string[]): Moment {
  return { process: { containers: { isReady, names: ["main", "sidecar"], running: new Set(running) } } };
}

it("takes a restarted container as ready when it listens and has passed its health check", () => {
  const serving = { process: {}, port: 80 };
  expect(statesOf(serving, {}, { process: {} }, { ...serving, isHealthy: false })).toEqual(["ready", "down", "unready"]);
});

it("takes a pod as down only without its main container, and not while its predecessor serves", () => {
  const states = statesOf(pod(true, "main", "sidecar"), pod(false, "main"), pod(false, "sidecar"), {
    ...pod(false),
    hasOldPod: true,
  });
  expect(states).toEqual(["ready", "unready", "down", "ready"]);
});
