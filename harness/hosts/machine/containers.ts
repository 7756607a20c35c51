/** What a machine leaves to the platform whose containers it runs. */

import type { StopOrder } from "../../sim/servers/machine.ts";
import type { Process, ProcessHost } from "./process.ts";

/** Says after which exits a platform restarts a container. Only scenarios with `services` follow it. */
export interface RestartPolicy {
  /** Messages quote it after "it has". */
  readonly text: string;
  readonly after: "any exit" | "failure" | "no exit";
  readonly maxRestarts?: number;
}

/** It lasts for a run, across the power cuts of its machine. */
export interface ContainerControl {
  /** See MachineNode. */
  readonly longestStopUs: number;
  /** Whether each process of the machine has `containers`. */
  readonly isSupervised: boolean;
  readonly restartPolicy?: RestartPolicy | undefined;
  /** Whether the next process must wait for other containers. */
  isHeld?(): boolean;
  /** Returns whether the start that is due follows a reboot of the host, once for each. */
  takeReboot?(): boolean;
  /** Returns a hash of all files that the next process would find, in its volumes too. See `hashOfFolders`. */
  hashOfFiles?(host: ProcessHost): string;
  /** Called before each process is created. */
  beforeStart?(host: ProcessHost): void;
  /**
   * Begins an orderly stop of the running process, if there is one. Returns false if that has to be killed now. Otherwise it exits by
   * itself, or this calls `onStopped`.
   */
  stop(order: StopOrder, running: Process | undefined, onStopped: () => void): boolean;
  /** Called when a process has ended in any way, after its sockets were closed. */
  afterStop(host: ProcessHost): void;
  onPowerCut?(): void;
}
