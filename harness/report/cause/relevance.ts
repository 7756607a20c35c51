/** Decides which facts of a run a violation is about. The causes of protocols and apps both choose their facts here. */

import type { TracedRun } from "../../run/run.ts";
import type { RecordOf } from "../words/events.ts";
import { formatData, valuesOf } from "../words/text.ts";

/** A statement counts as a fact about the node that sent it. */
export type Fact = RecordOf<"fact" | "statement">;

const maxKeyFacts = 3;

type FailedRun = Pick<TracedRun, "violation" | "trace">;

/** The nodes of the run whose ids are in the violation's message, in the order of that message. */
export function namedNodes({ violation, trace }: FailedRun): string[] {
  const positionOf = (node: string): number =>
    violation!.sentence.search(new RegExp(`(?<![\\w-])${RegExp.escape(node)}(?![\\w-])`));
  const nodes = new Set(trace.filter(({ kind }) => kind === "start").map(({ node }) => node));
  return [...nodes].filter((node) => positionOf(node) >= 0).sort((a, b) => positionOf(a) - positionOf(b));
}

/** The values of the fact at which an invariant has failed. A check at the end of a run has none. */
function triggeringValues({ trace }: FailedRun): unknown[] {
  const own = trace.find((record) => record.kind === "violation");
  if (own === undefined || own.overdue === true) return [];
  const fact = trace[own.cause - 1];
  if (fact?.kind !== "fact" || fact.atUs !== own.atUs) return [];
  return typeof fact.data === "object" ? Object.values(fact.data ?? {}) : [fact.data];
}

/** The names and values in a violation's data. A user's invariant may give no data; then they come from the trace. */
export function mentionedValues(run: FailedRun): ReadonlySet<string> {
  const { violation } = run;
  if (violation?.family === "invariant" && violation.data === undefined)
    return valuesOf([...namedNodes(run), ...triggeringValues(run)]);
  const data = violation?.data ?? {};
  // The rest of a declared invariant's data only locates its facts.
  return valuesOf(data["factAtMs"] === undefined ? Object.values(data) : [data["node"], data["other"]]);
}

const nodeOf = (fact: Fact): string => (fact.kind === "fact" ? fact.node : fact.from);
const nameOf = (fact: Fact): string => (fact.kind === "fact" ? fact.name : fact.text);
const dataOf = (fact: Fact): unknown => (fact.kind === "fact" ? fact.data : fact.text);

/** Equal for the facts of one name at one node. */
export const seriesOf = (fact: Fact): string => `${nodeOf(fact)} ${nameOf(fact)}`;

/** The mentioned values that occur in a fact's node, name or data. */
export function sharedValues(fact: Fact, mentioned: ReadonlySet<string>): string[] {
  return [...valuesOf([nodeOf(fact), nameOf(fact), dataOf(fact)])].filter((value) => mentioned.has(value));
}

/**
 * The facts whose data contains a mentioned value, best match first; ties go to the later fact. A value that n facts contain adds 1/n to
 * the score of each. A repeated fact, as after a restart, counts only at its last occurrence.
 */
function rankFacts(
  facts: readonly Fact[],
  mentioned: ReadonlySet<string>,
): { readonly fact: Fact; readonly matches: number; readonly score: number }[] {
  const shared = facts.map((fact) => ({ fact, values: sharedValues(fact, mentioned) }));
  const uses = new Map<string, number>();
  for (const { values } of shared) for (const value of values) uses.set(value, (uses.get(value) ?? 0) + 1);
  const matching = shared.filter(({ fact, values }) =>
    values.some((value) => value !== nodeOf(fact) && value !== fact.node && value !== nameOf(fact)),
  );
  const latest = new Map(matching.map((one) => [`${seriesOf(one.fact)} ${formatData(dataOf(one.fact))}`, one]));
  return [...latest.values()]
    .map(({ fact, values }) => ({
      fact,
      matches: values.length,
      score: values.reduce((sum, value) => sum + 1 / uses.get(value)!, 0),
    }))
    .sort((a, b) => b.score - a.score || b.fact.n - a.fact.n);
}

/** The few facts that a cause shows: each contains two mentioned values (or the only one), and scores at least half as much as the best. */
export function findKeyFacts(facts: readonly Fact[], mentioned: ReadonlySet<string>): Fact[] {
  const ranked = rankFacts(facts, mentioned).filter(({ matches }) => matches >= Math.min(2, mentioned.size));
  return ranked
    .filter(({ score }) => score * 2 >= ranked[0]!.score)
    .slice(0, maxKeyFacts)
    .map(({ fact }) => fact);
}

/** The last fact of each name at these nodes: the newest of each node, then the second newest of each, and so on. */
export function findLastFacts(facts: readonly Fact[], nodes: readonly string[]): Fact[] {
  const last = [...new Map(facts.map((fact) => [seriesOf(fact), fact])).values()].sort((a, b) => b.n - a.n);
  const byNode = nodes.map((node) => last.filter((fact) => nodeOf(fact) === node));
  const rounds = Math.max(0, ...byNode.map(({ length }) => length));
  return Array.from({ length: rounds }, (_, nth) => byNode.flatMap((own) => own.slice(nth, nth + 1))).flat();
}
