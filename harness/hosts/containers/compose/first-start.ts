/**
 * Saves the work that an entry script does before it executes the server, such as `initdb`. The script runs once, in a simulation of its own.
 * If nothing outside its disk can have noticed that work, runs begin at the `exec`, with that disk.
 */

import type { NodeId } from "../../../protocol.ts";
import { isStartOverdue } from "../../../run/watchers.ts";
import { leaveHandler } from "../../../sim/contract/guards.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { countSimulation, forReason } from "../../../worlds/reasons.ts";
import { clusterAround } from "../../apps/executables/setup.ts";
import { type ExecutableOptions, ExecutableProcess } from "../../executables/process.ts";
import { type Checkpoint, checkpointOf } from "../../executables/tasks/checkpoint.ts";
import type { LinuxProcess, Thread } from "../../executables/tasks/tasks.ts";
import { withoutActivity } from "../../machine/activity.ts";
import { Files } from "../../machine/disk/files.ts";
import { type Entry, type Image, makeImage } from "../../machine/disk/image.ts";
import { memoryDisk } from "../../machine/disk/memory-disk.ts";
import { Divergence } from "../../machine/disk/stored.ts";
import { Machine } from "../../machine/machine.ts";
import type { MachineOptions } from "../../machine/options.ts";
import { printing } from "../../machine/printing.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { AssertionSink } from "../../syscalls/assertions/sink.ts";
import type { ContainerMount } from "../../syscalls/container.ts";
import type { OpenFile } from "../../syscalls/open-file.ts";
import { sharedMemoryFolder } from "../../syscalls/tree/disk-volume.ts";
import { Tree } from "../../syscalls/tree/tree.ts";
import { hashOfName } from "../../syscalls/tree/volume.ts";

/** A shorter start is repeated in each run, where its random choices follow the seed. */
const minCalls = 5_000;
/** After so many calls with an open port, a child of the script is taken for the server itself. */
const maxServingCalls = 10_000;
const longestUs = 30_000_000;

/** Plain data. */
interface SkippedStart {
  readonly checkpoint: Checkpoint;
  readonly elapsedMs: number;
  readonly printed: readonly string[];
  /** The features that it has missed. */
  readonly unsupported: readonly string[];
  /** The ids of the files that it has read. */
  readonly read: readonly string[];
}

/** The changes to the disk, and how to go on from them. */
export type FirstStart = readonly [changes: Image, skipped: SkippedStart | null];

export interface FirstStartOptions extends Pick<MachineOptions, "image" | "addressing" | "hosts" | "mask"> {
  readonly id: NodeId;
  readonly servers: readonly { readonly id: NodeId; readonly role: string }[];
  readonly epochMs: number;
  readonly sharedFolders: readonly string[];
  processOptions(host: ProcessHost, shared: readonly ContainerMount[]): ExecutableOptions;
}

/** Stands for a shared volume. What a script finds or leaves there concerns other containers, so nothing later can be skipped. */
class WatchedFiles extends Files {
  private readonly onUse: () => void;

  constructor(target: string, onUse: () => void) {
    super(memoryDisk(), "/", () => 0, makeImage([target]));
    this.onUse = onUse;
  }

  override names(directory: Entry): ReturnType<Files["names"]> {
    this.onUse();
    return super.names(directory);
  }
}

function hasFilesInMemory({ kernel }: Thread): boolean {
  const sharedMemory = { target: sharedMemoryFolder, files: kernel.part(Tree).sharedMemory.fileSystem.files };
  const temporary = kernel.container!.mounts.filter(({ diskName }) => diskName === undefined);
  return [sharedMemory, ...temporary].some(({ files, target }) => Object.keys(files.names(files.must(target))).length > 0);
}

class Rehearsal {
  result: FirstStart | undefined;
  isOver = false;
  readonly printed: string[] = [];
  readonly read = new Set<string>();
  readonly unsupported = new Set<string>();
  private calls = 0;
  private servingCalls = 0;
  private first: { readonly process: LinuxProcess; readonly streams: readonly (OpenFile | undefined)[] } | undefined;
  private argv: readonly string[] | undefined;

  onCall(thread: Thread, result: unknown): void {
    const { process, kernel } = thread;
    const { descriptors } = process;
    this.calls++;
    if (kernel.host.tcp.ports.length > 0 && ++this.servingCalls > maxServingCalls) this.isOver = true;
    // Assertions must reach the run.
    if (typeof result === "number" && descriptors.find(result) instanceof AssertionSink) this.isOver = true;
    this.first ??= { process, streams: descriptors.numbers.map((fd) => descriptors.find(fd)) };
    if (process !== this.first.process) return;
    if (kernel.listeners.has(process)) this.isOver = true;
    const hasExecuted = process.argv !== this.argv;
    this.argv = process.argv;
    if (this.isOver || !hasExecuted || this.calls < minCalls) return;
    const { streams } = this.first;
    const hasSameStreams =
      descriptors.numbers.length === streams.length && streams.every((one, fd) => descriptors.find(fd) === one);
    const checkpoint = hasSameStreams && !hasFilesInMemory(thread) ? checkpointOf(thread) : undefined;
    if (checkpoint === undefined) return;
    const skipped = {
      checkpoint,
      elapsedMs: kernel.nowMs,
      printed: [...this.printed],
      read: [...this.read],
      unsupported: [...this.unsupported],
    };
    this.result = [kernel.host.files.snapshot(), skipped];
  }
}

/** A start that fails here has nothing to skip, and fails again in the run. */
export function rehearseFirstStart(options: FirstStartOptions): FirstStart {
  const { id, image } = options;
  printing.onStage(`running the entry point of ${id}`);
  const rehearsal = new Rehearsal();
  let process: ExecutableProcess | undefined;
  function end(): void {
    rehearsal.isOver = true;
  }
  const machine: MachineOptions = {
    ...options,
    image: { ...image, divergence: new Divergence([]) },
    diskModel: "ext4",
    isExternal: true,
    onPrint: (_masked, line) => void rehearsal.printed.push(line),
    onFileAccess: (file) => void rehearsal.read.add(file),
    onTransmit(to) {
      if (to !== id) end();
    },
    launch(host) {
      const shared = options.sharedFolders.map((target) => ({ target, diskName: target, files: new WatchedFiles(target, end) }));
      process = new ExecutableProcess(host, {
        ...options.processOptions(host, shared),
        onChildCrash: end,
        onUnsupported: (what) => void rehearsal.unsupported.add(what),
        onCall: (thread, _call, result) => rehearsal.onCall(thread, result),
      });
      return process;
    },
    supervisor: () => "finished",
  };
  // The seed differs between nodes, as the ids that they generate must.
  const cluster = clusterAround({ ...options, seed: hashOfName(id) }, (ctx) => new Machine(ctx, machine));
  function run(): void {
    cluster.boot();
    cluster.runWhile(longestUs, () => !rehearsal.isOver && !isStartOverdue());
    countSimulation(cluster);
  }
  try {
    forReason("setup", () => withoutActivity(run));
    // What has been cut short must not be cached.
    if (isStartOverdue() && !rehearsal.isOver) {
      const line = rehearsal.printed.findLast((one) => one.trim() !== "");
      const printed = line === undefined ? "" : `; it last printed: ${options.mask?.(line) ?? line}`;
      throw new CannotHostError(
        `the app was not ready when --time ended, as the entry point of ${id} was still running${printed}`,
      );
    }
  } finally {
    process?.kill();
    leaveHandler();
  }
  return rehearsal.result ?? [{ names: new Map(), contents: new Map() }, null];
}
