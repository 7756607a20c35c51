/** The progress bar: runs per second, violations, time left. Without a terminal, a long campaign logs a line now and then. */

import { clearScreenDown, moveCursor } from "node:readline";
import { SingleBar } from "cli-progress";
import type { LongRun, ShrinkProgress } from "../../campaign/executors/executor.ts";
import type { Progress } from "../../campaign/loop.ts";
import { count, formatRoughDuration } from "../../report/words/text.ts";
import { wrapped } from "../../report/words/wrap.ts";
import { visible } from "../../text/data.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";
import { complain } from "../terminal.ts";

const logEveryMs = 30_000;
/** A start that takes less time needs no line in a log. */
const quietMs = 5_000;
/** How often the current runs are looked at. */
const lookEveryMs = 1_000;
/** For a terminal that reports no size. */
const usualScreen = { columns: 80, rows: 24 } as const;

/** What is known about a command's length before any run has ended. Times are in ms. */
interface Extent {
  readonly runs?: number;
  readonly workers?: number;
  readonly time?: number;
  /** A value of `performance.now()`. */
  readonly deadlineMs?: number;
}

export class Status {
  private readonly bar: SingleBar | undefined;
  private readonly startedMs = performance.now();
  private shown = false;
  private loggedMs = Number.NEGATIVE_INFINITY;
  private latest: (Progress & { readonly name: string }) | undefined;
  /** When the current phase is expected to end, by `performance.now()`. */
  private endsAtMs: number | undefined;
  /** The failure that is being shrunk: when that began, and its last share of the budget. */
  private shrunk: { readonly seed: number; readonly sinceMs: number; spent: number } | undefined;
  private extent: Extent = {};
  /** The last stage that was shown beside the bar. It stays until there is more to say. */
  private shownStage: string | undefined;
  /** The first result of the current campaign. What came before it is not repeated, so it says little about the later runs. */
  private first: { readonly sinceMs: number; readonly atMs: number; readonly runs: number } | undefined;
  /** By the scenario's name. */
  private readonly searches = new Map<string, string>();

  /** The next result repeats these lines, so they must not stay on the screen. In a log, they have yet to be printed. */
  private previews: string[] = [];
  /** So many lines above the bar are previews. */
  private previewsShown = 0;

  /** `format`: that of cli-progress. */
  constructor(format = "{title}{bar} {what}") {
    const isWatched = process.stdout.isTTY && process.env["CI"] === undefined;
    this.bar = isWatched ? new SingleBar({ format, clearOnComplete: true, hideCursor: true, barsize: 10 }) : undefined;
  }

  get isShown(): boolean {
    return this.shown;
  }

