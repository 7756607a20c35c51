/** Options of a protocol: reads them from a scenario for `create`, and writes them back. */

import type { OptionSpec, Options, OptionValue, Protocol } from "../../protocol.ts";
import { closest, didYouMean } from "../../text/suggest.ts";
import { formatRange, formatUs, parseDuration, patterns } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { describeValue, type Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { compileRange } from "./ranges.ts";

type OptionInput = boolean | number | string;

/** The kind follows from the form of the default: see OptionSpec. */
export type OptionKind = "flag" | "number" | "choice" | "duration" | "range";

export function optionKind({ default: value, choices }: OptionSpec): OptionKind {
  if (typeof value === "boolean") return "flag";
  if (typeof value === "number") return "number";
  if (choices !== undefined) return "choice";
  return value.includes("..") ? "range" : "duration";
}

/** Every option of the protocol, with its default where the scenario does not set it. */
export function compileOptions(written: ScenarioFile["options"], protocol: Protocol, report: Report): Options {
  const specs = protocol.options ?? {};
  for (const name of Object.keys(written ?? {})) {
    if (Object.hasOwn(specs, name)) continue;
    const known = Object.keys(specs);
    report(
      ["options", name],
      "unknown-name",
      known.length === 0
        ? `${protocol.name} has no options; remove the key`
        : `${protocol.name} has no such option; ${didYouMean(name, known)}`,
      "key",
    );
  }
  const values = Object.entries(specs).map(([name, spec]): [string, OptionValue] => {
    const value = written !== undefined && Object.hasOwn(written, name) ? written[name]! : spec.default;
    const wrong = describeError(value, spec);
    if (wrong !== undefined) report(["options", name], "wrong-value", wrong);
    return [
      name,
      compileValue(wrong === undefined ? value : spec.default, spec, (message) =>
        report(["options", name], "wrong-range", message),
      ),
    ];
  });
  return Object.fromEntries(values);
}

/** Options that the file does not set and that may vary, with all their values; nothing when there are none. */
export function openOptions(
  written: ScenarioFile["options"],
  protocol: Protocol,
): Pick<Scenario, "openOptions" | "openWithSteadyTimers"> {
  const open = Object.entries(protocol.options ?? {}).filter(
    ([name, { vary = [], varyWithSteadyTimers = [] }]) =>
      vary.length + varyWithSteadyTimers.length > 0 && !Object.hasOwn(written ?? {}, name),
  );
  if (open.length === 0) return {};
  const values = (valuesOf: (spec: OptionSpec) => readonly OptionInput[]): Readonly<Record<string, readonly OptionValue[]>> =>
    Object.fromEntries(open.map(([name, spec]) => [name, valuesOf(spec).map((one) => compileValue(one, spec, () => {}))]));
  return {
    openOptions: values(({ default: usual, vary = [] }) => [usual, ...vary]),
    openWithSteadyTimers: values(({ varyWithSteadyTimers = [] }) => varyWithSteadyTimers),
  };
}

/** A sentence about a value of the wrong kind; undefined if the value is valid. */
function describeError(value: OptionInput, spec: OptionSpec): string | undefined {
  const min = spec.min ?? 0;
  switch (optionKind(spec)) {
    case "flag":
      return typeof value === "boolean" ? undefined : `expected true or false, found ${describeValue(value)}`;
    case "number":
      return Number.isSafeInteger(value) && Number(value) >= min
        ? undefined
        : `expected a whole number of at least ${min}, found ${describeValue(value)}`;
    case "choice": {
      if (typeof value === "string" && spec.choices!.includes(value)) return undefined;
      const meant = typeof value === "string" ? closest(value, spec.choices!) : undefined;
      return `expected one of ${spec.choices!.join(", ")}, found ${describeValue(value)}${meant === undefined ? "" : `; did you mean "${meant}"?`}`;
    }
    case "duration":
      return typeof value === "string" && patterns.duration.test(value)
        ? undefined
        : describeWrongAmount("a duration", value, spec);
    case "range":
      return typeof value === "string" && patterns.durations.test(value)
        ? undefined
        : describeWrongAmount("a range of durations", value, spec);
  }
}

function describeWrongAmount(what: string, value: OptionInput, spec: OptionSpec): string {
  const units = typeof value === "number" && value >= 0 ? `; write ${value}s or ${value}ms` : "";
  return `expected ${what} such as ${spec.default}, found ${describeValue(value)}${units}`;
}

function compileValue(value: OptionInput, spec: OptionSpec, report: (message: string) => void): OptionValue {
  if (typeof value !== "string") return value;
  switch (optionKind(spec)) {
    case "duration":
      return parseDuration(value)! / 1_000;
    case "range": {
      const { minUs, maxUs } = compileRange(value, [], (_path, _code, message) => report(message));
      return { min: minUs / 1_000, max: maxUs / 1_000 };
    }
    default:
      return value;
  }
}

/** All options as a scenario writes them. */
export function explicitOptions(values: Options, protocol: Protocol): Readonly<Record<string, OptionInput>> {
  const us = (ms: number): number => Math.round(ms * 1_000);
  const written = Object.entries(values).map(([name, value]): [string, OptionInput] => {
    if (typeof value === "object") return [name, formatRange({ minUs: us(value.min), maxUs: us(value.max) })];
    const isDuration = typeof value === "number" && optionKind(protocol.options![name]!) === "duration";
    return [name, isDuration ? formatUs(us(value)) : value];
  });
  return Object.fromEntries(written);
}
