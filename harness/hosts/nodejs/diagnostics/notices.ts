/**
 * Observations of what only the simulation causes, such as a refused call or a project file that is missing from the disk. A notice differs
 * from a plain `recordObservation` in two ways: it gets the source line that is running, and it reaches the result of the campaign even if
 * it is made in a dry run or a search. It does not affect the programs.
 */

import type { ObservationCode } from "../../../observations/codes/index.ts";
import { passOnNotice } from "../../../observations/notices.ts";
import { maxObservations, type Observation, type ObservedDetails } from "../../../observations/observation.ts";
import { recordObservation } from "../../machine/observed.ts";
import { currentProcess } from "../app-process.ts";
import { lineNow } from "../places.ts";
import { observe } from "./observations.ts";

/** For each code. A program that makes up names must not fill the memory. */
const maxRemembered = 5 * maxObservations;

interface Notice {
  readonly line: string | undefined;
  readonly sentence: () => string | undefined;
  readonly details: ObservedDetails;
  times: number;
}

/** Those of the current run, by code and key. */
let waiting = new Map<ObservationCode, Map<string, Notice>>();
let last: { readonly sentence: string } | undefined;

/** Another object after each call of `notice`, also if its sentence is not new. */
export const lastNotice = (): typeof last => last;

const runningLine = (): string | undefined => lineNow() ?? currentProcess()?.origin;

/** `line` begins the text, and is the place unless `details` has one. Default: the line that is running. */
export function notice(code: ObservationCode, sentence: string, line = runningLine(), details: ObservedDetails = {}): void {
  last = { sentence };
  // Each line is a notice of its own, so that to allow one does not hide another.
  keep(code, `${line} ${sentence}`, () => ({ line, sentence: () => sentence, details, times: 1 }));
}

/** Like `notice`. `item`: the part of the sentence in which it differs from similar ones, with which it shares a line of the report. */
export function noticeItem(code: ObservationCode, sentence: string, item: string): void {
  notice(code, sentence, undefined, { item });
}

/** Like `notice`, for a sentence that must inspect the real machine. `sentence` is called after the run; undefined means no observation. */
export function noticeLater(
  code: ObservationCode,
  key: string,
  sentence: () => string | undefined,
  details: ObservedDetails = {},
): void {
  keep(code, key, () => ({ line: runningLine(), sentence, details, times: 1 }));
}

function keep(code: ObservationCode, key: string, create: () => Notice): void {
  const ofCode = waiting.get(code) ?? new Map<string, Notice>();
  waiting.set(code, ofCode);
  const known = ofCode.get(key);
  if (known !== undefined) known.times++;
  else if (ofCode.size < maxRemembered) ofCode.set(key, create());
}

/** Takes back the notices with this code and sentence that `notice` has made in this run. */
export function withdrawNotices(code: ObservationCode, sentence: string): void {
  const ofCode = waiting.get(code);
  for (const key of ofCode?.keys() ?? []) if (key.endsWith(` ${sentence}`)) ofCode!.delete(key);
}

/** The observation that a notice becomes, before it is masked. */
export function asObservation(
  code: ObservationCode,
  sentence: string,
  line?: string,
  details: ObservedDetails = {},
): Observation {
  return line === undefined
    ? { ...details, code, text: sentence }
    : { place: line, ...details, code, text: `${line}: ${sentence}` };
}

/** Called before a run, to discard the notices made outside of it. */
export function dropNotices(): void {
  waiting.clear();
}

/** Called at the end of a run. Its notices become observations. `mask` hides the secrets in a text. */
export function reportNotices(mask = (text: string) => text): void {
  const due = waiting;
  waiting = new Map();
  for (const [code, ofCode] of due)
    for (const { line, sentence, details, times } of ofCode.values()) {
      const text = sentence();
      if (text === undefined) continue;
      observe(() => ({ kind: "warning", text: mask(text) }));
      const { place, item, example, ...others } = asObservation(code, text, line, details);
      const observation: Observation = {
        ...others,
        text: mask(others.text),
        ...(place !== undefined && { place: mask(place) }),
        ...(item !== undefined && { item: mask(item) }),
        ...(example !== undefined && { example: mask(example) }),
      };
      recordObservation(code, observation.text, { ...observation, times });
      passOnNotice(observation);
    }
}
