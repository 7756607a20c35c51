/** The disruptions of one file's cases, in adjacent columns and on one time scale. */

import type { JSX } from "preact";
import type { SuiteRow } from "../../../html/model.ts";
import type { ComparedRow, Comparison } from "../../../servers/words/comparison.ts";
import { meaningOfWorse, meaningOfWorseService } from "../../../servers/words/damage.ts";
import { describeComparison } from "../../../servers/words/overview.ts";
import { Course, Figures, lookOf, Replays, Summary } from "./parts.tsx";
import { type Scale, scaleOf } from "./scale.ts";
import { ReadingNotes, StripLegend, StripNote, StripView, TimeAxis } from "./strip.tsx";

/** More columns leave no room for strips. Each case then has its own table too. */
export const maxDrawnCases = 3;

interface Props {
  readonly comparison: Comparison;
  /** All scenarios of the page. */
  readonly scenarios: readonly SuiteRow[];
}

export function ComparisonSection({ comparison, scenarios }: Props): JSX.Element {
  const { file, rows, footnote } = comparison;
  const cases = comparison.cases.map(({ name, index }): SuiteRow => ({ ...scenarios[index]!, name }));
  const all = cases.flatMap(({ disruptions }) => disruptions!.rows);
  const strips = cases.length > maxDrawnCases ? [] : all.flatMap(({ strip }) => strip ?? []);
  const scale = strips.length === 0 ? undefined : scaleOf(strips);
  const isOfService = cases.every(({ disruptions }) => disruptions!.isOfService);
  return (
    <section class="disruptions compared" aria-label={file}>
      <h2>{file}</h2>
      <p class="ranked">
        <strong>{describeComparison(comparison)}</strong>
      </p>
      {scale && <StripLegend isOfService={isOfService} />}
      {scale && <ReadingNotes isOfService={isOfService} rows={all} />}
      <div class={scale ? undefined : "scroll"}>
        <table style={{ "--cases": cases.length }}>
          <Head cases={cases} scale={scale} />
          <tbody>
            <tr>
              <th scope="row">summary</th>
              {cases.map((one) => (
                <td key={one.name} data-name={one.name}>
                  <Summary table={one.disruptions!} scenario={one} />
                </td>
              ))}
            </tr>
            {rows.map((row) => (
              <Row key={row.name} row={row} cases={cases} scale={scale} />
            ))}
          </tbody>
        </table>
      </div>
      <p class="faint small">▲ worse: {isOfService ? meaningOfWorseService : meaningOfWorse}.</p>
      {footnote !== undefined && <p class="faint small">{footnote}</p>}
      {scale && <StripNote />}
      {cases.map(({ name, servers }) => servers !== undefined && <p key={name}>{`Servers of ${name}: ${servers}`}</p>)}
      <Replays rows={all} />
    </section>
  );
}

interface Columns {
  readonly cases: readonly SuiteRow[];
  readonly scale: Scale | undefined;
}

function Head({ cases, scale }: Columns): JSX.Element {
  return (
    <thead>
      <tr>
        <th scope="col">disruption</th>
        {cases.map(({ name, verdict, good }) => (
          <th key={name} scope="col" class="picture">
            <div class="case">
              {name} <span class={good ? "faint" : "never"}>({verdict})</span>
            </div>
            {scale && <TimeAxis scale={scale} />}
          </th>
        ))}
      </tr>
    </thead>
  );
}

function Row({ row, cases, scale }: Columns & { readonly row: ComparedRow }): JSX.Element {
  return (
    <tr>
      <th scope="row">{row.label}</th>
      {cases.map(({ name, disruptions }, i) => {
        const own = disruptions!.rows.find((one) => one.name === row.name);
        if (own === undefined)
          return (
            <td key={name} class="result-untested" data-name={name}>
              not part of this case
            </td>
          );
        const { isWorse, drawbacks } = row.cells[i]!;
        return (
          <td key={name} class={`${lookOf(own)}${isWorse ? " marked" : ""}`} data-name={name}>
            <Figures row={own} table={disruptions!} />
            {scale && own.strip && <StripView isOfService={disruptions!.isOfService === true} strip={own.strip} scale={scale} />}
            {isWorse && <span class="tag">▲ worse: {drawbacks.join(", ")}</span>}
            {own.hasViolation && <span class="tag">✗ violation</span>}
            <Course row={own} />
          </td>
        );
      })}
    </tr>
  );
}
