/** The key `workload` of the scenarios that `init` writes, for the simulation and for live runs. */

import { severities } from "../../races/checks/severity.ts";
import type { Learned } from "../../races/learn/learn.ts";
import { testKindNames } from "../../races/test-kinds.ts";

export type Requests = Partial<Pick<Learned, "openapi" | "skip">>;

/** Every kind of test is on, and only wrong data fails. The text has no final line break. */
export function workloadText({ openapi, skip = [] }: Requests = {}): string {
  const settings = [
    ...(openapi === undefined ? [] : [`openapi: ${/^[\w./-]+$/.test(openapi) ? openapi : JSON.stringify(openapi)}`]),
    ...(skip.length === 0 ? [] : [`skip: [${skip.map((f) => JSON.stringify(f)).join(", ")}]`]),
    "# What is tested in addition to request against request.",
    `also: [${testKindNames.join(", ")}]`,
    "# Findings that leave the data correct are listed, and do not fail. Remove a name to make its findings fail.",
    `allow: [${severities.filter((severity) => severity !== "wrong-data").join(", ")}]`,
  ];
  return ["workload:", "  api:", ...settings.map((line) => `    ${line}`)].join("\n");
}
