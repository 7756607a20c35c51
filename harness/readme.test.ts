/** The README is short and agrees with the manual, and the pages with figures state the present. readme.slow.test.ts runs its commands. */

import { expect, it } from "vitest";
import { type } from "./dev/testing/command.ts";
import { blocksOf, readPage } from "./dev/testing/transcripts.ts";

const readme = readPage("README.md");
const section = (title: string): string => readme.split(/^## /m).find((text) => text.startsWith(title))!;

it("has at most 1,500 words", () => {
  expect(readme.trim().split(/\s+/).length).toBeLessThanOrEqual(1_500);
});

it("begins with the same account as the package and the help", async () => {
  const account = readme.split("\n\n")[1]!;
  expect(JSON.parse(readPage("package.json")).description).toBe(account);
  const { out } = await type(import.meta.dirname, "--help");
  expect(out.split("\n\n")[1]!.replaceAll("\n", " ").slice(0, account.length)).toBe(account);
});

it("quotes its async protocol from the guide, whose example is run by the tests of the package", () => {
  const { code } = blocksOf("README.md").find((block) => block.code.startsWith("async "))!;
  expect(blocksOf("docs/guides/protocols.md")[0]!.code).toContain(code.replace(/^(?=.)/gm, "  "));
});

const releases: readonly string[] = readPage("CHANGELOG.md").match(/(?<=^## )\d+\.\d+\.\d+$/gm)!;
const releasesIn = (text: string): string[] => (text.match(/\d+(?:\.\d+){2,}/g) ?? []).filter((one) => releases.includes(one));

it("gives only bugs and figures that the manual has, and the version of an old figure", () => {
  const software = section("Bugs found").match(/(?<=^\| \[)[^\]]+/gm)!;
  expect(software.filter((name) => !readPage("docs/bugs-found.md").includes(name))).toEqual([]);
  const claims = section("How well it works");
  const figures = claims.match(/\b\d+ of \d+\b/g)!;
  const measured = ["measurements", "measurements-web", "corpus"].map((name) => readPage(`docs/internals/${name}.md`)).join("");
  const isQuotable = (line: string): boolean => releasesIn(line).every((one) => one === releases[0] || claims.includes(one));
  const quotable = measured.split("\n").filter(isQuotable).join("\n");
  expect(figures.filter((figure) => !quotable.includes(`**${figure}**`))).toEqual([]);
});

it.each(["README.md", "docs/internals/measurements.md", "docs/internals/measurements-web.md", "docs/internals/corpus.md"])(
  "%s names a release of seedquake only as the version of a figure",
  (page) => {
    expect(releasesIn(readPage(page).replace(/\| [\d.]+ \||version [\d.]+/gi, ""))).toEqual([]);
  },
);
