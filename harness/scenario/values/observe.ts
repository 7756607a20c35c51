/** The keys `observe` and `alerts`: their schemas, and the observation that they describe with its files. */

import { z } from "zod";
import {
  type AlertExpectation,
  type Detector,
  type Monitoring,
  originMsOf,
  type ScrapeJob,
  type Suffering,
  scrapeMs,
} from "../../alerts/monitoring/settings.ts";
import { readAlertmanagerFile } from "../../alerts/promql/alertmanager-file.ts";
import type { ConfigProblem } from "../../alerts/promql/config-file.ts";
import { typeOf } from "../../alerts/promql/expression.ts";
import { ParseError, parse } from "../../alerts/promql/parse.ts";
import { readRuleFile } from "../../alerts/promql/rule-file.ts";
import { didYouMean } from "../../text/suggest.ts";
import { parseDuration } from "../../text/units.ts";
import { duration } from "../../text/units-schema.ts";
import type { FaultItem, Scenario } from "../../worlds/scenario.ts";
import { count, doc } from "../fields.ts";
import type { Path, Report } from "../problems/problems.ts";

const oneOrMore = <T extends z.ZodType>(one: T, error: string) => z.union([one, z.array(one).min(1)], { error });

const job = z.strictObject({
  every: doc(duration, "The time between two scrapes (default: 15s).").optional(),
  timeout: doc(duration, "The scrape timeout (default: 10s, or `every` if that is shorter).").optional(),
  role: doc(z.string(), "The role that is scraped (default: every role that serves metrics).").optional(),
  job: doc(z.string(), "The value of the label `job` (default: the name of the role).").optional(),
  path: doc(
    z.string().regex(/^\/\S*$/, { error: "expected a path such as /metrics" }),
    "The path of an app's metrics endpoint (default: /metrics).",
  ).optional(),
  port: doc(
    z.int().min(1).max(65_535),
    "The port of an app's metrics endpoint (default: the first port on which the process serves metrics).",
  ).optional(),
  labels: doc(z.record(z.string(), z.string()), "Further labels of its series, such as `namespace`.").optional(),
});

const detector = z.strictObject({
  watch: doc(z.string(), "The signal, in PromQL. Without it, a detector that learns watches every metric.").optional(),
  above: doc(z.number(), "A fixed threshold: it fires above this value.").optional(),
  below: doc(z.number(), "A fixed threshold: it fires below this value.").optional(),
  "moving-average": doc(duration, "It fires when the signal deviates from its moving average over this window.").optional(),
  deviations: doc(
    z.number().positive(),
    "By how many standard deviations the signal must deviate from that average (default: 3).",
  ).optional(),
  learn: doc(
    count.max(100),
    "It learns the normal range from this many runs without faults, and fires outside that range.",
  ).optional(),
  for: doc(duration, "How long it waits before it fires (default: four scrapes).").optional(),
});

export const observe = doc(
  z.strictObject({
    scrape: doc(
      oneOrMore(job, "expected a map such as { every: 15s }, or a list of them"),
      "What the monitor scrapes: one job, or a list.",
    ).optional(),
    rules: doc(
      z.union([z.string(), z.array(z.string()).min(1), z.strictObject({ groups: z.array(z.unknown()) })], {
        error: 'expected the path of a rule file, a list of paths, or a map with "groups"',
      }),
      "Prometheus rule files, plain or as PrometheusRule, by their paths relative to this file. Or the content of one: a map with `groups`.",
    ).optional(),
    "evaluate-every": doc(
      duration,
      "The evaluation interval of rule groups that set none (default: the scrape interval).",
    ).optional(),
    alertmanager: doc(
      z.string(),
      "The path of Alertmanager's configuration. Alerts are then judged by when they page.",
    ).optional(),
    detectors: doc(
      z.record(z.string(), detector),
      "Anomaly detectors by name. They are scored and judged like rules.",
    ).optional(),
    correlation: doc(z.string(), "The header that carries the app's correlation id (default: traceparent).").optional(),
  }),
  "Adds a monitor node that scrapes the metrics of the servers over the simulated network, evaluates rules, and collects spans.",
  { scrape: { every: "15s" }, rules: "./alerts.yml" },
);

const conditions = 'expected "errors above 5% for 2m", "p99 latency above 500ms for 5m" or { fault: <name> }';
const demand = z.strictObject({
  when: doc(
    z.union(
      [
        z.string(),
        z.strictObject({ fault: oneOrMore(z.string(), "expected the name of a fault, or a list"), for: duration.optional() }),
      ],
      { error: conditions },
    ),
    "When it must fire: errors or latency that clients see, or a fault by its name or type.",
  ),
  "fires-within": doc(
    duration,
    "How soon after the condition begins it must fire (default: twice the condition's duration, plus 5m).",
  ).optional(),
  "clears-within": doc(
    duration,
    "How soon after the condition ends it must clear (default: the rule's lookback window and keep_firing_for plus 5m, and at least 15m).",
  ).optional(),
});

