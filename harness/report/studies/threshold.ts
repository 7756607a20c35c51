/** Formats the result of a threshold search: a summary, a table of all trials, and how to reproduce it. */

import type { Threshold } from "../../campaign/studies/threshold.ts";
import { type Amount, formatAmount } from "../../scenario/index.ts";
import { count, json } from "../words/text.ts";

/** How many ranges of equal outcome are shown at each end of a long list. */
const eachEnd = 4;

/** One value that was tried. */
export interface Trial {
  readonly value: number;
  /** "no effect": nothing broke, and the fault that is varied never had an effect. */
  readonly outcome: "holds" | "no effect" | "fails" | "refused";
  readonly runs: number;
  /** For a failure: its check and seed. Otherwise: any caveat about the outcome. The field name is part of the JSON report. */
  readonly told: string;
  readonly check?: string;
  readonly seed?: number;
}

export interface ThresholdReport {
  /** The scenario's full name. */
  readonly scenario: string;
  readonly amount: Pick<Amount, "path" | "kind" | "sign">;
  /** The number of runs that a value had to pass. */
  readonly runs: number;
  readonly baseSeed: number;
  readonly threshold: Threshold;
  /** In the order in which they were tried. */
  readonly tried: readonly Trial[];
  /** The replay command for the failing side of the threshold. */
  readonly replay?: string;
}

/** Formats a value. A rate also gets its factor, such as "1.06x". */
export function valueText({ kind, sign }: Pick<Amount, "kind" | "sign">, value: number): string {
  const own = String(formatAmount({ kind, sign }, value));
  if (kind !== "rate" || sign === 0) return own;
  const factor = 1_000_000 + sign * value;
  return `${own} (${(factor / 1_000_000).toFixed(6).replace(/\.?0+$/, "")}x)`;
}

/** The findings in sentences. */
export function thresholdSentences(report: ThresholdReport): string[] {
  const { amount, threshold, tried, runs } = report;
  const text = (value: number): string => valueText(amount, value);
  const of = (value: number): Trial => tried.find((one) => one.value === value)!;
  if (!threshold.found) {
    const { all, least, most } = threshold;
    if (all === "hold" && !tried.some(({ outcome }) => outcome === "holds"))
      return [
        `no threshold: ${amount.path.split(".")[0]} had no effect in any run, from ${text(least)} to ${text(most)} (${count(runs, "run")} per value); widen the range with --from and --to, or run more with --runs`,
      ];
    const range = `from ${text(least)} to ${text(most)}`;
    return [
      all === "hold"
        ? `no threshold: every value of ${amount.path} ${range} holds (${count(runs, "run")} per value); widen the range with --from and --to, or run more with --runs`
        : `no threshold: every value of ${amount.path} ${range} fails; either something else breaks this scenario, or the range is too narrow: widen it with --from and --to`,
    ];
  }
  const { holds, fails, odd } = threshold;
  if (odd.length > 0) {
    const least = fails > holds;
    const broken = tried.flatMap(({ value, outcome }) => (outcome === "fails" ? [value] : []));
    const end = of(least ? Math.min(...broken) : Math.max(...broken));
    return [
      `no clear threshold of ${amount.path}: it ${describeRanges(report).join(", ")}; the ${least ? "smallest" : "largest"} value that was seen to break it: ${text(end.value)} (${end.told})`,
      ...odd.map((value) => oddSentence(report, of(value), Math.max(holds, fails))),
    ];
  }
  const bad = of(fails);
  const idle = of(holds).outcome === "no effect";
  const good = idle ? "had no effect" : "holds";
  const words = fails > holds ? [`${good} ${idle ? "up " : ""}to`, "fails from"] : [`${good} from`, "fails to"];
  const noted = idle ? "" : of(holds).told;
  return [
    `${amount.path}: ${words[0]} ${text(holds)} (${count(of(holds).runs, "run")}${noted === "" ? "" : `; ${noted}`}), ${words[1]} ${text(fails)}: ${bad.told}`,
  ];
}

function oddSentence({ amount }: ThresholdReport, { value, outcome, runs, told: remark }: Trial, high: number): string {
  const side = value > high ? "above" : "below";
  const kind =
    outcome === "fails" ? `fails (${remark})` : `${outcome === "holds" ? "holds" : "had no effect"} (${count(runs, "run")})`;
  return `not monotone: ${valueText(amount, value)}, which is ${side}, ${kind}; look closer with --from and --to around it`;
}

/** Groups the sorted values into ranges of equal outcome: "holds from 58ms to 116ms", "fails at 117ms". */
function describeRanges({ amount, tried }: ThresholdReport): string[] {
  const all: { readonly outcome: Trial["outcome"]; readonly least: number; most: number }[] = [];
  for (const { value, outcome } of tried.toSorted((a, b) => a.value - b.value)) {
    const last = all.at(-1);
    if (outcome === "refused") continue;
    if (last?.outcome === outcome) last.most = value;
    else all.push({ outcome, least: value, most: value });
  }
  const text = (value: number): string => valueText(amount, value);
  const said = all.map(({ outcome, least, most }) =>
    least === most ? `${outcome} at ${text(least)}` : `${outcome} from ${text(least)} to ${text(most)}`,
  );
  const left = said.length - 2 * eachEnd;
  return left <= 1 ? said : [...said.slice(0, eachEnd), `changes ${left} more times`, ...said.slice(-eachEnd)];
}

/** The table of values in ascending order, each with its outcome. */
export function triedLines({ amount, tried }: ThresholdReport): string[] {
  const rows = tried
    .toSorted((a, b) => a.value - b.value)
    .map(({ value, outcome, runs, told: remark }) => [
      valueText(amount, value),
      outcome,
      outcome === "refused" ? "" : count(runs, "run"),
      remark,
    ]);
  const widths = [0, 1, 2].map((i) => Math.max(...rows.map((row) => row[i]!.length)));
  return rows.map(([value, outcome, runs, remark]) =>
    `${value!.padStart(widths[0]!)}  ${outcome!.padEnd(widths[1]!)}  ${runs!.padStart(widths[2]!)}  ${remark}`.trimEnd(),
  );
}

export function thresholdText(report: ThresholdReport): string {
  const { scenario, replay, baseSeed } = report;
  const lines = [
    `${scenario}, base seed ${baseSeed}`,
    ...thresholdSentences(report),
    "",
    ...triedLines(report),
    ...(replay === undefined ? [] : ["", `replay  ${replay}`]),
  ];
  return `${lines.join("\n")}\n`;
}

/** The same for programs; values in microseconds, parts per million, or as numbers. */
export function thresholdJson({ amount, ...report }: ThresholdReport): string {
  const { path, kind, sign } = amount;
  const unit = { duration: "us", rate: "ppm", number: "" }[kind];
  return `${json({ schemaVersion: 1, over: path, unit, sign, ...report }, 2)}\n`;
}
