/** The instructions that are replaced in real libraries, against a full disassembly by objdump. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { contentsOf } from "../../syscalls/files/read-only-file.ts";
import { Elf, SHF_EXECINSTR } from "../elf/elf.ts";
import { patchesOf } from "./patches.ts";
import { findPatches } from "./scan.ts";

function disassembled(file: string): number[] {
  const script = 'objdump -dw "$0" | grep -E "\\s(cpuid|xgetbv|rdrand|rdseed|rdpid|pause)(\\s|$)"';
  const lines = execFileSync("sh", ["-c", script, file], { encoding: "utf8" }).trim().split("\n");
  return lines.map((line) => {
    const [address, bytes, text] = line.split("\t") as [string, string, string];
    return Number.parseInt(address, 16) + bytes.split(" ").indexOf(text.startsWith("pause") ? "f3" : "0f");
  });
}

it.each(["ld-linux-x86-64.so.2", "libc.so.6", "libstdc++.so.6"])("are exactly those that objdump finds in %s", (name) => {
  const file = execFileSync("gcc", [`-print-file-name=${name}`], { encoding: "utf8" }).trim();
  const contents = contentsOf(readFileSync(file));
  const elf = Elf.read(contents)!;
  const expected = disassembled(file);
  expect(patchesOf(contents).instructions.map((offset) => elf.addressOf(offset))).toEqual(expected);

  // Generated code has no table of its functions. An instruction may then be missed, but nothing else may be changed.
  const guessed = elf.sections
    .filter(({ flags }) => (flags & SHF_EXECINSTR) !== 0)
    .flatMap(({ offset, size, address }) => findPatches(contents.readAt(offset, size)).map((at) => address + at));
  expect(guessed.filter((address) => !expected.includes(address))).toEqual([]);
  expect(guessed.length).toBeGreaterThan(expected.length / 2);
});
