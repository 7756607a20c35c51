/** requests: clients request work that takes some time. Any response is accepted. */

import * as fc from "fast-check";
import { z } from "zod";
import { sessionsLast } from "../check/servers/sessions.ts";
import { formatUs } from "../text/units.ts";
import { durations } from "../text/units-schema.ts";
import { checkRange, checkTimed, generateTimed, lengthMs, type Timed, timed, withinUs } from "./timed.ts";
import type { Workload } from "./workload.ts";

export interface Work {
  readonly f: "request";
  /** How long the work takes, in ms. */
  readonly cost: number;
  /** Requests with the same key should go to the same worker. */
  readonly key?: string;
}

interface Settings extends Timed {
  readonly cost: string;
  readonly keys?: number | undefined;
}

export const requests: Workload<Settings> = {
  name: "requests",
  doc: "Clients request work that takes some time. Any response is accepted; judged by the protocol's invariants.",
  schema: z.strictObject({
    ...timed,
    cost: durations.default("5ms..50ms").describe("how long a request takes: a duration, or a range (default 5ms..50ms)"),
    keys: z
      .int({ error: "expected a count of keys such as 20" })
      .min(1)
      .max(100_000)
      .optional()
      .describe("how many keys the requests use, chosen uniformly at random (default: requests have none)"),
  }),
  withinUs,
  check: (settings) => [...checkTimed(settings), ...checkRange(settings.cost, "cost")],
  draw(settings, clients) {
    const { keys } = settings;
    const cost = lengthMs(settings.cost);
    if (keys === undefined) return generateTimed(settings, clients, cost, (_number, cost) => ({ f: "request", cost }));
    const arbitrary = fc.record({ cost, key: fc.integer({ min: 1, max: keys }) });
    return generateTimed(settings, clients, arbitrary, (_number, { cost, key }) => ({ f: "request", cost, key: `k${key}` }));
  },
  checkers: [sessionsLast],
  probes: () => [{ f: "request", cost: 1 }],
  simpler: (op) => (op["cost"] === 1 ? [] : [{ ...op, cost: 1 }]),
  history: (op, result) => ({ f: op.f, value: result === undefined ? op["cost"] : result, ok: true }),

  describe(op, result) {
    const { cost, key } = op as unknown as Work;
    return `request ${formatUs(cost * 1_000)} of work${key === undefined ? "" : ` on ${key}`}${result === undefined ? "" : ` -> ${formatResult(result)}`}`;
  },

  // A real server does its own work, whatever the cost says.
  describeForServers({ f, key }, result) {
    if (f !== "request") return undefined;
    const asked = key === undefined ? "request" : `request on ${String(key)}`;
    return result === undefined ? asked : `${asked} -> ${formatResult(result)}`;
  },
};

/** A short response as it is, so that stories say who gave it. */
function formatResult(result: unknown): string {
  return typeof result === "string" || typeof result === "number" ? String(result) : "ok";
}
