/** Numbers and durations as Prometheus reads, adds and writes them. */

const unitsMs = { y: 31_536_000_000, w: 604_800_000, d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };

/** "1h30m" in milliseconds; undefined if it is no duration. */
export function durationMs(text: string): number | undefined {
  if (text === "0") return 0;
  const parts = /^(?:(\d+)y)?(?:(\d+)w)?(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?$/.exec(text);
  if (parts === null || text === "") return undefined;
  return Object.values(unitsMs).reduce((sum, unit, i) => sum + Number(parts[i + 1] ?? 0) * unit, 0);
}

/** "1h30m". */
export function formatMs(ms: number): string {
  let left = Math.round(ms);
  let text = "";
  for (const unit of ["d", "h", "m", "s", "ms"] as const) {
    if (left >= unitsMs[unit]) text += `${Math.floor(left / unitsMs[unit])}${unit}`;
    left %= unitsMs[unit];
  }
  return text || "0s";
}

/** As Go reads a float; undefined if it is none. */
export function readFloat(text: string): number | undefined {
  if (/^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) return Number(text);
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return text.startsWith("-") ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  return /^nan$/i.test(text) ? Number.NaN : undefined;
}

/** As Go writes a float with the fewest digits. From 10 to the power of `exponentFrom`, and below 0.0001, it has an exponent. */
export function formatFloat(value: number, exponentFrom = 21): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
  const [mantissa, power] = value.toExponential().split("e") as [string, string];
  const exponent = Number(power);
  if (exponentFrom !== Number.POSITIVE_INFINITY && (exponent < -4 || exponent >= exponentFrom))
    return `${mantissa}e${power[0]}${power.slice(1).padStart(2, "0")}`;
  const [sign, digits] = [value < 0 ? "-" : "", mantissa.replace(/[-.]/g, "")];
  if (exponent < 0) return `${sign}0.${"0".repeat(-exponent - 1)}${digits}`;
  const fraction = digits.slice(exponent + 1);
  return `${sign}${digits.slice(0, exponent + 1).padEnd(exponent + 1, "0")}${fraction === "" ? "" : `.${fraction}`}`;
}

/** Kahan-Neumaier summation: what each addition rounds away is added at the end. */
export function sum(values: readonly number[]): number {
  let total = 0;
  let lost = 0;
  for (const value of values) {
    const next = total + value;
    if (!Number.isFinite(next)) lost = 0;
    else lost += Math.abs(total) >= Math.abs(value) ? total - next + value : value - next + total;
    total = next;
  }
  return total + lost;
}

export function mean(values: readonly number[]): number {
  const total = sum(values);
  // The sum of large values may overflow although their mean does not.
  return Number.isFinite(total) ? total / values.length : sum(values.map((value) => value / values.length));
}

export function variance(values: readonly number[]): number {
  if (!values.every(Number.isFinite)) return Number.NaN;
  // Measured from the first value, so that equal values give exactly 0.
  const shifted = values.map((value) => value - values[0]!);
  const middle = mean(shifted);
  return mean(shifted.map((value) => (value - middle) * (value - middle)));
}

/** NaN only if all are NaN. */
export function greatest(values: readonly number[]): number {
  return values.reduce((best, value) => (value > best || Number.isNaN(best) ? value : best));
}

export function minOf(values: readonly number[]): number {
  return values.reduce((best, value) => (value < best || Number.isNaN(best) ? value : best));
}

/** Interpolates between the two nearest values. NaN sorts first. */
export function quantile(q: number, values: readonly number[]): number {
  if (Number.isNaN(q)) return Number.NaN;
  if (q < 0 || q > 1) return q * Number.POSITIVE_INFINITY;
  const sorted = [...values.filter(Number.isNaN), ...values.filter((value) => !Number.isNaN(value)).sort((a, b) => a - b)];
  const rank = q * (sorted.length - 1);
  const lower = Math.floor(rank);
  const weight = rank - lower;
  return sorted[lower]! * (1 - weight) + sorted[Math.min(sorted.length - 1, lower + 1)]! * weight;
}
