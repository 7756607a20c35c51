/** What one app adds to the world of hosted apps. */

import type { Context, Node, NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { CreateMonitor } from "../../worlds/monitored.ts";
import type { RunChoices } from "../../worlds/scenario.ts";
import type { Setup } from "../../worlds/world.ts";
import type { RunMask } from "../common/run-secrets.ts";
import type { ContainerRun } from "../containers/common/platform.ts";
import type { Machine } from "../machine/machine.ts";
import type { CommandRun } from "./commands/command-run.ts";
import type { Devices } from "./devices/devices.ts";
import type { AppInstruments } from "./instruments/instruments.ts";
import type { ProgramEnds } from "./program-ends.ts";
import type { Readiness } from "./startup/readiness.ts";
import type { StatusRun } from "./status/status-run.ts";
import type { AppDeployment } from "./upgrades/app-deployment.ts";

/** What the machines of a run report to. */
export interface StartedApp {
  readonly readiness: Readiness;
  /** The machines of the simulated databases and stubs. */
  readonly services?: ReadonlyMap<NodeId, Machine>;
  /** Whether operations and faults wait until the clients are ready. */
  readonly waits: boolean;
  readonly deployment?: AppDeployment | undefined;
  readonly ends?: ProgramEnds;
  readonly commands?: CommandRun | undefined;
  readonly devices?: Devices | undefined;
  readonly containers?: ContainerRun;
  readonly status?: StatusRun | undefined;
  createStatusClient?(ctx: Context): Node;
  awaitTest?(): void;
}

export interface Hosting {
  /** Called before the machines of a run are made. */
  readonly begin: (
    setup: Setup,
    onBoot: (node: NodeId) => void,
    instruments: AppInstruments | undefined,
    cluster: Cluster,
    seed: number,
    choices: RunChoices,
  ) => StartedApp;
  /** The real folder of the project. */
  readonly root?: string;
  readonly secrets: RunMask;
  /** Whether it has Go programs or executables, whose start-up varies by seconds. */
  readonly hasNativePrograms?: boolean;
  readonly hasContainers?: boolean;
  /** Whether it has `status`, of its own or from a built-in client. */
  readonly hasStatus?: boolean;
  readonly createMonitor?: CreateMonitor;
}
