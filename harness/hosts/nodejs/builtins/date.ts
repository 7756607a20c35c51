/** Date and Intl on the wall clock of the machine. Its time zone is UTC and its locale en-US, whatever the real machine has. */

import { localFormatters, parseInUtc, timeInUtc } from "../../../sim/contract/locale.ts";
import type { AppProcess } from "../app-process.ts";
import { like } from "./like.ts";

const RealDate = Date;

export function makeDate(proc: AppProcess): DateConstructor {
  const now = (): number => Math.floor(proc.host.now());
  function SimulatedDate(this: unknown, ...args: unknown[]): string | object {
    if (new.target === undefined) return new RealDate(now()).toString();
    const type = new.target === (SimulatedDate as unknown) ? RealDate : new.target;
    return Reflect.construct(RealDate, [args.length === 0 ? now() : timeInUtc(args)], type) as object;
  }
  Object.setPrototypeOf(SimulatedDate, RealDate);
  Object.defineProperties(SimulatedDate, {
    prototype: { value: RealDate.prototype },
    name: { value: "Date" },
    length: { value: 7 },
    now: { value: now, writable: true, configurable: true },
    parse: { value: parseInUtc, writable: true, configurable: true },
  });
  return SimulatedDate as unknown as DateConstructor;
}

export function makeIntl(proc: AppProcess): object {
  const now = (): number => proc.host.now();
  return like(Intl, localFormatters(now));
}

type Zoned = Record<"toPlainDateTime" | "toPlainDate" | "toPlainTime", () => unknown>;
interface Temporal {
  readonly Now: object;
  readonly Instant: { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Zoned } };
}
type Reading = readonly [holder: object, name: string, read: (clock: DateConstructor) => (zone?: unknown) => unknown];

/** The functions of `Temporal.Now`, which Node.js 26 has, on the clock of a process. */
export const temporalClock = ((temporal: Temporal | undefined): readonly Reading[] => {
  if (temporal === undefined) return [];
  const instant = (clock: DateConstructor) => temporal.Instant.fromEpochMilliseconds(clock.now());
  const zoned = (clock: DateConstructor, zone: unknown = "UTC") => instant(clock).toZonedDateTimeISO(zone);
  return [
    [temporal.Now, "instant", (clock) => () => instant(clock)],
    [temporal.Now, "timeZoneId", () => () => "UTC"],
    [temporal.Now, "zonedDateTimeISO", (clock) => (zone) => zoned(clock, zone)],
    [temporal.Now, "plainDateTimeISO", (clock) => (zone) => zoned(clock, zone).toPlainDateTime()],
    [temporal.Now, "plainDateISO", (clock) => (zone) => zoned(clock, zone).toPlainDate()],
    [temporal.Now, "plainTimeISO", (clock) => (zone) => zoned(clock, zone).toPlainTime()],
  ];
})(Reflect.get(globalThis, "Temporal") as Temporal | undefined);
