/** Assesses every alert of one run against what really happened: its violations, its score, and the blind spots. */

import type { Recording } from "../../check/checkers/recording.ts";
import type { Held } from "../promql/alertmanager.ts";
import { labelOf } from "../promql/labels.ts";
import type { Rule } from "../promql/rule-file.ts";
import {
  type AlertTimeline,
  type AlertViolation,
  findIncidents,
  type GroundTruth,
  type Interval,
  judgeDemand,
  mergeIntervals,
} from "./demands.ts";
import type { Detecting } from "./detectors.ts";
import { attemptsOf, type Episode, episodesOf, isBad, usualSuffering } from "./harm.ts";
import { Provability } from "./provable.ts";
import type { AlertScore, Scores } from "./scores.ts";
import { type Demand, expectationOf, type Monitoring, type Suffering, scrapeMs } from "./settings.ts";
import { type Watched, watch } from "./watch.ts";

/** All rules of one name. */
export interface AssessedAlert extends AlertTimeline {
  readonly name: string;
  readonly rules: readonly Rule[];
  /** Undefined if it is only scored, or must stay silent. */
  readonly demand: Demand | undefined;
  /** Only the breaches that violate the scenario. */
  readonly breaches: readonly AlertViolation[];
  readonly score: AlertScore;
}

export interface Assessment {
  readonly observation: Monitoring;
  readonly detecting: Detecting;
  readonly monitorData: Watched;
  /** The alerts that reached Alertmanager. Undefined without its configuration. */
  readonly receivedAlerts: readonly Held[] | undefined;
  readonly provability: Provability;
  readonly truth: GroundTruth;
  /** What counts as harm where nothing is demanded, and when it happened. */
  readonly usual: Suffering;
  readonly harmEpisodes: readonly Episode[];
  readonly alerts: readonly AssessedAlert[];
  scoresOf(seed: number): Scores;
}

/** How long after a harm an alert without a demand still belongs to it, in multiples of the least duration of a harm. */
const usualPatience = 15;

/** When clients began. */
export function readyMsOf({ history }: Recording): number {
  return history.reduce((first, { invokedAtUs }) => (invokedAtUs >= 0 ? Math.min(first, invokedAtUs / 1_000) : first), Infinity);
}

