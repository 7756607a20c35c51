/** The history of a run or of a file as a page draws it: bars, the order that explains them, and what cannot be explained. */

import type { Judgement } from "../../check/checkers/checker.ts";
import type { TracedRun } from "../../run/run.ts";
import type { Words } from "../reporter.ts";
import { finalRequestLabel, isFinalWrite } from "../words/operations.ts";
import { visible } from "../words/text.ts";
import type { PageHistory, PageJudgement, PageOperation } from "./model.ts";

/** The operations of a run. With them goes the evidence of the checker that they failed, or else of the first. */
export function runHistory(run: TracedRun, words: Words): PageHistory {
  const lost = new Set(run.lostWrites);
  const operations = run.history.map((operation): PageOperation => {
    const { id, process, client, input, output, outcome, invokedAtUs, returnedAtUs, infoAtUs, reason } = operation;
    // The label comes first, as the diagram cuts texts at their end.
    const label = isFinalWrite(id, input, words) ? `${finalRequestLabel}: ` : "";
    const asked = label + visible(words.describe(input, undefined));
    const endUs = infoAtUs ?? returnedAtUs;
    const part = words.model?.partition?.(input);
    return {
      id,
      process,
      client,
      asked,
      text: outcome === "ok" ? label + visible(words.describe(input, output)) : describeNoResponse(asked, outcome, reason),
      outcome,
      fromUs: invokedAtUs,
      toUs: Number.isFinite(endUs) ? endUs : null,
      ...(lost.has(id) && { isLost: true }),
      ...(part === undefined ? {} : { part }),
    };
  });
  const { judgements = [] } = run;
  const shown = judgements.find(({ verdict }) => verdict === "invalid") ?? judgements[0];
  return { operations, timed: true, ...(shown !== undefined && { judged: pageJudgement(shown) }) };
}

function describeNoResponse(asked: string, outcome: "fail" | "info", reason: string | undefined): string {
  const because = reason === undefined ? "" : `: ${visible(reason)}`;
  return `${asked} -> ${outcome === "fail" ? "failed" : "outcome unknown"}${because}`;
}

/** A finding as the page draws it. */
export function pageJudgement({ verdict, sentence, evidence }: Omit<Judgement, "check">): PageJudgement {
  return { verdict, reason: sentence, order: [], ...evidence };
}
