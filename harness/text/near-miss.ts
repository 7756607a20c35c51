/** Durations, shares and counts in forms that are not accepted ("5 sec", "500ms-2s", "0.05", "1,000"): the accepted forms that were probably meant. */

import { formatUs, parseDuration, parseRange, parseShare } from "./units.ts";

const units: Readonly<Record<string, string>> = {
  ...{ us: "us", µs: "us", μs: "us", usec: "us", micros: "us", microseconds: "us", microsecond: "us" },
  ...{ ms: "ms", msec: "ms", msecs: "ms", millis: "ms", milliseconds: "ms", millisecond: "ms" },
  ...{ s: "s", sec: "s", secs: "s", second: "s", seconds: "s" },
  ...{ m: "m", min: "m", mins: "m", minute: "m", minutes: "m" },
  ...{ h: "h", hr: "h", hrs: "h", hour: "h", hours: "h" },
};
const separators = /\s*(?:\.{2,3}|…|–|—|~|\bto\b|\band\b)\s*|\s*-\s*(?=\d)/;

/** "5 sec" -> ["5s"], "30" -> ["30s", "30ms"], "2 min 30 s" -> ["150s"]. Empty if there is no good guess. */
export function nearDurations(text: string): readonly string[] {
  const parts = [...decimalPoint(text).matchAll(/(\d+(?:\.\d+)?)\s*([a-zµμ]*)\.?\s*/gi)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== decimalPoint(text)) return [];
  const [[, number, unit] = []] = parts;
  if (parts.length === 1 && unit === "") return [`${Number(number)}s`, `${Number(number)}ms`];
  const written = parts.map(([, count, name]) => lengthUs(Number(count), name!));
  if (written.some((us) => us === undefined)) return [];
  if (parts.length === 1) return [`${Number(number)}${units[unit!.toLowerCase()]}`].filter(isDuration);
  return [formatUs(written.reduce<number>((sum, us) => sum + us!, 0))];
}

/** "500ms-2s" -> "500ms..2s", "500..2000ms" -> "500ms..2000ms"; undefined if there is no good guess. */
export function nearRange(text: string): string | undefined {
  const ends = text.trim().split(separators);
  if (ends.length !== 2) return undefined;
  const [froms, tos] = ends.map((end) => (isDuration(end) ? [end] : nearDurations(end))) as [
    readonly string[],
    readonly string[],
  ];
  // An end without a unit has that of the other one, if the range is not upside down then.
  const unitOf = (one: string): string => /[a-z]+$/.exec(one)![0];
  const all = froms.flatMap((from) => tos.map((to) => `${from}..${to}`));
  const upright = all.filter((one) => {
    const range = parseRange(one);
    return range !== undefined && range.minUs <= range.maxUs;
  });
  return upright.find((one) => unitOf(one) === unitOf(one.split("..")[0]!)) ?? upright[0];
}

/** 0.05 -> ["5%", "0.05%"], "5 percent" -> ["5%"]. */
export function nearShares(written: string | number): readonly string[] {
  const text = decimalPoint(String(written));
  const [, number, unit] = /^(\d+(?:\.\d+)?)\s*(%|percent|per cent|pct)?$/i.exec(text) ?? [];
  if (number === undefined) return [];
  const value = Number(number);
  const asFraction = Number((value * 100).toFixed(4));
  const all = unit === undefined && value > 0 && value < 1 ? [`${asFraction}%`, `${value}%`] : [`${value}%`];
  return all.filter((share) => value <= 100 && parseShare(share) !== undefined);
}

/** "1,000" -> 1000, "10k" -> 10000, "100 runs" -> 100. */
export function nearCount(text: string): number | undefined {
  const [, digits, thousand] = /^(\d{1,3}(?:[,._' ]\d{3})+|\d+)\s*(k)?(?:\s+[a-z]+)?$/i.exec(text.trim()) ?? [];
  if (digits === undefined) return undefined;
  const count = Number(digits.replace(/\D/g, "")) * (thousand === undefined ? 1 : 1_000);
  return Number.isSafeInteger(count) ? count : undefined;
}

function isDuration(text: string): boolean {
  return parseDuration(text) !== undefined;
}

function lengthUs(count: number, unit: string): number | undefined {
  const name = units[unit.toLowerCase()];
  return name === undefined ? undefined : parseDuration(`${count}${name}`);
}

/** "0,5" is 0.5 in many countries. */
function decimalPoint(text: string): string {
  return text.trim().replace(/^(\d+),(\d+)/, "$1.$2");
}
