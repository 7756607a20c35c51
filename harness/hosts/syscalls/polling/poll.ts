/** poll(2) and select(2). */

import { POLLERR, POLLHUP, POLLIN, POLLNVAL, POLLOUT, POLLPRI } from "../abi/files.ts";
import { msOfTimespec, msOfTimeval, timespec, timeval, wordIn } from "../abi/structures.ts";
import { fail } from "../failure.ts";
import { type CallTable, partial } from "../support.ts";
import type { Arguments, Result, Task } from "../task.ts";
import { type Wait, WatchedFiles, waitUntilReady } from "./waiting.ts";

/** struct pollfd. */
const pollLayout = { bytes: 8, wanted: 4, happened: 6 } as const;
/** The events that count for each of the three sets of select. */
const eventsOfSets = [POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI] as const;

function pollWait(task: Task, listAt: number, count: number): Wait {
  if (count < 0 || count > task.descriptors.limit) fail("EINVAL");
  const list = task.memory.read(listAt, pollLayout.bytes * count);
  const watched = new WatchedFiles();

  function report({ descriptors, memory }: Task, args: Arguments, isLast: boolean): number {
    let ready = 0;
    watched.clear();
    for (let at = 0; at < list.length; at += pollLayout.bytes) {
      const fd = list.readInt32LE(at);
      const file = fd < 0 ? undefined : descriptors.find(fd);
      let happened = fd < 0 ? 0 : POLLNVAL;
      if (file !== undefined) {
        descriptors.call?.add(fd, file);
        happened = watched.add(file, list.readUInt16LE(at + pollLayout.wanted) | POLLERR | POLLHUP);
      }
      list.writeUInt16LE(happened, at + pollLayout.happened);
      if (happened !== 0) ready++;
    }
    if (ready > 0 || isLast) memory.write(args[0], list);
    return ready;
  }
  return { isReady: watched.isReady, report };
}

const hasBit = (set: Buffer, fd: number): boolean => (set[fd >> 3]! & (1 << (fd & 7))) !== 0;

/** The descriptors in an fd_set. */
function readSet({ memory, descriptors }: Task, at: number, count: number, bytes: number): number[] {
  const numbers: number[] = [];
  if (at === 0) return numbers;
  const set = memory.read(at, bytes);
  for (let fd = 0; fd < count; fd++) if (hasBit(set, fd)) numbers.push(fd);
  for (const fd of numbers) descriptors.get(fd);
  return numbers;
}

function selectWait(task: Task, first: Arguments): Wait {
  if (first[0] < 0) fail("EINVAL");
  // Linux looks no further than its table of descriptors reaches, so programs may pass their limit with a set of 1,024 bits.
  const tableSize = first[0] <= 1_024 ? first[0] : Math.max(1_024, (task.descriptors.numbers.at(-1) ?? 0) + 1);
  const count = Math.min(first[0], tableSize);
  const bytes = 8 * Math.ceil(count / 64);
  const sets = eventsOfSets.map((_, i) => readSet(task, first[i + 1]!, count, bytes));
  const watched = new WatchedFiles();

  function report({ descriptors, memory }: Task, args: Arguments, isLast: boolean): number {
    let ready = 0;
    watched.clear();
    const results = sets.map((numbers, i) => {
      const result = Buffer.alloc(bytes);
      for (const fd of numbers) {
        const file = descriptors.find(fd);
        if (file !== undefined && watched.add(file, eventsOfSets[i]!) === 0) continue;
        result[fd >> 3]! |= 1 << (fd & 7);
        ready++;
      }
      return result;
    });
    if (ready === 0 && !isLast) return 0;
    for (const [i, result] of results.entries()) if (args[i + 1] !== 0) memory.write(args[i + 1]!, result);
    return ready;
  }
  return { isReady: watched.isReady, report };
}

const timeFormats = {
  timespec: { decode: msOfTimespec, encode: timespec },
  timeval: { decode: msOfTimeval, encode: timeval },
} as const;

/** For a call whose argument number `index` points to its timeout, and gets the time that is left. */
function waitWithTimeAt(task: Task, args: Arguments, index: number, format: keyof typeof timeFormats, wait: Wait): Result {
  const { decode, encode } = timeFormats[format];
  const at = args[index]!;
  wait.giveTimeLeft = ({ memory }, own, leftMs) => memory.write(own[index]!, encode(leftMs));
  return waitUntilReady(task, args, at === 0 ? undefined : decode(task.memory.read(at, 16)), wait);
}

const noPriority =
  "POLLPRI, POLLRDBAND and POLLWRBAND never occur. POLLRDNORM and POLLWRNORM follow POLLIN and POLLOUT for every file.";
const noExceptions = "No descriptor has an exceptional condition.";

export const pollCalls: CallTable = {
  poll: partial(noPriority, (task: Task, ...args: Arguments) => {
    const [at, count, timeoutMs] = args;
    return waitUntilReady(task, args, timeoutMs < 0 ? undefined : timeoutMs, pollWait(task, at, count));
  }),
  ppoll: partial(noPriority, (task: Task, ...args: Arguments) => {
    task.maskSignalsDuringCall(args[3]);
    return waitWithTimeAt(task, args, 2, "timespec", pollWait(task, args[0], args[1]));
  }),
  select: partial(noExceptions, (task: Task, ...args: Arguments) =>
    waitWithTimeAt(task, args, 4, "timeval", selectWait(task, args)),
  ),
  pselect6: partial(noExceptions, (task: Task, ...args: Arguments) => {
    // The last argument points to the address and the size of the mask.
    if (args[5] !== 0) task.maskSignalsDuringCall(wordIn(task.memory.read(args[5], 8), 0));
    return waitWithTimeAt(task, args, 4, "timespec", selectWait(task, args));
  }),
};
