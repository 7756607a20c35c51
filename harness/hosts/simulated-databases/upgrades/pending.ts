/** Decides which migrations an upgrade applies, from those of the two versions. The simulated and the live world share it. */

import { countOf } from "../../../text/count.ts";
import { notTested } from "../../../text/notes.ts";
import type { VersionComparison } from "../../../worlds/world.ts";
import type { SqlStatement } from "../postgres/sql-script.ts";

type Script = readonly SqlStatement[];

/** How one version prepares a database. `setup` is equal for two versions if their setup programs do the same. */
export interface SchemaSource {
  readonly scripts: readonly Script[];
  readonly setup?: string | undefined;
}

export interface PendingMigration {
  readonly scripts: readonly Script[];
  readonly runsSetup: boolean;
  /** The files that the old version has applied with other contents. */
  readonly edited: readonly string[];
}

const segmentsOf = (script: Script): string[] => script[0]!.file.split(/[\\/]/);
/** Prisma and Diesel give every file the same name, in a folder of its own. */
const nameOf = (script: Script): string =>
  segmentsOf(script)
    .slice(/^(?:migration|up)\.sql$/.test(segmentsOf(script).at(-1)!) ? -2 : -1)
    .join("/");
const textOf = ({ text, rows = "" }: SqlStatement): string => `${text.replace(/\s+/g, " ")}\n${rows}`;
const startsWith = (script: Script, start: Script): boolean =>
  script.length >= start.length && start.every((statement, i) => textOf(statement) === textOf(script[i]!));

/** New files, statements that were appended to a file, and Flyway's changed repeatable migrations. A string says why that is not enough. */
export function pendingMigration(old: SchemaSource, current: SchemaSource): PendingMigration | string {
  const left = new Map(current.scripts.filter(({ length }) => length > 0).map((script) => [script, script]));
  const edited: string[] = [];
  for (const applied of old.scripts.filter(({ length }) => length > 0)) {
    const unmatched = [...left].flatMap(([script, rest]) => (script === rest ? [script] : []));
    const namesakes = unmatched.filter((script) => nameOf(script) === nameOf(applied));
    const continued = [...namesakes, ...unmatched].find((script) => startsWith(script, applied));
    const [namesake] = namesakes;
    if (continued !== undefined) left.set(continued, continued.slice(applied.length));
    else if (namesake === undefined)
      return `the old version has the migration ${nameOf(applied)}, and the new one lacks it; merge the old version into yours, or name an earlier commit`;
    else if (!nameOf(applied).startsWith("R__")) {
      left.delete(namesake);
      edited.push(namesake[0]!.file);
    }
  }
  const scripts = [...left.values()].filter(({ length }) => length > 0);
  const runsSetup = current.setup !== undefined && current.setup !== old.setup;
  if (edited.length > 0 && scripts.length === 0 && !runsSetup)
    return `${edited[0]} has changed, but there is no new migration that brings an existing database there; put the change in a new file, and list it or its folder under \`sql\``;
  return { scripts, runsSetup, edited };
}

/** `services`: all roles that seedquake provides. `pending`: the migration of each that can have one. */
export function comparisonOf(
  services: readonly string[],
  pending: ReadonlyMap<string, PendingMigration | string>,
): VersionComparison | string {
  const [migrated, notes]: [string[], string[]] = [[], []];
  for (const [role, migration] of pending) {
    if (typeof migration === "string") return `${role}: ${migration}`;
    const { scripts, runsSetup, edited } = migration;
    const work = [
      ...(scripts.length > 0 ? [`applies ${countOf(scripts.length, "file")} (${scripts.map(nameOf).join(", ")})`] : []),
      ...(runsSetup ? ["runs the new setup"] : []),
    ];
    if (work.length > 0) migrated.push(role);
    notes.push(
      work.length > 0
        ? `${role}: its upgrade ${work.join(" and ")}`
        : notTested(`a migration of ${role}, because the new version has no new one`),
    );
    if (edited.length > 0)
      notes.push(notTested(`the changes to ${edited.join(", ")}, because an applied migration does not run again`));
  }
  return { services, migrated, notes };
}
