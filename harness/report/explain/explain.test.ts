/** Every code is used and has its section in docs/reference/errors.md; pasted messages are recognised. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { codes } from "../../codes.ts";
import { parseExplanations } from "./explanations.ts";
import { explanationsOf } from "./pasted.ts";

const root = join(import.meta.dirname, "..", "..");
const page = readFileSync(join(root, "..", "docs", "reference/errors.md"), "utf8");
const read = (text: string) => parseExplanations(text).flatMap((group) => group.explanations);
const explanations = read(page);
const codesOf = (pasted: string, all = explanations) => explanationsOf(pasted, all).map(({ code }) => code);

const shipped = readdirSync(root, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && /\.ts$/.test(entry.name))
  .map((entry) => join(entry.parentPath, entry.name))
  .filter((file) => !/\.test\.ts$|\/testing\/|\/report\/explain\/|\/compat\/|\/codes\.ts$/.test(file.replaceAll("\\", "/")));

describe("every code", () => {
  it("has one section in docs/reference/errors.md, in the order of the list", () => {
    expect(explanations.map(({ code }) => code)).toEqual(codes);
  });

  it("is attached to something that the sources report", () => {
    const text = shipped.map((file) => readFileSync(file, "utf8")).join("\n");
    const unused = codes.filter((code) => !text.includes(`"${code}"`));
    expect(unused).toEqual([]);
  });

  it("has no table, which the terminal would show as one line", () => {
    expect(explanations.filter(({ means }) => means.startsWith("|")).map(({ code }) => code)).toEqual([]);
  });

  it("has an example that is recognised when pasted", () => {
    expect(explanations.filter(({ code, example }) => !codesOf(example).includes(code)).map(({ code }) => code)).toEqual([]);
  });
});

const sample = `## Replicas

### \`stale\`

**A replica lags.**

\`\`\`text
db.yaml:4: the replica n2 is 12 entries behind its primary,
and will never catch up; restart it
\`\`\`

It reads \\*.log
and \`a\\b\`.

What to do:

- Restart
  it.
- Wait.
`;

describe("the page", () => {
  it("gives plain text for the terminal", () => {
    expect(read(sample)).toEqual([
      {
        code: "stale",
        title: "a replica lags",
        example: "db.yaml:4: the replica n2 is 12 entries behind its primary, and will never catch up; restart it",
        means: "It reads *.log and `a\\b`.",
        causes: [],
        todo: ["Restart it.", "Wait."],
      },
    ]);
  });

  it("reads the same with the line ends of Windows", () => {
    expect(read(page.replaceAll("\n", "\r\n"))).toEqual(explanations);
  });

  it("is refused where the terminal would lose a part of it", () => {
    expect(() => read(sample.replace("`stale`", "`stail`"))).toThrow("section `stail`: expected a code of harness/codes.ts");
    expect(() => read(sample.replace("What to do:", "More.\n\nWhat to do:"))).toThrow('expected "What to do:" after one');
    expect(() => read(`${sample}\nMore.\n`)).toThrow("expected nothing after the list");
  });

  it("has the sections that docs/guides/troubleshooting.md links to", () => {
    const text = readFileSync(join(root, "..", "docs", "guides", "troubleshooting.md"), "utf8");
    const linked = [...text.matchAll(/errors\.md#([^)]+)\)/g)].map(([, code]) => code);
    expect(linked).toContain("endless");
    expect(codes).toEqual(expect.arrayContaining(linked));
  });

  it("lists its groups at the top", () => {
    const listed = [...page.matchAll(/^- \[(.+)\]\(#/gm)].map(([, title]) => title);
    expect(listed).toEqual(parseExplanations(page).map(({ title }) => title));
  });
});

describe("a pasted message", () => {
  it.each([
    ["linearizable is violated (seed 2, run 2 of 4)", "linearizable"],
    ["keeps-edits is violated (seed 2, run 2 of 3)", "keeps-edits"],
    ["seed 7 violates liveness: n2 is down", "liveness"],
    ["elected by a majority is violated (seed 2, run 2 of 4)", "invariant"],
    ["seed 9 violates one owner: two clients hold the lock", "invariant"],
  ])("is recognised by the check that it names: %s", (message, code) => {
    expect(codesOf(message)).toEqual([code]);
  });

  it("is recognised if it resembles an example", () => {
    const message = "shop/orders.yaml:19: the replica db3 is 7 entries behind its leader, and will never catch up; restart it";
    expect(codesOf(message)).toEqual([]);
    expect(codesOf(message, read(sample))).toEqual(["stale"]);
    expect(codesOf("the replica db3 is full; restart it", read(sample))).toEqual([]);
  });

  it("is recognised if it comes with the line that names its codes", () => {
    expect(codesOf("something new\nwhat this means: seedquake explain stale git\nzones")).toEqual(["stale", "git"]);
  });

  it("is a wrong value if it is any other expectation of a scenario's key", () => {
    expect(codesOf("mine.yaml:1:9: format: expected 1, found the number 2.")).toEqual(["wrong-value"]);
    expect(codesOf("expected rain, found snow")).toEqual([]);
  });
});
