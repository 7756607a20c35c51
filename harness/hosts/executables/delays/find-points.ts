/** Finds the instructions at which a program's own source lines lock, unlock or use an atomic. */

import type { Instruction } from "iced-x86";
import { afterUnlock } from "../../../sim/servers/delays.ts";
import { printing } from "../../machine/printing.ts";
import { demangle, type SourceFrame, sourceFramesAt } from "../debug/binutils.ts";
import type { CodeFile } from "../debug/code-files.ts";
import { withTrueFile } from "../debug/first-files.ts";
import { isOwnFrame, lineOf, plainName } from "../debug/names.ts";
import { cachedFor } from "../debug/stacks.ts";
import { decode, iced } from "../processor/decoder.ts";
import { patchesOf } from "../processor/patches.ts";

/** Raise it when the result for a file changes. */
const version = 1;

export interface SourcePoint {
  /** In the file. */
  readonly address: number;
  /** The first byte of the instruction. */
  readonly opcode: number;
  readonly line: string;
  readonly operation: string;
}

/** Whether a mangled name is worth demangling. */
const mayMatter = /lock|mutex|atomic|cond|cnd_|sem_|semaphore|send|recv|dashmap/i;
/** For plain names. */
const synchronizing = new RegExp(
  [
    /^(?:pthread_(?:mutex|rwlock|spin)|mtx)_\w*lock$|^(?:pthread_cond|cnd|sem)_(?:\w*wait|signal|broadcast|post)$|^__atomic_\w+$/,
    /(?:mutex|rwlock|spinlock|_lock)\w*::(?:try_|blocking_)?(?:lock|read|write|lock_shared)$/,
    /::(lock_guard|unique_lock|shared_lock|scoped_lock)::\1$/,
    /atomic\w*::(?:load|store|swap|exchange|fetch_\w+|compare_exchange\w*|test_and_set|clear|operator)$/,
    /(?:condvar|condition_variable\w*|semaphore)::(?:wait\w*|notify_\w+|acquire|release)$/,
    /(?:sender|receiver)::(?:try_)?(?:send|recv)$|::dashmap::(?:get\w*|insert|remove|entry|contains_key)$/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "i",
);
/** For demangled names. */
const unlocking =
  /[_:]unlock(?:_shared)?\b|::~(?:lock_guard|unique_lock|shared_lock|scoped_lock)\b|drop\w*(?:::)?<[\w:[\]]*(?:Mutex|RwLock\w+)Guard<|(?:Read|Write)Guard<.* as .*Drop>::drop/;
/** Nothing can depend on the order in which threads change a reference count. */
const countsReferences = /\/alloc\/src\/sync\.rs$|\/shared_ptr(?:_base)?\.h$|\/ext\/atomicity\.h$/;

interface Candidate {
  readonly address: number;
  /** Where the thread goes on. Undefined after a jump. */
  readonly next: number | undefined;
  /** Demangled. Undefined for an atomic instruction. */
  readonly callee: string | undefined;
}

/** The functions that matter by their addresses, and by those of their entries in the global offset table and the PLT. */
function findCallees({ elf, functions }: CodeFile): Map<number, string> {
  const { slots } = elf;
  const imports = slots.flatMap(({ address, name }) => (name === undefined ? [] : { address, name }));
  const symbols = [...functions, ...imports].filter(({ name }) => mayMatter.test(name));
  const callees = new Map<number, string>();
  for (const [i, name] of demangle(symbols.map((symbol) => symbol.name)).entries())
    if (unlocking.test(name) || synchronizing.test(plainName(name))) callees.set(symbols[i]!.address, name);
  for (const { address, target } of slots) if (callees.has(target)) callees.set(address, callees.get(target)!);
  for (const section of [".plt", ".plt.sec", ".plt.got"].flatMap((name) => elf.section(name) ?? [])) {
    const visit = (instruction: Instruction, at: number): boolean => {
      const name = instruction.isIpRelMemoryOperand ? callees.get(Number(instruction.ipRelMemoryAddress)) : undefined;
      // An entry may begin with ENDBR64.
      if (name !== undefined) callees.set(section.address + at - (at % 8), name);
      return true;
    };
    decode(elf.contents.readAt(section.offset, section.size), visit, section.address);
  }
  return callees;
}

function candidatesIn(code: Buffer, start: number, callees: ReadonlyMap<number, string>): Candidate[] {
  const { Mnemonic, OpKind } = iced();
  const found: Candidate[] = [];
  /** Rust loads the address of a function into a register, and calls that. */
  const inRegisters = new Map<number, string | undefined>();
  const calleeOf = (instruction: Instruction): string | undefined => {
    if (instruction.isIpRelMemoryOperand) return callees.get(Number(instruction.ipRelMemoryAddress));
    return instruction.op0Kind === OpKind.NearBranch64 ? callees.get(Number(instruction.nearBranchTarget)) : undefined;
  };
  const visit = (instruction: Instruction, at: number): boolean => {
    const { mnemonic } = instruction;
    const address = start + at;
    if (mnemonic === Mnemonic.Mov || mnemonic === Mnemonic.Lea) inRegisters.set(instruction.op0Register, calleeOf(instruction));
    else if (mnemonic === Mnemonic.Call || mnemonic === Mnemonic.Jmp) {
      const callee = instruction.op0Kind === OpKind.Register ? inRegisters.get(instruction.op0Register) : calleeOf(instruction);
      const next = mnemonic === Mnemonic.Call ? address + instruction.length : undefined;
      if (callee !== undefined) found.push({ address, next, callee });
    } else if (instruction.hasLockPrefix || (mnemonic === Mnemonic.Xchg && instruction.op0Kind === OpKind.Memory))
      found.push({ address, next: address + instruction.length, callee: undefined });
    return true;
  };
  decode(code, visit, start);
  return found;
}

function pointOf({ address, next, callee }: Candidate, frames: readonly SourceFrame[]): Omit<SourcePoint, "opcode"> | undefined {
  const ownIndex = frames.findIndex(isOwnFrame);
  if (ownIndex < 0) return undefined;
  const inlined = frames.slice(0, ownIndex);
  const line = lineOf(frames[ownIndex]!);
  // A counterexample could not name a line of "<stdin>".
  if (!/^[^:]+\.[\w+]+:\d+$/.test(line)) return undefined;
  const names = [...(callee === undefined ? [] : [callee]), ...inlined.map(({ name }) => name)];
  // What a thread does after an unlock is no longer protected.
  if (names.some((name) => unlocking.test(name)))
    return next === undefined ? undefined : { address: next, line, operation: afterUnlock };
  if (inlined.some(({ file }) => countsReferences.test(file))) return undefined;
  const outermost = names.at(-1);
  const operation = outermost === undefined ? "an atomic operation" : plainName(outermost).split("::").slice(-2).join("::");
  return { address, line, operation };
}

function analyse(file: CodeFile): SourcePoint[] {
  const { elf } = file;
  const callees = findCallees(file);
  const sizes = new Map(file.functions.map(({ address, size }) => [address, size]));
  const candidates = [...sizes].flatMap(([address, size]) => {
    const offset = elf.offsetOf(address);
    printing.onProgress();
    return offset === undefined ? [] : candidatesIn(elf.contents.readAt(offset, size), address, callees);
  });
  const addresses = candidates.map(({ address }) => address);
  const frames = sourceFramesAt(elf.contents, addresses);
  const replaced = new Set(patchesOf(elf.contents).instructions);
  const points = new Map<number, SourcePoint>();
  for (const [i, candidate] of candidates.entries()) {
    const point = pointOf(candidate, withTrueFile(elf, candidate.address, frames[i]!));
    const offset = point && elf.offsetOf(point.address);
    if (point === undefined || offset === undefined || replaced.has(offset)) continue;
    points.set(point.address, { ...point, opcode: elf.contents.readAt(offset, 1)[0]! });
  }
  return [...points.values()].sort((a, b) => a.address - b.address);
}

const known = new WeakMap<CodeFile, readonly SourcePoint[]>();

/** By address. The file must have debug information. @throws BinutilsError */
export function sourcePointsOf(file: CodeFile): readonly SourcePoint[] {
  const points = known.get(file) ?? cachedFor(file, ["points", version], () => analyse(file));
  known.set(file, points);
  return points;
}
