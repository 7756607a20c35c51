/** The downward API: what a pod can read about itself. */

import { accountOf, type PodDraft } from "./draft.ts";
import type { PodIdentity } from "./model.ts";
import { type Place, printable } from "./problems.ts";
import { type Container, type Downward, quantityPattern } from "./schema.ts";

/** A container without a limit is told what its machine has. */
const allocatable: Readonly<Record<string, string>> = { cpu: "2", memory: "4Gi", "ephemeral-storage": "64Gi" };

/** Returns a quantity in billionths, so that the arithmetic is exact. */
export function amountOf(quantity: string | number): bigint {
  const [, digits = "0", suffix = ""] = quantityPattern.exec(String(quantity)) ?? [];
  const [whole, fraction = ""] = digits.split(".");
  const isBinary = suffix.endsWith("i");
  const prefix = suffix === "" || isBinary ? 0 : 3 * ("num kMGTPE".indexOf(suffix) - 3);
  const exponent = /\d/.test(suffix) ? Number(suffix.slice(1)) : prefix;
  const factor = isBinary ? 1024n ** BigInt("KMGTPE".indexOf(suffix[0]!) + 1) : 1n;
  return (BigInt(whole + fraction) * factor * 10n ** BigInt(109 + exponent)) / 10n ** BigInt(100 + fraction.length);
}

function resourceOf(container: Container, { resource, divisor }: NonNullable<Downward["resourceFieldRef"]>): string {
  const [kind, name] = resource.split(".") as [string, string];
  const { limits, requests } = container.resources;
  const requested = amountOf(requests[name] ?? limits[name] ?? 0);
  const amount = kind === "requests" ? requested : amountOf(limits[name] ?? 0) || amountOf(allocatable[name] ?? 0);
  const unit = amountOf(divisor) || amountOf(1);
  return String((amount + unit - 1n) / unit);
}

const listed = (values: ReadonlyMap<string, string>): string =>
  [...values.keys()]
    .sort()
    .map((key) => `${key}=${JSON.stringify(values.get(key))}`)
    .join("\n");

function fieldOf(draft: PodDraft, path: string, pod: PodIdentity): string | undefined {
  const [, map, key] = /^metadata\.(labels|annotations)(?:\['(.+)'\])?$/.exec(path) ?? [];
  if (map !== undefined) {
    const values = map === "labels" ? draft.labels : draft.annotations;
    return key === undefined ? listed(values) : (values.get(key) ?? "");
  }
  if (/^status\.podIPs?$/.test(path)) return pod.address;
  if (/^status\.hostIPs?$/.test(path)) return pod.hostAddress;
  return new Map([
    ["metadata.name", draft.podName ?? pod.name],
    ["metadata.namespace", draft.namespace],
    ["metadata.uid", pod.uid],
    ["spec.nodeName", `node-${draft.node}`],
    ["spec.serviceAccountName", accountOf(draft)],
  ]).get(path);
}

/** `own`: the container that asks, unless a volume does. @throws ImageError */
export function downwardValueOf(draft: PodDraft, source: Downward, pod: PodIdentity, place: Place, own?: Container): string {
  const { fieldRef, resourceFieldRef } = source;
  if (resourceFieldRef !== undefined) {
    const { containerName = own?.name } = resourceFieldRef;
    const container = [...draft.spec.containers, ...draft.spec.initContainers].find(({ name }) => name === containerName);
    if (container === undefined) throw place.error("expected `containerName` to name a container of the pod");
    return resourceOf(container, resourceFieldRef);
  }
  const value = fieldRef && fieldOf(draft, fieldRef.fieldPath, pod);
  if (value !== undefined) return value;
  const found = fieldRef === undefined ? "none" : printable(fieldRef.fieldPath);
  throw place.error(`expected a field of the downward API, such as metadata.name or status.podIP, found ${found}`);
}
