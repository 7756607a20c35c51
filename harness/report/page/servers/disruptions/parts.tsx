/** What the table of one scenario and the comparison of several cases have in common. */

import type { JSX } from "preact";
import type { PageDisruption, PageDisruptions, SuiteRow } from "../../../html/model.ts";
import type { Excess } from "../../../servers/words/disruptions.ts";
import { describeUntested, hasLostWrites, lacksSeeds } from "../../../servers/words/overview.ts";
import { describeStrip } from "../../../servers/words/strips.ts";
import { cut } from "../../../words/text.ts";
import { Copyable } from "../../ui/copy.tsx";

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

export function cellLooksOf(row: PageDisruption): Record<"resumption" | "lost" | "writes", string | undefined> {
  return {
    resumption: row.neverResumed || row.excess?.cells.resumption ? "damage" : undefined,
    lost: (row.hasLoss && row.writes === undefined) || row.excess?.cells.lost ? "damage" : undefined,
    writes: row.hasLoss || row.exceedsWriteLimit ? "damage" : undefined,
  };
}

function ExcessNote({ excess: { title, errors, replay } }: { readonly excess: Excess }): JSX.Element {
  return (
    <div class="ranked result-bad">
      <span class="tag">over limit</span> {title}
      {errors.map((error) => (
        <p key={error} class="course">
          {error}
        </p>
      ))}
      <Copyable what="replay this row" text={replay} />
    </div>
  );
}

/** Keeps each time on one line with its unit. */
export function withWholeTimes(text: string): (JSX.Element | string)[] {
  return text.split(/(\d[\d.]* m?s\b)/).map((part, i) =>
    i % 2 === 0 ? (
      part
    ) : (
      <span key={i} class="unbroken">
        {part}
      </span>
    ),
  );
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
  return text === "" ? null : <p class="course">{withWholeTimes(text)}</p>;
}

/** The cells of a row with their headings, for places without columns. */
export function Figures({ row, table: { head } }: RowProps & TableProps): JSX.Element {
  if (row.result === "untested") return <>{row.resumption}</>;
  return (
    <>
      {row.writes !== undefined && (
        <span class="figure">
          {head.writes}: <strong class={cellLooksOf(row).writes}>{withWholeTimes(row.writes)}</strong>,{" "}
        </span>
      )}
      {row.lost !== "" && (
        <span class="figure">
          {head.lost}: <strong class={cellLooksOf(row).lost}>{withWholeTimes(row.lost)}</strong>,
        </span>
      )}{" "}
      <span class="figure">
        {head.resumption}: <strong class={cellLooksOf(row).resumption}>{withWholeTimes(row.resumption)}</strong>
      </span>
    </>
  );
}

/** Names the worst rows, which may be far down in the table. The page of a suite also gives the result of the `scenario`. */
export function Summary({ table, scenario }: TableProps & { readonly scenario: SuiteRow | undefined }): JSX.Element {
  const { rows } = table;
  const [longest, ...tied] = rows.filter(({ rank }) => rank === "longest outage");
  const ranked = [rows.find(({ rank }) => rank === "worst"), longest].flatMap((row) => row ?? []);
  const hasPassed = scenario?.verdict === "as expected" && scenario.invalid === 0;
  return (
    <>
      {scenario?.failures.map(({ folder, sentence }) => (
        <div key={folder} class="ranked result-bad">
          <span class="tag">✗ violation</span> <a href={`./${folder}/report.html`}>{cut(sentence, maxSentence)}</a>
        </div>
      ))}
      {hasPassed && table.isOfService && table.head.writes === undefined && (
        <p class="ranked">Not tested: lost writes and background work, such as jobs. The scenario has no round trip.</p>
      )}
      {rows.map(({ name, excess }) => excess && <ExcessNote key={name} excess={excess} />)}
      {ranked.map((row) => (
        <div key={row.label} class={`ranked ${lookOf(row)}`}>
          <span class="tag">{row.rank}</span> <strong>{row.label}</strong> –{" "}
          <Figures row={row.hasLoss || table.isOfService ? row : { ...row, lost: "" }} table={table} />
          {row === longest && tied.length > 0 && ` (equally long: ${tied.map(({ label }) => label).join("; ")})`}
          <Course row={row} />
        </div>
      ))}
      {hasPassed && rows.some(({ hasLoss }) => hasLoss) && (
        <p class="ranked">
          The scenario passes because its checks and limits allow this loss.
          {rows.some(hasLostWrites) && (
            <>
              {" "}
              With <code class="unbroken">{"limits: { lost-writes: 0 }"}</code> it would fail.
            </>
          )}
        </p>
      )}
      <p class="ranked faint">
        {describeUntested(rows)}
        {lacksSeeds(rows) && (
          <>
            {" "}
            To run all seeds up to N, pass <code class="unbroken">--seed 1 --runs N</code>.
          </>
        )}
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
