/** seedquake explain: what a message of seedquake means, its usual causes, and what to do. */

import { readFileSync } from "node:fs";
import { type ObservationCode, observationCodes, observationRows } from "../../observations/codes/index.ts";
import { preventsPass, results } from "../../observations/results.ts";
import { type Explanation, type ExplanationGroup, parseExplanations } from "../../report/explain/explanations.ts";
import { explanationsOf } from "../../report/explain/pasted.ts";
import { wrapped } from "../../report/words/wrap.ts";
import { closest } from "../../text/suggest.ts";
import type { Add } from "../command.ts";
import { packageFolder } from "../package.ts";
import { exit, out, paint } from "../terminal.ts";
import { UsageError } from "../usage.ts";

const width = 96;

export const add: Add = (cli, end) => {
  cli
    .command("explain")
    .description("explain a message: its meaning, its usual causes, and what to do")
    .argument("[codes or sentence...]", "codes, or a pasted message (default: list all codes)")
    .addHelpText(
      "after",
      `
Examples:
  seedquake explain                         every code, with one line each
  seedquake explain no-effect
  seedquake explain not-answered no-effect
  seedquake explain "the fault cut was never planned: the campaign shows nothing about it"`,
    )
    .action((words: readonly string[]) => end(explain(words)));
};

function explain(words: readonly string[]): number {
  const groups = parseExplanations(readFileSync(new URL("docs/reference/errors.md", packageFolder), "utf8"));
  const explanations = groups.flatMap((group) => group.explanations);
  if (words.length === 0) {
    for (const line of listCodes(groups)) out(line);
    return exit.asExpected;
  }
  const observed = words.flatMap((word) => observationCodes.find((code) => code === word.toLowerCase()) ?? []);
  if (observed.length === words.length) {
    out(observed.map(formatObservation).join("\n\n"));
    return exit.asExpected;
  }
  out(findExplanations(words, explanations).map(formatExplanation).join("\n\n"));
  return exit.asExpected;
}

/** The codes that were named, those that match a pasted message, or those that mention a name, such as that of a check or a key. */
function findExplanations(words: readonly string[], explanations: readonly Explanation[]): readonly Explanation[] {
  const known = words.map((word) => explanations.find(({ code }) => code === word.toLowerCase()));
  const named = known.filter((one) => one !== undefined);
  if (named.length === words.length) return named;
  const sentence = words.join(" ");
  const found = explanationsOf(sentence, explanations);
  if (found.length > 0) return found;
  const mentioning = explanations.filter((one) => mentions(one, sentence));
  if (mentioning.length > 0) {
    out(`"${sentence}" is not a code. The explanations of these codes mention it.\n`);
    return mentioning;
  }
  const names = explanations.map(({ code }) => code);
  const meant = words.length > 1 || /\s/.test(sentence) ? undefined : closest(sentence, names);
  throw new UsageError(
    meant === undefined
      ? `expected a code or a message of seedquake, found "${sentence}"; a message's code follows it after "what this means", and \`seedquake explain\` lists the codes`
      : `expected a code or a message of seedquake, found "${sentence}"; did you mean "${meant}"?`,
    "unknown-name",
  );
}

const mentions = ({ example, means, causes }: Explanation, name: string): boolean =>
  example.includes(` violates ${name}:`) || [means, ...causes].some((text) => text.includes(`\`${name}\``));

function listCodes(groups: readonly ExplanationGroup[]): string[] {
  const longest = Math.max(...groups.flatMap(({ explanations }) => explanations.map(({ code }) => code.length)));
  return groups.flatMap((group, i) => [
    ...(i === 0 ? [] : [""]),
    paint("bold", group.title),
    ...group.explanations.map(({ code, title }) => `  ${code.padEnd(longest)}  ${title}`),
  ]);
}

function formatExplanation({ code, title, means, causes, todo, example }: Explanation): string {
  const items = (head: string, all: readonly string[]): string[] =>
    all.length === 0 ? [] : ["", head, ...all.flatMap((one) => wrapped(one, "  - ", "    ", width))];
  return [
    `${paint("bold", code)}: ${title}`,
    "",
    ...wrapped(means, "", "", width),
    ...items("Usual causes", causes),
    ...items("What to do", todo),
    "",
    "For example",
    ...wrapped(example, "  ", "  ", width).map((line) => paint("dim", line)),
  ].join("\n");
}

function formatObservation(code: ObservationCode): string {
  const { class: observed, means, place } = observationRows[code];
  const where = place === undefined ? "" : ` To accept it at one place only, write { code: ${code}, at: ... } with ${place}.`;
  const accept = preventsPass(observed) ? ` To accept it, add \`allow: [${code}]\` to the scenario.${where}` : "";
  const result = `The result is ${results[observed].result}.${accept}`;
  return [
    `${paint("bold", code)}: an observation`,
    "",
    ...wrapped(means, "", "", width),
    "",
    ...wrapped(result, "", "", width),
  ].join("\n");
}
