/** Checks that a scenario which limits the standard disruptions also has them. */

import { serviceDisruptionNames } from "../../check/servers/disruptions.ts";
import { didYouMean } from "../../text/suggest.ts";
import { parseShare } from "../../text/units.ts";
import { countsLosses } from "../../workloads/markers.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { Service } from "../../worlds/servers/services.ts";
import type { System, World } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { usualStrategy } from "../strategies.ts";
import { toleratedWord } from "../tolerated.ts";
import { isOfDisruptions, isOfServices } from "../values/limits.ts";

interface SystemFacts {
  readonly hasBuiltInClient: boolean;
  readonly services: readonly Service[] | undefined;
  /** Without its tools, a system does not know its services. */
  readonly isAvailable: boolean;
}

/** What `checkDisruptionLimits` needs to know of a system. */
export function systemFactsOf({ builtInClient, unavailable }: System, services: SystemFacts["services"]): SystemFacts {
  return { hasBuiltInClient: builtInClient !== undefined, services, isAvailable: unavailable === undefined };
}

/** Whether the file has limits that are about its own load and faults, which the search then must not change. */
export function limitsOwnLoad({ limits = {} }: ScenarioFile): boolean {
  return Object.keys(limits).some((figure) => !isOfDisruptions({ figure }));
}

/** Reports each such limit that no run could measure. */
export function checkDisruptionLimits(
  file: ScenarioFile,
  world: World,
  workload: Workload,
  { hasBuiltInClient, services, isAvailable }: SystemFacts,
  report: Report,
): void {
  const figures = Object.keys(file.limits ?? {}).filter((figure) => isOfDisruptions({ figure }));
  for (const figure of figures) {
    let problem = whyNoColumn(figure, services !== undefined, workload) ?? whyUnmeasurable(figure, file, world);
    if (figure === "lost-writes") problem ??= whyUncounted(file, workload, hasBuiltInClient);
    const rows = file.limits![figure];
    if (isAvailable && Array.isArray(rows)) problem ??= whyUnknown(rows, services);
    if (problem !== undefined) report(["limits", figure], "check-does-not-apply", problem, "key");
  }
}

function whyUnknown(entries: readonly string[], services: readonly Service[] = []): string | undefined {
  const names = services.map(({ name }) => name);
  for (const entry of entries) {
    const service = entry.split(":")[0]!;
    if (!names.includes(service)) return `there is no service "${service}"; ${didYouMean(service, names)}`;
    const rows = serviceDisruptionNames.map((kind) => `${service}:${kind}`);
    if (entry !== service && !rows.includes(entry)) return `there is no row "${entry}"; ${didYouMean(entry, rows)}`;
  }
  return undefined;
}

function whyNoColumn(figure: string, hasServices: boolean, { roundTrip }: Workload): string | undefined {
  if (figure === "repeated-writes" || (figure === "lost-writes" && hasServices))
    return roundTrip === undefined
      ? 'it needs a round trip through an HTTP service; add "write" and "read", or remove it'
      : undefined;
  if (isOfServices(figure) === hasServices || roundTrip !== undefined) return undefined;
  if (hasServices) return "it is for a store, and this scenario tests a service; limit requests-resume or failed-requests";
  return "it is for an HTTP service, which needs a URL in `connect` and the workload requests; for a store, limit writes-resume or lost-writes";
}

function whyUnmeasurable(figure: string, file: ScenarioFile, world: World): string | undefined {
  const needs = "it bounds the standard disruptions, which";
  if (world.policy.kind !== "servers" || world.isLive === true)
    return `${needs} only simulated Linux servers have; remove it${figure === "writes-resume" ? ", or limit `unavailable`" : ""}`;
  if (file.faults?.includes(toleratedWord) !== true) return `${needs} come with \`${toleratedWord}\`; add that to "faults"`;
  if (file.strategy !== undefined && file.strategy !== usualStrategy && file.strategy !== "disruptions")
    return `${needs} the strategy ${file.strategy} does not have; remove "strategy", or move this limit to another case`;
  if (file.old !== undefined || parseShare(file.require?.answered ?? "0%") !== 0)
    return `${needs} are left out under "old" or \`require: { answered }\`; move it to another case`;
  if (file.strategy === undefined && (limitsOwnLoad(file) || file.observe !== undefined))
    return `${needs} are left out under other limits or "observe"; move it to another case, or write \`strategy: ${usualStrategy}\` to judge all of them under that search`;
  return undefined;
}

function whyUncounted({ check }: ScenarioFile, workload: Workload, hasBuiltInClient: boolean): string | undefined {
  if (!countsLosses(workload, hasBuiltInClient))
    return `the workload ${workload.name} cannot count lost writes; use one that can, such as records, or remove it`;
  if (workload.markerWrite !== undefined && check !== undefined && ![check].flat().includes("linearizable"))
    return `the workload ${workload.name} counts only some lost writes; add linearizable to "check", or use a workload such as set-full`;
  return undefined;
}
