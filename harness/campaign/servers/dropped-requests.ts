/** Warns of requests that have failed although a server was ready for them, which violates no check. */

import { type Disruption, isRollout, judgedFailures, type RequestCounts, worstSample } from "../../check/servers/disruptions.ts";
import { allowsNoFailure } from "../../run/metrics/figures.ts";
import { countOf } from "../../text/count.ts";
import { cut, visible } from "../../text/data.ts";
import { warning } from "../../text/notes.ts";
import type { Limit } from "../../worlds/scenario.ts";
import type { World } from "../../worlds/world.ts";

const maxErrorLength = 100;

function describeCuts(row: Disruption, limits: readonly Limit[]): string[] {
  const resent = worstSample(row, ({ requests }) => requests?.resent)?.requests?.resent;
  if (resent === undefined) return [];
  const advice = allowsNoFailure(row, limits)
    ? "no-failures-in allows that, because the connection was reset or closed at once"
    : `check that it finishes open requests after its stop signal, with \`limits: { no-failures-in: [${row.name}] }\``;
  const consequence = `which succeeded only when sent again, as a POST would not be; ${advice}`;
  return [`the rolling restart of ${row.service} cut ${countOf(resent, "request")} on a kept connection, ${consequence}`];
}

function quoteOf({ errors: [commonest] = [] }: RequestCounts): string {
  return commonest === undefined ? "" : ` (${commonest.count} x ${cut(visible(commonest.reason), maxErrorLength)})`;
}

function describeStaleConnections(row: Disruption, limits: readonly Limit[]): string[] {
  const { requests } = worstSample(row, judgedFailures) ?? {};
  if (row.name !== `${row.service}:idle-kill` || row.resumption.kind !== "resumed" || !requests?.failed) return [];
  const limit = allowsNoFailure(row, limits) ? "" : `, which \`limits: { no-failures-in: [${row.name}] }\` forbids`;
  const advice = `a pool may hand out closed connections${limit}`;
  return [
    `${countOf(requests.failed, "request")} failed after ${row.service} had restarted and was ready again${quoteOf(requests)}; ${advice}`,
  ];
}

/** Only what the manifests lack is named, since the requests do not show which pod has failed them. */
function describeDrops(row: Disruption, containers: World["containers"], limits: readonly Limit[]): string[] {
  // A lasting outage is a violation, and has other causes.
  if (row.resumption.kind === "never") return [];
  const { requests } = worstSample(row, judgedFailures) ?? {};
  if (row.name !== `${row.service}:restart` || requests === undefined || !isRollout(row)) return [];
  if (requests.failed === 0) return describeCuts(row, limits);
  const lacks = containers?.get(row.servers[0]!)?.lacksForRollout ?? [];
  const hint = lacks.length === 0 ? "" : `, perhaps because its pods have no ${lacks.join(" and no ")}`;
  return [
    `the rolling restart of ${row.service} dropped ${requests.failed} of ${requests.sent} requests${quoteOf(requests)}${hint}`,
  ];
}

/** Returns at most one note for all rollouts, and one for each service that was killed while clients were idle. */
export function droppedRequestWarnings(
  rows: readonly Disruption[] | undefined,
  containers: World["containers"],
  limits: readonly Limit[] = [],
): string[] {
  const clauses = (rows ?? []).flatMap((row) => describeDrops(row, containers, limits));
  const stale = (rows ?? []).flatMap((row) => describeStaleConnections(row, limits));
  return [...(clauses.length === 0 ? [] : [clauses.join("; ")]), ...stale].map((text) => warning(text));
}
