/** The progress bar: runs per second, violations, time left. Without a terminal, a long campaign logs a line now and then. */

import { SingleBar } from "cli-progress";
import type { LongRun } from "../../campaign/executors/executor.ts";
import type { Progress } from "../../campaign/loop.ts";
import { count, formatRoughDuration } from "../../report/words/text.ts";
import { visible } from "../../text/data.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";
import { complain } from "../terminal.ts";

const logEveryMs = 30_000;
/** A start that takes less time needs no line in a log. */
const quietMs = 5_000;
/** How often the start of servers is looked at, and how often a log gets a line about it. */
const startEveryMs = { look: 1_000, log: 10_000 } as const;

export class Status {
  private readonly bar: SingleBar | undefined;
  private readonly startedMs = performance.now();
  private shown = false;
  private loggedMs = Number.NEGATIVE_INFINITY;
  private latest: string | undefined;
  /** The first result of the current campaign. What came before it is not repeated, so it says little about the later runs. */
  private first: { readonly sinceMs: number; readonly atMs: number; readonly runs: number } | undefined;
  /** By the scenario's name. */
  private readonly searches = new Map<string, string>();

  /** `format`: that of cli-progress. */
  constructor(format = "{title}{bar} {what}") {
    const isWatched = process.stdout.isTTY && process.env["CI"] === undefined;
    this.bar = isWatched ? new SingleBar({ format, clearOnComplete: true, hideCursor: true, barsize: 20 }) : undefined;
  }

  get isShown(): boolean {
    return this.shown;
  }

  /** `sinceMs`: the start of the campaign, from `performance.now()`. `workers`: who makes the runs, where that changes. */
  campaign(name: string, sinceMs: number, progress: Progress, workers = ""): void {
    const { phase, runs, resumed = 0, of, violations, time, smaller } = progress;
    const speed = ((runs - resumed) * 1000) / Math.max(1, performance.now() - sinceMs);
    const rate = `runs, ${Math.round(speed)} per second, ${violations} violations${workers}`;
    // Nobody watches a campaign on many machines, so its log gets a line now and then.
    if (this.bar === undefined && workers !== "" && phase === "run" && performance.now() - this.loggedMs >= logEveryMs) {
      this.loggedMs = performance.now();
      complain(`${name}: ${runs} ${rate}`);
    }
    const isFirst = phase === "run" && this.first?.sinceMs !== sinceMs;
    if (isFirst) this.first = { sinceMs, atMs: performance.now(), runs };
    const leftMs = phase === "run" && time === undefined ? (of - runs) * this.msPerRun(runs, resumed) : 0;
    const done = `${count(runs, "run")}, ${count(violations ?? 0, "violation")}${leftMs >= quietMs ? `; about ${roughly(leftMs)} for the other ${of - runs}` : ""}`;
    this.latest = `${name}: ${phase === "shrink" ? shrinkingText(runs, of, smaller) : done}`;
    if (isFirst && this.bar === undefined && violations === 0 && runs - resumed === 1 && leftMs >= quietMs)
      this.stage(this.latest);
    if (phase === "shrink") this.show(`${name} `, runs, of, undefined, () => shrinkingText(runs, of, smaller));
    else if (time === undefined) this.show(`${name} `, runs, of, leftMs, () => `${runs}/${of} ${rate}`);
    // With --time the bar shows the time, as the number of runs is not known.
    else
      this.show(
        `${name} `,
        Math.min(time.elapsed, time.of),
        time.of,
        Math.max(0, time.of - time.elapsed),
        () => `${runs} ${rate}`,
      );
  }

  private msPerRun(runs: number, resumed: number): number {
    const { sinceMs, atMs, runs: firstRuns } = this.first!;
    // Several workers finish their first runs at almost the same time.
    const isSteady = runs > firstRuns && performance.now() - atMs >= Math.min(atMs - sinceMs, logEveryMs);
    return isSteady
      ? (performance.now() - atMs) / (runs - firstRuns)
      : (performance.now() - sinceMs) / Math.max(1, runs - resumed);
  }

  /** Shows a stage of a long run: beside the bar, or as a line if there is no bar. */
  stage(text: string): void {
    const elapsedMs = performance.now() - this.startedMs;
    if (this.bar !== undefined) this.show("", 0, 1, undefined, () => text);
    else if (elapsedMs >= quietMs) complain(`after ${roughly(elapsedMs)}: ${text}`);
  }

