/** Reads the arguments or the environment that a program passes to execve. */

import { PAGE_SIZE } from "../../syscalls/abi/files.ts";
import { wordIn } from "../../syscalls/abi/structures.ts";
import { decodeText } from "../../syscalls/abi/text.ts";
import type { AddressSpace } from "./address-space.ts";
import { pageStart } from "./layout.ts";

/**
 * Reads a list of pointers to texts, which ends with a null pointer. That takes one round trip for
 * each page instead of two for each text, and a pod has dozens of variables.
 * @throws Failure EFAULT, or E2BIG if a text has `maxBytes` or more
 */
export function readTextList(memory: AddressSpace, at: number, maxBytes: number): string[] {
  const pages = new Map<number, Buffer>();
  function restOfPage(address: number): Buffer {
    const start = pageStart(address);
    const page = pages.get(start) ?? memory.read(start, PAGE_SIZE);
    pages.set(start, page);
    return page.subarray(address - start);
  }

  const texts: string[] = [];
  for (let next = at; next !== 0; next += 8) {
    const pointers = restOfPage(next);
    const pointer = wordIn(pointers.length < 8 ? memory.read(next, 8) : pointers, 0);
    if (pointer === 0) break;
    const rest = restOfPage(pointer);
    const length = rest.indexOf(0);
    const text = length < 0 ? memory.readText(pointer, maxBytes, "E2BIG") : rest.subarray(0, length);
    texts.push(decodeText(text));
  }
  return texts;
}
