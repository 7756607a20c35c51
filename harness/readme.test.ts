/** The README is short and agrees with the manual, and the pages with figures state the present. readme.slow.test.ts runs its commands. */

import { expect, it } from "vitest";
import { readPage } from "./dev/testing/transcripts.ts";

const readme = readPage("README.md");
const section = (title: string): string => readme.split(/^## /m).find((text) => text.startsWith(title))!;

it("has at most 1,300 words", () => {
  expect(readme.trim().split(/\s+/).length).toBeLessThanOrEqual(1_300);
});

it("gives only bugs and current figures that the manual has", () => {
  const software = section("Bugs found").match(/(?<=^\| \[)[^\]]+/gm)!;
  expect(software.filter((name) => !readPage("docs/bugs-found.md").includes(name))).toEqual([]);
  const figures = section("How well it works").match(/\b\d+ of \d+\b/g)!;
  const measured = ["measurements", "measurements-web", "corpus"].map((name) => readPage(`docs/internals/${name}.md`)).join("");
  const current = measured.replace(/^.*†.*$/gm, "");
  expect(figures.filter((figure) => !current.includes(`**${figure}**`))).toEqual([]);
});

it.each([
  "README.md",
  "docs/internals/measurements.md",
  "docs/internals/measurements-web.md",
  "docs/internals/corpus.md",
])("%s names no release of seedquake outside its method", (page) => {
  const releases = readPage("CHANGELOG.md").match(/(?<=^## )\d+\.\d+\.\d+$/gm)!;
  const text = readPage(page).replace(/^## Method\n.*?(?=^## )/ms, "");
  const versions: readonly string[] = text.match(/\d+(?:\.\d+){2,}/g) ?? [];
  expect(releases.filter((release) => versions.includes(release))).toEqual([]);
});
