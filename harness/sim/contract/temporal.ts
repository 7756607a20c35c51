/** `Temporal.Now`, which Node.js 26 has, for a given clock and in UTC. */

interface Zoned {
  toPlainDateTime(): unknown;
  toPlainDate(): unknown;
  toPlainTime(): unknown;
}

interface Temporal {
  readonly Now: object;
  readonly Instant: { fromEpochMilliseconds(ms: number): { toZonedDateTimeISO(zone: unknown): Zoned } };
}

export const temporal = Reflect.get(globalThis, "Temporal") as Temporal | undefined;

const zoned = (ms: number, zone: unknown = "UTC"): Zoned => temporal!.Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO(zone);

/** The implementations, by the name of the function in `Temporal.Now`. `now` returns the time in ms. */
export const temporalNow: Readonly<Record<string, (now: () => number, zone: unknown) => unknown>> = {
  instant: (now) => temporal!.Instant.fromEpochMilliseconds(now()),
  timeZoneId: () => "UTC",
  zonedDateTimeISO: (now, zone) => zoned(now(), zone),
  plainDateTimeISO: (now, zone) => zoned(now(), zone).toPlainDateTime(),
  plainDateISO: (now, zone) => zoned(now(), zone).toPlainDate(),
  plainTimeISO: (now, zone) => zoned(now(), zone).toPlainTime(),
};
