/** The time zone UTC and the locale en-US, which the code in a run gets whatever the real computer has. */

const RealDate = Date;
const usualLocale = "en-US";

type Call = (this: unknown, ...args: unknown[]) => unknown;
type Constructor = new (...args: unknown[]) => object;

/** A property, and what replaces it during a run. */
export type Replacement = readonly [holder: object, name: string, value: unknown];

/** As `Date.parse` in UTC. Text without a time zone is local time, unless it is an ISO date alone. */
export function parseInUtc(given: unknown): number {
  const text = String(given).trim();
  if (/^[+-]?\d{4,6}(?:-\d\d){0,2}$|\dZ|\b(?:Z|GMT|UTC?|[ECMP][SD]T)\b|:[\d.]+\s*[+-]\d/i.test(text)) return RealDate.parse(text);
  return RealDate.parse(/\dT\d/i.test(text) ? `${text}Z` : `${text} UTC`);
}

/** The single argument that gives the date which `new Date(...args)` is in UTC. */
export function timeInUtc(args: readonly unknown[]): unknown {
  if (args.length > 1) return RealDate.UTC(...(args as [number]));
  return typeof args[0] === "string" ? parseInUtc(args[0]) : args[0];
}

const { DateTimeFormat, getCanonicalLocales } = Intl;
const supported = new Map<string, boolean>();

/** JavaScript falls back on the computer's locale for none, and for an unknown one such as "default". */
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
    getTimezoneOffset: () => 0,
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

/** The methods that read the real time zone or locale. That of arrays calls these. */
export const localMethods: readonly Replacement[] = [
  ...dateMethods(),
  inLocale(Number.prototype, "toLocaleString"),
  inLocale(BigInt.prototype, "toLocaleString"),
  inLocale(String.prototype, "toLocaleLowerCase"),
  inLocale(String.prototype, "toLocaleUpperCase"),
  inLocale(String.prototype, "localeCompare", 1),
];

/** The classes of Intl that take a locale. A build of Node.js may lack some. */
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

/** The classes of Intl, by name. `now` returns the time in ms. They behave as usual unless `applies`. */
export function localFormatters(now: () => number, applies = (): boolean => true): Record<string, unknown> {
  const entries = formatters.map(([name, type]) => {
    const construct = (_type: unknown, args: unknown[], subclass: object = type): object => {
      const make = (...given: unknown[]): object => Reflect.construct(type, given, subclass as Constructor);
      if (!applies()) return make(...args);
      const [locales, options] = [withFallback(args[0]), args[1]];
      return name === "DateTimeFormat" ? withClock(make(locales, inUtc(options)), now) : make(locales, options);
    };
    return [name, new Proxy(type, { construct, apply: (_type, _self, args) => construct(type, args) })];
  });
  return Object.fromEntries(entries);
}
