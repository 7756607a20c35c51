/** Each page of the manual stays short enough to be read at once. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";

const docs = join(import.meta.dirname, "..", "docs");
const maxWords = 2_500;

/** Lists for look-up, which grow with the product. */
const exempt = ["reference/scenarios.md", "reference/errors.md", "reference/system-calls.md"];

/** Pages that are too long already. They should be split, and may not grow past these lengths. */
const longPages = {
  "reference/machine.md": 2_800,
  "reference/app-file.md": 2_950,
  "reference/report-files.md": 2_950,
};

/** Counts as `wc -w` does. */
const countWords = (text: string): number => text.match(/\S+/g)?.length ?? 0;

it("each page of the manual has at most 2,500 words", () => {
  const pages = globSync("**/*.md", { cwd: docs, ignore: exempt });
  expect(pages).toEqual(expect.arrayContaining(["tutorial.md", "guides/ci.md", "reference/api.md", "internals/architecture.md"]));

  const limits = new Map(Object.entries(longPages));
  const tooLong = pages.flatMap((page) => {
    const words = countWords(readFileSync(join(docs, page), "utf8"));
    return words > (limits.get(page) ?? maxWords) ? `${page} has ${words} words` : [];
  });
  expect(tooLong, "cut what is repeated, or split the page by topic").toEqual([]);
});
