/**
 * The steps of a story that show what the tabs of a browser did: transactions, loads, lock grants, missed broadcasts and uncaught errors.
 * A page may commit hundreds of transactions, so those are chosen that lie next to something else in the story.
 */

import type { RecordedOperation, TracedRun } from "../../../../run/run.ts";
import type { PageFact } from "../../../../sim/model/pages.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import { listWords } from "../../../../text/lists.ts";
import { endOfStop } from "../../../cause/faults/crash.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { trailOf } from "../../../cause/trail/index.ts";
import { actorOf, isTabFact, type TabFact } from "../../../words/actors.ts";
import { placeText, type RecordOf } from "../../../words/events.ts";
import { cut, formatRoughDuration, visible } from "../../../words/text.ts";
import { editRequests } from "./owners.ts";

const max = { steps: 14, ofGroup: 5, length: 220 } as const;
/** The same write this often in a run is a heartbeat or a poll. */
const minRepeats = 6;
/** How long after an operation its transaction may come, or before the end of a tab its last one, in µs. */
const nearUs = 1_000_000;
/** Libraries put hashes in the names of databases. */
const longHash = /([0-9a-f]{8})[0-9a-f]{32,}/g;

const named = (facts: readonly TabFact[], ...names: PageFact[]): TabFact[] => facts.filter(({ name }) => names.includes(name));

/** The first of `facts` at this node after a record. */
function firstAfter(
  facts: readonly TabFact[],
  node: string,
  { n, atUs }: Pick<TraceRecord, "n" | "atUs">,
  withinUs = nearUs,
): TabFact[] {
  return facts.filter((fact) => fact.node === node && fact.n > n && fact.atUs - atUs <= withinUs).slice(0, 1);
}

function lastBefore(facts: readonly TabFact[], { node, n, atUs }: TraceRecord): TabFact[] {
  return facts.filter((fact) => fact.node === node && fact.n < n && atUs - fact.atUs <= nearUs).slice(-1);
}

const withoutRepeats = (facts: readonly TabFact[]): TabFact[] => [
  ...new Map(facts.map((fact) => [`${fact.node} ${fact.page.text}`, fact])).values(),
];

/** What service workers did with the edits that the story shows, what each got last before it was killed, and their other events. */
function serviceSteps(facts: readonly TabFact[], requests: readonly TraceRecord[]): TabFact[] {
  const events = named(facts, "service-worker-event");
  const kills = named(facts, "worker-end").filter(({ data }) => Object(data).how === "kill");
  const responseTo = ({ n, atUs, node }: TraceRecord): TabFact[] =>
    named(facts, "service-worker-response")
      .filter((one) => one.n > n && one.atUs - atUs <= nearUs && one.page.subject === node)
      .slice(0, 1);
  return [
    ...named(facts, "controller-change").slice(-1),
    ...events.filter(({ page }) => page.subject === "sync").slice(-2),
    ...requests.flatMap(responseTo),
    ...kills.flatMap((kill) => lastBefore(events, kill)),
  ];
}

/** The first unexpected end of a worker after each of the last steps of the wrong item in its profile. A run that was not shrunk has many others. */
function workerEndsAfterItem(run: TracedRun, facts: readonly TabFact[]): TabFact[] {
  const profiles = new Map(facts.map(({ node, page }) => [node, page.profile]));
  const ends = named(facts, "worker-end").filter(({ data }) => ["kill", "power-cut", "timeout"].includes(Object(data).how));
  const sightings = trailOf(run)?.sightings.filter(({ node, carrier }) => profiles.has(node) && carrier.kind !== "state") ?? [];
  return sightings
    .slice(-max.ofGroup)
    .flatMap(({ node, record }) => ends.find(({ n, page }) => n > record.n && page.profile === profiles.get(node)) ?? []);
}

