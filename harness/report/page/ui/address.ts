/** The view state as a URL fragment, so that a link restores the view, even for a local file. */

import { type Filter, type FilterGroup, groupNames, nothingHidden } from "../filter.ts";

export interface Address {
  /** The record at the cursor. */
  readonly event?: number;
  /** What the diagram shows, in microseconds. */
  readonly from?: number;
  readonly to?: number;
  readonly axis?: "events" | "clock";
  /** The operation that is followed. */
  readonly operation?: string;
  readonly filter: Filter;
}

/** "#event=42&from=1000&to=9000&without=n3". Defaults are omitted. */
export function writeAddress({ event, from, to, axis, operation, filter }: Address): string {
  const fields = new URLSearchParams();
  if (event !== undefined) fields.set("event", String(event));
  if (from !== undefined && to !== undefined) {
    fields.set("from", String(Math.round(from)));
    fields.set("to", String(Math.round(to)));
  }
  if (axis === "clock") fields.set("axis", axis);
  if (operation !== undefined) fields.set("operation", operation);
  for (const node of filter.nodes) fields.append("without", node);
  for (const name of filter.names) fields.append("without-message", name);
  for (const group of filter.groups) fields.append("without-kind", group);
  if (filter.hasAllMessages === true) fields.set("messages", "all");
  const text = fields.toString();
  return text === "" ? "" : `#${text}`;
}

/** Undefined for an empty fragment or a section anchor. Unknown parameters are ignored. */
export function readAddress(hash: string): Address | undefined {
  if (!hash.includes("=")) return undefined;
  const fields = new URLSearchParams(hash.replace(/^#/, ""));
  const number = (name: string): number | undefined => {
    const text = fields.get(name);
    const value = Number(text);
    return text === null || text === "" || !Number.isFinite(value) ? undefined : value;
  };
  const [event, from, to] = [number("event"), number("from"), number("to")];
  const operation = fields.get("operation");
  const kinds = fields.getAll("without-kind").filter((kind): kind is FilterGroup => groupNames.some((name) => name === kind));
  const filter = {
    nodes: new Set(fields.getAll("without")),
    names: new Set(fields.getAll("without-message")),
    groups: new Set(kinds),
  };
  const chosen = filter.nodes.size + filter.names.size + filter.groups.size === 0 ? nothingHidden : filter;
  return {
    ...(event === undefined ? {} : { event }),
    ...(from === undefined || to === undefined || from >= to ? {} : { from, to }),
    ...(fields.get("axis") === "clock" ? { axis: "clock" } : {}),
    ...(operation === null ? {} : { operation }),
    filter: fields.get("messages") === "all" ? { ...chosen, hasAllMessages: true } : chosen,
  };
}
