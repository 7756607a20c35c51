/** Tells what a platform has done from what programs have printed, and names the containers of pods. */

import type { NodeId } from "../../../protocol.ts";
import type { PlatformEvent, TraceRecord } from "../../../sim/model/trace.ts";

type Trace = readonly TraceRecord[];

/** Whether it is a line of the log that no program has printed, because it is an event of a container platform. */
export function isOfPlatform(record: TraceRecord): boolean {
  const kind = record.kind === "log" ? record.event?.kind : undefined;
  return kind === "platform" || kind === "address" || kind === "service";
}

export function platformEventOf(record: TraceRecord): PlatformEvent | undefined {
  return record.kind === "log" && record.event?.kind === "platform" ? record.event : undefined;
}

/** The container of a pod that has exited, or the one of several that has printed this line. */
export function containerOf(record: TraceRecord): string | undefined {
  if (record.kind === "log") return record.event?.kind === "output" ? record.event.container : undefined;
  return record.kind === "fact" && record.exit !== undefined ? Object(record.data).container : undefined;
}

/** Whether a container of a pod has ended here, in any way but by a power cut. */
export function isContainerEnd(record: TraceRecord): boolean {
  if (record.kind === "fact") return containerOf(record) !== undefined;
  const change = platformEventOf(record)?.change;
  return change === "completed" || change === "stopped" || change === "killed";
}

/** "db-0 (sentinel)" */
export function withContainer({ node, container }: { readonly node: NodeId; readonly container?: string | undefined }): string {
  return container === undefined ? node : `${node} (${container})`;
}

/** The node of a record, with the container for a line that one of several has printed. */
export function printerOf(record: TraceRecord): string {
  return withContainer({ node: record.node, container: record.kind === "log" ? containerOf(record) : undefined });
}

/** Only the events of a pod name containers. */
export function isPod(trace: Trace, node: NodeId): boolean {
  return trace.some((record) => record.node === node && platformEventOf(record)?.container !== undefined);
}

const knownServices = new WeakMap<Trace, ReadonlyMap<NodeId, string>>();

/** The names of the Services, by the nodes that stand for their ClusterIPs. */
export function servicesIn(trace: Trace): ReadonlyMap<NodeId, string> {
  if (knownServices.has(trace)) return knownServices.get(trace)!;
  const services = new Map<NodeId, string>();
  for (const record of trace)
    if (record.kind === "log" && record.event?.kind === "service") services.set(record.node, record.event.name);
  knownServices.set(trace, services);
  return services;
}
