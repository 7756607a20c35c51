/**
 * A refusal in a test states a rule of the app. If an earlier request has caused it, the two must not both succeed when they overlap, so
 * they are raced from the state before the earlier one. This file chooses the earlier requests that may be the cause.
 */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { notTested } from "../../../text/notes.ts";
import { nameOf } from "../../races/call.ts";
import { withoutValues } from "../../races/checks/causes.ts";
import { footprintOf } from "../../races/search/conflicts.ts";
import { isSameTest } from "../unsealed-run.ts";
import type { CapturedRequest } from "./captured.ts";
import { pathKeyOf, shapeOf } from "./code-paths.ts";
import { isSameOperation } from "./inputs.ts";

type Request = Omit<CapturedRequest, "before">;

const maxCausesPerRefusal = 2;
/** For one kind of refusal after one code path: how often it is checked whether that path is the cause. */
const maxTries = 2;

/**
 * The same request may be refused for several reasons that look alike. Two checks of one table differ in their queries, and a repetition is
 * a kind of its own.
 */
const keyOf = (earlier: Request, refused: Request, status: number): string =>
  JSON.stringify([
    pathKeyOf(earlier),
    refused.call.f,
    status,
    shapeOf(refused.activity),
    [...new Set(refused.activity.steps.filter(({ kind }) => kind === "sql").map(withoutValues))],
    isSameOperation(earlier.call, refused.call),
  ]);

/** The writes of a request, without their values. A middleware may write the same for every route. */
export const writesOf = ({ steps }: Activity): string =>
  steps.flatMap((step) => (step.writes.length > 0 ? withoutValues(step) : [])).join();

export class Refusals {
  /** By `keyOf`. Infinity once the two have been raced. */
  private readonly tries = new Map<string, number>();
  private readonly leftOut = new Set<string>();

  /**
   * The latest of the `earlier` requests that wrote what the refused one has read or tried to write. They are those of its test, or else
   * the last one of its file, since a test may build on the one before it.
   */
  candidatesFor<Write extends Request>(refused: Request, earlier: readonly Write[]): Write[] {
    const { reads, writes } = footprintOf(refused.activity);
    const own = earlier.filter(({ test }) => isSameTest(test, refused.test));
    return (own.length > 0 ? own : earlier.slice(-1).filter(({ test }) => test.file === refused.test.file))
      .filter(({ activity }) => footprintOf(activity).writes.some((table) => reads.includes(table) || writes.includes(table)))
      .slice(-maxCausesPerRefusal)
      .reverse();
  }

  /** Whether the budget allows a try of these two. If it does not, and none has been raced, `notes` lists them. */
  isOpen(earlier: Request, refused: Request, status: number): boolean {
    const tries = this.tries.get(keyOf(earlier, refused, status)) ?? 0;
    if (tries === maxTries && status >= 400) this.leftOut.add(`${nameOf(refused.call.f)} after ${nameOf(earlier.call.f)}`);
    return tries < maxTries;
  }

  tried(earlier: Request, refused: Request, status: number, isCause: boolean): void {
    const key = keyOf(earlier, refused, status);
    this.tries.set(key, isCause ? Number.POSITIVE_INFINITY : (this.tries.get(key) ?? 0) + 1);
  }

  notes(): string[] {
    const list = [...this.leftOut].join(", ");
    return list === "" ? [] : [notTested(`further refusals of ${list}: the first ${maxTries} had another cause`)];
  }
}
