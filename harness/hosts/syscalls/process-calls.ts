/** The system calls about a process itself and its machine: identity, limits, scheduling and randomness. */

import { architecture } from "./abi/amd64.ts";
import {
  GRND_INSECURE,
  GRND_NONBLOCK,
  GRND_RANDOM,
  RLIM_INFINITY,
  RLIM_NLIMITS,
  RLIMIT_CORE,
  RLIMIT_NOFILE,
  RLIMIT_STACK,
  SCHED_BATCH,
  SCHED_DEADLINE,
  SCHED_FIFO,
  SCHED_IDLE,
  SCHED_OTHER,
  SCHED_RR,
} from "./abi/process.ts";
import { integers, wordIn, words } from "./abi/structures.ts";
import { credentialsOf, isPrivileged } from "./container.ts";
import { fail } from "./failure.ts";
import { maxDescriptors, maxDeviceBytes, memoryBytes, stackBytes } from "./limits.ts";
import { absent, type CallTable, each, Flags, full, partial } from "./support.ts";
import { giveOptional, type ProcessState, randomBytesOf, type Task } from "./task.ts";
import { userCalls } from "./user-calls.ts";

export const kernelRelease = "6.1.0";
export const rusageBytes = 144;

const randomFlags = new Flags("getrandom", { GRND_NONBLOCK, GRND_RANDOM, GRND_INSECURE });

/** The soft and the hard limit of a resource. */
export function limitOf({ limits }: ProcessState, resource: number): readonly [soft: number, hard: number] {
  const own = limits.get(resource);
  if (own !== undefined) return own;
  if (resource === RLIMIT_NOFILE) return [maxDescriptors, maxDescriptors];
  if (resource === RLIMIT_STACK) return [stackBytes, RLIM_INFINITY];
  if (resource === RLIMIT_CORE) return [0, RLIM_INFINITY];
  return [RLIM_INFINITY, RLIM_INFINITY];
}

/** See getrlimit(2). */
function changeLimit(task: Task, pid: number, resource: number, newAt: number, oldAt: number): void {
  const process = pid === 0 ? task.process : (task.findProcess(pid) ?? fail("ESRCH"));
  if (resource < 0 || resource >= RLIM_NLIMITS) fail("EINVAL");
  const old = limitOf(process, resource);
  if (newAt !== 0) {
    const bytes = task.memory.read(newAt, 16);
    const [soft, hard] = [wordIn(bytes, 0), wordIn(bytes, 8)];
    const unsigned = (limit: number): number => (limit < 0 ? Number.POSITIVE_INFINITY : limit);
    if (unsigned(soft) > unsigned(hard)) fail("EINVAL");
    if (unsigned(hard) > unsigned(old[1])) fail("EPERM");
    process.limits.set(resource, [soft, hard]);
    if (resource === RLIMIT_NOFILE) process.descriptors.limit = soft;
  }
  giveOptional(task, oldAt, words(...old));
}

const isRealTime = (policy: number): boolean => policy === SCHED_FIFO || policy === SCHED_RR;

/** The priority of a real-time policy. That of the others is 0. */
function priorityOf(policy: number, realTime: number): number {
  if (![SCHED_OTHER, SCHED_FIFO, SCHED_RR, SCHED_BATCH, SCHED_IDLE, SCHED_DEADLINE].includes(policy)) fail("EINVAL");
  return isRealTime(policy) ? realTime : 0;
}

const onlyOpenFiles = "Only RLIMIT_NOFILE is enforced.";
const seedDecides = "It has no effect, because the seed decides which thread runs.";
const noCpuTime = "All figures are 0.";

