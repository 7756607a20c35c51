/** The steps of a page's story: those of the text, with the same fact at several nodes as one step. */

import type { Step } from "../failure/story.ts";
import { weightOfRank } from "../failure/story-lines.ts";
import type { StoryStep } from "./model.ts";

/** Facts of the same words that follow each other become one step, at the first of them. */
export function storyStepsOf(all: readonly Step[]): StoryStep[] {
  const steps: (StoryStep & { readonly what?: string })[] = [];
  for (const { n, atUs, who, text, rank: own, parts } of all) {
    const weight = weightOfRank(own);
    const last = steps.at(-1);
    if (parts !== undefined && last?.what === parts.what && !last.who.split(", ").includes(who)) {
      steps[steps.length - 1] = { ...last, who: `${last.who}, ${who}`, also: [...(last.also ?? []), n] };
      continue;
    }
    const step = { n, atUs, who, weight };
    steps.push(
      parts === undefined
        ? { ...step, text }
        : { ...step, text: parts.what, aside: `${parts.why.replace(/^, /, "")}${parts.where}`.trim(), what: parts.what },
    );
  }
  return steps.map(({ what: _what, ...step }) => step);
}
