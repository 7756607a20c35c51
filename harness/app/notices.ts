/**
 * Warnings about what a program meets only because it is simulated: a refused call, a file of the project that is not on its disk. The program may
 * catch such an error, and its user would never learn the cause. A warning changes nothing in the run.
 */

import { createHash } from "node:crypto";
import { writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { running } from "./life.ts";
import { lineNow } from "./places.ts";

/** A program that makes up names must not fill the memory or the terminal. */
const mostRemembered = 1_000;
const mostPrinted = 10;

const seen = new Set<string>();
let waiting: { readonly line: string | undefined; readonly sentence: () => string | undefined }[] = [];
let printed = 0;

/** Warns once, with the line that is running. */
export function notice(sentence: string, line?: string): void {
  // A program that misses many files must not use up the room of these.
  if (seen.size < 2 * mostRemembered) keep(sentence, () => sentence, line);
}

/** The same where it takes a look at the real machine: `sentence` is called after the run, and may find nothing to say. */
export function noticeLater(key: string, sentence: () => string | undefined): void {
  if (seen.size < mostRemembered) keep(key, sentence);
}

function keep(key: string, sentence: () => string | undefined, line?: string): void {
  if (seen.has(key)) return;
  seen.add(key);
  waiting.push({ line: line ?? lineNow() ?? running()?.origin, sentence });
}

/** Called before a run: what came up outside of one is not about it. */
export function dropNotices(): void {
  if (waiting.length > 0) seen.clear();
  waiting = [];
}

/** Called after a run. All threads share `folder`, and the one that creates a warning's file there prints it. */
export function printNotices(folder: string): void {
  const due = waiting;
  waiting = [];
  for (const { line, sentence } of due) {
    const text = sentence();
    if (text === undefined || printed++ >= mostPrinted) continue;
    try {
      writeFileSync(join(folder, `${createHash("sha256").update(text).digest("hex")}.said`), "", { flag: "wx" });
      writeSync(2, `warning: ${line === undefined ? "" : `${line}: `}${text}\n`);
    } catch {
      // Another thread was first, or nobody reads.
    }
  }
}
