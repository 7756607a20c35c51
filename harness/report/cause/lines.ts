/** Formats the cause of a failure as text, for terminals, story.txt and summaries. */

import { listWords } from "../../text/lists.ts";
import type { Paint, Style } from "../reporter.ts";
import { shortSite } from "../words/events.ts";
import { adviceLines } from "../words/findings.ts";
import { ms } from "../words/text.ts";
import { wrapped } from "../words/wrap.ts";
import type { Cause } from "./model.ts";
import type { Departure } from "./right-code.ts";
import { sectionLines } from "./sections.ts";
import type { CauseStep } from "./step.ts";

const styles: Partial<Record<CauseStep["weight"], Style>> = { violation: "red", fault: "yellow" };
/** Between the two sides of a race. */
const gap = " | ";
const narrowestSide = 20;

/** The events that led to the violation, a time and a node each, and what the correct code does differently. */
export function causeLines(
  { steps, sections = [], departure, race, nearest, ...advice }: Cause,
  width: number,
  paint: Paint,
): string[] {
  const timeOf = ({ time, atUs }: CauseStep): string => time ?? `${ms(atUs)} ms`;
  const timeWidth = Math.max(0, ...steps.map((step) => timeOf(step).length));
  const whoWidth = Math.max(0, ...steps.map(({ who }) => who.length));
  const hanging = " ".repeat(timeWidth + 2 + whoWidth + 2);
  const sideWidth = Math.max(narrowestSide, Math.floor((width - hanging.length - gap.length) / 2));
  const beside = (head: string, texts: readonly string[]): string[] => {
    const [left = [], right = []] = texts.map((text) =>
      wrapped(text, "", "  ", sideWidth).flatMap((line) => pieces(line, sideWidth)),
    );
    return Array.from({ length: Math.max(left.length, right.length) }, (_, i) =>
      `${i === 0 ? head : hanging}${(left[i] ?? "").padEnd(sideWidth)}${gap}${right[i] ?? ""}`.trimEnd(),
    );
  };
  const racing = steps.filter(({ side }) => side !== undefined);
  const lines = steps.flatMap((step) => {
    const { who, text, changes, details = [], weight, side } = step;
    const head = `${timeOf(step).padStart(timeWidth)}  ${who.padEnd(whoWidth)}  `;
    if (side !== undefined && race !== undefined) {
      const rule = `${hanging}${"-".repeat(sideWidth)}-+-${"-".repeat(sideWidth)}`;
      const heading = [...beside(hanging, race).map((line) => paint("bold", line)), rule];
      return [
        ...(step === racing[0] ? [...(step === steps[0] ? [] : [""]), ...heading] : []),
        ...beside(head, side === 0 ? [text, ""] : ["", text]),
        ...(step === racing.at(-1) ? [""] : []),
      ];
    }
    const all = wrapped(`${text}${changes.length === 0 ? "" : ` [${changes.join("; ")}]`}`, head, hanging, width);
    all.push(...details.flatMap((detail) => wrapped(detail, `${hanging}- `, `${hanging}  `, width)));
    const style = styles[weight];
    return style === undefined ? all : all.map((line) => paint(style, line));
  });
  const after = departure === undefined ? nearest : departureSentence(departure);
  return [
    ...lines,
    ...sectionLines(sections, width),
    ...(after === undefined ? [] : ["", ...wrapped(after, "", "", width)]),
    ...adviceLines(advice, width),
  ];
}

/** A word that is longer than its column would push the other column aside. */
function pieces(line: string, width: number): string[] {
  return line.length <= width ? [line] : [line.slice(0, width), ...pieces(`  ${line.slice(width)}`, width)];
}

/** "The correct code first differs at 192.188 ms, on RequestVote from n1: with it, n2 writes ballot (server.ts:32); here it does not." */
export function departureSentence({ node, atUs, occasion, right, wrong, sites, mends }: Departure): string {
  const who = node === "" ? "the run" : node;
  const when = `at ${ms(atUs)} ms${occasion === "" ? "" : `, ${occasion}`}`;
  const withIt = right.length === 0 ? "does nothing more" : `${listWords(right)}${formatSite(sites.right)}`;
  const here = wrong.length === 0 ? "does not" : `${listWords(wrong)}${formatSite(sites.wrong)}`;
  const end = mends ? " With the correct code nothing is violated." : "";
  return `The correct code first differs ${when}: with it, ${who} ${withIt}; here it ${here}.${end}`;
}

/** " (server.ts:32)" */
function formatSite(site: string | undefined): string {
  return site === undefined ? "" : ` (${shortSite(site)})`;
}
