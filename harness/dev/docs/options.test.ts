import { expect, it } from "vitest";
import { type } from "../testing/command.ts";
import { expectGenerated } from "../testing/transcripts.ts";
import { optionsTables, sectionOf } from "./options.ts";

it("docs/reference/options.md is current (SEEDQUAKE_UPDATE=1 rewrites it)", async () => {
  const help = async (...words: string[]) => (await type(import.meta.dirname, ...words, "--help")).out;
  expectGenerated("docs/reference/options.md", "options", await optionsTables(help));
});

it("joins the lines of an option, and keeps its text literal", () => {
  const help = `Usage: seedquake go [options]

Options:
  --to <a|b>  where <name> goes; * or \`<all>\`
              stands for any
  -h, --help  display help for command

Examples:
  seedquake go --to a
`;
  expect(sectionOf("go", help).trim().split("\n").slice(6)).toEqual([
    "| `--to <a\\|b>` | where \\<name> goes; \\* or `<all>` stands for any |",
  ]);
});