export const alerts = doc(
  z.record(
    z.string(),
    z.union([z.enum(["silent", "ignored"]), demand], {
      error: "expected silent, ignored, or a map such as { when: errors above 5% for 2m }",
    }),
  ),
  "What each alert of `observe` must do. `silent`: never fire. `ignored`: it is only scored. `others` stands for all that are not named (default: ignored).",
  { HighErrorRate: { when: "errors above 5% for 2m", "fires-within": "5m", "clears-within": "10m" }, others: "silent" },
);

/** A file that a scenario names: its path from the working directory and its text, or why it cannot be read. */
type ReadFile = (written: string) => { readonly name: string; readonly text: string } | string;

export interface ObserveContext {
  readonly cluster: Pick<Scenario, "servers" | "clients">;
  /** See `World.epochMs`. */
  readonly epochMs?: number | undefined;
  readonly read: ReadFile;
  readonly report: Report;
  /** Reports an error in another file. */
  readonly reportIn: (file: string, problem: ConfigProblem) => void;
}

interface Written {
  readonly observe?: z.output<typeof observe> | undefined;
  readonly alerts?: z.output<typeof alerts> | undefined;
}

const msOf = (text: string | undefined): number | undefined => (text === undefined ? undefined : parseDuration(text)! / 1_000);

export function compileObservation(file: Written, context: ObserveContext): Monitoring | undefined {
  const { cluster, epochMs, read, report, reportIn } = context;
  if (file.observe === undefined) {
    if (file.alerts !== undefined)
      report(["alerts"], "check-does-not-apply", 'nothing evaluates them; add "observe: { rules: ./alerts.yml }"', "key");
    return undefined;
  }
  const { scrape = {}, rules = [], alertmanager, detectors = {}, correlation } = file.observe;
  const open = <T extends { readonly problems: readonly ConfigProblem[] }>(
    path: Path,
    written: string,
    readText: (text: string, name: string) => T,
  ) => {
    const found = read(written);
    if (typeof found === "string") return void report(["observe", ...path], "no-such-file", found);
    const content = readText(found.text, found.name);
    for (const problem of content.problems) reportIn(found.name, problem);
    return { ...content, name: found.name };
  };
  const paths = typeof rules === "string" ? [rules] : Array.isArray(rules) ? rules : [];
  const ruleFiles = paths.flatMap((one, i) => open(Array.isArray(rules) ? ["rules", i] : ["rules"], one, readRuleFile) ?? []);
  const inPlace = paths.length === 0 && !Array.isArray(rules) ? [readRuleFile(JSON.stringify(rules), "")] : [];
  for (const { message } of inPlace[0]?.problems ?? []) report(["observe", "rules"], "rule-file", message, "key");
  const paging = alertmanager === undefined ? undefined : open(["alertmanager"], alertmanager, readAlertmanagerFile);
  const jobs = [scrape]
    .flat()
    .flatMap((one, i) => compileJob(one, ["observe", "scrape", ...(Array.isArray(scrape) ? [i] : [])], context));
  const everyMs = scrapeMs({ jobs });
  const groups = [...ruleFiles, ...inPlace].flatMap((one) => one.groups);
  const names = [
    ...groups.flatMap((group) => group.rules.filter(({ kind }) => kind === "alert").map(({ name }) => name)),
    ...Object.keys(detectors),
  ];
  const isWhole = ruleFiles.length === paths.length && [...ruleFiles, ...inPlace].every(({ problems }) => problems.length === 0);
  const { others = "ignored", ...named } = file.alerts ?? {};
  if (typeof others !== "string") report(["alerts", "others"], "wrong-value", "expected silent or ignored, found a map");
  for (const name of Object.keys(named))
    if (isWhole && !names.includes(name))
      report(
        ["alerts", name],
        "unknown-name",
        `"observe" has no alert "${name}"; ${didYouMean(name, [...new Set(names)])}`,
        "key",
      );
  const taken = [...cluster.servers.flatMap(({ id, role }) => [id, role]), ...cluster.clients];
  return {
    node: ["monitor", "prometheus"].find((name) => !taken.includes(name)) ?? "seedquake-monitor",
    originMs: originMsOf(epochMs),
    jobs,
    evaluateMs: intervalOf(file.observe["evaluate-every"], ["observe", "evaluate-every"], report) ?? everyMs,
    groups,
    ...(paging?.routing && { routing: paging.routing }),
    detectors: Object.entries(detectors).flatMap(([name, one]) => compileDetector(name, one, everyMs, report) ?? []),
    ...(correlation !== undefined && { header: correlation.toLowerCase() }),
    expectations: Object.fromEntries(Object.entries(named).map(([name, one]) => [name, compileExpectation(name, one, report)])),
    others: others === "silent" ? "silent" : "ignored",
    written: {
      observe: {
        ...file.observe,
        ...(ruleFiles.length > 0 && { rules: ruleFiles.map(({ name }) => name) }),
        ...(paging && { alertmanager: paging.name }),
      },
      ...(file.alerts && { alerts: file.alerts }),
    },
  };
}

function intervalOf(text: string | undefined, path: Path, report: Report): number | undefined {
  const ms = msOf(text);
  if (ms !== undefined && ms < 10) report(path, "wrong-range", `expected a duration of 10ms or more, found ${text}`);
  return ms && Math.round(ms);
}

