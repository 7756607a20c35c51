/** A Go process as the system calls see it: one thread, whose memory the simulator reaches through the channel. */

import { basename } from "node:path/posix";
import { PATH_MAX } from "../../syscalls/abi/files.ts";
import { Descriptors } from "../../syscalls/descriptors.ts";
import { fail } from "../../syscalls/failure.ts";
import { MappedFiles } from "../../syscalls/files/mapped-files.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { maxDataBytes, maxThreadNameBytes } from "../../syscalls/limits.ts";
import type { Memory, ProcessState, Task, ThreadState } from "../../syscalls/task.ts";
import type { Channel } from "./channel.ts";
import { DescriptorCache } from "./descriptor-cache.ts";
import { CopiedMappings } from "./mappings.ts";
import { commands } from "./protocol.ts";

export interface GoTaskOptions extends Pick<ProcessState, "pid" | "executable" | "argv" | "environment"> {
  channel(): Channel;
  /** Sends a signal to the process itself. */
  signal(number: number): void;
}

export class GoTask implements Task, ProcessState {
  readonly kernel: Kernel;
  readonly pid: number;
  readonly parentPid = 1;
  readonly executable: string;
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  readonly signal: GoTaskOptions["signal"];
  readonly limits: ProcessState["limits"] = new Map();
  readonly cache = new DescriptorCache();
  readonly descriptors = new Descriptors(this.cache);
  readonly memory: Memory;
  readonly mappings: CopiedMappings;
  readonly state = "R";
  /** One tick of the clock. */
  readonly startedNs = 1e7;
  name: string;
  directory: string;
  umask = 0o022;
  /** The bytes that came with the current call. Reading the memory overwrites them. */
  data: Buffer = Buffer.alloc(0);

  constructor(kernel: Kernel, options: GoTaskOptions) {
    this.kernel = kernel;
    this.pid = options.pid;
    this.executable = options.executable;
    this.name = basename(options.executable).slice(0, maxThreadNameBytes);
    this.argv = options.argv;
    this.environment = options.environment;
    this.signal = options.signal;
    this.directory = kernel.host.files.home;
    this.memory = memoryOf(options.channel);
    this.mappings = new CopiedMappings((address, bytes) => {
      if (bytes.length > 0) options.channel().enqueue(commands.fill, address, bytes.length, 0, bytes);
    });
    kernel.part(MappedFiles).mappings = this.mappings;
  }

  get process(): ProcessState {
    return this;
  }
  get tid(): number {
    return this.pid;
  }
  get groupId(): number {
    return this.pid;
  }
  get sessionId(): number {
    return this.pid;
  }
  get mainThread(): ThreadState {
    return this;
  }
  get threads(): readonly ThreadState[] {
    return [this];
  }
  get processes(): ReadonlyMap<number, ProcessState> {
    return new Map([[this.pid, this]]);
  }
  describeMappings(): string {
    return "";
  }
  payload(): Buffer {
    return this.data;
  }
  payloadOfVectors(): Buffer {
    return this.data;
  }
  findProcess(pid: number): ProcessState | undefined {
    return pid === this.pid ? this : undefined;
  }
  /** Go ignores SIGPIPE, or raises it by itself. */
  onBrokenPipe(): void {}
  /** The runtime decides what a signal does. */
  maskSignalsDuringCall(): void {}
}

function memoryOf(channel: () => Channel): Memory {
  const checked = (address: number): number => (address > 0 ? address : fail("EFAULT"));
  return {
    read(address, length) {
      if (length === 0) return Buffer.alloc(0);
      if (length < 0 || length > maxDataBytes) fail("EINVAL");
      return channel().read(commands.read, checked(address), length);
    },
    readText(address) {
      const text = channel().read(commands.readText, checked(address), PATH_MAX);
      return text.length < PATH_MAX ? text : fail("ENAMETOOLONG");
    },
    write(address, bytes) {
      if (bytes.length > 0) channel().enqueue(commands.write, checked(address), bytes.length, 0, bytes);
      return bytes.length;
    },
  };
}