  /** Records how far the search of a scenario has come, for `logWhileSilent`. */
  search(scenario: Scenario, text: string): void {
    this.searches.set(fullName(scenario), text);
  }

  /**
   * Logs a line every 30 s while no bar is shown, until the returned function is called. It needs a timer, because the first run of a
   * scenario may wait minutes for the search for races. `current`: the first scenario that has not finished. A long run is logged
   * also while the bar is shown, as the bar stands still then.
   */
  logWhileSilent(current: () => Scenario | undefined, longRuns: () => readonly LongRun[] = () => []): () => void {
    const sinceMs = performance.now();
    const timer = setInterval(() => {
      const after = `after ${roughly(performance.now() - sinceMs)}`;
      // The progress of a search says more than one of its dry runs.
      const run = longRuns().find(({ purpose, scenario }) => purpose !== "plan" || !this.searches.has(fullName(scenario)));
      if (run?.waitsFor !== undefined && this.bar === undefined) return;
      if (run !== undefined) {
        this.clear();
        complain(`${after}: ${longRunText(run)}`);
      } else if (!this.shown) complain(`${after}: ${this.latest ?? idleText(current(), this.searches)}`);
    }, logEveryMs).unref();
    const stopShowing = this.showStarts(longRuns);
    return () => {
      clearInterval(timer);
      stopShowing();
    };
  }

  /** Shows what a slow start is waiting for, until the returned function is called. */
  private showStarts(longRuns: () => readonly LongRun[]): () => void {
    let shownMs = Number.NEGATIVE_INFINITY;
    const timer = setInterval(() => {
      const run = longRuns().find(({ waitsFor }) => waitsFor !== undefined);
      // The start of a later run is like that of the first, and the figures of the campaign say more.
      const everyMs = this.latest === undefined ? startEveryMs.log : logEveryMs;
      if (run === undefined || (this.bar === undefined ? performance.now() - shownMs < everyMs : this.latest !== undefined))
        return;
      shownMs = performance.now();
      this.stage(longRunText(run));
    }, startEveryMs.look).unref();
    return () => clearInterval(timer);
  }

  show(title: string, value: number, total: number, leftMs: number | undefined, text: () => string): void {
    if (this.bar === undefined) return;
    const payload = { title, what: leftMs === undefined ? text() : `${text()}, ${roughly(leftMs)} left` };
    if (!this.shown) this.bar.start(total, value, payload);
    this.bar.setTotal(total);
    this.bar.update(value, payload);
    this.shown = true;
  }

  clear(): void {
    this.latest = undefined;
    if (this.shown) this.bar?.stop();
    this.shown = false;
  }
}

/** What is going on while no run reports progress. */
function idleText(scenario: Scenario | undefined, searches: ReadonlyMap<string, string>): string {
  if (scenario === undefined) return "analysing the failures";
  const name = fullName(scenario);
  return `${name}: ${searches.get(name) ?? (scenario.workload.name === "api" ? "still starting the app" : "waiting for the first runs")}`;
}

/** "raft: seed 7 is still running: 1.4 s of virtual time, 52000 events" */
function longRunText({ scenario, purpose, seed, event, atUs, waitsFor }: LongRun): string {
  const what = {
    seed: (seed ?? 0) < 0 ? "a dry run" : `seed ${seed}`,
    plan: "a dry run",
    failure: "a run for the report of a failure",
  }[purpose];
  if (waitsFor !== undefined)
    return `${fullName(scenario)}: ${what} is starting, at ${formatRoughDuration(atUs)} of virtual time: ${visible(waitsFor)}`;
  return `${fullName(scenario)}: ${what} is still running: ${formatRoughDuration(atUs)} of virtual time, ${count(event, "event")}`;
}

function roughly(ms: number): string {
  return ms < 120_000 ? `${Math.ceil(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`;
}

/** "shrinking failures: 1 of 3 done; seed 14: 640 runs so far, 5 operations and 1 fault left" */
export function shrinkingText(done: number, of: number, [first]: Progress["smaller"] = []): string {
  const text = `shrinking failures: ${done} of ${of} done`;
  if (first === undefined) return text;
  return `${text}; seed ${first.seed}: ${count(first.runs, "run")} so far, ${count(first.operations, "operation")} and ${count(first.faults, "fault")} left`;
}
