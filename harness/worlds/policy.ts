/** The kind of a world's systems, and the traits in which systems of one kind can differ. */

import type { KindName } from "../check/checkers/recording.ts";

export interface Policy {
  /** Selects the functions that plan, judge, shrink and explain its runs, in the `kinds.ts` of each layer. */
  readonly kind: KindName;
  /** Whether the nodes are programs, with environment variables and files instead of options and named records. */
  readonly hasProcesses: boolean;
  /** Whether they talk over TCP, whose timeouts turn a long outage into errors, and do not declare how many of them may stay away. */
  readonly hasConnections: boolean;
  /** Whether some are unchanged Linux executables. These are slow to start, and every rebuild changes their runs. */
  readonly hasExecutables: boolean;
  /** Whether a trace shows goroutines that can be delayed, so that a program has threads whatever its dry run shows. */
  readonly hasGoroutines: boolean;
  /** Whether the nodes run in real time, so that their clocks and data cannot be changed from outside. */
  readonly usesRealTime: boolean;
  /** Whether seeds may share the boot of their servers. */
  readonly sharesBoots: boolean;
  /** The fault that loses unsynced writes, if the nodes have a disk that can. */
  readonly lossOfWrites: "crash" | "power-cut" | undefined;
  /** When the system is described without faults. "replicas": only if clients use several servers, since a start takes real time. */
  readonly describes: "never" | "replicas" | "always";
  /** How many further runs the analysis of a failure may make: "few" where a run costs far more than one of a protocol. */
  readonly analysisRuns: "many" | "few";
  /** The counted work that shrinking one failure may take, in µs. With it, shrinking begins with large cuts on all workers. */
  readonly shrinkWorkUs?: number;
  /** The real time after which shrinking ends, unless a campaign has a time of its own. In ms. */
  readonly shrinkMs?: number;
}

const protocol: Policy = {
  kind: "protocol",
  hasProcesses: false,
  hasConnections: false,
  hasExecutables: false,
  hasGoroutines: false,
  usesRealTime: false,
  sharesBoots: false,
  lossOfWrites: "crash",
  describes: "never",
  analysisRuns: "many",
};

const program: Policy = { ...protocol, kind: "program", hasProcesses: true, lossOfWrites: undefined };

const app: Policy = {
  ...program,
  kind: "app",
  hasConnections: true,
  lossOfWrites: "power-cut",
  describes: "always",
  analysisRuns: "few",
};

// The work is about three minutes of one core.
const servers: Policy = { ...app, kind: "servers", sharesBoots: true, shrinkWorkUs: 180_000_000 };

const executables: Policy = { ...servers, hasExecutables: true };

/** The usual policies, which a world may adjust. `servers`: Linux servers built from Go source. `executables`: unchanged ones. */
export const policies = { protocol, program, app, servers, executables } as const;
