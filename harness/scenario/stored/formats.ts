/**
 * The table of earlier formats: what an explicit scenario of each format left unsaid, written as today's keys. See migrate.ts.
 * The rules and numbers here describe files that exist, so they must not follow later changes of the simulator.
 */

import { z } from "zod";
import { stream } from "../../sim/index.ts";
import { isRecord } from "../../text/data.ts";
import { parseDuration } from "../../text/units.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { World } from "../../worlds/world.ts";
import { lastUnstatedEdition } from "./edition.ts";
import type { Keys } from "./spellings.ts";

interface OldRun {
  /** The text of its file. */
  readonly text: string;
  /** Its keys, before any row was applied. */
  readonly stored: Keys;
  /** Undefined for a protocol. */
  readonly world: World | undefined;
  readonly workloads: readonly Workload[];
  readonly seed: number;
}

interface FormatRow {
  /** The last format that it applies to. */
  readonly upTo: number;
  /** Values for the keys that neither the file nor an earlier row has set. */
  readonly defaults?: (run: OldRun) => Keys;
  /** New values for keys of the file. */
  readonly changes?: (keys: Keys, run: OldRun) => Keys;
}

/** The oldest formats come first. */
export const formatRows: readonly FormatRow[] = [
  { upTo: 1, changes: withResetsAtKills },
  { upTo: 2, defaults: () => ({ ending: "requests-first" }), changes: withoutFinalReads },
  { upTo: 4, defaults: (run) => ifLinuxServers(run, { start: "first" }) },
  { upTo: 5, defaults: (run) => startAndEnding(run, (count) => run.seed % count === 0) },
  { upTo: 6, changes: ({ plan }) => (Array.isArray(plan) ? { plan: plan.map(withViaInOperation) } : {}) },
  {
    upTo: 7,
    defaults: (run) => ({ ...ifDocker(run, { "health-checks": "at-start" }), ...ifLinuxServers(run, { watch: "short" }) }),
  },
  { upTo: 7, changes: ({ faults }, run) => (Array.isArray(faults) ? ifDocker(run, { faults: faults.map(withFixedGrace) }) : {}) },
  // All Node.js servers started at time 0, which is the offset of a server that is not listed.
  { upTo: 9, defaults: ({ world }) => (world?.nodeJsRoles?.length ? { "start-offsets": {} } : {}) },
  { upTo: 9, changes: withAutoscaledPods },
  { upTo: 11, defaults: choicesOfSeed },
  { upTo: 11, changes: ({ faults }) => (Array.isArray(faults) ? { faults: faults.map(withoutRejoin) } : {}) },
  { upTo: 11, defaults: ({ text }) => ({ violated: checkInComment(text) }) },
  { upTo: 11, defaults: ({ stored }) => (isWrittenOut(stored) ? { edition: lastUnstatedEdition } : {}) },
  { upTo: 11, changes: withSlowRecovery },
  { upTo: 11, changes: withoutWorkloadChecks },
];

/** These keys are optional, but every release wrote all of them into a counterexample, even with their default values. */
const keysOfSavedFile = ["description", "nodes", "clients", "network", "settle", "expect", "heal", "faults"];

/** Whether the file may have been saved by seedquake, whatever has become of its comment. One that lacks such a key was not. */
function isWrittenOut(stored: Keys): boolean {
  return keysOfSavedFile.every((key) => key in stored) && isRecord(stored["clients"]) && "names" in stored["clients"];
}

