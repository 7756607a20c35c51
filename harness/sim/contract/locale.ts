/** The time zone UTC and the locale en-US, which the code in a run gets whatever the real computer has. */

const RealDate = Date;
const usualLocale = "en-US";

type Call = (this: unknown, ...args: unknown[]) => unknown;
type Constructor = new (...args: unknown[]) => object;

/** A property, and what replaces it during a run. */
type Replacement = readonly [holder: object, name: string, value: unknown];

const isoDate = /^(?:\d{4}|[+-]\d{6})(?:-(?:0[1-9]|1[0-2])(?:-\d\d)?)?$/;
/** The name of a zone after a number, or an offset after a time. */
const zone = /\d.*(?<![a-z])(?:Z|GMT|UTC?|[ECMP][SD]T)(?![a-z])|:.*(?:\+|\s-)\d|:[\d.]+(?:\s*[ap]m)?-\d/is;

/** As `Date.parse` in UTC. Text without a time zone is local time, unless it is an ISO date alone. */
export function parseInUtc(given: unknown): number {
  const text = String(given);
  const real = RealDate.parse(text);
  // V8 ignores text in parentheses.
  const bare = text.replace(/\([^)]*\)?/g, " ");
  if (Number.isNaN(real) || isoDate.test(text) || zone.test(bare)) return real;
  return RealDate.parse(/\dT\d/i.test(bare) ? `${bare}Z` : `${bare} UTC`);
}

/** Returns a single argument for `new Date` that gives the same date as `new Date(...args)` gives in UTC. */
export function timeInUtc(args: readonly unknown[]): unknown {
  if (args.length > 1) return RealDate.UTC(...(args as [number]));
  const [given] = args;
  if (typeof given === "string") return parseInUtc(given);
  if (typeof given !== "object" || given instanceof RealDate) return given;
  // The sum converts an object as the constructor does: to a number, or to a text, which then ends in "0".
  const sum: unknown = (given as unknown as number) + 0;
  return typeof sum === "string" ? parseInUtc(sum.slice(0, -1)) : sum;
}

const { DateTimeFormat, getCanonicalLocales } = Intl;
const supported = new Map<string, boolean>();

/** JavaScript falls back on the computer's locale if no locale is given, or if the locale is unknown, such as "default". */
function withFallback(locales: unknown): unknown {
  if (locales === undefined) return usualLocale;
  if (typeof locales !== "string") return [...getCanonicalLocales(locales as string[]), usualLocale];
  // V8 keeps its formatters only for a single string.
  if (!supported.has(locales)) supported.set(locales, DateTimeFormat.supportedLocalesOf(locales).length > 0);
  return supported.get(locales) === true ? locales : usualLocale;
}

const inUtc = (options: unknown): object => ({ ...(options as object), timeZone: Object(options).timeZone ?? "UTC" });

function dateText(date: Date): string {
  return date.toUTCString().replace(/^(\w+), (\d+) (\w+) (\S+) .*/, "$1 $3 $2 $4");
}

function timeText(date: Date): string {
  return date.toUTCString().replace(/.* (\S+) GMT$/, "$1 GMT+0000 (Coordinated Universal Time)");
}

function dateMethods(): Replacement[] {
  const { prototype } = RealDate;
  const methods: Record<string, (this: Date, ...args: unknown[]) => unknown> = {
    getTimezoneOffset() {
      return Number.isNaN(this.getTime()) ? Number.NaN : 0;
    },
    setYear(given) {
      const year = Math.trunc(Number(given));
      return this.setUTCFullYear(year >= 0 && year <= 99 ? 1900 + year : year);
    },
    getYear() {
      return this.getUTCFullYear() - 1900;
    },
    toDateString() {
      return dateText(this);
    },
    toTimeString() {
      return timeText(this);
    },
    toString(this: Date) {
      return Number.isNaN(this.getTime()) ? "Invalid Date" : `${dateText(this)} ${timeText(this)}`;
    },
  };
  for (const name of Object.getOwnPropertyNames(prototype)) {
    const real = Reflect.get(prototype, name) as Call;
    if (/^[gs]etUTC/.test(name)) methods[name.replace("UTC", "")] = real;
    else if (name.startsWith("toLocale"))
      methods[name] = function (locales, options) {
        return real.call(this, withFallback(locales), inUtc(options));
      };
  }
  return Object.entries(methods).map(([name, method]) => [prototype, name, method]);
}

