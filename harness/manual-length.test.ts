/** Each reader's path through the manual, and each error code, can be read at once. Generated text does not count. */

import { expect, it } from "vitest";
import { readPage } from "./dev/testing/transcripts.ts";

const maxWords = { path: 6_600, errorCode: 420 };

/** `seedquake explain` prints one of its sections at a time, so each of those has a limit. */
const errorCodes = "docs/reference/errors.md";

/** Counts as `wc -w` does, but without the text that a test writes between two markers. */
function countWords(text: string): number {
  const written = text.replace(/<!-- ([\w-]+): begin -->.*?<!-- \1: end -->/gs, "");
  return written.match(/\S+/g)?.length ?? 0;
}

/** The pages that each row of the README's table of paths links to. */
function readPaths(): { reader: string; pages: string[] }[] {
  const [, rows] = /^\| if you \| read, in this order \|\n.*\n((?:\|.*\n)+)/m.exec(readPage("README.md"))!;
  return rows!
    .trim()
    .split("\n")
    .map((row) => ({ reader: row.split("|")[1]!.trim(), pages: [...new Set(row.match(/(?<=\]\()[^)#]+/g))] }));
}

it("counts only written text", () => {
  expect(countWords("a b\n<!-- x: begin -->\nc\n<!-- x: end -->\nd\n<!-- x: begin -->\ne\n<!-- x: end -->")).toBe(3);
});

it("each error code has at most 420 words", () => {
  const sections = readPage(errorCodes).split(/^(?=##+ )/m);
  expect(sections.filter((text) => countWords(text) > maxWords.errorCode).map((text) => text.split("\n")[0])).toEqual([]);
});

it("the README has five paths, which all say what counts as a failure", () => {
  expect(readPaths().map(({ pages }) => pages.includes("docs/violations.md"))).toEqual([true, true, true, true, true]);
});

it.each(readPaths())("the path of those who $reader has at most 6,600 words", ({ pages }) => {
  const words = pages.reduce((sum, page) => sum + countWords(readPage(page)), 0);
  expect(words, "move details to a page of the reference").toBeLessThanOrEqual(maxWords.path);
});
