/** What the story of an upgrade adds: each node's version, the changes of the schema, and whether both versions are needed. */

import type { TracedRun } from "../../run/run.ts";
import type { Version } from "../../sim/model/rollout.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { schemaVerbs } from "../../text/sql-verbs.ts";
import { sentText } from "../words/events.ts";
import type { CauseStep } from "./step.ts";

const maxStatements = 8;
const routineVerbs = new Set(["BEGIN", "COMMIT", "SELECT", "SET", "SHOW"]);

/** The records from which a node runs a version. Those of a tab are its loads, since it may also reload itself. */
function startsIn(records: readonly TraceRecord[]): (TraceRecord & { readonly version: Version })[] {
  const loads = records.flatMap((record) =>
    record.kind === "fact" && record.page?.version !== undefined ? [{ ...record, version: record.page.version }] : [],
  );
  const tabs = new Set(loads.map(({ node }) => node));
  const others = records.flatMap((record) =>
    "version" in record && record.version !== undefined && !tabs.has(record.node) ? [{ ...record, version: record.version }] : [],
  );
  return [...others, ...loads];
}

/** The steps with those of the upgrade added, unsorted. Without `old`, only a change of the schema that precedes a failed statement is added. */
export function withVersionSteps({ trace, violation }: TracedRun, steps: readonly CauseStep[]): CauseStep[] {
  const records = trace.filter(({ atUs }) => atUs <= (violation?.atUs ?? Number.POSITIVE_INFINITY));
  const starts = startsIn(records);
  const versionAt = (who: string, n: number) => starts.findLast((start) => start.node === who && start.n < n)?.version;
  const stepOf = ({ n, atUs }: TraceRecord, who: string, text: string): CauseStep => ({
    n,
    atUs,
    who,
    text,
    changes: [],
    weight: "fault",
  });
  const changes = starts
    .filter(({ kind, node, n, version }) =>
      kind === "fact" ? version !== (versionAt(node, n) ?? version) : kind === "restart" && version !== versionAt(node, n),
    )
    .map((record) => stepOf(record, record.node, `starts with the ${record.version} version`));

  // In an upgrade, only the sender of a migration has no version.
  const isMigrator = (node: string): boolean => starts.length > 0 && !starts.some((start) => start.node === node);
  const statements = records.filter((record) => record.kind === "statement");
  const fromN = records.find(({ kind }) => kind === "invoke" || kind === "fault")?.n ?? 0;
  const untilN = starts.length > 0 ? trace.length : (statements.findLast(({ error }) => error !== undefined)?.n ?? 0);
  const migration = statements
    .filter(({ n, from, verb, error }) =>
      isMigrator(from) ? !routineVerbs.has(verb) || error !== undefined : schemaVerbs.has(verb) && n > fromN && n < untilN,
    )
    .sort((a, b) => Number(schemaVerbs.has(a.verb)) - Number(schemaVerbs.has(b.verb)))
    .slice(-maxStatements)
    .filter(({ n }) => !steps.some((step) => step.n === n))
    .map((record) => stepOf(record, record.from, sentText(record, false)));

  const isRepeated = ({ n, who }: CauseStep): boolean => {
    const record = trace[n - 1];
    const isFact = record?.kind === "fact" && /^(?:up|down)graded$/.test(record.name) && versionAt(who, n) !== undefined;
    return isFact || changes.some((change) => change.n === n);
  };
  const labelled = [...steps.filter((step) => !isRepeated(step)), ...migration].map((step) => {
    const version = versionAt(step.who, step.n);
    return version === undefined ? step : { ...step, text: `(${version}) ${step.text}` };
  });
  return [...labelled, ...changes];
}

/** Undefined unless the failing plan was also tried with each version alone. */
export function versionsSentence({ failsAlone, precedesMigration }: TracedRun): string | undefined {
  if (failsAlone === undefined) return undefined;
  if (failsAlone.length === 0 && precedesMigration)
    return "The failure needs both versions: a new server started before the database was migrated.";
  if (failsAlone.length === 0) return "The failure needs both versions: it does not occur with only the old or only the new one.";
  return `The failure does not need both versions: it also occurs with ${failsAlone.length === 2 ? "either" : `the ${failsAlone[0]}`} version alone.`;
}
