/** Creates the processes of stubs. Each thread of seedquake starts one stub that never runs a program, and forks it, which is far cheaper than a spawn. */

import { type ChildProcess, spawn } from "node:child_process";
import { chmodSync, statSync } from "node:fs";
import { getSystemErrorName } from "node:util";
import { wordIn } from "../../syscalls/abi/structures.ts";
import { Affinity } from "./affinity.ts";
import { StubError } from "./channel.ts";
import { channelDescriptors, type StubAddresses } from "./protocol.ts";
import { RealProcess, receive } from "./real-process.ts";

/** What Node.js has behind the parent's end of a child's pipe. No public function makes it block. */
interface Pipe {
  readonly _handle: { readonly fd: number; setBlocking(isBlocking: boolean): number };
  unref(): void;
}

interface Zygote {
  readonly process: RealProcess;
  readonly addresses: StubAddresses;
  readonly affinity: Affinity;
  /** It is kept so that its pipes stay open. They close with this thread, and the zygote then exits. */
  readonly child: ChildProcess;
}

let zygote: Zygote | undefined;

function blockingEnd(child: ChildProcess, theirs: number): number {
  const pipe = child.stdio[theirs] as unknown as Pipe;
  pipe._handle.setBlocking(true);
  pipe.unref();
  return pipe._handle.fd;
}

/** In a package that was packed on Windows, no file is executable. @throws StubError */
function makeExecutable(file: string): void {
  try {
    if ((statSync(file).mode & 0o111) === 0) chmodSync(file, 0o755);
  } catch {
    throw new StubError(`${file} cannot be executed (its owner can allow that with \`chmod +x\`)`);
  }
}

function startZygote(file: string): Zygote {
  makeExecutable(file);
  // It stays in our session, which Linux may schedule as one group, and leaves only the process group.
  const child = spawn(file, [], { env: {}, cwd: "/", stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
  child.on("error", () => {}).unref();
  if (child.pid === undefined) throw new StubError(`${file} cannot be executed`);
  const ends = {
    commands: blockingEnd(child, channelDescriptors.commands),
    reports: blockingEnd(child, channelDescriptors.reports),
  };
  const greeting = Buffer.alloc(7 * 8);
  receive(ends.reports, greeting, 0, greeting.length);
  const word = (index: number): number => wordIn(greeting, 8 * index);
  if (word(0) !== 0)
    throw new StubError(
      `this system does not let it install the seccomp filter that keeps it from the real machine (${getSystemErrorName(word(0))})`,
    );
  const clocks = { clock_gettime: word(4), gettimeofday: word(5), time: word(6) };
  const addresses = { scratch: word(1), hooks: word(2), hookTargets: word(3), ...clocks };
  const process = new RealProcess(child.pid, ends, addresses.scratch);
  process.receiveReport();
  const affinity = new Affinity(process);
  process.onResume = (resumed) => affinity.follow(resumed);
  return { process, addresses, affinity, child };
}

/** `file`: the executable of stubs. @throws StubError */
export function addressesIn(file: string): StubAddresses {
  zygote ??= startZygote(file);
  return zygote.addresses;
}

/** The process that never runs a program. `file`: its executable. @throws StubError */
export function zygoteOf(file: string): RealProcess {
  zygote ??= startZygote(file);
  return zygote.process;
}

/** A stub's process without a program. `file`: its executable. @throws StubError */
export function createProcess(file: string): RealProcess {
  zygote ??= startZygote(file);
  try {
    return zygote.process.fork();
  } catch (error) {
    zygote.child.kill("SIGKILL");
    zygote = undefined;
    throw error;
  }
}

/** Call it when a program has ended. If others are left, the next one that runs pins the thread again. */
export function releaseProcessor(): void {
  try {
    zygote?.affinity.release();
  } catch (error) {
    // The next stub that is created reports that the zygote is gone.
    if (!(error instanceof StubError)) throw error;
  }
}
