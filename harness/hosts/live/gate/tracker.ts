/** Follows the events of the gate: records the steps of each request, and decides by a schedule which held statement is released next. */

import type { HoldState, Schedule } from "../../../worlds/servers/schedule.ts";
import { Activities } from "../../common/activities.ts";
import type { News } from "../orders.ts";
import type { GateNews, StatementNews } from "./messages.ts";

export class RequestTracker {
  readonly activities = new Activities();
  schedule: Schedule | undefined;
  private held: Extract<GateNews, { readonly kind: "held" }>[] = [];

  follow(schedule: Schedule | undefined): void {
    this.schedule = schedule;
    this.held = [];
  }

  stateOf(request: string): HoldState {
    return this.held.some((item) => item.request === request) ? "ready" : "none";
  }

  /** Returns the held items that the schedule admits now. The caller must have the gate release them. */
  admit(nowUs: number): number[] {
    const admitted = this.held.filter(({ request, at }) => this.schedule?.admit(request, { kind: at }, nowUs) !== false);
    this.held = this.held.filter((one) => !admitted.includes(one));
    return admitted.map(({ item }) => item);
  }

  /** Returns whether the event concerns a request. */
  handle(event: News): boolean {
    if (event.kind === "statement") this.executed(event);
    else if (event.kind === "overlapped") {
      const activity = this.activities.of(event.request);
      activity.overlappedIn = [...(activity.overlappedIn ?? []), event.database];
    } else if (event.kind === "timed-out") this.activities.of(event.request).hasTimedOut = true;
    else if (event.kind === "stalled") this.schedule?.blocked(event.request);
    else if (event.kind === "held") this.held.push(event);
    else return false;
    return true;
  }

  private executed({ node, statement, conditions }: StatementNews): void {
    const { operation: request, blocked } = statement;
    if (blocked === true) {
      if (request !== undefined) this.schedule?.blocked(request);
      return;
    }
    this.activities.noteConnection(request, statement, node);
    const made = this.activities.stepOf(statement, node);
    if (made === undefined || request === undefined) return;
    const { steps } = this.activities.of(request);
    const step = { ...made, ...(conditions && { conditions }), turn: steps.length };
    steps.push(step);
    this.schedule?.stepped(request, step);
  }
}
