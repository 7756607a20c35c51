/** The services that faults spare, entirely or by kind. */

import type { Platform } from "../common/platform.ts";
import type { ServiceSpec } from "./spec.ts";

const label = "com.antithesis.exclude_from_faults";

/** The kinds that the label may list, with their faults. A service with the label gets no fault that is not here. */
const faultsByKind: Readonly<Record<string, readonly string[]>> = {
  network:
    "bandwidth bias corrupt disconnect duplicate half-open hold jam loss partition reorder replay slow-lane slow-link swizzle".split(
      " ",
    ),
  kill: ["crash", "crash-loop", "kill", "power-cut"],
  stop: ["reboot", "recreate", "rolling-restart", "terminate"],
  pause: ["pause"],
  throttle: [],
  clock: [],
  disk: [],
};

type Exclusions = Pick<Platform, "unharmed" | "allowedFaults">;

/** Any other value than a list of kinds, such as "true", excludes every fault. */
function allowedBy(value: string): string[] {
  const kinds = value
    .toLowerCase()
    .split(/[\s,]+/)
    .filter(Boolean);
  if (kinds.length === 0 || !kinds.every((kind) => Object.hasOwn(faultsByKind, kind))) return [];
  return Object.entries(faultsByKind).flatMap(([kind, faults]) => (kinds.includes(kind) ? [] : faults));
}

/** The kinds that these faults belong to. */
export function kindsOf(allowed: readonly string[]): string[] {
  return Object.entries(faultsByKind).flatMap(([kind, faults]) => (faults.some((fault) => allowed.includes(fault)) ? kind : []));
}

/** `listed`: the services that the user adds to those with test commands or the label. An empty list spares only jobs. */
export function exclusionsAmong(specs: readonly ServiceSpec[], listed: readonly string[] | undefined): Exclusions {
  const hasDefaults = listed?.length !== 0;
  const isExempt = ({ awaitedAs, name }: ServiceSpec): boolean =>
    awaitedAs.includes("service_completed_successfully") || listed?.includes(name) === true;
  const labelOf = ({ service }: ServiceSpec): string => (hasDefaults ? (service.labels[label] ?? "") : "");
  const isTarget = (spec: ServiceSpec): boolean =>
    !isExempt(spec) && (labelOf(spec) === "" || allowedBy(labelOf(spec)).length > 0);
  const sparesTesters = hasDefaults && specs.some((spec) => isTarget(spec) && !spec.hasCommands);
  const unharmed = specs.filter((spec) => !isTarget(spec) || (sparesTesters && spec.hasCommands));
  const limited = specs.filter((spec) => !unharmed.includes(spec) && labelOf(spec) !== "");
  return {
    unharmed: unharmed.map(({ node }) => node),
    allowedFaults: new Map(limited.map((spec) => [spec.node, allowedBy(labelOf(spec))])),
  };
}
