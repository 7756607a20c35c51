/** A cause as text: for terminals, story.txt and summaries. */

import type { Paint, Style } from "../reporter.ts";
import { shortSite } from "../words/events.ts";
import { ms } from "../words/text.ts";
import { wrapped } from "../words/wrap.ts";
import type { Cause } from "./cause.ts";
import type { Departure } from "./right-code.ts";
import type { CauseStep } from "./step.ts";

const styles: Partial<Record<CauseStep["weight"], Style>> = { violation: "red", fault: "yellow" };

/** The events that led to the violation, a time and a node each, and what the correct code does differently. */
export function causeLines({ steps, departure }: Cause, width: number, paint: Paint): string[] {
  const timeWidth = Math.max(0, ...steps.map(({ atUs }) => ms(atUs).length));
  const whoWidth = Math.max(0, ...steps.map(({ who }) => who.length));
  const hanging = " ".repeat(timeWidth + 5 + whoWidth + 2);
  const lines = steps.flatMap(({ atUs, who, text, changes, weight }) => {
    const head = `${ms(atUs).padStart(timeWidth)} ms  ${who.padEnd(whoWidth)}  `;
    const all = wrapped(`${text}${changes.length === 0 ? "" : ` [${changes.join("; ")}]`}`, head, hanging, width);
    const style = styles[weight];
    return style === undefined ? all : all.map((line) => paint(style, line));
  });
  return departure === undefined ? lines : [...lines, "", ...wrapped(departureSentence(departure), "", "", width)];
}

/** "The correct code first differs at 192.188 ms, on RequestVote from n1: with it, n2 writes ballot (server.ts:32); here it does not." */
export function departureSentence({ node, atUs, occasion, right, wrong, sites, mends }: Departure): string {
  const who = node === "" ? "the run" : node;
  const when = `at ${ms(atUs)} ms${occasion === "" ? "" : `, ${occasion}`}`;
  const withIt = right.length === 0 ? "does nothing more" : `${joinWithAnd(right)}${formatSite(sites.right)}`;
  const here = wrong.length === 0 ? "does not" : `${joinWithAnd(wrong)}${formatSite(sites.wrong)}`;
  const end = mends ? " With the correct code nothing is violated." : "";
  return `The correct code first differs ${when}: with it, ${who} ${withIt}; here it ${here}.${end}`;
}

function joinWithAnd(effects: readonly string[]): string {
  return effects.length < 2 ? effects.join("") : `${effects.slice(0, -1).join(", ")} and ${effects.at(-1)}`;
}

/** " (server.ts:32)" */
function formatSite(site: string | undefined): string {
  return site === undefined ? "" : ` (${shortSite(site)})`;
}
