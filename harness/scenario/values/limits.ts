/** Limits on what the runs cost: latency, failover time, unavailability, messages, staleness and lost writes. Times are virtual. */

import { z } from "zod";
import { boundedStaleness } from "../../check/checkers/weak.ts";
import { parseDuration } from "../../text/units.ts";
import { duration } from "../../text/units-schema.ts";
import type { FigureName, Limit } from "../../worlds/scenario.ts";
import { doc } from "../fields.ts";
import type { Report } from "../problems/problems.ts";

/** What each figure measures. */
const figureDocs: Readonly<Record<FigureName, string>> = {
  failover: "From the first effect of a fault to the next response",
  unavailable: "The longest period of a run in which operations were pending and none got a response",
  latency: "From the invocation of an operation to its successful response",
  messages: "Messages of a run per response",
  staleness: "The staleness of the reads of a run, as measured by the check bounded-staleness",
  blocked: "The longest time in a run that a statement waited for a lock of a migration",
  "writes-resume":
    "The longest time without successful writes during a standard disruption of Linux servers, counted from the fault's end unless another server should take over",
  "lost-writes": "The number of acknowledged writes that Linux servers lose in a standard disruption, or in any other run",
  "requests-resume":
    "The longest time in which requests to an HTTP service fail during a standard disruption, counted from the fault's end unless another replica should serve",
  "failed-requests":
    "The number of requests to an HTTP service that fail in a standard disruption, counted from the fault's end unless another replica should serve",
  "repeated-writes":
    "The number of acknowledged writes to an HTTP service whose value comes back more often than without faults, in a standard disruption or in any other run",
  "no-failures-in":
    "The rows of an HTTP service in which no request may fail, even during the fault. An entry is a service, such as an optional cache, or one row",
};

const quantiles = { p50: "half of the values", p95: "95% of the values", p99: "99% of the values", max: "every value" } as const;
const many = z.number({ error: "expected a number such as 40" }).positive({ error: "expected a number above 0" });
const whole = z.int({ error: "expected a whole number such as 0" }).nonnegative({ error: "expected 0 or more" });

const rows = z
  .array(z.string(), { error: "expected a list of services or rows, such as [cache, db:idle-kill]" })
  .min(1, { error: "expected at least one service or row" });

const shape = Object.fromEntries(
  (Object.keys(figureDocs) as FigureName[]).flatMap((figure): unknown[][] => {
    if (figure === "no-failures-in") return [[figure, doc(rows, `${figureDocs[figure]}.`).optional()]];
    const max = figure === "messages" ? many : isCount(figure) ? whole : duration;
    const one = (key: string, share: string) => [key, doc(max, `${figureDocs[figure]}: the limit for ${share}.`).optional()];
    // A few rows have no quantiles.
    if (isOfDisruptions({ figure })) return [one(figure, quantiles.max)];
    const quantile = Object.entries(quantiles).map(([name, share]) => one(`${figure}.${name}`, share));
    return [one(figure, quantiles.max), ...quantile];
  }),
) as Record<string, z.ZodOptional<z.ZodType<string | number | string[]>>>;

export const limits = doc(
  z.strictObject(shape),
  "Upper limits on latency, failover time, unavailability, messages and staleness, in virtual time. A limit with a suffix such as .p95 applies to that quantile over all runs. A limit without a suffix applies to every single value. For Linux servers, writes-resume and lost-writes bound each row of the table of standard disruptions, and lost-writes also every other run. For an HTTP service, requests-resume, failed-requests and no-failures-in bound the rows, and with a round trip also lost-writes and repeated-writes.",
  { "failover.p95": "2s", unavailable: "3s", messages: 40 },
);

export function compileLimits(
  written: Readonly<Record<string, string | number | string[] | undefined>> | undefined,
  check: readonly string[],
  report: Report,
  hasMigrations = false,
): readonly Limit[] {
  return Object.entries(written ?? {}).flatMap(([key, max]): Limit[] => {
    if (max === undefined) return [];
    const [figure, quantile] = key.split(".") as [FigureName, Limit["quantile"] | undefined];
    if (Array.isArray(max)) return [{ figure, quantile: "max", most: 0, rows: max }];
    if (figure === "staleness" && !check.includes(boundedStaleness))
      report(["limits", key], "check-does-not-apply", `nothing measures it; add ${boundedStaleness} to "check"`, "key");
    if (figure === "blocked" && !hasMigrations)
      report(["limits", key], "check-does-not-apply", 'it is measured only for a simulated app with "old"; remove it', "key");
    return [{ figure, quantile: quantile ?? "max", most: typeof max === "number" ? max : parseDuration(max)! }];
  });
}

/** A checker judges this limit in each single run, so a run that exceeds it is shrunk, and its counterexample keeps the limit. */
export function isBound({ figure, quantile }: Limit): boolean {
  return figure === "staleness" && quantile === "max";
}

/** Whether it bounds a column of the table of standard disruptions. */
export function isOfDisruptions({ figure }: { readonly figure: string }): boolean {
  return figure === "writes-resume" || figure === "lost-writes" || isOfServices(figure);
}

/** Whether it is a column of the table of an HTTP service. */
export function isOfServices(figure: string): boolean {
  return ["requests-resume", "failed-requests", "repeated-writes", "no-failures-in"].includes(figure);
}

/** Whether its values are counts. Those of the other figures are durations in µs. */
export function isCount(figure: FigureName): boolean {
  return ["messages", "lost-writes", "failed-requests", "repeated-writes", "no-failures-in"].includes(figure);
}

/** "failover.p95", or "messages" where no value may exceed it. */
export function limitName({ figure, quantile }: Limit): string {
  return quantile === "max" ? figure : `${figure}.${quantile}`;
}
