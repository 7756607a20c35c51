/** Numbers as Redis and C read and print them. */

export const maxLong = 2n ** 63n - 1n;
export const minLong = -(2n ** 63n);

/** A signed 64-bit integer, spelled in the one way that Redis accepts. */
export function parseLong(text: string): bigint | undefined {
  if (!/^(?:0|-?[1-9]\d{0,18})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value > maxLong || value < minLong ? undefined : value;
}

const decimal = /^([+-]?)(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i;

/** What C's strtod makes of the whole text. NaN counts as no number. */
export function parseDouble(text: string): number | undefined {
  if (decimal.test(text)) return Number(text);
  const [, sign, body] = /^([+-]?)(inf(?:inity)?|0x[\da-f]+)$/i.exec(text) ?? [];
  if (body === undefined) return undefined;
  return (sign === "-" ? -1 : 1) * (body.startsWith("0") ? Number(body) : Infinity);
}

/** Divides, and rounds a tie to the even neighbour as C's printf does. */
function divide(value: bigint, by: bigint): bigint {
  const quotient = value / by;
  const twice = 2n * (value % by);
  return twice > by || (twice === by && quotient % 2n === 1n) ? quotient + 1n : quotient;
}

/** The magnitude of `value` times ten to the `places`, rounded to a whole number without any error on the way. */
function scaled(value: number, places: number): bigint {
  let whole = Math.abs(value);
  let halvings = 0n;
  for (; !Number.isInteger(whole); halvings++) whole *= 2;
  const power = 10n ** BigInt(Math.abs(places));
  return places >= 0 ? divide(BigInt(whole) * power, 2n ** halvings) : divide(BigInt(whole), 2n ** halvings * power);
}

function withPoint(digits: bigint, places: number): string {
  const text = String(digits).padStart(places + 1, "0");
  return places === 0 ? text : `${text.slice(0, -places)}.${text.slice(-places)}`;
}

const withoutZeros = (text: string): string => (text.includes(".") ? text.replace(/\.?0*(?=e|$)/, "") : text);

/** C's `%e`, `%f` and `%g` with a precision. */
export function formatDouble(value: number, style: "e" | "f" | "g", precision: number): string {
  if (Number.isNaN(value)) return "nan";
  if (value < 0 || Object.is(value, -0)) return `-${formatDouble(-value, style, precision)}`;
  if (value === Infinity) return "inf";
  if (style === "f") return withPoint(scaled(value, precision), precision);
  if (style === "g" && Number.isSafeInteger(value) && String(value).length <= precision) return String(value);
  const places = style === "g" ? Math.max(precision, 1) - 1 : precision;
  const exponent = Number(value.toExponential(places).split("e")[1]);
  if (style === "g" && exponent >= -4 && exponent <= places) return withoutZeros(formatDouble(value, "f", places - exponent));
  const text = `${withPoint(scaled(value, places - exponent), places)}e${exponent < 0 ? "-" : "+"}${String(Math.abs(exponent)).padStart(2, "0")}`;
  return style === "g" ? withoutZeros(text) : text;
}

/** A score as Redis prints it. */
export const formatScore = (value: number): string => formatDouble(value, "g", 17);

const floatPlaces = 17;

function fixedPoint(text: string): bigint {
  const [, sign, whole, fraction = "", exponent = "0"] = decimal.exec(text) ?? decimal.exec(String(parseDouble(text)))!;
  const digits = BigInt(`${whole}${fraction}`);
  if (digits === 0n) return 0n;
  const shift = Math.max(floatPlaces + Number(exponent) - fraction.length, -text.length - 1);
  const value = shift >= 0 ? digits * 10n ** BigInt(shift) : divide(digits, 10n ** BigInt(-shift));
  return sign === "-" ? -value : value;
}

/** The sum of two finite numbers, for INCRBYFLOAT. Redis adds long doubles and prints 17 places, so 0.1 and 0.2 make 0.3. */
export function addFloats(a: string, b: string): string {
  const sum = fixedPoint(a) + fixedPoint(b);
  return `${sum < 0n ? "-" : ""}${withoutZeros(withPoint(sum < 0n ? -sum : sum, floatPlaces))}`;
}