  /** `sinceMs`: the start of the campaign, from `performance.now()`. `workers`: who makes the runs, where that changes. */
  campaign(name: string, sinceMs: number, progress: Progress, workers = ""): void {
    const { phase, runs, resumed = 0, of, violations, time, smaller } = progress;
    const speed = ((runs - resumed) * 1000) / Math.max(1, performance.now() - sinceMs);
    const perSecond = speed < 1 && workers === "" ? "" : `${Math.round(speed)} per second, `;
    const rate = `runs, ${perSecond}${failuresText(progress)}${workers}`;
    // Nobody watches a campaign on many machines, so its log gets a line now and then.
    if (this.bar === undefined && workers !== "" && phase === "run" && performance.now() - this.loggedMs >= logEveryMs) {
      this.loggedMs = performance.now();
      complain(`${name}: ${runs} ${rate}`);
    }
    const isFirst = phase === "run" && this.first?.sinceMs !== sinceMs;
    if (isFirst) this.first = { sinceMs, atMs: performance.now(), runs };
    const leftMs = phase === "run" && time === undefined ? (of - runs) * this.msPerRun(runs, resumed) : 0;
    if (phase !== this.latest?.phase) this.endsAtMs = undefined;
    this.latest = { ...progress, name };
    if (phase === "shrink") this.estimateShrinking(smaller?.[0]);
    else this.endsAtMs = performance.now() + (time === undefined ? leftMs : time.of - time.elapsed);
    if (isFirst && this.bar === undefined && violations === 0 && runs - resumed === 1 && leftMs >= quietMs)
      this.stage(this.lineOf(undefined)!);
    if (phase === "shrink") this.show(`${name} `, runs, of, undefined, () => shrinkingText(runs, of, smaller) + this.estimate());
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

  private estimateShrinking(progress: ShrinkProgress | undefined): void {
    if (progress === undefined) return;
    const { seed, spent = 0 } = progress;
    if (this.shrunk?.seed !== seed) this.shrunk = { seed, sinceMs: performance.now(), spent: 0 };
    if (spent <= this.shrunk.spent) return;
    this.shrunk.spent = spent;
    this.endsAtMs = this.shrunk.sinceMs + (performance.now() - this.shrunk.sinceMs) / spent;
  }

  /** "; about 40 s left", or nothing while there is no basis for it. */
  private estimate(run?: LongRun): string {
    const { deadlineMs = Infinity, time, runs, workers = 1 } = this.extent;
    const nowMs = performance.now();
    const endsAtMs = run?.purpose === "failure" ? undefined : this.endsAtMs;
    // Shrinking often ends before its budget does.
    const word = this.latest?.phase === "shrink" ? "up to" : "about";
    if (endsAtMs !== undefined && endsAtMs > nowMs && endsAtMs < deadlineMs) return `; ${word} ${roughly(endsAtMs - nowMs)} left`;
    if (Number.isFinite(deadlineMs)) return `; up to ${roughly(Math.max(1, deadlineMs - nowMs))} left`;
    if (run?.purpose !== "seed" || this.latest !== undefined || time !== undefined) return "";
    const laterRounds = Math.ceil((runs ?? run.scenario.runs) / workers) - 1;
    return laterRounds > 0 ? `; probably over ${roughly(laterRounds * run.elapsedMs)} left` : "";
  }

  /** The current step and the time left. Undefined if nothing has reported progress. */
  private lineOf(run: LongRun | undefined): string | undefined {
    const { latest } = this;
    if (run !== undefined && latest?.smaller?.[0] === undefined) return longRunText(run) + this.estimate(run);
    return latest && `${latest.name}: ${progressText(latest)}${this.estimate()}`;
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
    if (this.bar !== undefined) {
      this.shownStage = text;
      this.show("", 0, 1, undefined, () => text);
    } else if (elapsedMs >= quietMs) complain(`after ${roughly(elapsedMs)}: ${text}`);
  }

  /**
   * Shows a part of the next result ahead of it. In a terminal, the result then replaces it. A log cannot take a line back, so it gets
   * one only if the command has been keeping its user waiting.
   */
  preview(text: string): void {
    this.previews.push(text);
    if (this.hasScreen) {
      this.hide();
      this.show("", 0, 1, undefined, () => this.lineOf(undefined) ?? "running");
    } else this.logPreviews();
  }

  /** Leaves the previews on the screen, or prints them. An interrupted run may have no result that repeats them. */
  keepPreviews(): void {
    const texts = this.previews.splice(0);
    if (this.previewsShown === 0) for (const text of texts) complain(text);
    this.previewsShown = 0;
  }

  private get hasScreen(): boolean {
    return this.bar !== undefined && process.stderr.isTTY;
  }

  private logPreviews(): void {
    const elapsedMs = performance.now() - this.startedMs;
    if (this.hasScreen || elapsedMs < logEveryMs) return;
    for (const text of this.previews.splice(0)) complain(`after ${roughly(elapsedMs)}: ${text}`);
  }

  /** They can be erased only while all fit on the screen, so only the latest are shown. */
  private showPreviews(): void {
    if (!this.hasScreen) return;
    const [columns, rows] = [process.stderr.columns || usualScreen.columns, process.stderr.rows || usualScreen.rows];
    const all = this.previews.flatMap((text) => wrapped(text, "", "  ", columns - 1).map((line) => line.slice(0, columns - 1)));
    const lines = all.slice(-Math.max(1, rows - 2));
    for (const line of lines) complain(line);
    this.previewsShown = lines.length;
  }

  /** Records how far the search of a scenario has come, for `logWhileSilent`. */
  search(scenario: Scenario, text: string): void {
    this.searches.set(fullName(scenario), text);
  }

  /**
   * Keeps the line of progress up to date, until the returned function is called. Without a bar, it
   * logs that line every 30 s, and when a start gets stuck. It needs a timer, because a run or a search may take minutes.
   * `current` is the first scenario that has not finished.
   */
  logWhileSilent(
    current: () => Scenario | undefined,
    longRuns: () => readonly LongRun[] = () => [],
    extent: Extent = {},
  ): () => void {
    this.extent = extent;
    let dueMs = performance.now() + logEveryMs;
    let wasStuck = false;
    const update = (): void => {
      this.logPreviews();
      // The progress of a search says more than one of its dry runs.
      const run = longRuns().find(({ purpose, scenario }) => purpose !== "plan" || !this.searches.has(fullName(scenario)));
      const line = this.lineOf(run) ?? this.shownStage ?? idleText(current(), this.searches);
      const { latest } = this;
      if (this.bar === undefined) {
        const isNewlyStuck = run?.isStuck === true && !wasStuck;
        if (performance.now() < dueMs && !isNewlyStuck) return;
        wasStuck ||= isNewlyStuck;
        dueMs = performance.now() + logEveryMs;
        this.stage(line);
      } else if (latest === undefined || (latest.phase === "run" && (run !== undefined || !this.shown)))
        this.show("", latest?.time?.elapsed ?? latest?.runs ?? 0, latest?.time?.of ?? latest?.of ?? 1, undefined, () => line);
    };
    const timer = setInterval(update, lookEveryMs).unref();
    return () => clearInterval(timer);
  }

  show(title: string, value: number, total: number, leftMs: number | undefined, text: () => string): void {
    if (this.bar === undefined) return;
    const payload = { title, what: leftMs === undefined ? text() : `${text()}, ${roughly(leftMs)} left` };
    if (!this.shown) {
      this.showPreviews();
      this.bar.start(total, value, payload);
    }
    this.bar.setTotal(total);
    this.bar.update(value, payload);
    this.shown = true;
  }

  /** Prints a message in the place of the bar, which returns with the next progress. */
  print(text: string): void {
    this.hide();
    complain(text);
  }

  clear(): void {
    this.latest = undefined;
    this.endsAtMs = undefined;
    this.shrunk = undefined;
    this.shownStage = undefined;
    this.previews = [];
    this.hide();
  }

  private hide(): void {
    if (this.shown) this.bar?.stop();
    this.shown = false;
    if (this.previewsShown === 0) return;
    moveCursor(process.stderr, 0, -this.previewsShown);
    clearScreenDown(process.stderr);
    this.previewsShown = 0;
  }
}

/** What is going on while no run reports progress. */
function idleText(scenario: Scenario | undefined, searches: ReadonlyMap<string, string>): string {
  if (scenario === undefined) return "analysing the failures";
  const name = fullName(scenario);
  return `${name}: ${searches.get(name) ?? (scenario.workload.name === "api" ? "still starting the app" : "running its first batch of seeds")}`;
}

function failuresText({ violations = 0, exceedsLimit }: Progress): string {
  if (exceedsLimit !== true) return count(violations, "violation");
  return violations === 0 ? "a limit is exceeded" : `${count(violations, "violation")}, and a limit is exceeded`;
}

function progressText(progress: Progress): string {
  const { phase, runs, of, time, smaller } = progress;
  if (phase === "shrink") return shrinkingText(runs, of, smaller);
  const done = time === undefined ? `${runs} of ${count(of, "run")}` : count(runs, "run");
  return `${done}, ${failuresText(progress)}`;
}

/** "raft: seed 7, at 1.4 s of virtual time, after 52000 events" */
function longRunText({ scenario, purpose, seed = -1, event, atUs, waitsFor }: LongRun): string {
  const step = {
    seed: seed < 0 ? "dry run" : `seed ${seed}`,
    plan: "dry run",
    determinism: `checking that seed ${seed} repeats`,
    failure: "explaining a failure",
  }[purpose];
  // Many events in little time point to nodes that keep replying to each other.
  const position = `at ${formatRoughDuration(atUs)} of virtual time, after ${count(event, "event")}`;
  const state = waitsFor === undefined ? position : `starting: ${visible(waitsFor)}`;
  return `${visible(fullName(scenario))}: ${step}, ${state}`;
}

function roughly(ms: number): string {
  return ms < 120_000 ? `${Math.ceil(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`;
}

/** "shrinking seed 14 (1 of 3 done): now 5 operations and 1 fault" */
export function shrinkingText(done: number, of: number, [first]: Progress["smaller"] = []): string {
  const others = of > 1 ? ` (${done} of ${of} done)` : "";
  if (first === undefined) return `explaining a failure${others}`;
  return `shrinking seed ${first.seed}${others}: now ${count(first.operations, "operation")} and ${count(first.faults, "fault")}`;
}
