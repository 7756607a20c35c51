/** How the systems of a world are planned, run, shrunk and explained. Code above the worlds reads these values, and never the kind of host. */

import type { StoryKind } from "../check/checkers/recording.ts";

export interface Policy {
  /** "profiles": each seed gets one kind of run, since real servers recover slowly. "strategies": each mixes several. */
  readonly planner: "strategies" | "profiles";
  /** "single": one dry run measures the start, counts the events, and shows whether the set-up works. */
  readonly dryRuns: "several" | "single";
  /** Whether the time of a start is kept on disk for later commands, even if it was measured quickly. */
  readonly keepsStartUp: boolean;
  /** Whether seeds may share the boot of their servers. */
  readonly sharesBoots: boolean;
  /** Whether the nodes are programs, with environment variables and files instead of options and named records. */
  readonly hasProcesses: boolean;
  /** Whether they talk over TCP, whose timeouts turn a long outage into errors, and do not declare how many of them may stay away. */
  readonly hasConnections: boolean;
  /** Whether a trace shows goroutines that can be delayed, so that a program has threads whatever its dry run shows. */
  readonly hasGoroutines: boolean;
  /** Whether the nodes run in real time, so that their clocks and data cannot be changed from outside. */
  readonly usesRealTime: boolean;
  /** The fault that loses unsynced writes, if the nodes have a disk that can. */
  readonly lossOfWrites: "crash" | "power-cut" | undefined;
  /** When the system is described without faults. "replicas": only if clients use several servers, since a start takes real time. */
  readonly describes: "never" | "replicas" | "always";
  /** What is checked in addition to the scenario's `check`. */
  readonly checks: readonly ("intact-values" | "exit-status")[];
  /** Whether a campaign in which few operations succeed is inconclusive. */
  readonly needsResponses: boolean;
  /** "single": a run takes seconds, so each is a task of its own, few seeds are repeated, and the first run shows its progress. */
  readonly batches: "many" | "single";
  /** Whether a later seed than the first is repeated, and only if no failure is traced anyway. */
  readonly defersRepetition: boolean;
  /** How many further runs the analysis of a failure may make: "few" where a run costs far more than one of a protocol. */
  readonly analysisRuns: "many" | "few";
  /** Whether the search for a known bug goes on however many events it has taken, because a rebuild changes every run. */
  readonly searchesAllVariations: boolean;
  /** The counted work that shrinking one failure may take, in µs. With it, shrinking begins with large cuts on all workers. */
  readonly shrinkWorkUs?: number;
  /** The real time after which shrinking ends, unless a campaign has a time of its own. In ms. */
  readonly shrinkMs?: number;
  readonly story: StoryKind;
}

const protocol: Policy = {
  planner: "strategies",
  dryRuns: "several",
  keepsStartUp: false,
  sharesBoots: false,
  hasProcesses: false,
  hasConnections: false,
  hasGoroutines: false,
  usesRealTime: false,
  lossOfWrites: "crash",
  describes: "never",
  checks: [],
  needsResponses: false,
  batches: "many",
  defersRepetition: false,
  analysisRuns: "many",
  searchesAllVariations: false,
  story: "protocol",
};

const program: Policy = { ...protocol, hasProcesses: true, lossOfWrites: undefined, story: "program" };

const app: Policy = {
  ...program,
  hasConnections: true,
  lossOfWrites: "power-cut",
  describes: "always",
  checks: ["intact-values"],
  analysisRuns: "few",
  story: "app",
};

const servers: Policy = {
  ...app,
  planner: "profiles",
  dryRuns: "single",
  sharesBoots: true,
  checks: ["intact-values", "exit-status"],
  needsResponses: true,
  batches: "single",
  // About three minutes of one core.
  shrinkWorkUs: 180_000_000,
  story: "servers",
};

const executables: Policy = { ...servers, keepsStartUp: true, defersRepetition: true, searchesAllVariations: true };

/** The usual policies, which a world may adjust. `servers`: Linux servers built from Go source. `executables`: unchanged ones. */
export const policies = { protocol, program, app, servers, executables } as const;
