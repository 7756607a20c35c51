/** Generates the manual's list of all arguments and options from the help that the commands print. */

/** Returns what `seedquake ...words --help` prints. */
export type Help = (...words: string[]) => Promise<string>;

/** Keeps a text literal in a cell of a Markdown table. Code spans need only the bar escaped. */
function escapeCell(text: string): string {
  return text.replace(/`[^`]*`|[<*\\]/g, (match) => (match.length > 1 ? match : `\\${match}`)).replaceAll("|", "\\|");
}

/** The rows under "Arguments:" and "Options:". A row begins at the third column, and its further lines are indented more. */
function rowsOf(help: string): string[] {
  const blocks = help.match(/(?<=^(?:Arguments|Options):\n)(?: .*\n)+/gm) ?? [];
  const lines = blocks.flatMap((block) =>
    block
      .replace(/\n {3,}/g, " ")
      .trimEnd()
      .split("\n"),
  );
  return lines.flatMap((line) => {
    const [term, ...meaning] = line.trim().split(/ {2,}/);
    return term === "-h, --help" ? [] : `| ${escapeCell(`\`${term}\``)} | ${escapeCell(meaning.join(" "))} |\n`;
  });
}

/** The section of one command. */
export function sectionOf(command: string, help: string): string {
  const usage = /^Usage: (.*)/.exec(help)![1]!;
  const rows = rowsOf(help);
  const table = rows.length === 0 ? "" : `\n| argument or option | meaning |\n|---|---|\n${rows.join("")}`;
  return `## \`${command}\`\n\n    ${usage}\n${table}`;
}

/** A section for each command, in the order of the help. */
export async function optionsTables(help: Help): Promise<string> {
  const overview = await help();
  const listed = overview.match(/(?<=^ {2})[a-z]+(?= )/gm)!;
  const further = /(?<=^Further commands: )[^.]*/m.exec(overview)![0].split(/,\s+/);
  const sections: string[] = [];
  for (const command of [...listed, ...further]) sections.push(sectionOf(command, await help(command)));
  return sections.join("\n");
}