/** The facts that are worth showing, the most important first. */
function rankFacts(
  run: TracedRun,
  facts: readonly TabFact[],
  shown: readonly TraceRecord[],
  operations: readonly RecordedOperation[],
): TabFact[] {
  const { trace, violation } = run;
  const itemEnds = workerEndsAfterItem(run, facts);
  const workerStops = named(facts, "worker-pause", "worker-end").filter(({ data }) => Object(data).how !== "orphan");
  const times = Map.groupBy(named(facts, "storage-commit"), ({ page }) => page.text.replace(/\d+/g, "#"));
  const allCommits = named(facts, "storage-commit");
  const item = violation!.data?.["item"];
  const ofItem = typeof item === "string" ? facts.filter(({ page }) => page.text.includes(item)) : [];
  const rare = [...times.values()].flatMap((same) => (same.length < minRepeats ? same : [])).sort((a, b) => a.n - b.n);
  const stops = shown.filter(({ kind }) => kind === "crash" || kind === "pause");
  const requests = editRequests(trace, operations);
  const ofEdits = requests.flatMap((request) => firstAfter(allCommits, request.node, request));
  const beforeStops = stops.flatMap((stop) => lastBefore(allCommits, stop));
  const beginsAt = Math.min(...[...requests, ...stops].map(({ n }) => n));
  // The last comparison of `edits` follows a close of all tabs, which its sentence mentions.
  const reopensAt = trace.find((record) => record.kind === "order" && record.by === "")?.n ?? Number.POSITIVE_INFINITY;
  const isDuring = ({ n }: TabFact): boolean => n > beginsAt && n < reopensAt;
  const loads = named(facts, "page-load").filter(isDuring);
  const writes = [...named(ofItem, "storage-commit"), ...ofEdits, ...beforeStops];
  const posts = writes.flatMap((write) => firstAfter(named(facts, "channel-post"), write.node, write));
  const isSameStore = (one: TabFact, other: TabFact): boolean =>
    one.page.profile === other.page.profile && one.page.stores!.some((store) => other.page.stores!.includes(store));
  const groups = [
    withoutRepeats(named(facts, "uncaught-error")).slice(0, 2),
    named(facts, "storage-loss"),
    itemEnds.length > 0 ? itemEnds : workerStops,
    withoutRepeats(named(facts, "service-worker-failure")),
    withoutRepeats(named(facts, "storage-abort")),
    named(ofItem, "storage-commit"),
    beforeStops,
    ofEdits,
    loads,
    serviceSteps(facts, requests),
    [...named(facts, "channel-miss").filter(isDuring), ...posts.filter(({ page }) => page.missedBy!.length > 0)].slice(-2),
    withoutRepeats(named(facts, "lock-grant").filter((fact) => isDuring(fact) || operations.length === 0)).slice(-3),
    named(facts, "page-visibility", "page-network"),
    withoutRepeats(named(facts, "request-resend")).slice(0, 2),
    // What may have overwritten those writes.
    allCommits.filter((one) => writes.some((write) => write.n < one.n && isSameStore(write, one))).slice(-1),
    workerStops,
    rare.filter(isDuring),
    loads.flatMap((load) => firstAfter(named(facts, "storage-read"), load.node, load, nearUs / 10)),
  ];
  return [...new Set(groups.flatMap((group) => group.slice(-max.ofGroup).reverse()))];
}

/** `savesItem`: it is the first commit that has the item of the violation. */
function factStep(fact: TabFact, savesItem: boolean): CauseStep {
  const { n, atUs, name, page } = fact;
  const node = actorOf(fact);
  const { line, caller, missedBy = [] } = page;
  const missed = missedBy.length === 0 ? "" : `; ${missedBy.join(" and ")} ${missedBy.length === 1 ? "is" : "are"} not listening`;
  const text = cut(visible(page.text).replace(longHash, "$1~"), name === "storage-loss" ? 2 * max.length : max.length);
  const step = { n, atUs, who: node, changes: [], weight: Object(fact.data).how === "kill" ? "fault" : "fact" } as const;
  if (line === undefined) return { ...step, text: `${text}${missed}` };
  const isMarked = savesItem || name === "storage-abort" || name === "uncaught-error";
  return {
    ...step,
    text: `${text} (${placeText(line, caller)})${missed}`,
    site: line,
    ...(isMarked && { marks: [{ site: caller ?? line, says: `${node}: ${text}` }] }),
  };
}

