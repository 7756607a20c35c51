/** What the table of one scenario and the comparison of several cases have in common. */

import type { JSX } from "preact";
import type { PageDisruption, PageDisruptions, SuiteRow } from "../../html/model.ts";
import { describeStrip } from "../../words/strips.ts";
import { count, cut } from "../../words/text.ts";
import { Copyable } from "../ui/copy.tsx";

/** In characters. The list of scenarios has the whole sentence. */
const maxSentence = 200;

interface RowProps {
  readonly row: PageDisruption;
}

interface TableProps {
  readonly table: PageDisruptions;
}

export function lookOf({ result, hasViolation }: PageDisruption): string {
  return `result-${hasViolation ? "bad" : result}`;
}

export function Badges({ row: { rank, hasViolation } }: RowProps): JSX.Element {
  return (
    <>
      {rank !== undefined && <span class="tag">{rank}</span>}
      {hasViolation && <span class="tag">✗ violation</span>}
    </>
  );
}

/** What the row's strip shows, in words. */
export function Course({ row: { strip } }: RowProps): JSX.Element | null {
  const text = strip === undefined ? "" : describeStrip(strip);
  return text === "" ? null : <p class="course">{text}</p>;
}

/** The cells of a row with their headings, for places without columns. */
export function Figures({ row, table: { head } }: RowProps & TableProps): JSX.Element {
  if (row.result === "untested") return <>{row.resumption}</>;
  return (
    <>
      {row.lost !== "" && (
        <span class="figure">
          {head.lost}: <strong class={row.hasLoss && "damage"}>{row.lost}</strong>,
        </span>
      )}{" "}
      <span class="figure">
        {head.resumption}: <strong class={row.neverResumed && "damage"}>{row.resumption}</strong>
      </span>
    </>
  );
}

/** Names the worst rows, which may be far down in the table. The page of a suite also gives the result of the `scenario`. */
export function Summary({ table, scenario }: TableProps & { readonly scenario: SuiteRow | undefined }): JSX.Element {
  const { rows } = table;
  const ranked = ["worst", "longest outage"].flatMap((rank) => rows.filter((row) => row.rank === rank));
  const untested = rows.filter(({ result }) => result === "untested").length;
  const hasPassed = scenario?.verdict === "as expected" && scenario.invalid === 0;
  return (
    <>
      {scenario?.failures.map(({ folder, sentence }) => (
        <div key={folder} class="ranked result-bad">
          <span class="tag">✗ violation</span> <a href={`./${folder}/report.html`}>{cut(sentence, maxSentence)}</a>
        </div>
      ))}
      {ranked.map((row) => (
        <div key={row.label} class={`ranked ${lookOf(row)}`}>
          <span class="tag">{row.rank}</span> <strong>{row.label}</strong> –{" "}
          <Figures row={row.hasLoss ? row : { ...row, lost: "" }} table={table} />
          <Course row={row} />
        </div>
      ))}
      <p class="ranked faint">
        {hasPassed &&
          rows.some(({ hasLoss }) => hasLoss) &&
          "The scenario passes because its checks and limits allow this loss. "}
        {untested > 0 && `Not tested: ${untested} of ${count(rows.length, "disruption")}.`}
      </p>
    </>
  );
}

export function Replays({ rows }: Pick<PageDisruptions, "rows">): JSX.Element {
  const commands = new Map(rows.flatMap(({ seed, replay }) => (replay === undefined ? [] : [[replay, seed] as const])));
  return (
    <details>
      <summary class="faint">replay a seed, for its logs and messages</summary>
      {[...commands].map(([replay, seed]) => (
        <Copyable key={replay} what={`replay the disruptions of seed ${seed}`} text={replay} />
      ))}
    </details>
  );
}
