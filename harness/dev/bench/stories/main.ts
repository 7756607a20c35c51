/**
 * How many stories of 60 mutants show the first step at which the mutant and the correct code differ, and how long they are. The story is
 * made without the run of the correct code.
 *
 *     --against <checkout>   also the stories of another built version, for the same runs
 *     --offset <0..6>        another sample; default 0
 *     --keep <folder>        keeps the counterexamples, since shrinking takes most of the time
 *     --print                prints each story
 */

import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { causeOf } from "../../../report/cause/cause.ts";
import { causeLines } from "../../../report/cause/lines.ts";
import type { Cause } from "../../../report/cause/model.ts";
import { noPaint } from "../../../report/reporter.ts";
import { prepare } from "../../../run/prepare.ts";
import type { TracedRun } from "../../../run/run.ts";
import { workloadOf } from "../../../scenario/index.ts";
import { row } from "../common.ts";
import { firstDifference, observe } from "./first-difference.ts";
import { catalogue, counterexampleOf, sampleOfMutants } from "./sample.ts";

const { values } = parseArgs({
  options: { against: { type: "string" }, offset: { type: "string" }, keep: { type: "string" }, print: { type: "boolean" } },
});
/** The widths of story.txt and of a usual terminal. */
const widths = [120, 80] as const;

const versions = [{ name: "this version", causeOf, causeLines }];
if (values.against !== undefined) {
  const load = (file: string) => import(pathToFileURL(resolve(values.against!, "dist/harness/report/cause", file)).href);
  versions.push({ name: values.against, ...(await load("cause.js")), ...(await load("lines.js")) });
}

/** A restart is shown in the step of its crash, and a client's receipt of a response in the step of its result. */
function shows({ steps }: Cause, { trace }: TracedRun, n: number): boolean {
  const { kind, node } = trace[n - 1]!;
  const crash = kind === "restart" ? trace.slice(0, n).findLast((one) => one.kind === "crash" && one.node === node) : undefined;
  return steps.some((step) => step.n === n || step.n === crash?.n);
}

const results = versions.map(() => [] as { readonly isShown: boolean; readonly lengths: readonly number[] }[]);
for (const job of sampleOfMutants(Number(values.offset ?? 0))) {
  const scenario = counterexampleOf(job, values.keep);
  const { mutant: _, ...correct } = scenario;
  const [wrong, right] = [scenario, correct].map((one) => observe(prepare(one, catalogue), scenario.explicit!.seed));
  const { run } = wrong!;
  const n = firstDifference(wrong!, right!);
  const stories = versions.map((version, i) => {
    const cause = version.causeOf(run, workloadOf(scenario, catalogue))!;
    const lines = widths.map((width) => version.causeLines(cause, width, noPaint));
    // A mutant without a differing step counts as a miss.
    results[i]!.push({ isShown: n !== undefined && shows(cause, run, n), lengths: lines.map(({ length }) => length) });
    return [cause.headline, ...lines[0]!];
  });
  const cells = results.map(
    (all) => `${all.at(-1)!.isShown ? "shown " : "missed"} ${String(all.at(-1)!.lengths[0]).padStart(3)}`,
  );
  const step = n === undefined ? undefined : run.trace[n - 1]!;
  const place = step === undefined ? "no step differs" : `${step.kind} at ${step.node}, ${step.atUs / 1000} ms`;
  console.log(`${`${job.protocol} ${job.mutant.name}`.padEnd(60)}${cells.join("   ")}   ${place}`);
  if (values.print) console.log(`${job.mutant.breaks}\n${stories[0]!.join("\n")}\n`);
}

const median = (numbers: readonly number[]): number => numbers.toSorted((a, b) => a - b)[numbers.length >> 1]!;
for (const [i, all] of results.entries()) {
  const shown = all.filter(({ isShown }) => isShown).length;
  const lengths = widths.map((width, w) => `${median(all.map(({ lengths }) => lengths[w]!))} lines of ${width} columns`);
  row(
    versions[i]!.name,
    `${shown} of ${all.length}`,
    `${Math.round((100 * shown) / all.length)} %; median ${lengths.join(", ")}`,
  );
}
