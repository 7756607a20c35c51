/** Chooses who tells the story of a run. Programs, apps and servers share the code in `servers/`. */

import type { TracedRun } from "../../run/run.ts";
import type { Words } from "../reporter.ts";
import { serverNarrator } from "../servers/cause/narrator.ts";
import type { Account, Clues } from "./model.ts";
import { versionsSentence } from "./versions.ts";

export interface Narrator {
  /** They describe the operations and messages of the run. */
  readonly words: Words;
  account(clues: Clues): Account;
}

function protocolNarrator(run: TracedRun, words: Words): Narrator {
  const account = ({ summary, stall }: Clues): Account => ({
    sentence: summary.because?.(undefined) ?? summary.sentence,
    findings: [stall?.sentence],
    remarks: [versionsSentence(run)],
  });
  return { words, account };
}

export function narratorOf(run: TracedRun, words: Words): Narrator {
  return (run.story ?? "protocol") === "protocol" ? protocolNarrator(run, words) : serverNarrator(run, words);
}
