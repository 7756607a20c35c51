/**
 * Decides which GET requests are raced. One that writes can be raced only if the databases were read before it, which takes too long to
 * do for all of them.
 */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { notTested } from "../../../text/notes.ts";
import { nameOf } from "../../races/call.ts";
import { writesOf } from "./refusals.ts";

/** After this many requests to a route that wrote nothing new, the databases are read only for those that follow a write. */
const maxQuietRequests = 5;

export const isReadMethod = (method: string): boolean => /^(?:GET|HEAD|OPTIONS)$/.test(method);

export class Reads {
  /** Whether the latest request was a write, which may have left something for a read to refresh. */
  followsWrite = false;
  private readonly quiet = new Map<string, number>();
  /** By `writesOf`: the route that was raced for these writes. */
  private readonly raced = new Map<string, string>();
  /** By route: why a request that wrote was not raced. */
  private readonly leftOut = new Map<string, string>();

  /** Whether the databases are read before a request. `route`: undefined if it is not known yet. */
  mayWant(route: string | undefined): boolean {
    return this.followsWrite || (this.quiet.get(route ?? "") ?? 0) < maxQuietRequests;
  }

  /** Records a request, and returns whether it counts as a write. `activity`: undefined if it has changed nothing. */
  isWrite(route: string, activity: Activity | undefined): boolean {
    const first = activity && (this.raced.get(writesOf(activity)) ?? route);
    this.quiet.set(route, first === route ? Number.NEGATIVE_INFINITY : (this.quiet.get(route) ?? 0) + 1);
    if (first !== undefined && first !== route) this.notRaced(route, `it writes the same as ${nameOf(first)}, which was raced`);
    return first === route;
  }

  wasRaced(route: string, activity: Activity): void {
    this.raced.set(writesOf(activity), route);
  }

  notRaced(route: string, reason: string): void {
    if (!this.leftOut.has(route)) this.leftOut.set(route, reason);
  }

  notes(): string[] {
    const routesByReason = new Map<string, string[]>();
    const raced = new Set(this.raced.values());
    for (const [route, reason] of this.leftOut)
      if (!raced.has(route)) routesByReason.set(reason, [...(routesByReason.get(reason) ?? []), nameOf(route)]);
    return [...routesByReason].map(([reason, routes]) => notTested(`the write in ${routes.join(", ")}: ${reason}`));
  }
}
