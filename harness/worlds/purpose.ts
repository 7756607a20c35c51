/** Why a run is made. The purpose decides which phases it has. */

import type { Healthy } from "../sim/servers/health.ts";
import type { PortScan } from "../sim/servers/port-scan.ts";
import type { UrlScan } from "../sim/servers/url-scan.ts";
import type { Scenario } from "./scenario.ts";
import type { Stage } from "./servers/stage.ts";

/** Tries faults that the recording does not show. `healthy`: the description that the same run has made, if any. */
export type Experiment = (stage: Stage, healthy: Healthy | undefined) => void;

export type Purpose =
  /** Runs the plan, heals, and checks the recovery. */
  | { readonly kind: "test" }
  /** Begins the faults while the cluster forms. It has no workload, and checks only that the servers can start. */
  | { readonly kind: "form" }
  /** Ends when the system is ready for clients, and records that time as `readyAtUs`. A scan may end it earlier. */
  | { readonly kind: "start"; readonly urlScan?: UrlScan }
  /** Like `start`, but also records `healthy`. */
  | { readonly kind: "describe" }
  /** Like `test`, followed by an experiment. With `describes`, it records `healthy` before its plan. */
  | {
      readonly kind: "measure";
      readonly describes: boolean;
      readonly experiment: Experiment;
      /** Whether the values of a round trip are read back before the experiment, as in a test. */
      readonly readsValues?: boolean;
      /** Gets looks at all ports during the start. The run ends at one that contradicts the connection string. */
      readonly onPortScan?: (scan: PortScan, isReady: boolean) => void;
    }
  /** Goes on after its plan until `atUs`, without final requests, and records the processes and ports that are left as `healthy`. */
  | { readonly kind: "control"; readonly atUs: number };

export interface PurposeOptions {
  /** Default: `test`, or `form` if the scenario has that `start`. */
  readonly purpose?: Purpose | undefined;
}

export function purposeOf({ start }: Pick<Scenario, "start">, { purpose }: PurposeOptions): Purpose {
  return purpose ?? { kind: start === "forming" ? "form" : "test" };
}

/** Whether the run ends before its plan begins. */
export function endsWhenReady({ kind }: Purpose): boolean {
  return kind === "start" || kind === "describe";
}

/** Whether the run records `healthy`. It is then not compared with a description itself. */
export function makesDescription(purpose: Purpose): boolean {
  return purpose.kind === "measure" ? purpose.describes : purpose.kind === "describe" || purpose.kind === "control";
}
