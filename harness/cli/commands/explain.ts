/** seedquake explain: what a message of seedquake means, its usual causes, and what to do; or what a check or a key means. */

import { readFileSync } from "node:fs";
import { type ObservationCode, observationCodes, observationRows } from "../../observations/codes/index.ts";
import { preventsPass, results } from "../../observations/results.ts";
import { catalogueFrom } from "../../project/load.ts";
import { type Explanation, type ExplanationGroup, parseExplanations } from "../../report/explain/explanations.ts";
import { explanationsOf } from "../../report/explain/pasted.ts";
import { wrapped } from "../../report/words/wrap.ts";
import { closest } from "../../text/suggest.ts";
import { type Add, registry } from "../command.ts";
import { packageFolder } from "../package.ts";
import { exit, out, paint } from "../terminal.ts";
import { UsageError } from "../usage.ts";
import { type Meaning, meaningsByName } from "./meanings.ts";

const width = 96;

export const add: Add = (cli, end) => {
  cli
    .command("explain")
    .description("explain a message, a check or a key of scenarios")
    .argument("[codes or sentence...]", "codes, the name of a check or a key, or a pasted message (default: list all codes)")
    .addHelpText(
      "after",
      `
Examples:
  seedquake explain                         every code, with one line each
  seedquake explain no-effect
  seedquake explain not-answered no-effect
  seedquake explain settle
  seedquake explain "the fault cut was never planned: the campaign shows nothing about it"`,
    )
    .action(async (words: readonly string[]) => end(await explain(words)));
};

async function explain(words: readonly string[]): Promise<number> {
  const groups = parseExplanations(readFileSync(new URL("docs/reference/errors.md", packageFolder), "utf8"));
  const explanations = groups.flatMap((group) => group.explanations);
  if (words.length === 0) {
    for (const line of listCodes(groups)) out(line);
    return exit.asExpected;
  }
  const ofCodes = words.map((word) => explainCode(word.toLowerCase(), explanations));
  const name = words.join(" ");
  // No check or key has a space in its name, and building the list takes longer than the rest of the command.
  const allMeanings = /\s/.test(name) ? new Map<string, Meaning[]>() : meaningsByName(await catalogueFrom(registry));
  const meanings = (allMeanings.get(name) ?? []).map((meaning) => formatMeaning(name, meaning));
  const texts = ofCodes.includes(undefined)
    ? [...meanings, ...findExplanations(name, explanations, meanings.length > 0)]
    : [...ofCodes, ...meanings];
  if (texts.length === 0) throw unknownName(name, [...explanations.map(({ code }) => code), ...allMeanings.keys()]);
  out(texts.join("\n\n"));
  return exit.asExpected;
}

function explainCode(word: string, explanations: readonly Explanation[]): string | undefined {
  const observed = observationCodes.find((code) => code === word);
  if (observed !== undefined) return formatObservation(observed);
  const explanation = explanations.find(({ code }) => code === word);
  return explanation && formatExplanation(explanation);
}

/** The explanations that match a pasted message, or else those that mention a name. `isName`: the text is known not to be a message. */
function findExplanations(text: string, explanations: readonly Explanation[], isName: boolean): string[] {
  const matching = isName ? [] : explanationsOf(text, explanations);
  if (matching.length > 0) return matching.map(formatExplanation);
  const mentioning = explanations.filter((one) => mentions(one, text)).map(formatExplanation);
  return mentioning.length === 0 ? [] : [`The explanations of these codes mention "${text}".`, ...mentioning];
}

function unknownName(text: string, names: readonly string[]): UsageError {
  const meant = /\s/.test(text) ? undefined : closest(text, names);
  const advice =
    meant === undefined
      ? 'a message\'s code follows it after "what this means", and `seedquake explain` lists the codes'
      : `did you mean "${meant}"?`;
  return new UsageError(`expected a code, a check, a key or a message of seedquake, found "${text}"; ${advice}`, "unknown-name");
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

function formatMeaning(name: string, { kind, places, text }: Meaning): string {
  const shown = places.length > 6 ? [...places.slice(0, 5), `${places.length - 5} more`] : places;
  const heading = `${paint("bold", name)}: ${kind}${shown.length === 0 ? "" : ` of ${shown.join(", ")}`}`;
  return [heading, ...wrapped(text, "  ", "  ", width)].join("\n");
}