export const processCalls: CallTable = {
  getpid: full(({ process }) => process.pid),
  gettid: full(({ tid }) => tid),
  getppid: full(({ process }) => process.parentPid),
  ...userCalls,
  chroot: partial("Only root in a container may call it, and only for `/`.", ({ kernel, memory, process, tid }, at) => {
    if (!isPrivileged(credentialsOf(process)) || memory.readText(at).toString() !== "/") kernel.absent(tid, "chroot", "EPERM");
  }),
  ...each("mount umount2 unshare setns sethostname ptrace", absent("It needs a privilege.", "EPERM")),
  uname: partial(`The kernel calls itself ${kernelRelease}.`, ({ kernel, memory }, at) => {
    const fieldBytes = 65;
    const fields = ["Linux", kernel.hostname, kernelRelease, "#1", architecture.machine, "(none)"];
    const bytes = Buffer.alloc(fields.length * fieldBytes);
    for (const [i, field] of fields.entries()) bytes.write(field, i * fieldBytes, fieldBytes - 1);
    memory.write(at, bytes);
  }),

  getrlimit: full((task, resource, at) => (at === 0 ? fail("EFAULT") : changeLimit(task, 0, resource, 0, at))),
  setrlimit: partial(onlyOpenFiles, (task, resource, at) => changeLimit(task, 0, resource, at, 0)),
  prlimit64: partial(onlyOpenFiles, changeLimit),
  getrusage: partial(noCpuTime, ({ memory }, _who, at) => void memory.write(at, Buffer.alloc(rusageBytes))),
  times: partial(noCpuTime, (task, at) => {
    giveOptional(task, at, Buffer.alloc(32));
    return Math.floor(task.kernel.clock.monotonicNs / 1e7);
  }),
  sysinfo: partial(
    `The machine has ${memoryBytes / 2 ** 30} GiB of memory, all of it free, and no load.`,
    ({ kernel, memory }, at) => {
      const [uptime, total, free, processes, unit] = [0, 4, 5, 10, 13];
      const fields = new Array<number>(14).fill(0);
      fields[uptime] = Math.floor(kernel.clock.monotonicNs / 1e9);
      fields[total] = memoryBytes;
      fields[free] = memoryBytes;
      fields[processes] = 1;
      fields[unit] = 1;
      memory.write(at, words(...fields));
    },
  ),
  ...each(
    "mlock mlock2 munlock mlockall munlockall",
    partial("It has no effect, because nothing is swapped.", () => 0),
  ),
  ...each("get_mempolicy set_mempolicy mbind", absent("As in a kernel without NUMA.")),
  ...each("perf_event_open bpf userfaultfd keyctl add_key request_key", absent("As in a container.", "EPERM")),

  sched_getaffinity: partial(
    "Every id, even one of no thread, may use all processors.",
    ({ kernel, memory }, _pid, length, at) => {
      const mask = Buffer.alloc(8 * Math.ceil(kernel.cpus / 64));
      if (length < mask.length || length % 8 !== 0) fail("EINVAL");
      for (let cpu = 0; cpu < kernel.cpus; cpu++) mask[cpu >> 3]! |= 1 << (cpu & 7);
      return memory.write(at, mask);
    },
  ),
  getcpu: partial("Every thread is on processor 0.", (task, cpuAt, nodeAt) => {
    giveOptional(task, cpuAt, integers(0));
    giveOptional(task, nodeAt, integers(0));
  }),
  ...each(
    "sched_setaffinity sched_setparam setpriority ioprio_set ioprio_get",
    partial(seedDecides, () => 0),
  ),
  // The call returns 20 minus the nice value.
  getpriority: partial("The nice value is always 0.", () => 20),
  sched_setscheduler: partial(seedDecides, (_task, _pid, policy) => (isRealTime(policy) ? fail("EPERM") : 0)),
  sched_getscheduler: partial("Every id, even one of no thread, has SCHED_OTHER.", () => SCHED_OTHER),
  sched_getparam: partial("The priority is always 0.", ({ memory }, _pid, at) => void memory.write(at, integers(0))),
  sched_get_priority_min: full((_task, policy) => priorityOf(policy, 1)),
  sched_get_priority_max: full((_task, policy) => priorityOf(policy, 99)),

  getrandom: partial(
    `The bytes follow the seed. One call returns at most ${maxDeviceBytes / 2 ** 20} MiB.`,
    (task, at, length, flags) => {
      randomFlags.check(task, flags);
      return task.memory.write(at, randomBytesOf(task, Math.min(length, maxDeviceBytes)));
    },
    randomFlags,
  ),
};
