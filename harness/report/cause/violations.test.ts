/** The causes of violations of different kinds, each from a kept counterexample: what its reader must learn from the first screen. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import { prepare } from "../../run/prepare.ts";
import { runTraced } from "../../run/simulate.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";
import { noPaint } from "../reporter.ts";
import { causeOf } from "./cause.ts";
import { excerptLines, excerptsOf } from "./excerpts.ts";
import { causeLines } from "./lines.ts";

const catalogue = { protocols, workloads, faults };
const kept = join(import.meta.dirname, "../../dev/testing/released/counterexamples");
const source = (site: string) => ({ first: Math.max(1, Number(site.split(":")[1]) - 1), lines: ["before", "here", "after"] });

/** The headline, the steps and the correct code as one line, and the places in the source. */
function explainCause(name: string): { readonly text: string; readonly places: readonly string[] } {
  const file = `${name}.yaml`;
  const scenario = loadScenario(readFileSync(join(kept, file), "utf8"), file, catalogue);
  const { mutant, explicit } = scenario;
  const { mutant: _mutant, ...right } = scenario;
  const run = runTraced(prepare(scenario, catalogue), explicit!.seed);
  const words = workloads.find((workload) => workload.name === scenario.workload.name)!;
  const cause = causeOf(run, words, mutant === undefined ? undefined : runTraced(prepare(right, catalogue), explicit!.seed))!;
  const lines = [cause.headline, ...causeLines(cause, 500, noPaint)];
  return { text: lines.join("\n"), places: excerptsOf(cause, source).map((excerpt) => excerptLines(excerpt)[0]!) };
}

describe("the cause", () => {
  it("of a lost write is the disk that came back older", () => {
    const { text, places } = explainCause("abd-register-disks.from-a-backup-2");
    expect(text).toMatch(/^c1's read returned null, although \d+ ms earlier c1's write 1 had been acknowledged\.$/m);
    expect(text).toMatch(/n5 +gets back an older copy of its disk/);
    expect(places.join()).toMatch(/abd\.ts:\d+, n5 responds to c1:/);
  });

  it("of two leaders is the vote that a restart forgot, and the line that did not write it", () => {
    const { text, places } = explainCause("mutants-raft-vote-not-persisted-50");
    expect(text).toMatch(/crashes .*\[votedFor n\d -> null\]/);
    expect(text).toMatch(/with it, n\d writes ballot with votedFor n\d .*; here it writes ballot with votedFor null/);
    expect(text).toContain("With the correct code nothing is violated.");
    expect(places[0]).toMatch(/^protocols\/raft\/mutants\/election\.ts:\d+, here n\d writes ballot/);
  });

  it("of a handler interrupted by a crash is the line that did not take effect", () => {
    const { text, places } = explainCause("two-phase-commit-dies-knowing.tells-before-it-logs-1");
    expect(text).toMatch(/coordinator +crashes in its handler of message vote, after \d of \d effects/);
    expect(text).toMatch(/with it, coordinator appends to log .*; here it does not\./);
    expect(places.join("\n")).toMatch(/, the correct code: coordinator appends to log/);
  });

  it("of a timer that is set too short is the time for which the correct code sets it", () => {
    expect(explainCause("mutants-floodset-one-round.one-delay-a-round-1").text).toMatch(
      /with it, n1 sets its round d1 timer for 28\.000 ms .*; here it sets its round d1 timer for 22\.000 ms/,
    );
  });

  it("of a standstill is what is sent over and over", () => {
    const { text } = explainCause("lock-ticket-holder-dies.waits-for-the-dead-1");
    expect(text).toMatch(
      /^c1 got no response for 8 s, although all faults had ended; the last request was "use the lock for 100ms, write \d+ \(final request\)"\.$/m,
    );
    expect(text).toMatch(/c1 sent take \{.*\} to server \d+ times, and server responded with wait \{.*ticket: 2\}/);
    expect(text).toContain("state: next: 3, open: [1, 2], serving: 1");
  });

  it("names a node that took over, where only its facts say so", () => {
    expect(explainCause("claims-asynchronous-backup-loses-nothing-6").text).toMatch(
      /n2 +acts on its heartbeat timer; records primary/,
    );
  });
});

it("an excerpt marks its line, without the indentation that all lines share", () => {
  const excerpt = {
    site: "a/b.ts:10",
    says: "n1 crashes before this takes effect",
    line: 10,
    first: 9,
    lines: ["    x", "      y", ""],
  };
  expect(excerptLines(excerpt)).toEqual([
    "a/b.ts:10, n1 crashes before this takes effect:",
    "     9  x",
    "  > 10    y",
    "    11",
  ]);
});
