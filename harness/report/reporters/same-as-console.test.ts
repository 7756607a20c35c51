/** Every report has the notes that the console prints, and the skipped scenarios. */

import { describe, expect, it } from "vitest";
import type { Suite } from "../../campaign/campaign.ts";
import { listed, notTested, warning } from "../../text/notes.ts";
import { suitePage } from "../html/suite-page.ts";
import { expected, scenario, setting, valid, violated } from "../testing/sample.ts";
import { parseStrictXml, type XmlNode } from "../testing/well-formed.ts";
import { consoleReporter } from "./console.ts";
import { junit } from "./junit.ts";
import { markdown } from "./markdown.ts";
import { summaryReporter } from "./summary.ts";
import { tap } from "./tap.ts";

const levels = [warning, (text: string) => listed("unplanned exit", text), notTested, (text: string) => text];
const notesOf = (name: string): string[] =>
  levels.flatMap((level, i) => Array.from({ length: 12 }, (_, j) => level(`<b>${name}</b> & *${i}* ${j}.`)));

const suite: Suite = {
  campaigns: Object.entries({ valid, violated, expected }).map(([name, campaign]) => ({ ...campaign, notes: notesOf(name) })),
  baseSeed: 1,
  interrupted: false,
  skipped: [
    { scenario: { ...scenario, file: "db.yaml", name: "optional" }, reason: "install <db>", isError: false },
    { scenario: { ...scenario, file: "db.yaml", name: "unbuilt" }, reason: "build <db>", isError: true },
  ],
};

const textOf = ({ text, attributes, children }: XmlNode): string =>
  [text, attributes["message"], ...children.map(textOf)].join("\n");

describe.each<[string, () => string]>([
  ["junit.xml", () => textOf(parseStrictXml(junit(suite, setting)))],
  ["summary.json", () => summaryReporter.render(suite, setting)],
  ["summary.md", () => markdown(suite, setting).replaceAll("\\*", "*").replaceAll("&lt;", "<").replaceAll("&amp;", "&")],
  ["the page", () => JSON.stringify(suitePage(suite, setting))],
  ["TAP", () => tap(suite, setting)],
])("%s", (_name, render) => {
  it("has every note of the console", () => {
    const lines = consoleReporter.render(suite, { ...setting, verbose: true }).split("\n");
    const printed = lines.filter((line) => line.includes("<b>")).map((line) => line.replace(/^ +(?:note: )?/, ""));
    expect(printed).toHaveLength(3 * levels.length * 12);
    const report = render();
    expect(printed.filter((note) => !report.includes(note))).toEqual([]);
  });

  it("has the reason of each skipped scenario", () => {
    for (const { reason } of suite.skipped!) expect(render()).toContain(reason);
  });
});

it("JUnit counts a scenario that had to run as an error", () => {
  const { attributes, children } = parseStrictXml(junit(suite, setting)).children.at(-1)!;
  expect(attributes).toMatchObject({ tests: "2", errors: "1", skipped: "1" });
  expect(children.flatMap((testcase) => testcase.children.map(({ name }) => name))).toEqual(["skipped", "error"]);
});
