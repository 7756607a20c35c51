/**
 * Calls a signal handler and returns from it, by a struct rt_sigframe on the program's stack. The frame has the layout that Linux gives it
 * on the simulated processor, whatever the real one is.
 */

import { SA_NODEFER, SA_ONSTACK, SA_RESETHAND, SIG_DFL, SS_DISABLE, SS_ONSTACK } from "../../syscalls/abi/signals.ts";
import { integers, wordIn, words, writeWord } from "../../syscalls/abi/structures.ts";
import { fail } from "../../syscalls/failure.ts";
import { enabledRegisterSets } from "../processor/cpuid.ts";
import { fpBytes, redZoneBytes, registerBytes, registers } from "../stub/protocol.ts";
import { bitOf, encodeInfo, encodeMask, type SignalInfo, siginfoBytes, unblockable } from "./signal-state.ts";
import type { Thread } from "./tasks.ts";

/** Offsets in ucontext_t. The frame has the return address before it, and siginfo_t after it. */
const ucontext = { flags: 0, stack: 16, registers: 40, segments: 184, faultAddress: 216, fpPointer: 224, mask: 296, bytes: 304 };
const frameBytes = 8 + ucontext.bytes + siginfoBytes;
/** Offsets in the XSAVE area. */
const xsave = { mxcsr: 24, mxcsrMask: 28, vectors: 160, unused: 416, description: 464, header: 512, avx: 576 };
const [FP_XSTATE_MAGIC1, FP_XSTATE_MAGIC2] = [0x46505853, 0x46505845];
/** UC_FP_XSTATE, UC_SIGCONTEXT_SS and UC_STRICT_RESTORE_SS. */
const contextFlags = 7;
const [codeSegment, stackSegment] = [0x33, 0x2b];
/** Only interrupts are enabled. */
export const initialFlags = 0x202;
/** The flags that a program may change through a frame: the arithmetic ones, and the direction. */
const programFlags = 0xcd5;

/** The XSAVE area with which a program and a handler start. */
export function initialFp(): Buffer {
  const fp = Buffer.alloc(fpBytes);
  fp.writeUInt16LE(0x37f, 0);
  fp.writeUInt32LE(0x1f80, xsave.mxcsr);
  return fp;
}

export function isOnAlternateStack({ alternateStack }: Thread, rsp: number): boolean {
  return alternateStack !== undefined && rsp > alternateStack.start && rsp <= alternateStack.start + alternateStack.size;
}

/** stack_t. */
export function encodeAlternateStack(thread: Thread, rsp: number): Buffer {
  if (thread.alternateStack === undefined) return words(0, SS_DISABLE, 0);
  return words(thread.alternateStack.start, isOnAlternateStack(thread, rsp) ? SS_ONSTACK : 0, thread.alternateStack.size);
}

/** Replaces what real processors fill in differently. */
function encodeFp(real: Buffer): Buffer {
  const fp = Buffer.concat([real, integers(FP_XSTATE_MAGIC2)]);
  const isAvxInUse = (fp[xsave.header]! & 0b100) !== 0;
  // The last x87 instruction and its operand.
  fp.fill(0, 6, xsave.mxcsr);
  fp.writeUInt32LE(0xffff, xsave.mxcsrMask);
  fp.fill(0, xsave.unused, isAvxInUse ? xsave.avx : fpBytes);
  fp.set(integers(FP_XSTATE_MAGIC1, fp.length, enabledRegisterSets, 0, fpBytes), xsave.description);
  fp[xsave.header] = enabledRegisterSets;
  return fp;
}

/** For a loaded thread whose process has a handler for the signal. @throws Failure EFAULT if the stack has no room */
export function enterHandler(thread: Thread, signal: SignalInfo): void {
  const { process, memory, alternateStack } = thread;
  const action = process.actions[signal.number]!;
  const context = memory.stub.getContext();
  const rsp = wordIn(context, 8 * registers.rsp);
  const switchesStack = (action.flags & SA_ONSTACK) !== 0 && alternateStack !== undefined && !isOnAlternateStack(thread, rsp);
  const top = switchesStack ? alternateStack.start + alternateStack.size : rsp - redZoneBytes;
  const fp = encodeFp(context.subarray(registerBytes));
  const fpAt = Math.floor((top - fp.length) / 64) * 64;
  const frameAt = Math.floor((fpAt - frameBytes) / 16) * 16 - 8;
  if ((switchesStack || isOnAlternateStack(thread, rsp)) && !isOnAlternateStack(thread, frameAt)) fail("EFAULT");

  const saved = Buffer.alloc(ucontext.bytes);
  writeWord(saved, ucontext.flags, contextFlags);
  saved.set(encodeAlternateStack(thread, rsp), ucontext.stack);
  saved.set(context.subarray(0, registerBytes), ucontext.registers);
  saved.set(integers(codeSegment, stackSegment << 16), ucontext.segments);
  writeWord(saved, ucontext.faultAddress, signal.address ?? 0);
  writeWord(saved, ucontext.fpPointer, fpAt);
  saved.set(encodeMask(thread.savedMask ?? thread.mask), ucontext.mask);
  const frame = Buffer.concat([words(action.restorer), saved, encodeInfo(signal)], fpAt - frameAt);
  memory.write(frameAt, Buffer.concat([frame, fp]));

  const entry = {
    rip: action.handler,
    rsp: frameAt,
    rdi: signal.number,
    rsi: frameAt + 8 + ucontext.bytes,
    rdx: frameAt + 8,
    rax: 0,
    flags: initialFlags,
  };
  for (const [name, value] of Object.entries(entry)) writeWord(context, 8 * registers[name as keyof typeof entry], value);
  context.set(initialFp(), registerBytes);
  memory.stub.putContext(context);

  thread.savedMask = undefined;
  thread.mask |= (action.mask | ((action.flags & SA_NODEFER) === 0 ? bitOf(signal.number) : 0n)) & ~unblockable;
  if ((action.flags & SA_RESETHAND) !== 0) process.actions[signal.number] = { ...action, handler: SIG_DFL };
}

/** What rt_sigreturn does. The handler may have changed the frame. @throws Failure EFAULT */
export function leaveHandler(thread: Thread): void {
  const { memory } = thread;
  const saved = memory.read(thread.rsp, ucontext.bytes);
  const fpAt = wordIn(saved, ucontext.fpPointer);
  const fp = fpAt === 0 ? initialFp() : memory.read(fpAt, fpBytes);
  // A reserved bit would make the real kernel refuse the context.
  fp.writeUInt16LE(0, xsave.mxcsr + 2);
  const general = saved.subarray(ucontext.registers, ucontext.registers + registerBytes);
  writeWord(general, 8 * registers.flags, (general.readUInt32LE(8 * registers.flags) & programFlags) | initialFlags);
  memory.stub.putContext(Buffer.concat([general, fp]));
  thread.mask = saved.readBigUInt64LE(ucontext.mask) & ~unblockable;
  thread.hasNewContext = true;
  const { signalsFromOthers, pending } = thread.process;
  const unfinished = thread.mask | thread.pending.mask | pending.mask;
  for (const signal of signalsFromOthers) if ((unfinished & bitOf(signal)) === 0n) signalsFromOthers.delete(signal);
}
