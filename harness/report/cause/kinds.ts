/** Chooses the kind of story that a run gets. Programs, apps and servers share the code in `servers/`. */

import type { TracedRun } from "../../run/run.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Words } from "../reporter.ts";
import { serviceCause } from "../servers/cause/linux/service.ts";
import { serverNarrator } from "../servers/cause/narrator.ts";
import { alertCause } from "../telemetry/alerts.ts";
import type { Account, Cause, Clues } from "./model.ts";
import { versionsSentence } from "./versions.ts";

export interface Narrator {
  /** They describe the operations and messages of the run. */
  readonly words: Words;
  account(clues: Clues): Account;
  /** Returns the story. `general` makes the one that follows the trace, with this narrator's words and account. */
  story(general: () => Cause): Cause;
}

function protocolNarrator(run: TracedRun, words: Words): Omit<Narrator, "story"> {
  const account = ({ summary, stall }: Clues): Account => ({
    sentence: summary.because?.(undefined) ?? summary.sentence,
    findings: [stall?.sentence],
    remarks: [versionsSentence(run)],
  });
  return { words, account };
}

export function narratorOf(run: TracedRun, words: Words, { services }: Pick<Scenario, "services">): Narrator {
  const narrator = (run.story ?? "protocol") === "protocol" ? protocolNarrator(run, words) : serverNarrator(run, words);
  const story: Narrator["story"] = (general) => {
    // A wrong alert has its story from the monitor, whatever the kind of system.
    const cause = alertCause(run) ?? general();
    return services !== undefined && run.story === "servers" ? serviceCause(run, cause) : cause;
  };
  return { ...narrator, story };
}
