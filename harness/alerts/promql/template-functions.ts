/** The functions that Go and Prometheus give to templates. */

import { expandGroups, goRegExp, type Labels, labelOf } from "./labels.ts";
import { durationMs, formatFloat, readFloat } from "./numbers.ts";

interface Sample {
  readonly Labels: Labels;
  readonly Value: number;
}

/** As Go's %v. */
export function show(value: unknown): string {
  if (typeof value === "number") return formatFloat(value, 6);
  if (Array.isArray(value)) return `[${value.map(show).join(" ")}]`;
  if (typeof value !== "object" || value === null) return String(value ?? "<no value>");
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${fields.map(([name, field]) => `${name}:${show(field)}`).join(" ")}]`;
}

function toNumber(value: unknown): number {
  const number = typeof value === "number" ? value : readFloat(String(value));
  if (number === undefined) throw new Error(`expected a number, found ${show(value)}`);
  return number;
}

/** As Go's %.4g. */
function significant(value: number, digits = 4): string {
  return formatFloat(Number.isFinite(value) ? Number(value.toPrecision(Math.max(1, digits))) : value, digits);
}

function printf(format: string, ...args: unknown[]): string {
  return format.replace(
    /%([-+0 ]*)(\d*)(?:\.(\d*))?([a-zA-Z%])/g,
    (_, flags: string, width: string, places?: string, verb = "") => {
      if (verb === "%") return "%";
      const value = args.shift();
      const digits = places === undefined ? undefined : Number(places);
      let text = verb === "q" ? JSON.stringify(show(value)) : show(value);
      if (typeof value === "number" && Number.isFinite(value)) {
        if (verb === "f") text = value.toFixed(digits ?? 6);
        if (verb === "e") text = value.toExponential(digits ?? 6).replace(/(e[+-])(\d)$/, "$10$2");
        if (verb === "g" && digits !== undefined) text = significant(value, digits);
        if (flags.includes("+") && value >= 0) text = `+${text}`;
      } else if (verb === "s" && digits !== undefined) text = text.slice(0, digits);
      return flags.includes("-") ? text.padEnd(Number(width)) : text.padStart(Number(width), flags.includes("0") ? "0" : " ");
    },
  );
}

/** With the prefix of the largest power of `base` that fits. Only base 1000 has prefixes below 1. */
function scaled(given: unknown, base: 1000 | 1024): string {
  let value = toNumber(given);
  if (value === 0 || !Number.isFinite(value)) return significant(value);
  const isSmall = Math.abs(value) < 1 && base === 1000;
  let prefix = "";
  for (const letter of isSmall ? "munpfazy" : "kMGTPEZY") {
    if (isSmall ? Math.abs(value) >= 1 : Math.abs(value) < base) break;
    prefix = base === 1024 ? `${letter}i` : letter;
    value = isSmall ? value * base : value / base;
  }
  return significant(value) + prefix;
}

function humanizeDuration(given: unknown): string {
  const value = toNumber(given);
  if (!Number.isFinite(value)) return significant(value);
  if (Math.abs(value) < 60) return `${scaled(value, 1000)}s`;
  const whole = Math.trunc(Math.abs(value));
  const counts = [Math.floor(whole / 86_400), Math.floor(whole / 3_600) % 24, Math.floor(whole / 60) % 60, whole % 60];
  const parts = counts.map((count, i) => `${count}${"dhms"[i]}`).slice(counts.findIndex((count) => count > 0));
  return `${value < 0 ? "-" : ""}${parts.join(" ")}`;
}

function timestamp(given: unknown): string {
  const value = toNumber(given);
  if (!Number.isFinite(value)) return significant(value);
  return `${new Date(value * 1_000)
    .toISOString()
    .replace("T", " ")
    .replace(/\.?0*Z$/, "")} +0000 UTC`;
}

const not = (value: unknown): boolean => (typeof value === "object" && value !== null ? Object.keys(value).length === 0 : !value);
const unanchored = (pattern: string, flags = ""): RegExp => goRegExp(pattern, (source) => source, flags);
const urlquery = (text: unknown): string => encodeURIComponent(show(text)).replaceAll("%20", "+");

export const templateFunctions = {
  not,
  and: (...args: unknown[]) => args.find(not) ?? args.at(-1),
  or: (...args: unknown[]) => args.find((arg) => !not(arg)) ?? args.at(-1),
  eq: (first: unknown, ...others: unknown[]) => others.includes(first),
  ne: (a: unknown, b: unknown) => a !== b,
  lt: (a: number, b: number) => a < b,
  le: (a: number, b: number) => a <= b,
  gt: (a: number, b: number) => a > b,
  ge: (a: number, b: number) => a >= b,
  len: (value: object) => Object.keys(value).length,
  /** A label that is missing is empty. */
  index: (value: unknown, ...keys: string[]): unknown => keys.reduce((at, key) => labelOf(at as Labels, key), value),
  slice: (value: string, from?: number, to?: number) => value.slice(from, to),
  print: (...args: unknown[]) => args.map(show).join(""),
  println: (...args: unknown[]) => `${args.map(show).join(" ")}\n`,
  printf,
  urlquery,
  urlQueryEscape: urlquery,
  first(samples: readonly Sample[]): Sample {
    if (samples.length === 0) throw new Error("first() called on vector with no elements");
    return samples[0]!;
  },
  label: (name: string, sample: Sample) => labelOf(sample.Labels, name),
  value: (sample: Sample) => sample.Value,
  sortByLabel: (name: string, samples: readonly Sample[]) =>
    samples.toSorted((a, b) => (labelOf(a.Labels, name) < labelOf(b.Labels, name) ? -1 : 1)),
  humanize: (value: unknown) => scaled(value, 1000),
  humanize1024: (value: unknown) => scaled(value, 1024),
  humanizePercentage: (value: unknown) => `${significant(toNumber(value) * 100)}%`,
  humanizeDuration,
  humanizeTimestamp: timestamp,
  toTime: timestamp,
  parseDuration: (text: string) => (durationMs(text) ?? Number.NaN) / 1_000,
  title: (text: string) => text.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()),
  toUpper: (text: string) => text.toUpperCase(),
  toLower: (text: string) => text.toLowerCase(),
  safeHtml: (text: string) => text,
  match: (pattern: string, text: string) => unanchored(pattern).test(text),
  reReplaceAll(pattern: string, replacement: string, text: string): string {
    const found = text.matchAll(unanchored(pattern, "g"));
    return text.replace(unanchored(pattern, "g"), () => expandGroups(replacement, found.next().value!));
  },
  stripPort: (address: string) => /^\[(.*)\]:\d+$/.exec(address)?.[1] ?? address.replace(/^([^:]*):\d+$/, "$1"),
  stripDomain: (address: string) => (/^[\d.:]+$|^\[/.test(address) ? address : address.replace(/\.[^:]*/, "")),
  graphLink: (expression: string) => `/graph?g0.expr=${urlquery(expression)}&g0.tab=0`,
  tableLink: (expression: string) => `/graph?g0.expr=${urlquery(expression)}&g0.tab=1`,
  externalURL: () => "",
  pathPrefix: () => "",
};
