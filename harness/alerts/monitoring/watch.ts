/** Replays the monitor's log through Prometheus and Alertmanager, to get the stored series and the resulting alerts. */

import type { MonitorEntry } from "../../check/checkers/recording.ts";
import { Alertmanager, type Held } from "../promql/alertmanager.ts";
import { PageError, PageReader, type PageSample } from "../promql/exposition.ts";
import type { Labels } from "../promql/labels.ts";
import type { RuleGroup } from "../promql/rule-file.ts";
import { type Alert, RuleEvaluator, type RuleOptions } from "../promql/rules.ts";
import { append, type Series, Store } from "../promql/store.ts";
import { type Monitoring, scrapeMs } from "./settings.ts";

type Scrape = Extract<MonitorEntry, { kind: "scrape" }>;

/** The times of `store`, `rules` and `hold` count from the observation's origin; all others from the start of the run. */
export interface Watched {
  readonly store: Store;
  /** The recording and alerting rules, and the detectors as the last group. */
  readonly groups: readonly RuleGroup[];
  readonly rules: RuleEvaluator;
  /** What Alertmanager makes of the alerts that count. Undefined without its configuration. */
  hold(counts: (alert: Alert) => boolean): readonly Held[] | undefined;
  /** The type and the help text of each metric that a page has declared. */
  readonly types: ReadonlyMap<string, string>;
  readonly helps: ReadonlyMap<string, string>;
  readonly failedScrapes: readonly { readonly atMs: number; readonly node: string; readonly error: string }[];
  /** When the monitor did not work. */
  readonly gaps: readonly { readonly fromMs: number; readonly toMs: number }[];
  /** Roles of which no node ever served a page, each with the last error. */
  readonly mute: ReadonlyMap<string, string>;
}

/** One node of one job. */
export class Target {
  readonly reader: PageReader;
  private readonly store: Store;
  private readonly own: Readonly<Record<string, Labels>>;
  private last: ReadonlySet<Series> = new Set();

  constructor(store: Store, labels: Labels) {
    this.store = store;
    this.reader = new PageReader(labels);
    const names = ["up", "scrape_duration_seconds", "scrape_samples_scraped"];
    this.own = Object.fromEntries(names.map((name) => [name, { __name__: name, ...labels }]));
  }

  /** A series of the last scrape that this one lacks is stale at once. */
  write(samples: readonly PageSample[], atMs: number): void {
    const now = new Set<Series>();
    for (const sample of samples) {
      const series = this.store.series(sample.labels);
      append(series, sample.atMs ?? atMs, sample.value);
      if (sample.atMs === undefined) now.add(series);
    }
    for (const series of this.last) if (!now.has(series)) append(series, atMs, null);
    this.last = now;
  }

  /** `samples` are undefined for a scrape that failed. */
  scraped(samples: readonly PageSample[] | undefined, atMs: number, tookMs: number): void {
    this.write(samples ?? [], atMs);
    const values = [Number(samples !== undefined), tookMs / 1_000, samples?.length ?? 0];
    for (const [i, labels] of Object.values(this.own).entries()) append(this.store.series(labels), atMs, values[i]!);
  }

  /** A monitor that has restarted does not know what it scraped before, and so marks nothing stale. */
  forget(): void {
    this.last = new Set();
  }
}

/** `readyMs`: when clients began. A scrape that fails earlier has met a system that was still starting, and does not count. */
export function watch(
  observation: Monitoring,
  log: readonly MonitorEntry[],
  readyMs: number,
  detecting?: { readonly group: RuleGroup } & Pick<RuleOptions, "keeps">,
): Watched {
  const { originMs, jobs, evaluateMs, routing } = observation;
  const store = new Store();
  const groups = [...observation.groups, ...(detecting === undefined ? [] : [detecting.group])];
  const rules = new RuleEvaluator(store, { stepMs: evaluateMs, ...detecting });
  const sent: { readonly alert: Alert; readonly atMs: number; readonly untilMs: number }[] = [];
  const targets = new Map<string, Target>();
  const read = (
    scrape: Scrape,
  ): { readonly target: Target; readonly samples?: readonly PageSample[]; readonly error: string } => {
    const key = `${scrape.job} ${scrape.node}`;
    const target = targets.get(key) ?? new Target(store, { instance: scrape.node, ...jobs[scrape.job]!.labels });
    targets.set(key, target);
    try {
      return {
        target,
        error: scrape.error ?? "",
        ...(scrape.page !== undefined && { samples: target.reader.read(scrape.page) }),
      };
    } catch (error) {
      if (error instanceof PageError) return { target, error: error.message };
      throw error;
    }
  };
  const scrapes = log.filter((entry) => entry.kind === "scrape");
  const serves = jobs.map((_, job) => scrapes.some((scrape) => scrape.job === job && read(scrape).samples !== undefined));
  const mute = new Map<string, string>();
  const failedScrapes: Watched["failedScrapes"][number][] = [];
  const gaps: Watched["gaps"][number][] = [];
  const settlingMs = Math.max(...jobs.map(({ timeoutMs }) => timeoutMs), ...groups.map(({ queryOffsetMs }) => queryOffsetMs));
  let lastMs = 0;
  for (const entry of log) {
    if (entry.kind === "spans") continue;
    if (entry.atMs - lastMs > 2 * scrapeMs(observation)) gaps.push({ fromMs: lastMs, toMs: entry.atMs });
    const atMs = originMs + entry.atMs;
    if (entry.kind === "start") {
      rules.restart(originMs + lastMs, atMs);
      for (const target of targets.values()) target.forget();
    } else if (entry.kind === "scrape") {
      const { target, samples, error } = read(entry);
      const job = jobs[entry.job]!;
      if (!serves[entry.job]) mute.set(job.role, error);
      const counts = samples !== undefined || (entry.atMs >= readyMs && (serves[entry.job] || !job.isGuessed));
      if (counts) target.scraped(samples, atMs, entry.tookMs);
      if (counts && samples === undefined) failedScrapes.push({ atMs: entry.atMs, node: entry.node, error });
    } else if (entry.group < groups.length) {
      const group = groups[entry.group]!;
      const active = () => (routing === undefined ? [] : group.rules.flatMap((rule) => rules.activeOf(rule)));
      const before = active();
      rules.evaluator.settledMs = atMs - settlingMs - evaluateMs;
      rules.evaluate(group, atMs);
      // Prometheus lets an alert expire unless it is sent again, so those of a monitor that has stopped are resolved.
      const validMs = 4 * Math.max(60_000, group.intervalMs ?? evaluateMs);
      for (const alert of new Set([...before, ...active()]))
        if (alert.firingMs !== undefined) sent.push({ alert, atMs, untilMs: alert.endMs ?? atMs + validMs });
    }
    lastMs = Math.max(lastMs, entry.atMs);
  }
  const readers = [...targets.values()].map(({ reader }) => reader);
  return {
    store,
    groups,
    rules,
    hold(counts) {
      const alertmanager = routing && new Alertmanager(routing);
      for (const { alert, atMs, untilMs } of sent) if (counts(alert)) alertmanager!.receive(alert.labels, atMs, untilMs);
      alertmanager?.advance(originMs + lastMs);
      return alertmanager?.held;
    },
    types: new Map(readers.flatMap(({ types }) => [...types])),
    helps: new Map(readers.flatMap(({ helps }) => [...helps])),
    failedScrapes,
    gaps,
    mute,
  };
}