function compileJob(written: z.output<typeof job>, at: Path, { cluster, report }: ObserveContext): readonly ScrapeJob[] {
  const roles = [...new Set(cluster.servers.map(({ role }) => role))];
  const { role: named, path = "/metrics", port } = written;
  if (named !== undefined && !roles.includes(named))
    report([...at, "role"], "unknown-name", `there is no role "${named}"; ${didYouMean(named, roles)}`);
  const everyMs = intervalOf(written.every, [...at, "every"], report) ?? 15_000;
  const timeoutMs = intervalOf(written.timeout, [...at, "timeout"], report) ?? Math.min(10_000, everyMs);
  if (timeoutMs > everyMs)
    report([...at, "timeout"], "wrong-range", `expected at most the scrape interval, found ${written.timeout}`);
  return (named === undefined ? roles : [named]).map((role) => {
    const labels = { job: written.job ?? role, ...written.labels };
    return { role, labels, path, ...(port !== undefined && { port }), everyMs, timeoutMs, isGuessed: named === undefined };
  });
}

function compileDetector(
  name: string,
  written: z.output<typeof detector>,
  everyMs: number,
  report: Report,
): Detector | undefined {
  const at = ["observe", "detectors", name];
  const { watch, above, below, learn: seeds, deviations = 3 } = written;
  const windowMs = intervalOf(written["moving-average"], [...at, "moving-average"], report);
  const common = { name, forMs: msOf(written.for) ?? 4 * everyMs };
  if ([above ?? below, windowMs, seeds].filter((one) => one !== undefined).length !== 1)
    return void report(at, "either-or", "expected exactly one of a threshold (above, below), moving-average and learn", "key");
  try {
    if (watch !== undefined && typeOf(parse(watch)) !== "vector") throw new ParseError("expected an instant vector", 0);
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    return void report([...at, "watch"], "rule-file", error.message);
  }
  if (seeds !== undefined) return { ...common, kind: "learned", seeds, ...(watch !== undefined && { watch }) };
  if (watch === undefined) return void report(at, "wrong-value", 'this detector has no signal; add "watch" with PromQL', "key");
  if (windowMs !== undefined) return { ...common, kind: "moving average", watch, windowMs, deviations };
  return { ...common, kind: "threshold", watch, ...(above !== undefined && { above }), ...(below !== undefined && { below }) };
}

function compileExpectation(name: string, written: z.output<typeof alerts>[string], report: Report): AlertExpectation {
  if (typeof written === "string") return written;
  const given = written.when;
  const forMs = typeof given === "string" ? undefined : msOf(given.for);
  const when =
    typeof given === "string" ? readSuffering(given) : { faults: [given.fault].flat(), ...(forMs !== undefined && { forMs }) };
  if (when === undefined) {
    report(["alerts", name, "when"], "wrong-value", `${conditions}, found "${given}"`);
    return "ignored";
  }
  return {
    when,
    text: typeof given === "string" ? given : `fault ${[given.fault].flat().join(" or ")}${given.for ? ` for ${given.for}` : ""}`,
    firesWithinMs: msOf(written["fires-within"]) ?? 2 * (when.forMs ?? 0) + 300_000,
    clearsWithinMs: msOf(written["clears-within"]),
  };
}

const harm = /^(?:errors|(?:p(\d\d(?:\.\d+)?) )?(latency)(?: p(\d\d(?:\.\d+)?))?) (?:above|>) (\S+)(?: for (\S+))?$/;

/** Without a duration it is a minute, and without a quantile p95. */
function readSuffering(text: string): Suffering | undefined {
  const [, before, latency, after, limit = "", length = "1m"] =
    harm.exec(text.trim().replace(/\s+%/, "%").replace(/\s+/g, " ")) ?? [];
  const forMs = (parseDuration(length) ?? 0) / 1_000;
  const slowerThanMs = (parseDuration(limit) ?? 0) / 1_000;
  const share = /^\d\d?(?:\.\d+)?%$/.test(limit) ? Number.parseFloat(limit) / 100 : undefined;
  if (forMs <= 0) return undefined;
  if (latency === undefined) return share === undefined ? undefined : { share, forMs, countsErrors: true };
  return slowerThanMs > 0
    ? { share: 1 - Number(before ?? after ?? 95) / 100, forMs, countsErrors: false, slowerThanMs }
    : undefined;
}

/** Reports a fault under `when` that the scenario does not have. A counterexample may have lost it in shrinking. */
export function checkNamedFaults({ expectations }: Monitoring, items: readonly FaultItem[], report: Report): void {
  const known = [...new Set(items.flatMap(({ id, fault }) => [id, fault]))];
  for (const [name, one] of Object.entries(expectations)) {
    const unknown = typeof one !== "string" && "faults" in one.when && one.when.faults.find((fault) => !known.includes(fault));
    if (unknown)
      report(
        ["alerts", name, "when", "fault"],
        "unknown-name",
        `this scenario has no fault "${unknown}"; ${didYouMean(unknown, known)}`,
      );
  }
}
