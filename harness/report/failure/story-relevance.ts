/** Finds the lines of a story that the violation's sentence speaks of. They are kept if there are too many. */

import { ms, wordsOf } from "../words/text.ts";
import { rank, type StoryLine } from "./story-lines.ts";

/** A violation's sentence, and the names of all nodes and clients that it may speak of. */
export interface Accusation {
  readonly sentence: string;
  readonly names: ReadonlySet<string>;
}

export interface RelevantLines {
  /** The violation, the facts and operations that its sentence speaks of, and the last facts of the nodes concerned. */
  readonly kept: ReadonlySet<StoryLine>;
  /**
   * The faults and operations relevant to the nodes concerned: those that name them, faults that name no node or lost
   * data, and unanswered operations.
   */
  readonly concerned: ReadonlySet<StoryLine>;
}

const isFact = ({ parts }: StoryLine): boolean => parts !== undefined;
const factText = ({ who, parts }: StoryLine): string => `${who} ${parts?.what}`;

/** The facts that share words with the sentence, most relevant first. Rarer words weigh more. */
function findMentionedFacts(facts: readonly StoryLine[], sentence: ReadonlySet<string>): StoryLine[] {
  const inCommon = facts.map((fact) => [...wordsOf(factText(fact))].filter((word) => sentence.has(word)));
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
  const { names } = accusation;
  const sentence = wordsOf(accusation.sentence);
  const facts = lines.filter(isFact);
  // The sentences about histories name operations by their times.
  const timed = lines.filter(({ op, atUs }) => op !== undefined && sentence.has(ms(atUs))).slice(-Math.ceil(most / 2));
  const asked = new Set(timed.map(({ op }) => op?.id));
  const operations = lines.filter(({ op }) => op !== undefined && asked.has(op.id));
  // In a sentence about operations, a bare number is a process number or a count.
  const words = timed.length === 0 ? sentence : new Set([...sentence].filter((word) => !/^\d+$/.test(word)));
  const mentions = findMentionedFacts(facts, words);
  const deciding = [...mentions.slice(0, 1), ...operations];
  const nodes = [
    ...[...names].filter((name) => sentence.has(name)),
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