export function assess(observation: Monitoring, detecting: Detecting, recording: Recording): Assessment {
  const { log, faults, untilMs } = recording.monitored!;
  const { originMs, evaluateMs, detectors } = observation;
  const everyMs = scrapeMs(observation);
  const readyMs = readyMsOf(recording);
  const monitorData = watch(observation, log, Math.min(readyMs, everyMs, faults[0]?.fromMs ?? everyMs), detecting);
  const lagMs = Math.max(
    evaluateMs,
    ...monitorData.groups.map(({ intervalMs = evaluateMs, queryOffsetMs }) => intervalMs + queryOffsetMs),
  );
  const startedMs = (Number.isFinite(readyMs) ? readyMs : 0) + 2 * everyMs + lagMs;
  const provability = new Provability(monitorData, originMs, startedMs);
  const truth: GroundTruth = { attempts: attemptsOf(recording.history), faults, untilMs, scrapeMs: everyMs };
  const usual = usualSuffering(truth.attempts, everyMs);
  const patienceMs = usualPatience * usual.forMs;
  const usualDemand: Demand = { when: usual, text: "", firesWithinMs: patienceMs, clearsWithinMs: patienceMs };
  const harmEpisodes = episodesOf(truth.attempts, usual, usual.forMs / 2, faults).filter(
    ({ fromMs, toMs }) => toMs - fromMs >= usual.forMs,
  );
  const usualIncidents = { ...findIncidents(usualDemand, truth), severe: harmEpisodes, minSevereMs: usual.forMs };

  const alerting = monitorData.groups.flatMap(({ rules }) => rules).filter(({ kind }) => kind === "alert");
  const obstacles = new Map(alerting.map((rule) => [rule, provability.obstacleOf(rule, untilMs)]));
  const proven = new Set(alerting.filter((rule) => obstacles.get(rule) === undefined));
  // What fires only because the simulation lacks a series, or has just begun, must not inhibit or delay another alert.
  const warm = new Map([...proven].map((rule) => [rule, provability.warmMs(rule)]));
  const receivedAlerts = monitorData.hold(
    ({ rule, pendingMs, endMs = Infinity }) =>
      proven.has(rule) && (pendingMs - originMs > startedMs || endMs - originMs > warm.get(rule)!),
  );
  const inRun = (fromMs: number, toMs = Number.POSITIVE_INFINITY) => ({ fromMs: fromMs - originMs, toMs: toMs - originMs });
  const firings = new Map<string, Interval[]>();
  const fired =
    receivedAlerts?.map(({ labels, pagedMs, toMs }) => ({ labels, firingMs: pagedMs, endMs: toMs })) ??
    monitorData.rules.alerts.filter(({ rule }) => proven.has(rule));
  for (const { labels, firingMs, endMs } of fired) {
    const name = labelOf(labels, "alertname");
    if (!firings.has(name)) firings.set(name, []);
    if (firingMs !== undefined) firings.get(name)!.push(inRun(firingMs, endMs));
  }
  const mayStandIn = new Set(alerting.filter((rule) => !proven.has(rule) && provability.standsUntilMs(rule) === 0));
  const untestedFirings = monitorData.rules.alerts.flatMap(({ rule, firingMs, endMs }) =>
    !mayStandIn.has(rule) || firingMs === undefined ? [] : [{ name: rule.name, ...inRun(firingMs, endMs) }],
  );
  const byName = new Map<string, Rule[]>();
  for (const rule of alerting) byName.set(rule.name, [...(byName.get(rule.name) ?? []), rule]);
  for (const { name } of detectors) byName.set(name, byName.get(name) ?? []);

  const alerts = [...byName].map(([name, all]): AssessedAlert => {
    const rules = all.filter((rule) => proven.has(rule));
    const expectation = expectationOf(observation, name);
    const demand = typeof expectation === "string" ? undefined : expectation;
    const maxOf = (figure: (rule: Rule) => number): number => Math.max(0, ...rules.map(figure));
    const timeline: AlertTimeline = {
      firings: mergeIntervals(firings.get(name) ?? []),
      lookbackMs: maxOf((rule) => provability.reachMs(rule)),
      keepFiringForMs: maxOf((rule) => rule.keepFiringForMs),
      warmUpEndMs: maxOf((rule) => warm.get(rule)!),
      canDetectFromMs: maxOf((rule) => Math.max(2 * everyMs, provability.blindMs(rule))),
      untestedFirings: untestedFirings.filter((one) => one.name === name),
    };
    const kind = detectors.find((detector) => detector.name === name)?.kind ?? "rule";
    const isProven = rules.length > 0;
    const shown = timeline.firings.filter(({ fromMs, toMs }) => Math.max(fromMs, timeline.warmUpEndMs) < Math.min(toMs, untilMs));
    const { due, delaysMs, breaches } =
      !isProven || expectation === "silent"
        ? { due: 0, delaysMs: [], breaches: [] }
        : demand !== undefined
          ? judgeDemand(demand, timeline, truth)
          : judgeDemand({ ...usualDemand, firesWithinMs: 0 }, timeline, truth, usualIncidents);
    const noise = shown.map(
      (firing): AlertViolation => ({ code: "alert-false", atMs: Math.max(firing.fromMs, timeline.warmUpEndMs), firing }),
    );
    const count = (code: AlertViolation["code"]): number => breaches.filter((violation) => violation.code === code).length;
    const score: AlertScore = {
      kind,
      isJudged: expectation !== "ignored",
      ...(demand !== undefined && { when: demand.text }),
      due,
      missed: count("alert-missed"),
      late: demand === undefined ? 0 : count("alert-late"),
      delayMs: delaysMs.reduce((sum, ms) => sum + Math.round(ms), 0),
      longestDelayMs: Math.round(Math.max(0, ...delaysMs)),
      fired: shown.length,
      falseAlarms: expectation === "silent" ? noise.length : count("alert-false"),
      unproven: Number(!isProven),
      ...(!isProven && { why: obstacles.get(all[0]!) ?? "runs without faults produced no metric to learn a baseline from" }),
    };
    const violations = demand !== undefined ? breaches : expectation === "silent" ? noise : [];
    return { ...timeline, name, rules, demand, breaches: violations, score };
  });

  const blind = harmEpisodes.filter(({ fromMs, toMs }) => {
    const telling = alerts.flatMap(({ rules, firings }) => {
      // An alert that always fires, such as a watchdog, tells of no harm.
      const stands = fromMs > startedMs && rules.every((rule) => provability.standsUntilMs(rule) >= untilMs);
      return stands ? [] : firings;
    });
    // The run may have ended before an alert could fire.
    const isCutShort = monitorData.rules.alerts.some(
      ({ pendingMs, firingMs = Infinity, endMs = Infinity }) =>
        toMs + usual.forMs > untilMs && pendingMs - originMs >= fromMs && Math.min(firingMs, endMs) - originMs > untilMs,
    );
    return !isCutShort && ![...telling, ...untestedFirings].some((one) => one.toMs > fromMs && one.fromMs <= toMs + patienceMs);
  });
  const notes = [
    ...[...monitorData.mute]
      .filter(
        ([role]) => monitorData.store.all.length === 0 || observation.jobs.some((job) => job.role === role && !job.isGuessed),
      )
      .map(([role, error]) => `no scrape of ${role} succeeded: ${error}`),
    ...[...monitorData.rules.failures].map(([rule, { message }]) => `the rule ${rule.name} could not be evaluated: ${message}`),
  ];
  const scoresOf = (seed: number): Scores => ({
    runs: 1,
    alerts: alerts.map(({ name, score }) => [name, score]),
    blindSpots: blind.length,
    firstBlindSpots: blind.map((episode) => ({
      seed,
      fromMs: Math.round(episode.fromMs),
      toMs: Math.round(episode.toMs),
      harm: describeHarm(truth, usual, episode),
      faults: [
        ...new Set(faults.filter((one) => one.fromMs <= episode.toMs && one.toMs >= episode.fromMs).map(({ what }) => what)),
      ],
    })),
    notes,
  });
  return { observation, detecting, monitorData, receivedAlerts, provability, truth, usual, harmEpisodes, alerts, scoresOf };
}

/** "96% of 130 operations failed" */
export function describeHarm({ attempts }: GroundTruth, suffering: Suffering, { fromMs, toMs }: Interval): string {
  const within = attempts.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  const bad = within.filter((attempt) => isBad(suffering, attempt));
  const failed = suffering.countsErrors ? bad.filter(({ error }) => error !== undefined).length : 0;
  const slow = `took over ${Math.round(suffering.slowerThanMs ?? 0)} ms`;
  const how =
    !suffering.countsErrors || (failed === 0 && bad.length > 0) ? slow : failed < bad.length ? `failed or ${slow}` : "failed";
  return `${bad.length} of ${within.length} operations ${how}`;
}
