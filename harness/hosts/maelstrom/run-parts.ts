/** What the runs of a program have in common, whether its nodes are simulated or real. */

import type { Recording } from "../../check/checkers/recording.ts";
import { stableLatenciesUs } from "../../check/weak/stable-latency.ts";
import type { Protocol } from "../../protocol.ts";
import type { Setup, World } from "../../worlds/world.ts";
import { type Clients, MaelstromClient } from "../common/maelstrom/client.ts";
import { makeServices } from "./services.ts";
import type { Shared } from "./wire.ts";

/** A world, without what holds for all programs. */
export type ProgramWorld = Omit<World, "runs" | "nodeKind">;

/** The faults of programs, by what they affect. */
export const faultsOn = {
  messages: "partition hold loss duplicate reorder disconnect half-open slow-link slow-lane bandwidth jam bias swizzle".split(
    " ",
  ),
  processes: ["kill", "pause", "terminate", "upgrade", "downgrade"],
  members: ["add-server", "remove-others", "remove-server", "replace-server"],
  machines: "power-cut slow clock-jump clock-drift clock-offset clock-freeze".split(" "),
  goroutines: ["delay-thread"],
  disks: "full-disk sync-error slow-sync lost-sync torn-write bit-rot read-error old-disk".split(" "),
} as const;

/** Refuses every included fault but these. */
export function refusing(offered: readonly string[]): World["refuses"] {
  return (fault, role) => {
    const instead = fault.startsWith("crash") ? "write kill" : `the supported faults are ${offered.join(", ")}`;
    return offered.includes(fault) || fault.startsWith(".")
      ? undefined
      : `a program's ${role} does not support the fault ${fault}; ${instead}`;
  };
}

interface RunParts {
  readonly shared: Shared;
  /** Empty for a program with `seedquake/node`, which has the default client of protocols. */
  readonly clients: Pick<Protocol, "createClient">;
  named(recording: Recording): Recording;
}

/** What the nodes and clients of one run share. */
export function sharedOf({ scenario, workload, protocol }: Setup): RunParts {
  const usesModule = protocol.createClient === undefined;
  const { clients: names } = scenario;
  const shared: Shared = {
    services: makeServices(),
    clients: names,
    changes: new Map(),
    hasTopology: workload.name === "broadcast" && !usesModule,
    usesModule,
    hasReliableLinks: scenario.hasReliableLinks === true,
    starts: 0,
    serverMessages: 0,
    isStarting: false,
  };
  const all: Clients = { workload: workload.name, names, asked: new Map(), committed: new Map() };
  const createClient: NonNullable<Protocol["createClient"]> = (ctx, _options, _settings, policy) =>
    new MaelstromClient(ctx, policy, all);
  /** Adds Maelstrom's figures, and names the server that each client still waits for. */
  const named = ({ settled, ...recording }: Recording): Recording => ({
    ...recording,
    traffic: {
      serverMessages: shared.serverMessages,
      // Each client reads every node at the end, which would lower the figure in a large cluster.
      operations: recording.history.filter(({ input }) => input["replica"] === undefined).length,
      stableLatenciesUs: ["broadcast", "g-set"].includes(workload.name) ? stableLatenciesUs(recording.history) : [],
    },
    settled: settled && {
      ...settled,
      waitingClients: settled.waitingClients.map((one) => (usesModule ? one : { ...one, server: all.asked.get(one.client) })),
    },
  });
  return { shared, clients: usesModule ? {} : { createClient }, named };
}
