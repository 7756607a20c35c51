/** The settings of the workload `edits`. */

import { z } from "zod";
import type { SavedRule } from "../../check/edits/recording.ts";
import { parseDuration } from "../../text/units.ts";
import { duration } from "../../text/units-schema.ts";
import { checkMix, checkTimed, type Timed, timed, weight } from "../timed.ts";
import type { Workload } from "../workload.ts";

export interface EditSettings extends Timed {
  readonly mix: { readonly add: number; readonly remove: number; readonly custom: number };
  readonly saved: string;
  readonly "tabs-apart": string;
}

/** The end of a run waits until every edit can count as saved. */
const maxSavedAfterUs = 600_000_000;

const expectedRule = 'expected on-reply, at-close, or "after" and a time, such as after 1s';

export const schema = z.strictObject({
  ...timed,
  operations: timed.operations.describe("how many edits are made at all replicas in total"),
  mix: z
    .strictObject({
      add: weight.describe("the weight of additions"),
      remove: weight.describe("the weight of removals"),
      custom: weight.describe("the weight of the `customEdits` of the glue"),
    })
    .default({ add: 2, remove: 1, custom: 0 })
    .describe("how often each kind of edit is made; `{ add: 1 }` leaves out removals"),
  saved: z
    .string({ error: expectedRule })
    .refine((text) => parseSavedRule(text) !== undefined, { error: expectedRule })
    .default("on-reply")
    .describe("when an edit must survive the end of its process: `on-reply`, `after 1s` with any duration, or `at-close`"),
  "tabs-apart": duration.default("100ms").describe("the least time between edits in different tabs of one profile"),
});

/** Undefined if the text is no rule. */
export function parseSavedRule(text: string): SavedRule | undefined {
  if (text === "on-reply" || text === "at-close") return { kind: text };
  const us = text.startsWith("after ") ? parseDuration(text.slice("after ".length)) : undefined;
  return us === undefined ? undefined : { kind: "after", us };
}

export function checkSettings(settings: EditSettings): ReturnType<Workload["check"]> {
  const { mix, saved } = settings;
  const problems = [...checkTimed(settings), ...checkMix(mix)];
  if (mix.remove > 0 && mix.add === 0)
    problems.push({ path: ["mix"], message: "there are no items to remove; expected a weight above 0 for add too" });
  const rule = parseSavedRule(saved);
  if (rule?.kind === "after" && rule.us > maxSavedAfterUs)
    problems.push({ path: ["saved"], message: `expected at most "after 10m", found "${saved}"` });
  return problems;
}
