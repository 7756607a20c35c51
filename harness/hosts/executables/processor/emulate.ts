/** Carries out an instruction that scan.ts has replaced, as the simulated processor would. */

import type { Kernel } from "../../syscalls/kernel.ts";
import { registerNames, registers } from "../stub/protocol.ts";
import type { Stub } from "../stub/stub.ts";
import { cpuid, enabledRegisterSets } from "./cpuid.ts";
import { INT } from "./scan.ts";

const [operandSizePrefix, repeatPrefix, twoByteOpcode] = [0x66, 0xf3, 0x0f];
const [carryFlag, arithmeticFlags] = [0x1n, 0x8d5n];

/** The index in a context of each register, by its number in an instruction. */
const encodedRegisters = "rax rcx rdx rbx rsp rbp rsi rdi r8 r9 r10 r11 r12 r13 r14 r15"
  .split(" ")
  .map((name) => registerNames.indexOf(name));

/** For the loaded thread of a stub, which has faulted at `rip`. Returns false if the instruction is none of those. */
export function emulateInstruction(kernel: Kernel, stub: Stub, rip: number): boolean {
  const code = stub.read(rip, 6);
  let at = 0;
  const prefix = code[at] === operandSizePrefix || code[at] === repeatPrefix ? code[at++] : undefined;
  const rex = ((code[at] ?? 0) & 0xf0) === 0x40 ? code[at++]! : 0;
  const [first, opcode, operand = 0] = code.subarray(at);
  // A processor that can trap CPUID by itself does so for one that was not replaced.
  if (first !== INT && !(first === twoByteOpcode && opcode === 0xa2)) return false;

  const context = stub.getContext();
  const get = (register: number): bigint => context.readBigUInt64LE(8 * register);
  const set = (register: number, value: bigint | number): void => void context.writeBigUInt64LE(BigInt(value), 8 * register);
  if (opcode === 0xa2) {
    const values = cpuid(context.readUInt32LE(8 * registers.rax), context.readUInt32LE(8 * registers.rcx), kernel.cpus);
    for (const [i, register] of [registers.rax, registers.rbx, registers.rcx, registers.rdx].entries())
      set(register, values[i]! >>> 0);
    at += 2;
  } else if (opcode === 0x01 && operand === 0xd0) {
    set(registers.rax, enabledRegisterSets);
    set(registers.rdx, 0);
    at += 3;
  } else if (opcode === 0xc7 && operand >= 0xf0) {
    const target = encodedRegisters[(operand & 7) | ((rex & 1) << 3)]!;
    // With the repeat prefix it is RDPID, and every thread is on processor 0.
    if (prefix === repeatPrefix) set(target, 0);
    else {
      const random = kernel.randomBytes(8).readBigUInt64LE();
      if ((rex & 8) !== 0) set(target, random);
      else if (prefix === operandSizePrefix) set(target, (get(target) & ~0xffffn) | (random & 0xffffn));
      else set(target, random & 0xffff_ffffn);
      set(registers.flags, (get(registers.flags) & ~arithmeticFlags) | carryFlag);
    }
    at += 3;
  } else return false;
  set(registers.rip, rip + at);
  stub.putContext(context);
  return true;
}
