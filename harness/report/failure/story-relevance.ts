/** Finds the lines of a story that the violation speaks of. They are kept if there are too many. */

import type { TracedRun } from "../../run/run.ts";
import { headline } from "../cause/headline.ts";
import type { Words } from "../reporter.ts";
import { valuesOf, wordsOf } from "../words/text.ts";
import { rank, type StoryLine } from "./story-lines.ts";

/** What a violation is about. */
export interface Accusation {
  /** The names and values that it mentions. */
  readonly mentioned: ReadonlySet<string>;
  /** The ids of its operations. */
  readonly operations: ReadonlySet<string>;
  /** All nodes and clients of the run. */
  readonly names: ReadonlySet<string>;
}

/** Undefined when nothing was violated. An invariant that gives no data has only its sentence to name values. */
export function accusationOf(run: TracedRun, words: Words): Accusation | undefined {
  const { violation, trace } = run;
  if (violation === undefined) return undefined;
  const named = headline(run, words)?.operations ?? [];
  const last = trace.flatMap((record) => (record.kind === "return" && record.atUs === violation.atUs ? [record.op] : []));
  // The numbers in operations would match terms and indexes by chance.
  const texts = named.flatMap(({ input: { f: _name, ...input }, output }) =>
    [...Object.values(input), output].filter((value) => typeof value === "string"),
  );
  const isBare = violation.family === "invariant" && violation.data === undefined;
  return {
    mentioned: isBare ? wordsOf(violation.sentence) : valuesOf([...Object.values(violation.data ?? {}), ...texts]),
    operations: new Set([...named.map(({ id }) => id), ...last]),
    names: new Set(trace.map(({ node }) => node).filter((node) => node !== "")),
  };
}

export interface RelevantLines {
  /** The violation, the facts and operations that it speaks of, and the last facts of the nodes concerned. */
  readonly kept: ReadonlySet<StoryLine>;
  /**
   * The faults and operations relevant to the nodes concerned: those that name them, faults that name no node or lost
   * data, and unanswered operations.
   */
  readonly concerned: ReadonlySet<StoryLine>;
}

const isFact = ({ parts }: StoryLine): boolean => parts !== undefined;
const factText = ({ who, parts }: StoryLine): string => `${who} ${parts?.what}`;

/** The facts that share words with the violation, most relevant first. Rarer words weigh more. */
function findMentionedFacts(facts: readonly StoryLine[], mentioned: ReadonlySet<string>): StoryLine[] {
  const inCommon = facts.map((fact) => [...wordsOf(factText(fact))].filter((word) => mentioned.has(word)));
  const uses = new Map<string, number>();
  for (const word of inCommon.flat()) uses.set(word, (uses.get(word) ?? 0) + 1);
  const seen = new Set<string>();
  return (
    facts
      .map((fact, index) => ({ fact, index, weight: inCommon[index]!.reduce((sum, word) => sum + 1 / uses.get(word)!, 0) }))
      // Matching only the node's or the fact's name is not enough: each node's last facts are added anyway.
      .filter(({ fact, index }) => inCommon[index]!.some((word) => word !== fact.who && !fact.parts!.what.startsWith(`${word} `)))
      .sort((a, b) => b.weight - a.weight || b.index - a.index)
      .map(({ fact }) => fact)
      // A repeated fact, as after a restart, is shown only at its last occurrence.
      .filter((fact) => !seen.has(factText(fact)) && seen.add(factText(fact)))
  );
}

/** The last fact of each name of these nodes: one of each node, then one more of each, and so on. */
function lastFacts(facts: readonly StoryLine[], nodes: readonly string[]): StoryLine[] {
  const byNode = nodes.map((node) => {
    const last = new Map<string | undefined, StoryLine>();
    for (const fact of facts.toReversed()) if (fact.who === node && !last.has(fact.fold)) last.set(fact.fold, fact);
    return [...last.values()];
  });
  const most = Math.max(0, ...byNode.map(({ length }) => length));
  return Array.from({ length: most }, (_, nth) => byNode.flatMap((own) => own.slice(nth, nth + 1))).flat();
}

/** The faults and operations that concern `nodes`, or all of them if `nodes` is empty. */
function linesAbout(lines: readonly StoryLine[], nodes: readonly string[], names: ReadonlySet<string>): Set<StoryLine> {
  const weighty = lines.filter((line) => line.rank === rank.fault || line.rank === rank.operation);
  if (nodes.length === 0) return new Set(weighty);
  const anyOf = (some: Iterable<string>, words: ReadonlySet<string>): boolean => [...some].some((name) => words.has(name));
  const direct = weighty.filter(({ who, text, rank: own, loses }) => {
    const words = wordsOf(`${who} ${text}`);
    return loses === true || anyOf(nodes, words) || (own === rank.fault && !anyOf(names, words));
  });
  const ended = new Set(weighty.flatMap(({ op }) => (op?.ends === true ? [op.id] : [])));
  const theirs = new Set(direct.map(({ op }) => op?.id));
  return new Set([...direct, ...weighty.filter(({ op }) => op !== undefined && (theirs.has(op.id) || !ended.has(op.id)))]);
}

/** The lines that are relevant to a violation, of which about `most` at most are kept. A run without a violation has none. */
export function findRelevantLines(lines: readonly StoryLine[], accusation: Accusation | undefined, most: number): RelevantLines {
  if (accusation === undefined) return { kept: new Set(), concerned: linesAbout(lines, [], new Set()) };
  const { names, mentioned } = accusation;
  const named = lines.filter(({ op }) => op !== undefined && accusation.operations.has(op.id)).slice(-Math.ceil(most / 2));
  const asked = new Set(named.map(({ op }) => op?.id));
  const operations = lines.filter(({ op }) => op !== undefined && asked.has(op.id));
  const facts = lines.filter(isFact);
  const mentions = findMentionedFacts(facts, mentioned);
  const deciding = [...mentions.slice(0, 1), ...operations];
  const nodes = [
    ...[...names].filter((name) => mentioned.has(name)),
    ...deciding.flatMap(({ who, from }) => [...(from === undefined ? [] : [from]), who]),
  ].filter((name, index, all) => all.indexOf(name) === index);
  const stating = nodes.filter((node) => facts.some(({ who }) => who === node));
  const free = Math.max(0, most - operations.length);
  // The remaining lines are for the last facts of the nodes concerned.
  const chosen = new Set(mentions.slice(0, Math.ceil(free * 0.6)));
  for (const fact of lastFacts(facts, stating.length > 0 ? stating : [...names])) if (chosen.size < free) chosen.add(fact);
  const violation = lines.filter((line) => line.rank === rank.violation);
  return { kept: new Set([...violation, ...chosen, ...operations]), concerned: linesAbout(lines, nodes, names) };
}
