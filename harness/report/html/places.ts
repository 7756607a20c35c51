/** The lines of source that a record names. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { shortSite } from "../words/events.ts";
import type { Place } from "./model.ts";

export function placesOf(record: TraceRecord): Place[] {
  // A request of an app is sent once its connection is open, so its segment keeps the line of the call.
  const call: unknown = record.kind === "send" && record.tcp === "data" ? Object(record.message).line : undefined;
  const site = typeof call === "string" ? call : record.site;
  if (site === undefined) return [];
  // A helper serves many calls, so the line that has called it says more. `asDrawn` adds that to the facts of a tab.
  if ("caller" in record) return [{ site: String(record.caller), says: `calls ${shortSite(site)}` }, { site }];
  if (record.kind === "crash")
    return [{ site, says: record.losses === undefined ? "prevented by the crash" : "where it crashed" }];
  return [record.kind === "timer" ? { site, says: "where the timer was set" } : { site }];
}
