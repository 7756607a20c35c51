/** Assesses every alert of one run against what really happened: its breaches, its score, and the blind spots. */

import type { Recording } from "../checkers/recording.ts";
import { labelOf } from "../promql/labels.ts";
import type { Rule } from "../promql/rule-file.ts";
import { type Breach, type Conduct, groundsOf, type Interval, judgeDemand, type Truth, united } from "./demands.ts";
import type { Detecting } from "./detectors.ts";
import { attemptsOf, type Episode, episodesOf, isBad, usualSuffering } from "./harm.ts";
import { Provability } from "./provable.ts";
import type { AlertScore, Scores } from "./scores.ts";
import { type Demand, expectationOf, type Observation, type Suffering, scrapeMs } from "./settings.ts";
import { type Watched, watch } from "./watch.ts";

/** All rules of one name. */
export interface AssessedAlert extends Conduct {
  readonly name: string;
  readonly rules: readonly Rule[];
  /** Undefined if it is only scored, or must stay silent. */
  readonly demand: Demand | undefined;
  /** Only those that violate the scenario. */
  readonly breaches: readonly Breach[];
  readonly score: AlertScore;
}

export interface Assessment {
  readonly observation: Observation;
  readonly detecting: Detecting;
  readonly watched: Watched;
  readonly provability: Provability;
  readonly truth: Truth;
  /** What counts as harm where nothing is demanded, and when it happened. */
  readonly usual: Suffering;
  readonly suffered: readonly Episode[];
  readonly alerts: readonly AssessedAlert[];
  scoresOf(seed: number): Scores;
}

/** How long after a harm an alert without a demand still belongs to it, in multiples of the least duration of a harm. */
const usualPatience = 15;

/** When clients began. */
export function readyMsOf({ history }: Recording): number {
  return history.reduce((first, { invokedAtUs }) => (invokedAtUs >= 0 ? Math.min(first, invokedAtUs / 1_000) : first), Infinity);
}