/** The check that the comment of a saved failure names. That comment was the last before the keys, and users add theirs above it. */
function checkInComment(text: string): string | undefined {
  const lines = text.replace(/^\ufeff/, "").split("\n");
  const firstKey = lines.findIndex((line) => !/^\s*(?:#|---|$)/.test(line));
  return lines
    .slice(0, firstKey)
    .flatMap((line) => /^# (.+?) (?:is|was) violated: /.exec(line)?.[1] ?? [])
    .at(-1);
}

const ifLinuxServers = ({ world }: OldRun, keys: Keys): Keys => (world?.hasCompleteServers === true ? keys : {});

const ifDocker = ({ world }: OldRun, keys: Keys): Keys => (world?.hasDockerContainers === true ? keys : {});

function startAndEnding(run: OldRun, isOneIn: (count: number) => boolean): Keys {
  return {
    ending: isOneIn(4) ? "requests-first" : "quiet-first",
    ...ifLinuxServers(run, { start: isOneIn(7) ? "first" : "warm" }),
  };
}

/** The seed made these choices, and the file did not show them. */
function choicesOfSeed(run: OldRun): Keys {
  const { world, seed } = run;
  const isOneIn = (count: number): boolean =>
    (world?.hasCompleteServers === true ? stream("one in", count, seed)() : seed) % count === 0;
  return {
    ...startAndEnding(run, isOneIn),
    ...ifDocker(run, { "health-checks": isOneIn(3) ? "throughout" : "at-start" }),
    ...ifLinuxServers(run, { watch: (seed >= 1 && seed <= 3) || isOneIn(8) ? "long" : "short" }),
  };
}

/** A kill of an app's process also reset its connections, where Linux closes them in an orderly way. */
function withResetsAtKills({ faults }: Keys, { world }: OldRun): Keys {
  if (world?.runs !== "app" || !Array.isArray(faults)) return {};
  // A kill that waits for a handler or a moment has no time for which a fault could be planned.
  const timed = faults
    .filter(isRecord)
    .filter(({ kill, at, cut }) => kill !== undefined && at !== undefined && cut === undefined);
  const resets = timed.map(({ kill, at }) => ({ disconnect: kill, at }));
  // They come last, so that the other items keep their lines.
  return { faults: [...faults, ...resets] };
}

/** The clients of a protocol did not read before their final requests. */
function withoutFinalReads({ workload }: Keys, { world, workloads }: OldRun): Keys {
  if (world !== undefined || !isRecord(workload)) return {};
  const own = workloads.find(({ name }) => isRecord(workload[name]));
  if (!(own?.schema instanceof z.ZodObject && "final-reads" in own.schema.shape)) return {};
  return { workload: { ...workload, [own.name]: { "final-reads": false, ...(workload[own.name] as Keys) } } };
}

/** `via` was an ordinary field of the operation, and did not name a server. */
function withViaInOperation(planned: unknown): unknown {
  if (!isRecord(planned) || !("via" in planned) || "op" in planned) return planned;
  const { id, client, at, ...op } = planned;
  return { id, client, at, op };
}

const stoppingFaults = ["terminate", "recreate", "rolling-restart", "upgrade", "downgrade"];

/** A stop without `grace` had 10 s, whatever grace period its container had. */
function withFixedGrace(item: unknown): unknown {
  return isRecord(item) && stoppingFaults.some((word) => word in item) ? { grace: "10s", ...item } : item;
}

/** `add-server` did nothing if its spare had joined and left before. */
function withoutRejoin(item: unknown): unknown {
  return isRecord(item) && "add-server" in item ? { rejoin: false, ...item } : item;
}

/** The pods that an autoscaler adds were not simulated, so `nodes` lacks them. */
function withAutoscaledPods({ nodes }: Keys, { world }: OldRun): Keys {
  const scaled = [...(world?.nodeNames ?? [])].filter(([, pods]) =>
    pods.some((pod) => world?.containers?.get(pod)?.isAutoscaled),
  );
  if (scaled.length === 0 || nodes === undefined) return {};
  return { nodes: isRecord(nodes) ? { ...nodes, ...Object.fromEntries(scaled) } : scaled[0]![1] };
}

/** Clients of Linux servers could wait for two more minutes, unless `settle` was shorter than 20 s. */
function withSlowRecovery({ settle, allow = [] }: Keys, run: OldRun): Keys {
  const isSoft = typeof settle === "string" && (parseDuration(settle) ?? 0) >= 20_000_000;
  return isSoft && Array.isArray(allow) ? ifLinuxServers(run, { allow: [...allow, "slow-recovery"] }) : {};
}

/** A list that named only `starts` or `responses` turned the workload's checks off. */
function withoutWorkloadChecks({ check }: Keys, { world }: OldRun): Keys {
  const names = [check].flat();
  const isOff = world?.runs === "app" && names.length > 0 && names.every((name) => name === "starts" || name === "responses");
  return isOff ? { check: ["invariants"] } : {};
}
