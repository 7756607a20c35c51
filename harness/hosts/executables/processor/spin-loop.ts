/**
 * Finds out whether a thread that computes without a system call is in a loop that it can never leave by itself. It runs the thread one
 * instruction at a time, and looks for a return to the same registers and memory.
 *
 * When the search begins depends on the real clock, but a run does not: the thread is left at one fixed place of its loop, where it is in
 * the same state however often it has gone round. Stepping through any other code changes nothing.
 */

import { wordIn } from "../../syscalls/abi/structures.ts";
import { registerBytes, registerNames, registers } from "../stub/protocol.ts";
import type { Stub } from "../stub/stub.ts";
import { decode, iced } from "./decoder.ts";

/** The longest loop that is found, in instructions. */
const maxSteps = 1_000;
/** The most that one instruction stores, apart from string instructions and XSAVE, which change registers or store the same again. */
const storeBytes = 32;
/** The part of the XSAVE area with the SSE registers. */
const vectorRegisters = { start: registerBytes + 160, end: registerBytes + 416 };
/** Carry, parity, adjust, zero, sign, direction and overflow. */
const programFlags = 0xcd5;

export interface SteppedThread {
  readonly stub: Stub;
  /** The base of its thread-local storage. */
  readonly fs: number;
  /** Runs one instruction. Returns false if something else has happened, such as a system call. */
  step(): boolean;
}

function stateOf(context: Buffer): Buffer {
  const general = Buffer.from(context.subarray(0, registerBytes));
  general.writeUInt32LE(general.readUInt32LE(8 * registers.flags) & programFlags, 8 * registers.flags);
  // The instruction pointer comes first, so that comparing two states gives a fixed order.
  const rip = Buffer.from(context.subarray(8 * registers.rip, 8 * registers.rip + 8)).reverse();
  return Buffer.concat([rip, general, context.subarray(vectorRegisters.start, vectorRegisters.end)]);
}

/** The addresses to which the next instruction may store. */
function storesOf({ stub, fs }: SteppedThread, context: Buffer): number[] {
  const { InstructionInfoFactory, OpAccess, Register } = iced();
  const contentsOf = (register: number): bigint => {
    const name = Register[register]!.toLowerCase().replace(/^e/, "r").replace(/d$/, "");
    const index = registerNames.indexOf(name);
    return index < 0 ? 0n : context.readBigUInt64LE(8 * index);
  };
  const rip = wordIn(context, 8 * registers.rip);
  const addresses: number[] = [];
  const factory = new InstructionInfoFactory();
  decode(
    stub.read(rip, 15),
    (instruction) => {
      const info = factory.info(instruction);
      for (const used of info.usedMemory()) {
        const address = contentsOf(used.base) + contentsOf(used.index) * BigInt(used.scale) + used.displacement;
        const isRead = used.access === OpAccess.Read || used.access === OpAccess.CondRead;
        if (!isRead) addresses.push(Number(BigInt.asIntN(64, address)) + (used.segment === Register.FS ? fs : 0));
        used.free();
      }
      info.free();
      return false;
    },
    rip,
  );
  factory.free();
  return addresses;
}

/** Returns true if the thread spins, and then leaves it at the fixed place. Otherwise it has only got a little further. */
export function stopAtSpinLoop(thread: SteppedThread): boolean {
  const { stub } = thread;
  /** What each byte that the thread may have stored to held at the start. */
  const before = new Map<number, number>();
  const storedAt = new Set<number>();
  const states: Buffer[] = [];
  const isMemoryAsBefore = (): boolean =>
    [...storedAt].every((address) => stub.read(address, storeBytes).every((byte, i) => byte === before.get(address + i)));

  for (;;) {
    const context = stub.getContext();
    const state = stateOf(context);
    if (states[0]?.equals(state) === true && isMemoryAsBefore()) break;
    if (states.push(state) > maxSteps) return false;
    for (const address of storesOf(thread, context)) {
      if (storedAt.has(address)) continue;
      storedAt.add(address);
      for (const [i, byte] of stub.read(address, storeBytes).entries())
        if (!before.has(address + i)) before.set(address + i, byte);
    }
    if (!thread.step()) return false;
  }
  const first = states.reduce((lowest, state) => (state.compare(lowest) < 0 ? state : lowest));
  for (let i = 0; i < states.indexOf(first); i++) if (!thread.step()) return false;
  return true;
}
