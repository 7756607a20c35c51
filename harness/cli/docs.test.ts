/** docs/reference/command-line.md and docs/guides/ci.md name only commands and options that exist, and every command. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { type } from "../dev/testing/command.ts";

const root = join(import.meta.dirname, "..", "..");
const page = (name: string): string => readFileSync(join(root, "docs", name), "utf8");

/** The options of each command, as its help lists them. */
async function optionsOf(command: string): Promise<ReadonlySet<string>> {
  const { out } = await type(root, command, "--help");
  return new Set([...out.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, option]) => option!));
}

it("documents every command, with options that exist", async () => {
  const help = (await type(root, "--help")).out;
  const shown = [...help.matchAll(/^ {2}([a-z]+) .*/gm)].map(([, name]) => name!);
  const commands = [...shown, .../^Further commands: (.*)\.$/m.exec(help)![1]!.split(", ")];
  const text = page("reference/command-line.md");
  expect([...text.matchAll(/^### `(\w+)`/gm)].map(([, name]) => name!).sort()).toEqual(commands.sort());

  const wrong: string[] = [];
  for (const [line, command, rest] of [...text, "\n", ...page("guides/ci.md")]
    .join("")
    .matchAll(/npx seedquake (\w+)([^\n`]*)/g)) {
    const known = await optionsOf(command!);
    for (const [option] of rest!.replace(/"[^"]*"| #.*| -- .*/g, "").matchAll(/(?<= )--[\w-]+/g))
      if (!known.has(option)) wrong.push(line);
  }
  for (const section of text.split(/^### /m).slice(1)) {
    const known = await optionsOf(/^`(\w+)`/.exec(section)![1]!);
    const inTables = section.split("\n").filter((line) => line.startsWith("| `--"));
    for (const [option] of inTables.join("\n").matchAll(/(?<=`)--[\w-]+/g)) if (!known.has(option)) wrong.push(option);
  }
  expect(wrong).toEqual([]);
});