export function assess(observation: Observation, detecting: Detecting, recording: Recording): Assessment {
  const { log, faults, untilMs } = recording.monitored!;
  const { originMs, evaluateMs, detectors } = observation;
  const everyMs = scrapeMs(observation);
  const watched = watch(observation, log, Math.min(readyMsOf(recording), everyMs, faults[0]?.fromMs ?? everyMs), detecting);
  const provability = new Provability(watched);
  const truth: Truth = { attempts: attemptsOf(recording.history), faults, untilMs };
  const usual = usualSuffering(truth.attempts, everyMs);
  const patienceMs = usualPatience * usual.forMs;
  const usualDemand: Demand = { when: usual, text: "", firesWithinMs: patienceMs, clearsWithinMs: patienceMs };
  const suffered = episodesOf(truth.attempts, usual, usual.forMs / 2).filter(({ fromMs, toMs }) => toMs - fromMs >= usual.forMs);
  const usualGrounds = { ...groundsOf(usualDemand, truth), must: suffered };

  const firings = new Map<string, Interval[]>();
  const fired =
    watched.held?.map(({ labels, pagedMs, toMs }) => ({ labels, firingMs: pagedMs, endMs: toMs })) ?? watched.rules.alerts;
  for (const { labels, firingMs, endMs = Number.POSITIVE_INFINITY } of fired) {
    const name = labelOf(labels, "alertname");
    if (!firings.has(name)) firings.set(name, []);
    if (firingMs !== undefined) firings.get(name)!.push({ fromMs: firingMs - originMs, toMs: endMs - originMs });
  }
  const byName = new Map<string, Rule[]>();
  for (const rule of watched.groups.flatMap(({ rules }) => rules))
    if (rule.kind === "alert") byName.set(rule.name, [...(byName.get(rule.name) ?? []), rule]);
  for (const { name } of detectors) byName.set(name, byName.get(name) ?? []);

  const alerts = [...byName].map(([name, all]): AssessedAlert => {
    const obstacles = all.map((rule) => provability.obstacleOf(rule, untilMs));
    const rules = all.filter((_, i) => obstacles[i] === undefined);
    const expectation = expectationOf(observation, name);
    const demand = typeof expectation === "string" ? undefined : expectation;
    const reachMs = Math.max(0, ...rules.map((rule) => provability.reachMs(rule)));
    const conduct = { firings: united(firings.get(name) ?? []), reachMs, warmMs: warmMsOf(reachMs) };
    const kind = detectors.find((detector) => detector.name === name)?.kind ?? "rule";
    const isProven = rules.length > 0;
    const shown = isProven
      ? conduct.firings.filter(({ fromMs, toMs }) => Math.max(fromMs, conduct.warmMs) < Math.min(toMs, untilMs))
      : [];
    const { due, delaysMs, breaches } = !isProven
      ? { due: 0, delaysMs: [], breaches: [] }
      : demand !== undefined
        ? judgeDemand(demand, conduct, truth)
        : judgeDemand({ ...usualDemand, firesWithinMs: 0 }, conduct, truth, usualGrounds);
    const noise = shown.map((firing): Breach => ({ code: "alert-false", atMs: Math.max(firing.fromMs, conduct.warmMs), firing }));
    const count = (code: Breach["code"]): number => breaches.filter((breach) => breach.code === code).length;
    const score: AlertScore = {
      kind,
      isJudged: expectation !== "ignored",
      due,
      missed: count("alert-missed"),
      late: demand === undefined ? 0 : count("alert-late"),
      delayMs: delaysMs.reduce((sum, ms) => sum + Math.round(ms), 0),
      longestDelayMs: Math.round(Math.max(0, ...delaysMs)),
      fired: shown.length,
      falseAlarms: expectation === "silent" ? noise.length : count("alert-false"),
      unproven: Number(!isProven),
      ...(!isProven && { why: obstacles[0] ?? "healthy runs had no metric to learn from" }),
    };
    const violations = demand !== undefined ? breaches : expectation === "silent" ? noise : [];
    return { ...conduct, ...(!isProven && { firings: [] }), name, rules, demand, breaches: violations, score };
  });

  /** A rule has its full range of samples, and what it made of fewer has passed through Alertmanager. */
  function warmMsOf(reachMs: number): number {
    const longestMs = Math.max(evaluateMs, ...observation.groups.map(({ intervalMs = 0 }) => intervalMs));
    return reachMs + 2 * everyMs + longestMs;
  }

  // An alert that always fires, such as a watchdog, tells of no harm.
  const telling = alerts.flatMap(({ firings, warmMs }) =>
    firings.filter(({ fromMs, toMs }) => fromMs > warmMs || toMs < untilMs),
  );
  const blind = suffered.filter(
    ({ fromMs, toMs }) => !telling.some((one) => one.toMs > fromMs && one.fromMs <= toMs + patienceMs),
  );
  const notes = [
    ...[...watched.mute]
      .filter(([role]) => watched.store.all.length === 0 || observation.jobs.some((job) => job.role === role && !job.isGuessed))
      .map(([role, error]) => `no scrape of ${role} succeeded: ${error}`),
    ...[...watched.rules.failures].map(([rule, { message }]) => `the rule ${rule.name} could not be evaluated: ${message}`),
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
  return { observation, detecting, watched, provability, truth, usual, suffered, alerts, scoresOf };
}

/** "96% of 130 operations failed" */
export function describeHarm({ attempts }: Truth, suffering: Suffering, { fromMs, toMs }: Interval): string {
  const within = attempts.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs);
  const bad = within.filter((attempt) => isBad(suffering, attempt));
  const failed = suffering.countsErrors ? bad.filter(({ error }) => error !== undefined).length : 0;
  const slow = `took over ${Math.round(suffering.slowerThanMs ?? 0)} ms`;
  const how =
    !suffering.countsErrors || (failed === 0 && bad.length > 0) ? slow : failed < bad.length ? `failed or ${slow}` : "failed";
  return `${bad.length} of ${within.length} operations ${how}`;
}
