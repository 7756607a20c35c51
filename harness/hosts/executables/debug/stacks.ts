/** The stack of a thread, with names and source lines. */

import { basename, join } from "node:path/posix";
import type { CallStack, StackFrame } from "../../../sim/servers/activity.ts";
import { cached, ourCacheFolder } from "../../common/cache.ts";
import { recordObservation } from "../../machine/observed.ts";
import { hashOfContents } from "../files/hashes.ts";
import type { Thread } from "../tasks/tasks.ts";
import { BinutilsError, demangle, type SourceFrame, sourceFramesAt } from "./binutils.ts";
import { type CodeFile, codeIn, type MappedCode } from "./code-files.ts";
import { withTrueFile } from "./first-files.ts";
import { isOfRuntime, isOwnFrame, lineOf, plainName } from "./names.ts";
import { unwind } from "./unwind.ts";

/** Passes on warnings for the user. A part of the kernel. */
export class Warnings {
  onWarning: ((text: string) => void) | undefined;

  /** Undefined if binutils has failed. `loss` ends the sentence of the warning. */
  unlessFailing<T>(loss: string, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof BinutilsError)) throw error;
      recordObservation(
        "possible-cause",
        `${error.message}, so ${loss}, and a seed may give another run than elsewhere; install GNU binutils`,
      );
      return undefined;
    }
  }
}

/** The result is kept on the disk, since addr2line takes seconds to load a large program. */
export function cachedFor<Value>(file: CodeFile, inputs: readonly unknown[], make: () => Value): Value {
  return cached(join(ourCacheFolder(), "executables"), [hashOfContents(file.elf.contents), ...inputs], make);
}

/** By the address in the file. */
const known = new WeakMap<CodeFile, Map<number, readonly SourceFrame[]>>();

function lookUp({ file, isProgram }: MappedCode, addresses: readonly number[]): void {
  const frames = known.get(file) ?? new Map<number, readonly SourceFrame[]>();
  known.set(file, frames);
  const wanted = [...new Set(addresses)].filter((address) => !frames.has(address) && file.functionAt(address) !== undefined);
  if (wanted.length === 0) return;
  const found =
    isProgram && file.hasDebugInfo
      ? cachedFor(file, ["frames", wanted], () => sourceFramesAt(file.elf.contents, wanted))
      : demangle(wanted.map((address) => file.functionAt(address)!.name)).map((name) => [{ name, file: "", line: 0 }]);
  for (const [i, address] of wanted.entries()) frames.set(address, withTrueFile(file.elf, address, found[i]!));
}

function framesAt({ file, path, isProgram, isInterpreter }: MappedCode, address: number): StackFrame[] {
  const frames = known.get(file)?.get(address);
  if (frames === undefined) {
    const name = file.functionAt(address)?.name ?? `${basename(path)}+0x${address.toString(16)}`;
    return [{ name, ...(!isProgram && { isLibrary: true }) }];
  }
  return frames.map((frame) => {
    const name = plainName(frame.name);
    if (isOwnFrame(frame)) return { name, line: lineOf(frame) };
    const isLibrary = !isProgram || file.hasDebugInfo || /^(?:std|core|alloc|__\w+)::|^_/.test(name);
    if (!isLibrary) return { name };
    const isDependency = !isInterpreter && !isOfRuntime(path, name, frame.file);
    return { name, isLibrary, ...(isDependency && { isDependency }) };
  });
}

/** With `from`, it begins at the frame with that address, if there is one. It changes nothing that the program can see. */
export function stackOf(thread: Thread, from?: number): CallStack {
  const { process, memory, kernel } = thread;
  const all = unwind(thread);
  const places = all
    .slice(from === undefined ? 0 : Math.max(0, all.indexOf(from)))
    .map((address) => ({ address, code: codeIn(process, memory.regions.at(address)) }));
  for (const code of new Map(places.map((place) => [place.code?.file, place.code])).values()) {
    if (code === undefined) continue;
    const addresses = places.flatMap((place) => (place.code?.file === code.file ? place.address - place.code.bias : []));
    kernel.part(Warnings).unlessFailing("stacks lack source lines and readable names", () => lookUp(code, addresses));
  }
  return places.flatMap(({ address, code }) =>
    code === undefined ? { name: memory.describe(address), isLibrary: true } : framesAt(code, address - code.bias),
  );
}

/** "serve (main.c:30)". */
export const describeFrame = ({ name, line }: StackFrame): string => (line === undefined ? name : `${name} (${line})`);
