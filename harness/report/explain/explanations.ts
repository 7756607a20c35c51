/** Reads the explanations of codes from the text of docs/reference/errors.md, so that the page and `seedquake explain` cannot differ. */

import { type Code, codes } from "../../codes.ts";

/** What `seedquake explain <code>` prints. */
export interface Explanation {
  readonly code: Code;
  /** One line, for the list. */
  readonly title: string;
  /** A message with this code, as a user meets it. */
  readonly example: string;
  /** What it means, and why it is reported. */
  readonly means: string;
  readonly causes: readonly string[];
  /** What to do: sentences, with commands in backquotes. */
  readonly todo: readonly string[];
}

export interface ExplanationGroup {
  readonly title: string;
  readonly explanations: readonly Explanation[];
}

/** The groups of the page, in its order. Throws if a section does not have the form that the page's opening comment describes. */
export function parseExplanations(page: string): readonly ExplanationGroup[] {
  const [, ...groups] = page.replaceAll("\r\n", "\n").split(/^## /m);
  return groups.map((group) => {
    const [head, ...sections] = group.split(/^### /m);
    return { title: head!.split("\n")[0]!, explanations: sections.map(parseSection) };
  });
}

function parseSection(section: string): Explanation {
  const [heading = "", ...blocks] = section.trim().split(/\n{2,}/);
  const fail = (expected: string): never => {
    throw new Error(`docs/reference/errors.md, section ${heading}: expected ${expected}`);
  };
  /** Removes the next block if it has this form, and returns the form's group. */
  const take = (form: RegExp): string | undefined => {
    const found = form.exec(blocks[0] ?? "")?.[1];
    if (found !== undefined) blocks.shift();
    return found;
  };
  const list = (): string[] => (take(/^- (.+)$/s) ?? fail("a list")).split("\n- ").map(plainText);

  const code = codes.find((one) => heading === `\`${one}\``) ?? fail("a code of harness/codes.ts, in backquotes");
  const title = plainText(take(/^\*\*(.+)\.\*\*$/) ?? fail("a title in bold that ends with a full stop"));
  const example = take(/^```text\n(.+)\n```$/s) ?? fail("an example in a ```text block after the title");
  const means = plainText(take(/^(.+)$/s) ?? fail("a paragraph after the example"));
  const causes = take(/^(Usual causes):$/) === undefined ? [] : list();
  const todo = take(/^(What to do):$/) === undefined ? fail('"What to do:" after one paragraph and its causes') : list();
  if (blocks.length > 0) fail('nothing after the list under "What to do:"');
  // In the terminal a title follows its code and a colon.
  const lowered = title.replace(/^[A-Z](?![A-Z])/, (letter) => letter.toLowerCase());
  return { code, title: lowered, example: example.replace(/\s+/g, " "), means, causes, todo };
}

/** One line without Markdown's escapes. Backquotes stay, because they mark commands in the terminal too. A link becomes a path in the package. */
function plainText(markdown: string): string {
  const pathOf = (link: string): string => new URL(link, "file:///docs/reference/errors.md").href.slice("file:///".length);
  return markdown
    .replace(/\s+/g, " ")
    .replace(/\[([^\]]+)\]\(([^):]+)\)/g, (_, text: string, link: string) => `${text} (${pathOf(link)})`)
    .replace(/`[^`]*`|\\(.)/g, (whole, escaped?: string) => escaped ?? whole);
}
