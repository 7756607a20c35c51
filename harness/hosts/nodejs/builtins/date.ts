/** Date and Intl on the wall clock of the machine. Its time zone is UTC and its locale en-US, whatever the real machine has. */

import { localFormatters, parseInUtc, timeInUtc } from "../../../sim/contract/locale.ts";
import { temporal, temporalNow } from "../../../sim/contract/temporal.ts";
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

type Reading = readonly [holder: object, name: string, read: (clock: DateConstructor) => (zone?: unknown) => unknown];

/** The functions of `Temporal.Now`, which Node.js 26 has, on the clock of a process. */
export const temporalClock = Object.entries(temporalNow).flatMap(([name, read]): Reading[] =>
  temporal === undefined ? [] : [[temporal.Now, name, (clock) => (zone) => read(() => clock.now(), zone)]],
);
