/** Ranks the delays of threads and goroutines. A run has hundreds, of which the decisive one usually overlaps an operation of the finding. */

import type { TracedRun } from "../../../../run/run.ts";
import { eventWords, type OperationWords, type RecordOf, withoutImportPath } from "../../../words/events.ts";
import { meanwhileText } from "../delays.ts";
import { type Clue, doublings, stepAt } from "./clue.ts";
import { distanceUs, type Focus } from "./focus.ts";
import { frameText } from "./stacks.ts";

type Delay = RecordOf<"delay">;

export interface DelayClue extends Clue {
  /** Whether it is close to a moment of the failure, or at a line that a waiting thread has on its stack. */
  readonly isRelevant: boolean;
  /** Its node and its line. */
  readonly place: string;
}

const maxFrames = 5;

/** ", in unmap < checkpoint (store.c:24)". Libraries are included, since the code under test may be one, but not frames without a symbol. */
function callersText({ stack = [], operation }: Delay): string {
  const named = stack.filter(({ name }) => name !== operation && !/0x[\da-f]+$/.test(name));
  return named.length === 0 ? "" : `, in ${named.slice(0, maxFrames).map(frameText).join(" < ")}`;
}

/** The best delay of each fault at each line, the most telling first. `hasFewFaults`: what the node did meanwhile is worth its lines. */
export function rankDelays(run: TracedRun, words: OperationWords, focus: Focus, hasFewFaults: boolean): DelayClue[] {
  const delays = run.trace.filter((record): record is Delay => record.kind === "delay" && record.atUs <= focus.toUs);
  const byLine = Map.groupBy(delays, ({ node, line }) => `${node} ${line}`);
  const stuckLines = new Set(
    (run.goroutines ?? []).flatMap(({ node, groups, cycle }) =>
      groups
        .filter(({ holders }, i) => cycle.includes(i) || holders !== undefined)
        .flatMap(({ stack }) => stack.map(({ line }) => `${node} ${line}`)),
    ),
  );
  const judge = (delay: Delay) => {
    const { node, line, atUs, forUs, call } = delay;
    const isStuck = stuckLines.has(`${node} ${line}`);
    const nearness = forUs / (forUs + 4 * distanceUs(focus, atUs, atUs + forUs));
    // An operation that began before it and ended after it may have waited for it.
    const isInside = focus.moments.some(({ fromUs, toUs }) => fromUs <= atUs && atUs + forUs <= toUs);
    const factors = [
      doublings(2 + forUs / 100) + forUs / (forUs + 100_000),
      isStuck ? 2 + nearness : nearness,
      isInside ? 1.5 : 1,
      call === undefined ? 2 : 1,
      focus.nodes.size === 0 || focus.nodes.has(node) ? 1 : 0.5,
      1 / (1 + doublings(byLine.get(`${node} ${line}`)!.length) / 8),
    ];
    return { delay, score: factors.reduce((product, factor) => product * factor), isRelevant: isStuck || nearness >= 0.2 };
  };
  const ranked = delays.map(judge).sort((a, b) => b.score - a.score);
  return [...Map.groupBy(ranked, ({ delay }) => `${delay.by} ${delay.node} ${delay.line}`).values()].map(([best]): DelayClue => {
    const { delay, isRelevant } = best!;
    const { text } = eventWords({ ...delay, line: withoutImportPath(delay.line) }, words);
    const meanwhile = hasFewFaults ? meanwhileText(run.trace, delay) : "";
    return {
      word: "delay-thread",
      source: delay.by,
      step: stepAt(delay, `${text}${callersText(delay)}${meanwhile}`),
      isRelevant,
      place: `${delay.node} ${delay.line}`,
    };
  });
}
