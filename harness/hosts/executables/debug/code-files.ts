/** The executables and libraries that are mapped into a process. */

import { home } from "../../machine/disk/folders.ts";
import { PROT_EXEC } from "../../syscalls/abi/memory.ts";
import type { Contents } from "../../syscalls/files/read-only-file.ts";
import { Elf, type ElfSymbol, PF_X, SHT_DYNSYM, SHT_SYMTAB } from "../elf/elf.ts";
import type { Region } from "../memory/regions.ts";
import type { LinuxProcess } from "../tasks/tasks.ts";
import { FrameTable } from "./frame-table.ts";

/** What has been read of one file. */
export class CodeFile {
  readonly elf: Elf;
  readonly hasDebugInfo: boolean;
  private symbols: readonly ElfSymbol[] | undefined;
  private table: FrameTable | undefined;

  constructor(elf: Elf) {
    this.elf = elf;
    this.hasDebugInfo = elf.section(".debug_line") !== undefined;
  }

  /** By address. Of several names for one function, the shortest is last. */
  get functions(): readonly ElfSymbol[] {
    this.symbols ??= [...this.elf.functions(SHT_SYMTAB), ...this.elf.functions(SHT_DYNSYM)]
      .filter(({ size }) => size > 0)
      .sort((a, b) => a.address - b.address || b.name.length - a.name.length);
    return this.symbols;
  }

  get frameTable(): FrameTable {
    if (this.table !== undefined) return this.table;
    const section = this.elf.section(".eh_frame");
    this.table = new FrameTable(this.elf.contents.readAt(section?.offset ?? 0, section?.size ?? 0), section?.address ?? 0);
    return this.table;
  }

  functionAt(address: number): ElfSymbol | undefined {
    const { functions } = this;
    let [low, high] = [0, functions.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (functions[middle]!.address <= address) low = middle + 1;
      else high = middle;
    }
    const symbol = functions[low - 1];
    return symbol !== undefined && address < symbol.address + symbol.size ? symbol : undefined;
  }
}

export interface MappedCode {
  readonly file: CodeFile;
  /** As the program sees it. */
  readonly path: string;
  /** What is added to the addresses in the file. */
  readonly bias: number;
  /** Whether it is the process's executable or a library of the project, and no interpreter. */
  readonly isProgram: boolean;
  /** Whether it is an interpreter, or runs in one. */
  readonly isInterpreter: boolean;
}

const interpreters =
  /\/(?:python|java|node|ruby|perl|bash|dash)[\d.]*$|\/(?:site-packages|node_modules)\/|\/lib(?:python|jvm)[^/]*$/;

const known = new WeakMap<Contents, CodeFile | undefined>();

/** Undefined unless the region has the code of an ELF file. */
export function codeIn(process: LinuxProcess, region: Region | undefined): MappedCode | undefined {
  const { name: path = "", contents } = region?.backing ?? {};
  if (region === undefined || contents === undefined || (region.protection & PROT_EXEC) === 0) return undefined;
  if (!known.has(contents)) {
    const elf = Elf.read(contents);
    known.set(contents, elf && new CodeFile(elf));
  }
  const file = known.get(contents);
  const end = region.offset + region.end - region.start;
  const segment = file?.elf.loads.find(
    ({ flags, offset, fileBytes }) => (flags & PF_X) !== 0 && offset < end && region.offset < offset + fileBytes,
  );
  if (file === undefined || segment === undefined) return undefined;
  const bias = region.start - region.offset + segment.offset - segment.address;
  const isInterpreter = interpreters.test(path) || interpreters.test(process.executable);
  const isProgram = (path === process.executable || path.startsWith(`${home}/`)) && !interpreters.test(path);
  return { file, path, bias, isProgram, isInterpreter };
}

/** The executable of a process. */
export function programOf(process: LinuxProcess): MappedCode {
  const { all } = process.space.regions;
  const named = all.filter(({ backing }) => backing?.name === process.executable);
  for (const region of [...named, ...all]) {
    const code = codeIn(process, region);
    if (code !== undefined) return code;
  }
  throw new Error(`the process ${process.pid} has no code`);
}
