/** The code blocks of the manual's pages, and the command output that tests generate for them. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";

const root = join(import.meta.dirname, "../../..");

/** `page` is relative to the repository. */
export const readPage = (page: string): string => readFileSync(join(root, page), "utf8");

export interface Block {
  readonly language: string;
  readonly code: string;
}

export const blocksOf = (page: string): readonly Block[] =>
  [...readPage(page).matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)].map(([, language, code]) => ({ language: language!, code: code! }));

const withoutTiming = (text: string): string => text.replace(/^([✓✗].*?) +\d+(?:\.\d)? m?s$/gm, "$1");

/** The page must have `text` between the markers of this name. With SEEDQUAKE_UPDATE it is written there. */
export function expectGenerated(page: string, name: string, text: string): void {
  const markers = new RegExp(`(?<=<!-- ${name}: begin -->\\n)[^]*?(?=<!-- ${name}: end -->)`);
  if (process.env["SEEDQUAKE_UPDATE"] !== undefined)
    writeFileSync(
      join(root, page),
      readPage(page).replace(markers, () => text),
    );
  expect(withoutTiming(markers.exec(readPage(page))![0])).toBe(withoutTiming(text));
}

/** The same for the output of a command, which the page shows in a code block. */
export function expectShown(page: string, name: string, output: string): void {
  expectGenerated(page, name, `\`\`\`console\n${output}\n\`\`\`\n`);
}

/** The index in a console's output at which the last story of this check begins, with its headline. */
export function startOfStory(output: string, check: string): number {
  return output.lastIndexOf("\n\n", output.lastIndexOf(`    ${check} is violated (seed`)) + 2;
}