/** `at`: the position of the locale among the arguments. */
function inLocale(holder: object, name: string, at = 0): Replacement {
  const real = Reflect.get(holder, name) as Call;
  function method(this: unknown, ...args: unknown[]): unknown {
    args[at] = withFallback(args[at]);
    return real.apply(this, args);
  }
  return [holder, name, method];
}

/** The methods that read the real time zone or locale. `Array.prototype.toLocaleString` calls these methods. */
const localMethods: readonly Replacement[] = [
  ...dateMethods(),
  inLocale(Number.prototype, "toLocaleString"),
  inLocale(BigInt.prototype, "toLocaleString"),
  inLocale(String.prototype, "toLocaleLowerCase"),
  inLocale(String.prototype, "toLocaleUpperCase"),
  inLocale(String.prototype, "localeCompare", 1),
];

/** The classes of Intl that take a locale. A build of Node.js may lack some of them. */
const formatters = Object.getOwnPropertyNames(Intl)
  .map((name) => [name, Reflect.get(Intl, name) as Constructor] as const)
  .filter(([, type]) => "supportedLocalesOf" in type);

/** Without an argument, these methods would read the real clock. */
function withClock(formatter: object, now: () => number): object {
  for (const name of ["format", "formatToParts"]) {
    const real = (Reflect.get(formatter, name) as Call).bind(formatter);
    Object.defineProperty(formatter, name, { value: (date: unknown = now()) => real(date), configurable: true, writable: true });
  }
  return formatter;
}

/** The classes of Intl, by name. `now` returns the time in ms. */
export function localFormatters(now: () => number): Record<string, unknown> {
  const entries = formatters.map(([name, type]) => {
    const construct = (_type: unknown, [locales, options]: unknown[], subclass: object = type): object => {
      const make = (settings: unknown): object =>
        Reflect.construct(type, [withFallback(locales), settings], subclass as Constructor);
      return name === "DateTimeFormat" ? withClock(make(inUtc(options)), now) : make(options);
    };
    return [name, new Proxy(type, { construct, apply: (_type, _self, args) => construct(type, args) })];
  });
  return Object.fromEntries(entries);
}

const localClasses = Object.entries(localFormatters(() => Date.now())).map(([name, type]): Replacement => [Intl, name, type]);

/** Code reaches the class by its name, and through any date. */
function localDate(): Replacement[] {
  const type = new Proxy(Date, {
    construct: (real, args, subclass) => Reflect.construct(real, args.length === 0 ? [] : [timeInUtc(args)], subclass) as object,
    get: (real, key) => (key === "parse" ? parseInUtc : (Reflect.get(real, key) as unknown)),
  });
  return [
    [globalThis, "Date", type],
    [RealDate.prototype, "constructor", type],
  ];
}

function replaceAll(replacements: readonly Replacement[]): () => void {
  const before = replacements.map(([holder, name]) => Object.getOwnPropertyDescriptor(holder, name)!);
  for (const [holder, name, value] of replacements) Object.defineProperty(holder, name, { value });
  return () => {
    for (const [i, [holder, name]] of replacements.entries()) Object.defineProperty(holder, name, before[i]!);
  };
}

let holders = 0;
let restore = (): void => {};

/** Gives all code of this thread UTC and en-US, until the returned function is called, once. Calls may be nested. */
export function fixLocale(): () => void {
  if (holders++ === 0) restore = replaceAll([...localMethods, ...localClasses, ...localDate()]);
  return () => {
    if (--holders === 0) restore();
  };
}
