/** The fields of `Run` and `TracedRun` that only programs, apps and Linux servers have. */

import type { RecordedOperation } from "../../check/checkers/recording.ts";
import type { Disruption, WriteCounts } from "../../check/servers/disruptions.ts";
import type { ServerRequests, Traffic } from "../../check/servers/recording.ts";
import type { ServerActivity } from "../../sim/servers/activity.ts";
import type { NodeGoroutines } from "../../sim/servers/goroutines.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { RoleLog } from "../../sim/servers/roles.ts";
import type { StateChange } from "../../sim/servers/server-states.ts";
import type { Findings } from "../../worlds/scenario.ts";
import type { UsualLogs } from "./metrics/activity.ts";
import type { DelaySitesData } from "./metrics/delay-sites.ts";
import type { SearchFigures } from "./metrics/search.ts";
import type { StepRow } from "./metrics/step-faults.ts";

export interface ServerRun {
  /** For Linux servers, and for apps with replicas under `tolerated`: the run's profile, and how far its faults went. */
  readonly search?: SearchFigures;
  /** For a stall that was not confirmed, and so is "unknown": the key of the group of failures that the stall resembles. */
  readonly resembles?: string;
  /** Set if the run looked like a known stall after a short wait, but had a different result after the full wait. */
  readonly refutesShortWait?: true;
  /** If the set-up did not work: what the clients have received and the servers have printed. */
  readonly setUpEvidence?: readonly string[];
  /** If the dry run served nothing either: its `Recording.brokenSetUp`. */
  readonly brokenSetUp?: readonly string[];
  /** With `old`: a server got the new version before its database was migrated. */
  readonly precedesMigration?: true;
  /** Only with a violation: a power cut has lost a write from before the system was ready. */
  readonly cutsFirstStart?: true;
  /** Only for programs that speak Maelstrom's protocol. */
  readonly traffic?: Traffic;
  /** Only for jobs under `tolerated`. */
  readonly stepFaults?: readonly StepRow[];
  /** Only for Go programs. */
  readonly delaySites?: DelaySitesData;
  /** For a run of the standard disruptions that has failed: when each disruption was played. */
  readonly periods?: Findings["periods"];
  /** Only for Linux servers. */
  readonly activity?: ServerActivity;
  readonly serverRequests?: ServerRequests;
  /** Only if the app can ask its servers for their roles. */
  readonly roles?: RoleLog;
  /** Only if the workload can count lost writes, and the run has read its data at the end. */
  readonly writes?: WriteCounts;
  /** Only with a violation that a row of the standard disruptions shows too. */
  readonly disruption?: FailedDisruption;
  /** Only with executables. */
  readonly inputs?: RunInputs;
  /** The system was ready so late that everything in the plan happened this much later, in µs. */
  readonly postponedUs?: number;
}

/** The standard disruption that a violation is due to. */
export interface FailedDisruption {
  readonly row: Disruption;
  /**
   * "loss": the disruption has lost a write that the violation names. "outage": the system has not recovered from the disruption.
   */
  readonly damage: "loss" | "outage" | "sessions";
  /** The disruption's period in this run, in µs. */
  readonly fromUs: number;
  readonly toUs: number;
  /** The ids of the disruption's faults. */
  readonly faults: readonly string[];
  /** Set if this run was shrunk. The row then has the figures of the run as it was found. */
  readonly isShrunk?: true;
}

export interface TracedServerRun {
  /**
   * The servers that are executables or containers, if the run is repeatable. A replay can stop them for a debugger or a shell.
   */
  readonly inspectableNodes?: readonly string[];
  /** See `Recording`. */
  readonly goroutines?: readonly NodeGoroutines[];
  readonly maintenance?: readonly RecordedOperation[];
  readonly serverStates?: readonly StateChange[];
  /** The ids of the operations that `writes` counts as lost. Absent if there are none. */
  readonly lostWrites?: readonly string[];
  /** Set if the failure seems to need the strict disk model: how often its plan was run under ext4, and never failed in this way. */
  readonly passesOnExt4?: number;
  /** For the report of Linux servers: what the passing runs of the campaign logged. */
  readonly usualLogs?: UsualLogs;
  /** For the report of Linux servers: the hashes of the patterns that the run's plan logs without faults. */
  readonly patternsWithoutFaults?: readonly number[];
  /** For the report of a failure that was shrunk: `writes` of the run as it was found. */
  readonly writesAsFound?: WriteCounts;
  /** Set if the run's plan never failed in this way after a warm start. */
  readonly needsFirstStart?: true;
  /** Set if the run's plan passes when no container gets another address. */
  readonly needsNewAddress?: true;
}
