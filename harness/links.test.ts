/** Every relative link in the Markdown files leads to a file and a heading that exist, and so does every page that the program names. */

import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";

const root = join(import.meta.dirname, "..");
const find = (...patterns: string[]): string[] => globSync(patterns, { cwd: root, ignore: ["**/node_modules/**"] }).sort();
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const pages = find("*.md", "{docs,protocols,scenarios}/**/*.md", "reports/README.md");

const withoutCodeBlocks = (markdown: string): string => markdown.replace(/^ *```[\s\S]*?^ *```/gm, "");

/** The anchors that GitHub gives the headings of a page. A repeated heading gets -1, -2 and so on. */
function anchorsOf(markdown: string): readonly string[] {
  const counts = new Map<string, number>();
  return [...withoutCodeBlocks(markdown).matchAll(/^#+ (.+)$/gm)].map(([, heading]) => {
    const text = heading!.trim().replace(/\]\([^)]*\)/g, "");
    const anchor = text
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, "")
      .replaceAll(" ", "-");
    const count = counts.get(anchor) ?? 0;
    counts.set(anchor, count + 1);
    return count === 0 ? anchor : `${anchor}-${count}`;
  });
}

/** The targets of a page's links and pictures, except for URLs. */
function linksOf(markdown: string): readonly string[] {
  const prose = withoutCodeBlocks(markdown).replace(/`[^`\n]*`/g, "");
  return [...prose.matchAll(/\]\(([^)\s]+)/g)].map(([, target]) => target!).filter((target) => !/^[a-z]+:/.test(target));
}

/** Whether the file and the heading of `target` exist. `from` is the page with the link, relative to the repository. */
function resolves(from: string, target: string): boolean {
  const [path, anchor] = target.split("#");
  const file = path === "" ? from : posix.join(posix.dirname(from), path!);
  if (file.startsWith("../") || !existsSync(join(root, file))) return false;
  return anchor === undefined || (file.endsWith(".md") && anchorsOf(read(file)).includes(anchor));
}

describe("the link check", () => {
  it("derives anchors as GitHub does", () => {
    const page = "# A `check`, [again](x.md)\n```sh\n# a comment\n```\n## Limits\n## Limits";
    expect(anchorsOf(page)).toEqual(["a-check-again", "limits", "limits-1"]);
  });

  it("reads links and pictures, but not code or URLs", () => {
    expect(linksOf("[`a`](a.md#b) ![](c.png) `f[0](x)` [d](https://example.com)")).toEqual(["a.md#b", "c.png"]);
  });

  it("rejects a missing file and a missing heading", () => {
    const targets = ["../README.md#limits", "../README.md#no-such-heading", "CHANGELOG.md", "#no-such-heading"];
    expect(targets.map((target) => resolves("docs/web-race-tutorial.md", target))).toEqual([true, false, false, false]);
  });
});

describe("the documentation", () => {
  it("has no broken link or anchor", () => {
    expect(pages).toEqual(expect.arrayContaining(["README.md", "CHANGELOG.md", "docs/reference/errors.md"]));
    const broken = pages.flatMap((page) =>
      linksOf(read(page))
        .filter((target) => !resolves(page, target))
        .map((target) => `${page}: ${target}`),
    );
    expect(broken).toEqual([]);
  });

  it("has every page that a message, a comment or a scenario names", () => {
    const sources = find("{harness,protocols,scenarios}/**/*.{ts,tsx,js,yaml,yml}", "harness/cli/init/template/*.md");
    const broken = [...sources.filter((file) => !file.includes("/released/")), ...pages].flatMap((file) =>
      [...read(file).matchAll(/(?<=[\s("'`]|seedquake\/)docs\/[\w/-]+\.md(?:#[\w-]+)?/g)]
        .filter(([target]) => !resolves("README.md", target))
        .map(([target]) => `${file}: ${target}`),
    );
    expect(broken).toEqual([]);
  });

  it("lists every page in an index", () => {
    const indexes = ["docs/README.md", "docs/reference/README.md", "docs/web-back-ends.md"];
    const listed = indexes.flatMap((index) => linksOf(read(index)).map((target) => posix.join(posix.dirname(index), target)));
    expect(find("docs/**/*.md").filter((page) => !listed.includes(page))).toEqual([]);
  });

  it("does not refer to the folder of shared files, which users lack", () => {
    expect(pages.filter((page) => read(page).includes("../shared"))).toEqual([]);
  });
});
