/** Maps what a violation is about to the lines of a story. They are kept if there are too many. */

import type { TracedRun } from "../../run/run.ts";
import { headline } from "../cause/headline.ts";
import { findLastFacts, mentionedValues, rankFacts } from "../cause/relevance.ts";
import type { Words } from "../reporter.ts";
import { valuesOf } from "../words/text.ts";
import { rank, type StoryLine } from "./story-lines.ts";

export interface RelevantLines {
  /** The violation, the facts and operations that it mentions, and the last facts of the nodes concerned. */
  readonly kept: ReadonlySet<StoryLine>;
  /**
   * The faults and operations relevant to the nodes concerned: those that involve them, faults that involve no particular node or lost
   * data, and operations without a response.
   */
  readonly concerned: ReadonlySet<StoryLine>;
}

/** The share of the kept facts that is for those that the violation mentions. The rest is for the last facts of the nodes concerned. */
const mentionedShare = 0.6;

/** The faults and operations that concern `nodes`, or all of them if `nodes` is empty. `names`: all nodes of the run. */
function linesAbout(
  run: TracedRun,
  lines: readonly StoryLine[],
  nodes: readonly string[],
  names: readonly string[],
): Set<StoryLine> {
  const weighty = lines.filter((line) => line.rank === rank.fault || line.rank === rank.operation);
  if (nodes.length === 0) return new Set(weighty);
  const params = new Map(run.plan.faults.map(({ id, params }) => [id, params]));
  const direct = weighty.filter(({ n, who, from, rank: own, loses }) => {
    const record = run.trace[n - 1];
    const involved = valuesOf([who, from, record?.kind === "fault" ? params.get(record.id) : undefined]);
    const involves = (name: string): boolean => involved.has(name);
    return loses === true || nodes.some(involves) || (own === rank.fault && !names.some(involves));
  });
  const ended = new Set(weighty.flatMap(({ op }) => (op?.ends === true ? [op.id] : [])));
  const theirs = new Set(direct.map(({ op }) => op?.id));
  return new Set([...direct, ...weighty.filter(({ op }) => op !== undefined && (theirs.has(op.id) || !ended.has(op.id)))]);
}

/** The lines that are relevant to a violation, of which about `most` at most are kept. A run without a violation has none. */
export function findRelevantLines(run: TracedRun, words: Words, lines: readonly StoryLine[], most: number): RelevantLines {
  const { violation, trace } = run;
  if (violation === undefined) return { kept: new Set(), concerned: linesAbout(run, lines, [], []) };
  const names = [...new Set(trace.map(({ node }) => node))].filter((node) => node !== "");
  const blamed = headline(run, words)?.operations ?? [];
  const last = trace.flatMap((record) => (record.kind === "return" && record.atUs === violation.atUs ? [record.op] : []));
  const ids = new Set([...blamed.map(({ id }) => id), ...last]);
  const named = lines.filter(({ op }) => op !== undefined && ids.has(op.id)).slice(-Math.ceil(most / 2));
  const operations = lines.filter(({ op }) => op !== undefined && named.some((line) => line.op?.id === op.id));

  // The numbers in operations would match terms and indexes by chance.
  const texts = blamed.flatMap(({ input: { f: _name, ...input }, output }) =>
    [...Object.values(input), output].filter((value) => typeof value === "string"),
  );
  const mentioned = new Set([...mentionedValues(violation), ...valuesOf(texts)]);
  const lineOf = new Map(lines.flatMap((line) => (line.fact === undefined ? [] : [[line.fact, line] as const])));
  const facts = [...lineOf.keys()];
  const mentions = rankFacts(facts, mentioned).map(({ fact }) => lineOf.get(fact)!);
  const deciding = [...mentions.slice(0, 1), ...operations].flatMap(({ who, from }) =>
    from === undefined ? [who] : [from, who],
  );
  const nodes = [...new Set([...names.filter((name) => mentioned.has(name)), ...deciding])];

  const free = Math.max(0, most - operations.length);
  const chosen = new Set(mentions.slice(0, Math.ceil(free * mentionedShare)));
  const own = findLastFacts(facts, nodes);
  for (const fact of own.length > 0 ? own : findLastFacts(facts, names)) if (chosen.size < free) chosen.add(lineOf.get(fact)!);
  const end = lines.filter((line) => line.rank === rank.violation);
  return { kept: new Set([...end, ...chosen, ...operations]), concerned: linesAbout(run, lines, nodes, names) };
}
