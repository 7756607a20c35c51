/** What the story and the page say of a race across an `await`, beside a correct counter and a race that does no harm. */

import { readFileSync } from "node:fs";
import { beforeAll, expect, it } from "vitest";
import { tracedForReport } from "../../run/failure/failure.ts";
import { firstFailure } from "../../run/failure/shrink/testing/shrunk.ts";
import { prepare } from "../../run/prepare.ts";
import type { TracedRun } from "../../run/run.ts";
import { runOnce } from "../../run/simulate.ts";
import { racingClients, registerCatalogue } from "../../run/testing/majority-register.ts";
import { loadScenario } from "../../scenario/index.ts";
import { StaleWrites } from "../../sim/index.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { register } from "../../workloads/register.ts";
import { timelineFile } from "../failure/timeline.ts";
import { pack } from "../html/pack.ts";
import { storyMessagesOf } from "../html/story-messages.ts";
import { waitsPart } from "../html/waits-part.ts";
import { nothingHidden, showsMessage } from "../page/filter.ts";
import { viewOf } from "../page/view.ts";
import { reportedRun } from "../reported-run.ts";
import { setting } from "../testing/sample.ts";
import { causeOf } from "./cause.ts";
import { excerptsOf } from "./excerpts.ts";
import type { Cause } from "./model.ts";

const catalogue = registerCatalogue(true);
const prepared = prepare(loadScenario(racingClients, "register.yaml", catalogue), catalogue);
const lines = readFileSync(new URL("../../run/testing/majority-register.ts", import.meta.url), "utf8").split("\n");
const siteOf = (code: string): string => `majority-register.ts:${lines.findIndex((line) => line.includes(code)) + 1}`;

let run: TracedRun;
let cause: Cause;
beforeAll(async () => {
  run = await inMacrotask(() => tracedForReport(prepared, catalogue, firstFailure(prepared).seed));
  cause = causeOf(run, register)!;
}, 60_000);

it("names only the stale write that the violation depends on", async () => {
  const said = cause.steps.flatMap(({ text }) => text.match(/overwrites .*? its wait/) ?? []);
  const expected = `overwrites cell at ${siteOf("this.cell = message.cell")}, which had changed during its wait`;
  expect([...new Set(said)]).toEqual([expected]);
  expect(cause.steps.map(({ n }) => n)).toContain(run.staleWrites!.at(-1)!.changedIn);
  // The run has the harmless race too.
  const staleWrites = new StaleWrites();
  await inMacrotask(() => runOnce(prepared, run.seed, { trace: true, staleWrites }));
  expect(new Set(staleWrites.all.map(({ write }) => write.place))).toEqual(new Set(["cell", "statistics.stores"]));
});

it("marks the line of that write, and not the response", () => {
  const excerpts = excerptsOf(cause, () => ({ first: 1, lines }));
  expect(excerpts.map(({ line }) => lines[line - 1])).toEqual([expect.stringContaining("this.cell = message.cell")]);
});

it("claims nothing without that evidence", () => {
  const { staleWrites: _, ...bare } = run;
  expect(causeOf(bare, register)!.steps.filter(({ text }) => text.includes("during its wait"))).toEqual([]);
});

it("gives the diagram the wait before that write, and the messages of the story", () => {
  const { n } = run.staleWrites!.at(-1)!;
  const { waits } = waitsPart(run.trace, cause.steps, new Set([n]));
  const storyMessages = storyMessagesOf(run.trace, cause.steps);
  const { node, atUs, task } = run.trace[n - 1]!;
  const began = run.trace[task!.continues![0]!.n - 1]!;
  expect(waits!.filter(({ isStale }) => isStale)).toEqual([
    { node, fromUs: began.atUs, toUs: atUs, site: siteOf("disk.flush()"), isInStory: true, isStale: true },
  ]);
  expect(storyMessages).toContain(began.cause);
  expect(storyMessages.length).toBeLessThan(run.trace.filter(({ kind }) => kind === "send").length / 4);
});

it("lets the diagram show the messages of the story, or all", () => {
  const storyMessages = storyMessagesOf(run.trace, cause.steps);
  const view = viewOf({ lanes: [], trace: pack(run.trace), storyMessages });
  const filters = [nothingHidden, { ...nothingHidden, hasAllMessages: true }];
  const counts = filters.map((filter) => view.messages.filter((one) => showsMessage(filter, one)).length);
  expect(counts).toEqual([storyMessages.length, view.messages.length]);
});

it("lists the changes of its steps in the timeline", () => {
  const { node } = run.trace[run.staleWrites!.at(-1)!.n - 1]!;
  const text = timelineFile.render(reportedRun(prepared.scenario, run), { ...setting, words: () => register });
  expect(text).toMatch(new RegExp(`steps of the story:\\n[^]* ms  ${node}  statistics.stores \\d+ -> \\d+\\n`));
});
