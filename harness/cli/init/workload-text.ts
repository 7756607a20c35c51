/** The key `workload` of the scenarios that `init` writes, for the simulation and for live runs. */

import type { Learned } from "../../web/learner/learn.ts";
import { likelyWebhooksIn } from "../../web/races/hazards/deliveries.ts";
import { testKindNames } from "../../web/races/test-kinds.ts";

export type Requests = Partial<Pick<Learned, "openapi" | "skip" | "working">>;

function webhookSetting(operations: readonly string[]): string | undefined {
  const likely = likelyWebhooksIn(operations);
  return likely.length === 0 ? undefined : `webhooks: [${likely.map((f) => JSON.stringify(f)).join(", ")}]`;
}

/** The line of the summary that suggests the setting `webhooks`, if an operation looks like one. */
export function webhookAdvice(requests: Requests | undefined, scenario: string): string | undefined {
  const setting = webhookSetting(requests?.working ?? []);
  return setting && `likely webhooks: to test repeated deliveries, set \`${setting}\` in ${scenario}`;
}

/** Every kind of test is on, and wrong data or a 5xx fails. The text has no final line break. */
export function workloadText({ openapi, skip = [], working = [] }: Requests = {}): string {
  const webhooks = webhookSetting(working);
  const settings = [
    ...(openapi === undefined ? [] : [`openapi: ${/^[\w./-]+$/.test(openapi) ? openapi : JSON.stringify(openapi)}`]),
    ...(skip.length === 0 ? [] : [`skip: [${skip.map((f) => JSON.stringify(f)).join(", ")}]`]),
    "# What is tested in addition to request against request.",
    `also: [${testKindNames.join(", ")}]`,
    ...(webhooks === undefined
      ? []
      : ["# If a provider calls these, uncomment the setting to deliver them twice, late and out of order.", `# ${webhooks}`]),
    "# These findings may be harmless, so they are listed as not tested. Remove a name to make its findings fail.",
    "allow: [extra-rows, status-differences]",
  ];
  return ["workload:", "  api:", ...settings.map((line) => `    ${line}`)].join("\n");
}
