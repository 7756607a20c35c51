/** What a machine runs, and the hooks through which its owner follows it. */

import type { NodeId } from "../../protocol.ts";
import type { DiskModelName } from "../../sim/contract/write-order.ts";
import type { Mask } from "../../text/secrets.ts";
import type { ExpectedExit, Facts } from "../common/define.ts";
import type { ContainerControl } from "./containers.ts";
import type { Files } from "./disk/files.ts";
import type { Image } from "./disk/image.ts";
import type { Overlay } from "./disk/overlay.ts";
import type { NameOptions } from "./network/resolver.ts";
import type { Segment } from "./network/tcp.ts";
import type { Exit, Launcher, Process, ProcessHost, Threads } from "./process.ts";
import type { Supervisor, SupervisorOptions } from "./supervisor.ts";

export interface MachineOptions<P extends Process = Process> extends NameOptions, SupervisorOptions {
  readonly launch: Launcher<P>;
  /** The initial contents of the disk. */
  readonly image: Image;
  /** In a scenario with `old`: the files of the version that starts. Called at each start. */
  readonly overlay?: (() => Overlay | undefined) | undefined;
  /** Unless the scenario has the key `disk`. Default: strict. */
  readonly diskModel?: DiskModelName;
  /** Set if the process is a real executable. `port`: the first that its role declares. */
  readonly executable?: { readonly port: number | undefined; readonly expectedExits?: readonly ExpectedExit[] | undefined };
  /** Set if the process is a container, or stands for several. */
  readonly control?: ContainerControl;
  /** A client's process is restarted even if it has never listened. */
  readonly isClient?: boolean;
  /** See `isExternal` of MachineNode. Every kind of process but Node.js needs it. */
  readonly isExternal?: boolean;
  /** Patterns that turn printed lines into facts: see `facts` of App. */
  readonly facts?: Facts | undefined;
  /** Hides the values of `envFile`. */
  readonly mask?: Mask | undefined;
  /** For a job that must run only once: whether it has done its work, perhaps before a power cut. */
  readonly isDone?: () => boolean;
  /** Whether a process that has done its work is started again all the same. */
  readonly isRepeated?: boolean;
  /** How long TCP retransmits before a connection fails. */
  readonly timeoutMs?: number;
  /** For a machine without a network: the message of the CannotHostError that a packet causes. */
  readonly packetRefusal?: string;
  /** The default is `appSupervisor`. */
  readonly supervisor?: Supervisor;
  /** Called for each packet that it sends. */
  readonly onTransmit?: (to: NodeId, segment: Segment) => void;
  /** Makes the wait for a restart a timer with this name, which reports show. */
  readonly restartTimer?: string;
  /** How long it waits before it restarts a process that has ended by itself. Default: 500 to 1000. */
  readonly restartDelayMs?: number;
  /** Called when the machine loses power. It is no handler, so it may have no effects. */
  readonly onPowerCut?: () => void;
  /** Puts off the first start. It is polled until it has called `boot` and returned true. */
  readonly startWhen?: ((boot: () => void) => boolean) | undefined;
  /** No process starts while it returns true. */
  readonly isHeld?: (() => boolean) | undefined;
  /** Work that instruments want done inside a handler of this node. Called at each timer. */
  readonly takeWork?: (() => readonly (() => void)[]) | undefined;
  readonly onFileAccess?: Files["onAccess"];
  /** Called with each line that the process prints. */
  readonly onPrint?: (masked: string, unmasked: string) => void;
  /** Called before each process is created. */
  readonly onBoot?: ((node: NodeId) => void) | undefined;
  /** Called before each process starts to run. */
  readonly onProcess?: ((node: NodeId, process: Process) => void) | undefined;
  /** Called when a process has ended by itself, before the supervisor. `isTerminating`: it had got SIGTERM. */
  readonly onExit?: ((exit: Exit, isTerminating: boolean, host: ProcessHost) => void) | undefined;
  readonly threads?: () => Threads | undefined;
  /** Called when a process has ended in any way, and at a kill that finds none. */
  readonly onStop?: () => void;
}
