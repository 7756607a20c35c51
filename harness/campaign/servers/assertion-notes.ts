/** Says which of a project's own assertions and test commands a pass has exercised. */

import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";

const maxListed = 20;

function listOf(names: readonly string[]): string {
  const more = names.length > maxListed ? `, and ${names.length - maxListed} more under \`metrics\` in summary.json` : "";
  return names.slice(0, maxListed).join(", ") + more;
}

const withZero = (counts: Readonly<Record<string, number>>): string[] => Object.keys(counts).filter((name) => counts[name] === 0);

export function assertionNotes({ outOfReach = {} }: Scenario, metrics: Campaign["metrics"]): string[] {
  const { assertions = {}, commands = {}, lacksCatalog } = metrics;
  const notes: string[] = [];
  const all = Object.keys(assertions);
  const missed = withZero(assertions);
  const caveat = lacksCatalog === true ? "; no catalog declares them, so any that never ran are unknown" : "";
  if (all.length > 0) notes.push(`${all.length - missed.length} of ${countOf(all.length, "assertion")} ran and held${caveat}`);
  const wanted = missed.filter((message) => !Object.hasOwn(outOfReach, message)).map((message) => `"${message}"`);
  if (wanted.length > 0) notes.push(notTested(`assertions that were never reached, or never true: ${listOf(wanted)}`));
  const incomplete = withZero(commands);
  if (incomplete.length > 0)
    notes.push(
      notTested(`commands that never ran to their end: ${listOf(incomplete)}; they may need more runs, or a longer \`within\``),
    );
  return notes;
}
