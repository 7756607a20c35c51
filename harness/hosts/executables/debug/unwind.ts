/** Finds the calls that have led a thread to where it is. */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import { pageStart } from "../memory/layout.ts";
import { registerNames } from "../stub/protocol.ts";
import type { Thread } from "../tasks/tasks.ts";
import { codeIn } from "./code-files.ts";
import { type FrameRules, frameAddress, type Place } from "./frame-table.ts";

/** In the order of their numbers in DWARF. */
const dwarfRegisters = "rax rdx rcx rbx rsi rdi rbp rsp r8 r9 r10 r11 r12 r13 r14 r15 rip".split(" ");
const [rsp, rip] = [dwarfRegisters.indexOf("rsp"), dwarfRegisters.indexOf("rip")];
const maxFrames = 64;

/** Directly after a call, which is the best guess for a call of an invalid address. */
const atEntry: FrameRules = {
  cfa: { register: rsp, offset: 8, isLoaded: false },
  saved: new Map([[rip, { register: frameAddress, offset: -8, isLoaded: true }]]),
  isSignal: false,
};

/** Its registers, and then its XSAVE area. The thread that was loaded before is loaded again when it next runs. */
export function contextOf(thread: Thread): Buffer {
  thread.load();
  return thread.memory.stub.getContext();
}

function wordReader({ memory }: Thread): (address: number) => number | undefined {
  const pages = new Map<number, Buffer>();
  return (address) => {
    if (address % 8 !== 0 || memory.regions.at(address) === undefined) return undefined;
    const start = pageStart(address);
    if (!pages.has(start)) pages.set(start, memory.stub.read(start, PAGE_SIZE));
    const page = pages.get(start)!;
    return page.length === PAGE_SIZE ? wordIn(page, address - start) : undefined;
  };
}

/** An address inside the current instruction of each frame, the innermost first. It ends at generated code, which has no tables. */
export function unwind(thread: Thread): number[] {
  const { process, memory } = thread;
  const context = contextOf(thread);
  const readWord = wordReader(thread);
  let values: (number | undefined)[] = dwarfRegisters.map((name) => wordIn(context, 8 * registerNames.indexOf(name)));
  let hasCalled = false;
  const addresses: number[] = [];
  while (addresses.length < maxFrames && values[rip] !== undefined) {
    const address: number = values[rip]! - Number(hasCalled);
    const region = memory.regions.at(address);
    if (region === undefined && hasCalled) break;
    addresses.push(address);
    const code = codeIn(process, region);
    const rules: FrameRules | undefined = region === undefined ? atEntry : code?.file.frameTable.rulesAt(address - code.bias);
    const evaluate = (place: Place | undefined, cfa?: number): number | undefined => {
      const base = place?.register === frameAddress ? cfa : place && values[place.register];
      if (place === undefined || base === undefined) return undefined;
      return place.isLoaded ? readWord(base + place.offset) : base + place.offset;
    };
    const cfa = evaluate(rules?.cfa);
    if (rules === undefined || cfa === undefined || !rules.saved.has(rip)) break;
    values = values.map((value, register) => {
      if (rules.saved.has(register)) return evaluate(rules.saved.get(register), cfa);
      return register === rsp ? cfa : value;
    });
    hasCalled = !rules.isSignal;
  }
  return addresses;
}
