/**
 * How well a baseline tells bugs apart. Each group below has mutants of one protocol that violate the same check in its general scenario.
 * One is recorded in a baseline, and the gate then judges the others, the same mutant from other base seeds, and the same mutant with longer
 * timers. The figures for 0.5.0 come from the same campaigns with entries as that release wrote them, which have no example.
 * Arguments name protocols; default: all.
 */

import { protocols } from "../../../../protocols/index.ts";
import type { Campaign } from "../../../campaign/campaign.ts";
import { ThisThread } from "../../../campaign/executors/this-thread.ts";
import { withEvidence } from "../../../campaign/findings/known-bugs.ts";
import { runCampaign } from "../../../campaign/run-campaign.ts";
import { harshScenario } from "../../../campaign/studies/mutants.ts";
import { faults } from "../../../faults/index.ts";
import { readCases } from "../../../project/load.ts";
import type { Context, Protocol } from "../../../protocol.ts";
import {
  type BaselineEntry,
  baselineText,
  compareWithBaseline,
  failuresOf,
  readBaseline,
  updateBaseline,
} from "../../../report/baseline.ts";
import type { Catalogue } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { row } from "../common.ts";

/** The mutants that fail within a few runs. The thresholds of the comparison were chosen on the first six groups. */
const groups: Readonly<Record<string, string>> = {
  "lock-ticket": "forgets-the-holder takes-silence-for-death closes-whosever-ticket lease-counted-from-the-answer",
  "load-balancer": "never-counts-down counts-down-twice keeps-the-load-of-the-dead never-times-out",
  paxos: "half-is-a-quorum promises-counted-as-messages no-proposal-numbers one-acceptance-decides",
  "file-system": "waits-for-a-majority accepts-old-versions appends-at-its-own-end acknowledges-unsynced",
  raft: "local-reads reads-before-no-op read-quorum-too-small",
  "chain-replication": "reads-without-lease head-answers new-tail-reads-at-once",
  "stream-processor": "keeps-a-later-offset does-not-retry-commits reuses-transaction-ids commits-twice",
  "lock-token": "token-never-expires hands-out-at-once takes-it-back-from-anybody",
  "multi-paxos": "promise-not-persisted acceptance-is-no-promise accepts-below-its-promise",
  "two-phase-commit": "tells-before-it-logs acknowledges-before-it-logs takes-promises-for-decisions",
};

/** Less than the defaults, so that the benchmark takes minutes. */
const effort = { runs: 20, shrinkRuns: 600, analyses: false };
const baseSeeds = [1, 1_001, 2_001];
const timerFactor = 1.1;

interface Subject {
  readonly catalogue: Catalogue;
  readonly campaign: Campaign;
}

function withLongerTimers(ctx: Context): Context {
  const setTimer: Context["setTimer"] = (name, afterMs, data) => ctx.setTimer(name, afterMs * timerFactor, data);
  return new Proxy(ctx, {
    get(target, key) {
      const value: unknown = key === "setTimer" ? setTimer : Reflect.get(target, key);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

/** The mutant takes the place of the protocol's code, as a user's bug does. Shrinking would otherwise get help from the correct code. */
async function run(protocol: Protocol, name: string, baseSeed: number, edit = (ctx: Context): Context => ctx): Promise<Subject> {
  const { create, createClient = protocol.createClient } = protocol.mutants.find((mutant) => mutant.name === name)!;
  const edited: Protocol = {
    ...protocol,
    create: (ctx, options) => create(edit(ctx), options),
    ...(createClient && { createClient }),
  };
  const catalogue = { protocols: [edited], workloads, faults };
  const general = readCases(`scenarios/${harshScenario(protocol.name)}`, catalogue).find(({ mutant }) => mutant === undefined)!;
  const scenario = { ...general, strategy: "random" as const, limits: [] };
  return { catalogue, campaign: await runCampaign(new ThisThread(catalogue), scenario, catalogue, { baseSeed, ...effort }) };
}

const examine = ({ catalogue, campaign }: Subject, entries: readonly BaselineEntry[], records: boolean): Promise<Campaign> =>
  withEvidence(new ThisThread(catalogue), catalogue, campaign, entries, records);

const record = async (subject: Subject): Promise<readonly BaselineEntry[]> =>
  readBaseline(baselineText(updateBaseline([], [await examine(subject, [], true)])), "baseline.json");

async function failsGate(subject: Subject, entries: readonly BaselineEntry[]): Promise<boolean> {
  return compareWithBaseline("baseline.json", [await examine(subject, entries, false)], entries, false).known.size === 0;
}

const titles = {
  swap: "another bug of the same check",
  seed: "the same bug, another base seed",
  timers: "the same bug, longer timers",
};
const totals = new Map(Object.values(titles).map((title) => [title, { of: 0, now: 0, released: 0, unlisted: 0 }]));

async function judge(title: string, what: string, entries: readonly BaselineEntry[], subject: Subject): Promise<void> {
  if (entries.length === 0 || subject.campaign.verdict !== "violation") return row(what, "skipped", "a campaign found nothing");
  const total = totals.get(title)!;
  const fails = await failsGate(subject, entries);
  const isUnlisted = failuresOf(subject.campaign).some(({ check }) => !entries.some((entry) => entry.check === check));
  total.of++;
  if (fails) total.now++;
  if (isUnlisted) total.unlisted++;
  if (
    await failsGate(
      subject,
      entries.map(({ example: _example, ...entry }) => entry),
    )
  )
    total.released++;
  if (fails !== (title === titles.swap))
    console.log(`  ${title}: ${what} ${fails ? "fails" : "passes"}${isUnlisted ? " (unlisted check)" : ""}`);
}

const named = process.argv.slice(2);
for (const [name, list] of Object.entries(groups)) {
  if (named.length > 0 && !named.includes(name)) continue;
  console.log(name);
  const protocol = protocols.find((one) => one.name === name)!;
  const recorded: { mutant: string; subject: Subject; entries: readonly BaselineEntry[] }[] = [];
  for (const mutant of list.split(" ")) {
    const subjects: Subject[] = [];
    for (const baseSeed of baseSeeds) subjects.push(await run(protocol, mutant, baseSeed));
    const retimed = await run(protocol, mutant, baseSeeds[0]!, withLongerTimers);
    for (const [i, subject] of subjects.entries()) {
      const entries = await record(subject);
      if (i === 0) recorded.push({ mutant, subject, entries });
      for (const other of subjects.filter((one) => one !== subject))
        await judge(titles.seed, `${mutant} from ${subject.campaign.baseSeed}, then ${other.campaign.baseSeed}`, entries, other);
      await judge(titles.timers, `${mutant} from ${subject.campaign.baseSeed}`, entries, retimed);
    }
  }
  for (const { mutant, entries } of recorded)
    for (const other of recorded.filter((one) => one.mutant !== mutant))
      await judge(titles.swap, `${mutant}, then ${other.mutant}`, entries, other.subject);
}
console.log("\nfails the gate:");
for (const [title, { of, now, released, unlisted }] of totals)
  row(title, `${now} of ${of}`, `0.5.0: ${released}; ${unlisted} also violate a check that the baseline does not list`);
