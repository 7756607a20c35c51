/** The system calls of Linux's asynchronous I/O. See io_setup(2), io_submit(2) and io_getevents(2). */

import { iocbKeyOffset } from "../../syscalls/abi/aio.ts";
import { wordIn, words } from "../../syscalls/abi/structures.ts";
import { errorNumber, Failure, fail } from "../../syscalls/failure.ts";
import { waitUntilReady } from "../../syscalls/polling/waiting.ts";
import { type CallTable, full, partial } from "../../syscalls/support.ts";
import type { Arguments, Result } from "../../syscalls/task.ts";
import { type Context, Contexts } from "../aio/contexts.ts";
import { commands, submit, transferFlags } from "../aio/requests.ts";
import type { Thread } from "../tasks/tasks.ts";

/** Linux refuses a ring of more than 256 MiB before it looks at the limit of the machine. */
const maxSize = 2 ** 22;

function contextOf({ kernel, memory }: Thread, id: number): Context {
  return kernel.part(Contexts).get(memory, id);
}

function setUp({ kernel, memory }: Thread, size: number, idAt: number): void {
  if (wordIn(memory.read(idAt, 8), 0) !== 0 || size === 0 || size > maxSize) fail("EINVAL");
  // Fails before there is a context if the id cannot be stored.
  memory.write(idAt, words(0));
  memory.write(idAt, words(kernel.part(Contexts).create(memory, size).ring.address));
}

function destroy(thread: Thread, id: number): Result {
  const context = contextOf(thread, id);
  thread.kernel.part(Contexts).destroy(context);
  const isOver = (): boolean => context.requests.size === 0;
  return isOver() ? 0 : { isOver, onSignal: "wait", finish: () => 0 };
}

/** Stops at the first request that is refused, whose error it returns only if there was none before it. */
function submitAll(thread: Thread, id: number, count: number, listAt: number): number {
  const context = contextOf(thread, id);
  if (count < 0) fail("EINVAL");
  let done = 0;
  try {
    for (; done < Math.min(count, context.ring.capacity + 1); done++)
      submit(thread, context, wordIn(thread.memory.read(listAt + 8 * done, 8), 0));
  } catch (thrown) {
    if (done === 0 || !(thrown instanceof Failure)) throw thrown;
  }
  return done;
}

/** Only a poll can be cancelled. Its event goes to the ring, and the call reports that as an error. */
function cancel(thread: Thread, id: number, iocbAt: number): void {
  if (thread.memory.read(iocbAt + iocbKeyOffset, 4).readUInt32LE() !== 0) fail("EINVAL");
  const request = [...contextOf(thread, id).requests].find((one) => one.iocb.address === iocbAt && one.cancel !== undefined);
  (request ?? fail("EINVAL")).cancel!();
  fail("EINPROGRESS");
}

/** Linux takes any struct timespec here, and does not wait for a negative one. */
function timeoutAt({ memory }: Thread, at: number): number | undefined {
  if (at === 0) return undefined;
  const time = memory.read(at, 16);
  return Math.max(0, wordIn(time, 0) * 1_000 + wordIn(time, 8) / 1e6);
}

/** As on Linux, events are taken as they arrive, and a timeout or a signal returns those that were. */
function getEvents(thread: Thread, context: Context, args: Arguments): Result {
  const [, min, max, eventsAt] = args;
  const timeoutMs = timeoutAt(thread, args[4]);
  if (min < 0 || min > max) fail("EINVAL");
  let taken = 0;
  const withPartialResult = (result: Result): Result => {
    if (typeof result !== "object") return result;
    return {
      ...result,
      onSignal: () => (taken > 0 ? taken : -errorNumber("EINTR")),
      resume: (task, ...own) => withPartialResult(result.resume!(task, ...own) as Result),
    };
  };
  const waiting = waitUntilReady(thread, args, min === 0 ? 0 : timeoutMs, {
    isReady: () => context.isDestroyed || context.ring.count > 0,
    report(_task, _args, isLast) {
      if (context.isDestroyed) return taken > 0 ? taken : fail("EINVAL");
      taken += context.ring.take(eventsAt, taken, max - taken);
      return taken >= min || isLast ? taken : 0;
    },
  });
  return withPartialResult(waiting);
}

export const aioCalls: CallTable<Thread> = {
  io_setup: full(setUp),
  io_destroy: full(destroy),
  io_submit: partial(
    "It never waits, not even for the sync of a write without O_DIRECT. It reads and writes no pipes or sockets.",
    submitAll,
    commands,
    transferFlags,
  ),
  io_cancel: full(cancel),
  io_getevents: full((thread: Thread, ...args: Arguments) => getEvents(thread, contextOf(thread, args[0]), args)),
  io_pgetevents: full((thread: Thread, ...args: Arguments) => {
    const context = contextOf(thread, args[0]);
    // The last argument points to the address and the size of the mask.
    if (args[5] !== 0) thread.maskSignalsDuringCall(wordIn(thread.memory.read(args[5], 8), 0));
    return getEvents(thread, context, args);
  }),
};
