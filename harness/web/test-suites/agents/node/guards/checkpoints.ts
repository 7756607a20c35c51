/** The outermost process with an agent records the state of all saved paths when it starts and when it exits. See `JournalEntry`. */

import { settingsVariable } from "../../../protocol.ts";
import { stampOf } from "../../../stamps.ts";
import { wrap } from "../hooks.ts";
import { settings, settingsText } from "../link.ts";
import { addToJournal, savedPaths } from "./seal.ts";

function record(kind: "entered" | "exited"): void {
  try {
    addToJournal({ kind, pid: process.pid, stamps: Object.fromEntries(savedPaths().map(({ path }) => [path, stampOf(path)])) });
  } catch {
    // Without a checkpoint the supervisor leaves the files as they are, and says so.
  }
}

export function recordCheckpoints(): void {
  if (settings.isNested === true) return;
  process.env[settingsVariable] = settingsText;
  record("entered");
  // A listener would run before those of the app, which may write files.
  wrap<unknown, [string]>(process, "emit", (_, [event], call) => {
    try {
      return call();
    } finally {
      if (event === "exit") record("exited");
    }
  });
}
