/** Runs the example of docs/guides/web-apps.md. `npm run docs` rewrites the story that it shows. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { processOf } from "./dev/testing/command.ts";
import { blocksOf, expectShown, readPage, startOfStory } from "./dev/testing/transcripts.ts";
import { writeFiles } from "./hosts/nodejs/testing/project.ts";

const guide = "docs/guides/web-apps.md";
const root = join(import.meta.dirname, "..");
const project = mkdtempSync(join(tmpdir(), "seedquake-web-"));
afterAll(() => rmSync(project, { recursive: true }));

const oneLine = (text: string): string => text.replace(/\s+/g, " ").trim();

it("quotes the service worker of the example", () => {
  const quoted = blocksOf(guide).filter(({ code }) => code.includes("outbox.delete"));
  expect(quoted).toHaveLength(2);
  for (const { code } of quoted) expect(oneLine(readPage("scenarios/apps/react/sw.js"))).toContain(oneLine(code));
});

it("shows the story of its planted bug", () => {
  cpSync(join(root, "scenarios/apps/react"), join(project, "react"), { recursive: true });
  writeFiles(project, { "package.json": '{ "type": "module" }' });
  mkdirSync(join(project, "node_modules"));
  for (const name of ["react", "react-dom"])
    symlinkSync(join(root, "node_modules", name), join(project, "node_modules", name), "junction");
  symlinkSync(root, join(project, "node_modules/seedquake"), "junction");
  const [, command] = /^npx seedquake (run react.*)/m.exec(readPage(guide))!;
  const { status, out, err } = processOf(project, [...command!.split(" "), "--workers", "1"]);
  expect(status, out + err).toBe(0);

  const story = /^[\s\S]*? ms +keeps-edits is violated\n/m.exec(out.slice(startOfStory(out, "keeps-edits")))![0];
  const [headline, ...steps] = story.replace(/^ {4}/gm, "").split(/^(?= *\d+\.\d{3} ms {2})/m);
  const [, item] = /^lost: tab\d added (\w+)/.exec(headline!)!;
  const deletion = steps.findLastIndex((step) => step.includes(" deletes ") && step.includes(item!));
  const kill = steps.findIndex((step, i) => i > deletion && step.includes("is killed"));
  const isShown = (i: number): boolean => steps[i]!.includes(item!) || i === kill || i >= steps.length - 2;
  const excerpt = steps.map((step, i) => (isShown(i) ? step : i === 0 || isShown(i - 1) ? "...\n" : "")).join("");
  // The guide explains this very story.
  expect(oneLine(excerpt)).toMatch(
    / puts \/outbox.* deletes \/outbox[^.]*\.{3} [^.]*\.js:\d+\) [\d.]+ ms \D*\d\D* is killed .* add \w+ at tab\d -> ok /,
  );
  expectShown(guide, "story", `${headline}${excerpt}`.trimEnd());
}, 600_000);
