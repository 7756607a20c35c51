/**
 * The messages between the simulator and native/stub.c. Only one of the two runs at a time, which keeps a run deterministic.
 *
 * A command is eight 64-bit words, its kind and its arguments, and for some kinds data. Commands are queued, and sent with the next one
 * that has a response. The response to `resume` is a report: the words of `reportLayout`, and then two windows of the program's memory.
 */

export const commands = {
  /** (thread id, now, limit, step, the wall clock's lead in s and ns, spins) Sets what the stub answers by itself. Times are in ns. */
  beginTurn: 0,
  /** (number, six arguments) A real system call that must succeed. The next report has its failure. */
  call: 1,
  /** The same with its result as the response. */
  tryCall: 2,
  /** (register, value) */
  setRegister: 3,
  /** (slot) Saves or loads the registers of a thread. */
  save: 4,
  load: 5,
  /** (address) */
  setFs: 6,
  /** (address, length) With the bytes as data. */
  write: 7,
  /** (address, length) The response is pieces, each after its length. One that is shorter than `pieceBytes` is the last. */
  read: 8,
  /** The response, and the data of `putContext`, is the registers and then `fpBytes` of the XSAVE area. */
  getContext: 9,
  putContext: 10,
  /** The descriptors 5 to 8 must be two new pipes. The response is the id of the child. */
  fork: 11,
  /** (1 for a single instruction) */
  resume: 12,
  /** (count) So many calls of sched_yield in this turn return at once. */
  skipYields: 13,
  /** (count, `spinsPerTurn`) With at most 32 leaves as data. Each is seven 32-bit numbers: EAX, ECX, the bits of ECX that matter, and the four results. */
  setCpuid: 14,
} as const;

export const commandBytes = 64;
export const pieceBytes = 2 ** 16 - 8;
export const channelDescriptors = { commands: 3, reports: 4 } as const;
/** The descriptor that the next file gets which a stub opens. */
export const nextDescriptor = 5;

/** Offsets in bytes. For a fault, `number` is its si_code, and the arguments are its address and the processor's error code. */
export const reportLayout = {
  signal: 0,
  number: 8,
  args: 16,
  rip: 64,
  rsp: 72,
  nowNs: 80,
  spinsLeft: 88,
  ticks: 96,
  failure: 104,
  pause: 112,
  stackLength: 120,
  bufferAddress: 128,
  bufferLength: 136,
  bytes: 144,
} as const;
export const maxReportBytes = 2 ** 14;

/** The length of a report with its windows. */
export function reportLength(report: Buffer): number {
  return reportLayout.bytes + report.readUInt32LE(reportLayout.stackLength) + report.readUInt32LE(reportLayout.bufferLength);
}

/** The first window begins this far below the stack pointer. */
export const redZoneBytes = 128;

/** In the place of a signal: one instruction is done, the program has computed for a whole tick, its turn is over, or one instruction has skipped a sched_yield. */
export const pseudoSignals = { stepped: 0, busy: 27, yielded: 65, skippedYield: 66 } as const;
/** After so many locks of a mutex, another thread may run. */
export const spinsPerTurn = 2_000;
/** A tick is this much CPU time. */
export const tickMs = 10;

/** In the order of struct sigcontext. */
export const registerNames = "r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip flags".split(" ");
export const registers = { rdi: 8, rsi: 9, rbp: 10, rbx: 11, rdx: 12, rax: 13, rcx: 14, rsp: 15, rip: 16, flags: 17 } as const;
export const registerBytes = 8 * registerNames.length;
export const fpBytes = 832;

/** The stub lies here, and a program owns all addresses below. */
export const stubAddress = 0x6000_0000_0000;
export const maxThreads = 4_096;
export const hooks = { count: 4, bytes: 32 } as const;

/** The addresses in the stub that it sends when it starts, after the result of installing its filter. */
export interface StubAddresses {
  /** 4,096 bytes for the arguments of real calls. */
  readonly scratch: number;
  /** Code that counts a call as a spin, and then jumps to the address in `hookTargets`. */
  readonly hooks: number;
  readonly hookTargets: number;
  readonly clock_gettime: number;
  readonly gettimeofday: number;
  readonly time: number;
}
