/** The settings of the workload `api`, and the patterns by which they name operations and fields. */

import { z } from "zod";
import type { Capabilities } from "../../check/checkers/instruments.ts";
import { parseDuration } from "../../text/units.ts";
import { duration } from "../../text/units-schema.ts";
import { nameOf } from "./call.ts";
import { testKindNames } from "./test-kinds.ts";

const texts = (what: string, example: string) =>
  z.array(z.string({ error: `expected ${what}, such as "${example}"` }), { error: `expected a list, such as ["${example}"]` });
const operations = (doc: string, example: string) =>
  texts("a method and a path", example)
    .describe(`${doc}; * stands for any text`)
    .meta({ examples: [[example]] })
    .optional();
const fields = (doc: string, example: string) =>
  texts("the name of a field", example)
    .describe(doc)
    .meta({ examples: [[example]] })
    .optional();

export const settingsSchema = z.strictObject({
  openapi: z
    .string({ error: "expected a file such as ../openapi.yaml, or a path of the app such as /docs-json" })
    .describe(
      "the app's OpenAPI or Swagger document: a file by its path from this scenario, or a path that the app serves, which begins with /",
    )
    .meta({ examples: ["/openapi.json"] })
    .optional(),
  har: z
    .string({ error: "expected a file such as ./session.har" })
    .describe("a recording of a browser's requests, by its path from this scenario")
    .meta({ examples: ["./session.har"] })
    .optional(),
  port: z
    .int({ error: "expected a port such as 3000" })
    .min(1)
    .max(65_535)
    .describe("the port of the first role (default: the one on which it listens)")
    .optional(),
  base: z
    .string({ error: "expected a path such as /api" })
    .describe("what stands before each path of the document (default: the path of its local or first server)")
    .meta({ examples: ["/api"] })
    .optional(),
  users: z
    .enum(["own", "shared", "both"], { error: "expected own, shared or both" })
    .describe("whether overlapping requests each have their own user, share one, or both in turn (default: both)")
    .optional(),
  groups: z
    .int({ error: "expected a count of groups such as 2" })
    .min(1)
    .max(5)
    .describe("how many groups of overlapping requests a run with random timing has (default: 2)")
    .optional(),
  budget: z
    .int({ error: "expected a count of tries such as 5000" })
    .min(1)
    .describe(
      "how many tries the search for races may make; a start of the app, and a try with many steps, count as several (default: 800, and 20 for each write)",
    )
    .optional(),
  also: z
    .array(z.enum(testKindNames, { error: `expected one of ${testKindNames.join(", ")}` }), {
      error: "expected a list, such as [background, retries]",
    })
    .describe("the kinds of test that run in addition to request against request (default: none; `init` lists all)")
    .meta({ examples: [["background", "retries"]] })
    .optional(),
  "side-effects": z
    .enum(["best-effort", "exactly-once"], { error: "expected best-effort or exactly-once" })
    .describe(
      "whether an outgoing call or a mail that is missing or repeated after a fault is only listed, or is a violation (default: only a call that the app itself repeats is a violation)",
    )
    .optional(),
  within: duration.describe("the time over which the groups are spread, and in which faults happen (default: 3s)").optional(),
  skip: operations("operations that are never sent", "DELETE /admin/*"),
  exempt: operations(
    "operations that are not meant to be atomic: they overlap nothing, and what follows an interrupted one is not judged",
    "POST /imports",
  ),
  webhooks: operations(
    "operations that a provider may call twice, late or out of order; the final state must be that of one delivery each, in order",
    "POST /webhooks/*",
  ),
  ignore: fields(
    "fields of responses, columns and tables that are not compared, by their name or the end of their path",
    "stats.score",
  ),
  ordered: fields("lists whose order counts, by their name, or by their operation where the response is the list", "entries"),
  "stale-for": duration
    .describe(
      "how long after settling reads may still show an old state, as a cache with a time limit does (default: 5m; on real processes 1s)",
    )
    .optional(),
  allow: z
    .array(
      z.enum(["server-errors", "extra-rows", "status-differences", "schema-mismatches", "repeated-effects"], {
        error: "expected server-errors, extra-rows, status-differences, schema-mismatches or repeated-effects",
      }),
    )
    .describe(
      "findings that do not fail the scenario: a 5xx with correct data, an extra row in a log table, a race in which only the statuses differ, and what the checks matches-schema and idempotent report",
    )
    .meta({ examples: [["server-errors"]] })
    .optional(),
});

export type Settings = z.infer<typeof settingsSchema>;

/** Whether the scenario accepts findings by their severity, and not only whole checks. */
export function ranksFindings({ allow = [] }: Settings): boolean {
  return allow.includes("extra-rows") || allow.includes("status-differences");
}

export function withinUs({ within = "3s" }: Settings): number {
  return parseDuration(within)!;
}

export function staleForUs(settings: Settings, { controlTime }: Capabilities): number {
  return parseDuration(settings["stale-for"] ?? (controlTime ? "5m" : "1s"))!;
}

/** Whether one of the patterns names the operation "POST /api/orders/{id}". A pattern may leave out the method and the start of the path. */
export function isListed(patterns: readonly string[] | undefined, f: string): boolean {
  const plain = (text: string): string => text.replace(/\{[^}]*\}|(?<=\/):\w+/g, "{}");
  return (patterns ?? []).some((pattern) => {
    const [, method = "*", path = ""] = /^(?:(\S+) +)?(.*)$/s.exec(plain(pattern).trim())!;
    const source = (text: string): string => text.split(/\*+/).map(RegExp.escape).join(".*");
    return (
      new RegExp(`^${source(method.toUpperCase())} (?:/[^{]*)?${source(path)}/?(?:#.*)?$`).test(plain(f)) ||
      pattern.trim() === nameOf(f)
    );
  });
}

/** Whether one of the names is the field at this path, such as "items.price", or the end of that path. "*_history" names any such ending. */
export function isNamed(names: readonly string[] | undefined, path: string): boolean {
  return (names ?? []).some((name) => path === name || path.endsWith(/^\*./.test(name) ? name.slice(1) : `.${name}`));
}
