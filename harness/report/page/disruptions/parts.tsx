/** What the table of one scenario and the comparison of several cases have in common. */

import type { JSX } from "preact";
import type { PageDisruption, PageDisruptions } from "../../html/model.ts";
import { describeStrip } from "../../words/strips.ts";
import { Copyable } from "../ui/copy.tsx";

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
      {head.resumption}: <strong>{row.resumption}</strong>
      {row.lost !== "" && (
        <>
          ; {head.lost}: <strong>{row.lost}</strong>
        </>
      )}
    </>
  );
}

/** Names the worst rows, which may be far down in the table. */
export function Summary({ table }: TableProps): JSX.Element {
  const rows = ["worst", "longest outage"].flatMap((rank) => table.rows.filter((row) => row.rank === rank));
  return (
    <>
      {rows.map((row) => (
        <div key={row.label} class={`ranked ${lookOf(row)}`}>
          <span class="tag">{row.rank}</span> <strong>{row.label}</strong> – <Figures row={row} table={table} />
          <Course row={row} />
        </div>
      ))}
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
