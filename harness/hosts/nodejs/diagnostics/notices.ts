/**
 * Warnings about errors that only the simulation causes, such as a refused call or a project file missing from the
 * disk. The program may catch such an error and hide the cause from the user. A warning does not affect the programs.
 */

import { createHash } from "node:crypto";
import { writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { ObservationCode } from "../../../observations/codes/index.ts";
import { foldObservations } from "../../../observations/observation.ts";
import { recordObservation } from "../../machine/observed.ts";
import { printing } from "../../machine/printing.ts";
import { currentProcess } from "../app-process.ts";
import { lineNow } from "../places.ts";
import { isObserving, observe } from "./observations.ts";

/** A program that makes up names must not fill the memory or the terminal. */
const maxRemembered = 1_000;
const maxPrinted = 10;

interface Notice {
  readonly line: string | undefined;
  readonly sentence: () => string | undefined;
  readonly code: ObservationCode;
  times: number;
  /** See `Observation`. */
  item?: string;
}

/** Those of the current run, by key. */
let waiting = new Map<string, Notice>();
/** The keys that have turned out to need no warning, so that later runs need not inspect the real machine again. */
const harmless = new Set<string>();
const printed = new Set<string>();
let last: { readonly sentence: string } | undefined;

/** Another object after each call of `notice`, also if its warning has been printed before. */
export const lastNotice = (): typeof last => last;

/** Warns, with the line that is running. */
export function notice(sentence: string, line?: string, code: ObservationCode = "warning"): void {
  last = { sentence };
  // A higher limit than in `noticeLater`, so that many missing files cannot crowd out these warnings.
  if (waiting.size < 2 * maxRemembered) keep(sentence, () => sentence, line, code);
}

/** Like `notice`. `item`: the part of the sentence in which it differs from similar ones, with which it shares a line. */
export function noticeItem(sentence: string, item: string): void {
  notice(sentence);
  const kept = waiting.get(sentence);
  if (kept !== undefined) kept.item = item;
}

/**
 * Like `notice`, for warnings that must inspect the real machine. `sentence` is called after the run; undefined means
 * no warning.
 */
export function noticeLater(key: string, sentence: () => string | undefined): void {
  if (waiting.size < maxRemembered && !harmless.has(key)) keep(key, sentence);
}

function keep(key: string, sentence: () => string | undefined, line?: string, code: ObservationCode = "warning"): void {
  const known = waiting.get(key);
  if (known !== undefined) known.times++;
  else waiting.set(key, { line: line ?? lineNow() ?? currentProcess()?.origin, sentence, code, times: 1 });
}

/** Called before a run, to discard warnings raised outside of it. */
export function dropNotices(): void {
  waiting.clear();
}

/** Called at the end of a run. Its warnings become observations, and are printed unless the command reports them itself. */
export function printNotices(folder: string, mask = (text: string) => text): void {
  const due = waiting;
  waiting = new Map();
  const unreported: { readonly text: string; readonly item?: string; readonly line: string | undefined }[] = [];
  for (const [key, { line, sentence, code, times, item }] of due) {
    const text = sentence();
    if (text === undefined) {
      if (harmless.size < maxRemembered) harmless.add(key);
      continue;
    }
    const listed = item === undefined ? {} : { item };
    const observation = { code, text: located(line, text), ...(line !== undefined && { place: line }), ...listed };
    recordObservation(code, observation.text, { ...observation, times });
    observe(() => ({ kind: "warning", text: mask(text) }));
    if (printing.onNotice !== undefined) printing.onNotice({ ...observation, text: mask(observation.text) });
    else if (!isObserving()) unreported.push({ text, line, ...listed });
  }
  for (const { text, all } of foldObservations(unreported)) printOnce(folder, text, mask(located(all[0]!.line, text)));
}

const located = (line: string | undefined, text: string): string => (line === undefined ? text : `${line}: ${text}`);

/** All threads share `folder`, and the one that creates a warning's file there prints it. */
function printOnce(folder: string, key: string, text: string): void {
  if (printed.has(key) || printed.size >= maxPrinted) return;
  printed.add(key);
  try {
    writeFileSync(join(folder, `${createHash("sha256").update(key).digest("hex")}.said`), "", { flag: "wx" });
    writeSync(2, `warning: ${text}\n`);
  } catch {
    // Another thread was first, or stderr is closed.
  }
}
