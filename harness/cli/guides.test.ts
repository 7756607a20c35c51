/** The guides use only commands and options that exist, and the history that one of them shows gives the output that it shows. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { type } from "../dev/testing/command.ts";

const guides = join(import.meta.dirname, "..", "..", "docs", "guides");
const guide = (name: string): string => readFileSync(join(guides, name), "utf8");

it.each(readdirSync(guides).filter((name) => name.endsWith(".md")))("%s uses commands and options that exist", async (name) => {
  const uses = [...guide(name).matchAll(/(?:npx |`)seedquake ([a-z]+)([^\n`#]*)/g)];
  expect(uses).not.toEqual([]);
  for (const [line, command, rest] of uses) {
    const { out } = await type(guides, command!, "--help");
    expect(out, line).toContain(`seedquake ${command}`);
    const known = [...out.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, option]) => option);
    const used = rest!.replace(/"[^"]*"| -- .*/g, "").match(/(?<= )--[\w-]+/g) ?? [];
    expect(known, line).toEqual(expect.arrayContaining(used));
  }
});

it("prints what histories.md shows for its history", async () => {
  const [history, command, shown] = [...guide("histories.md").matchAll(/^```\w*\n([\s\S]*?)^```/gm)].map(([, code]) => code!);
  const folder = mkdtempSync(join(tmpdir(), "seedquake-guide-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "history.jsonl"), history!);

  const { status, out } = await type(folder, ...command!.trim().split(" ").slice(2));

  const withoutTime = (text: string): string => text.replace(/[\d.]+ m?s \(/, "(").replace(/\s+/g, " ");
  expect(status).toBe(1);
  expect(withoutTime(out)).toContain(withoutTime(shown!).trim());
});
