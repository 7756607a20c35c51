/**
 * The levels of a campaign's notes: warnings, listed observations, what was not tested, and routine notes. The level is a prefix of the text, so it
 * survives the search cache, journals and summary.json, where notes are plain strings.
 */

const warningPrefix = "warning: ";
const listLabels = ["unplanned exit", "excused", "allowed", "not found", "to accept", "outdated"] as const;
const listPrefix = new RegExp(`^(?:${listLabels.join("|")}): `);
const notTestedPrefix = "not tested: ";
const anyPrefix = new RegExp(`^(?:${warningPrefix}|${listPrefix.source}|${notTestedPrefix})`);

/** A further finding or a hint beside a result that is not a pass. Reports show it first, and never fold it. */
export const warning = (text: string): string => `${warningPrefix}${text}`;

/** A note about a gap in the test: what was left out, why, and how to include it. Reports show it beside what was tested. */
export const notTested = (text: string): string => `${notTestedPrefix}${text}`;

/** The gap of a case in which a role has one node. `more` names what else a second node would test. */
export const singleNodeGap = (role: string, more: string): string => `two nodes of ${role}${more}, as this case has one`;

/** The role of which this note says that it had only one node. */
export const singleRoleIn = (note: string): string | undefined =>
  /two nodes of ([^\s,]+).*, as this case has one$/.exec(note)?.[1];

/** A note on observations that every report shows in full. */
export const listed = (label: (typeof listLabels)[number], text: string): string => `${label}: ${text}`;

/** The text of a note of any level. */
export const withoutLevel = (note: string): string => note.replace(anyPrefix, "");

/** The texts, without their prefixes. */
export interface NotesByLevel {
  readonly warnings: readonly string[];
  /** These keep their labels. */
  readonly listed: readonly string[];
  readonly notTested: readonly string[];
  readonly routine: readonly string[];
}

export function groupNotes(notes: readonly string[] = []): NotesByLevel {
  const withPrefix = (prefix: string): string[] =>
    notes.flatMap((note) => (note.startsWith(prefix) ? note.slice(prefix.length) : []));
  return {
    warnings: withPrefix(warningPrefix),
    listed: notes.filter((note) => listPrefix.test(note)),
    notTested: withPrefix(notTestedPrefix),
    routine: notes.filter((note) => !anyPrefix.test(note)),
  };
}