/** The end of a tab in a browser's terms. Where it fell among the simulator's effects says nothing about a page. */
function endStep(trace: readonly TraceRecord[], facts: readonly TabFact[], end: RecordOf<"crash">): CauseStep {
  const unload =
    end.how === "terminate"
      ? facts.findLast(({ node, n, name }) => node === end.node && n < end.n && name === "page-unload")
      : undefined;
  const restart = endOfStop(trace, end);
  const isForGood = restart === undefined && trace.some(({ kind }) => kind === "heal");
  const then = restart ? `, and loads again after ${formatRoughDuration(restart.atUs - end.atUs)}` : isForGood ? " for good" : "";
  const { n, atUs } = unload ?? end;
  const text =
    end.by === ""
      ? "is closed and reopened, as all tabs are for the last comparison"
      : `${unload?.page.text ?? (end.how === undefined ? "loses power" : "crashes")}${then}`;
  return { n, atUs, who: end.node, changes: [], weight: "fault", text };
}

/** The ends of tabs just after they had written the item of the violation. A run that was not shrunk has too many faults to show all. */
function endsAfterItem({ trace, violation }: TracedRun, facts: readonly TabFact[]): RecordOf<"crash">[] {
  const item = violation!.data?.["item"];
  if (typeof item !== "string") return [];
  const writes = named(facts, "storage-commit").filter(({ page }) => page.text.includes(item));
  return trace
    .filter((record) => record.kind === "crash")
    .filter((end) => lastBefore(writes, end).length > 0)
    .slice(0, max.ofGroup);
}

/** Adds the steps of tabs to those of an app's story. `operations`: those that it shows. */
export function withPageSteps(
  run: TracedRun,
  steps: readonly CauseStep[],
  operations: readonly RecordedOperation[],
): readonly CauseStep[] {
  const { trace } = run;
  const facts = trace.filter(isTabFact).filter(({ atUs }) => atUs <= run.violation!.atUs);
  if (facts.length === 0) return steps;
  const tabs = new Set(facts.map(({ node }) => node));
  const shown = steps.flatMap(({ n, weight }) => (weight === "fault" ? (trace[n - 1] ?? []) : []));
  const reworded = steps.map((step) => {
    const record = trace[step.n - 1];
    if (record === undefined || !tabs.has(record.node)) return step;
    // Only a page that has asked for its own reload exits without a fault.
    if (record.kind === "fact" && record.exit !== undefined) return { ...step, text: "reloads itself" };
    return step.weight === "fault" && record.kind === "crash" ? endStep(trace, facts, record) : step;
  });
  const ends = endsAfterItem(run, facts).filter((end) => !shown.includes(end));
  const ranked = rankFacts(run, facts, [...shown, ...ends], operations).slice(0, max.steps);
  const item = run.violation!.data?.["item"];
  const hasItem = ({ page }: TabFact): boolean =>
    typeof item === "string" && [page, ...(page.contents ?? [])].some(({ text }) => text.includes(item));
  const saving = named(facts, "storage-commit").find(hasItem);
  const factSteps = ranked.map((fact) => factStep(fact, fact === saving));
  // The step of a killed worker says all that its fault does.
  const killsUs = named(ranked, "worker-end").map(({ atUs }) => atUs);
  const isWorkerKill = ({ n, atUs }: CauseStep): boolean => Object(trace[n - 1]).fault === "kill" && killsUs.includes(atUs);
  return [...reworded.filter((step) => !isWorkerKill(step)), ...ends.map((end) => endStep(trace, facts, end)), ...factSteps];
}

/** Says which of the tabs that act in these steps share a profile. Undefined if none do. */
export function profilesSentence({ trace }: TracedRun, steps: readonly CauseStep[]): string | undefined {
  const acting = new Set(steps.map(({ who }) => who));
  const profiles = new Map(trace.filter(isTabFact).map(({ node, page }) => [node, page.profile]));
  const tabs = [...profiles.keys()].filter((tab) => acting.has(tab)).sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const shared = [...Map.groupBy(tabs, (tab) => profiles.get(tab)!)].filter(([, own]) => own.length > 1);
  if (shared.length === 0) return undefined;
  return shared.map(([profile, own]) => `${listWords(own)} are tabs of ${profile}.`).join(" ");
}
