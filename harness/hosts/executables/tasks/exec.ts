/** Replaces the program of a process. See execve(2). */

import { basename } from "node:path/posix";
import { AT_FDCWD, O_RDONLY, S_IFREG, S_ISGID, S_ISUID } from "../../syscalls/abi/files.ts";
import { SIG_IGN, SIGCHLD } from "../../syscalls/abi/signals.ts";
import { decodeText } from "../../syscalls/abi/text.ts";
import { type Credentials, credentialsOf } from "../../syscalls/container.ts";
import { errorNameOf, fail } from "../../syscalls/failure.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import type { OpenFile } from "../../syscalls/open-file.ts";
import { randomBytesOf } from "../../syscalls/task.ts";
import { Tree } from "../../syscalls/tree/tree.ts";
import { Contexts } from "../aio/contexts.ts";
import { Elf, isElf } from "../elf/elf.ts";
import { KeptProcesses } from "../kept/kept-processes.ts";
import { backingOfFile, contentsOfFile } from "../memory/backings.ts";
import { layout } from "../memory/layout.ts";
import { usualLeaves } from "../processor/cpuid.ts";
import { commands } from "../stub/protocol.ts";
import { removeThread } from "./exit.ts";
import { wakeAfterExit } from "./futex.ts";
import { type Launch, type Loadable, loadProgram } from "./loader.ts";
import type { Thread } from "./tasks.ts";

const maxScriptDepth = 4;
const maxScriptLineBytes = 256;
/** What Linux allows with a stack of 8 MiB. */
const maxArgumentBytes = 2 ** 21;
const maxNameLength = 15;
/** The id of the timer of setitimer(2), which alone survives. */
export const intervalTimerId = -1;

/** A file that can change has new `Contents` each time, so it is never found here. */
const knownHeaders = new WeakMap<Contents, Elf | undefined>();

/** @throws Failure EACCES unless it is a regular file that may be executed */
function openExecutable(thread: Thread, path: string): OpenFile {
  const { node } = thread.kernel.part(Tree).find(thread, AT_FDCWD, path, true);
  if (node.type !== S_IFREG || (node.status().mode & 0o111) === 0) fail("EACCES");
  return node.open(thread, O_RDONLY);
}

function loadableOf(thread: Thread, file: OpenFile): Loadable {
  const contents = contentsOfFile(file);
  const elf = knownHeaders.get(contents) ?? Elf.read(contents);
  knownHeaders.set(contents, elf);
  if (elf === undefined && isElf(contents))
    thread.kernel.unsupported(`an executable that is not for x86-64 (${file.path})`, "ENOEXEC");
  if (
    elf === undefined ||
    elf.loads.some(({ address, memoryBytes }) => address < 0 || address + memoryBytes > layout.program / 2)
  )
    return fail("ENOEXEC");
  return { elf, open: (space) => backingOfFile(thread.kernel, file, space.stub.group) };
}

/** Follows the "#!" lines of scripts to an executable. */
function findProgram(
  thread: Thread,
  path: string,
  argv: readonly string[],
  depth = 0,
): { file: OpenFile; argv: readonly string[] } {
  const file = openExecutable(thread, path);
  const start = decodeText(contentsOfFile(file).readAt(0, maxScriptLineBytes));
  const [, interpreter, argument] = /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(start) ?? [];
  if (interpreter === undefined) return { file, argv };
  if (depth === maxScriptDepth) fail("ELOOP");
  return findProgram(thread, interpreter, [interpreter, ...(argument ? [argument] : []), path, ...argv.slice(1)], depth + 1);
}

/** Gives the process a new address space with the program in it. Nothing here can fail. */
function replaceProgram(thread: Thread, launch: Launch): void {
  const { process, kernel } = thread;
  for (const other of [...process.threads]) if (other !== thread) removeThread(other);
  const old = process.space;
  if (old.isVisibleToOthers) wakeAfterExit(thread);
  kernel.part(Contexts).onLeave(old);
  old.releaseSlot(thread.slot);
  process.space = process.table.hooks.createSpace();
  old.leave();
  kernel.part(KeptProcesses).onExecute(thread, launch);
  loadProgram(process.space, launch);
  thread.slot = process.space.takeSlot();
  process.space.loadedSlot = thread.slot;
  process.space.stub.send(commands.setFs, 0);
  process.space.stub.setCpuid(usualLeaves(kernel.cpus));

  process.descriptors.closeOnExec();
  process.actions = process.actions.map((action) =>
    action?.handler === SIG_IGN ? { ...action, flags: 0, mask: 0n } : undefined,
  );
  for (const [id, { due }] of process.timers) {
    if (id === intervalTimerId) continue;
    kernel.clock.cancelTimer(due);
    process.timers.delete(id);
  }
  process.argv = launch.argv;
  process.environment = launch.environment;
  process.hasExecuted = true;
  process.exitSignal = SIGCHLD;
  process.lastFault = undefined;
  process.mainThread = thread;
  thread.tid = process.pid;
  thread.name = basename(launch.path).slice(0, maxNameLength);
  thread.fs = 0;
  thread.clearTidAt = 0;
  thread.robustListAt = 0;
  thread.alternateStack = undefined;
  thread.hasNewContext = true;
}

function credentialsAfter({ uid, gid, groups }: Credentials, program: OpenFile): Credentials {
  const status = program.status();
  const user = (status.mode & S_ISUID) === 0 ? uid[1] : (status.uid ?? 0);
  const group = (status.mode & S_ISGID) === 0 ? gid[1] : (status.gid ?? 0);
  return { uid: [uid[0], user, user], gid: [gid[0], group, group], groups };
}

/** `environment`: each as NAME=value. @throws Failure, and then the old program goes on */
export function execute(thread: Thread, path: string, givenArgv: readonly string[], environment: readonly string[]): void {
  const { file, argv } = findProgram(thread, path, givenArgv.length === 0 ? [""] : givenArgv);
  if ([...argv, ...environment].reduce((sum, text) => sum + Buffer.byteLength(text) + 9, 0) > maxArgumentBytes) fail("E2BIG");
  const program = loadableOf(thread, file);
  const interpreterPath = program.elf.interpreter;
  const interpreter = interpreterPath === undefined ? undefined : loadableOf(thread, openExecutable(thread, interpreterPath));
  thread.process.credentials &&= credentialsAfter(thread.process.credentials, file);
  const credentials = credentialsOf(thread.process);
  replaceProgram(thread, { credentials, program, interpreter, path, argv, environment, random: randomBytesOf(thread, 16) });
  thread.process.executable = file.path ?? path;
  for (let one = thread.process.parent; one !== undefined; one = one.parent) one.hasStartedProgram = true;
  thread.process.table.programChanges++;
}

/** Like `execute`, but looks for a name without a slash in the folders of PATH. See execvp(3). */
export function executeFromPath(thread: Thread, argv: readonly string[], env: Readonly<Record<string, string>>): void {
  const name = argv[0]!;
  const candidates = name.includes("/") ? [] : (env["PATH"] ?? "").split(":").map((folder) => `${folder || "."}/${name}`);
  const path = candidates.find((candidate) => isExecutable(thread, candidate)) ?? name;
  const environment = Object.entries(env).map(([variable, value]) => `${variable}=${value}`);
  execute(thread, path, argv, environment);
}

function isExecutable(thread: Thread, path: string): boolean {
  try {
    openExecutable(thread, path);
    return true;
  } catch (error) {
    if (errorNameOf(error) === undefined) throw error;
    return false;
  }
}
