/** Releases up to 0.11.0 saved the check of a regression only in its note. */

/** Returns "linearizable" for "linearizable at seed 9 of kv", and undefined for a note in the user's own words. */
export function checkInNote(was: string | undefined): string | undefined {
  return /^(.+) at seed \d+ of \S+$/.exec(was ?? "")?.[1];
}
