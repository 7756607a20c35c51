/** The scenarios of one protocol as a table, with their results and links to their failures. */

import type { JSX } from "preact";
import { describeCoverage } from "../../../check/coverage.ts";
import { countOf } from "../../../text/count.ts";
import { groupNotes } from "../../../text/notes.ts";
import type { SuiteRow } from "../../html/model.ts";
import { countVerdicts } from "../../words/verdicts.ts";

const signs: Readonly<Record<string, string>> = {
  "as expected": "✓",
  passed: "!",
  violation: "✗",
  "not found": "✗",
  inconclusive: "?",
  unknown: "?",
  known: "✗",
  interrupted: "…",
};

interface Props {
  /** Empty where several protocols are in one table. */
  readonly protocol: string;
  readonly rows: readonly { readonly row: SuiteRow; readonly wallMs: number }[];
}

export function SuiteRows({ protocol, rows }: Props): JSX.Element {
  return (
    <section aria-label={protocol || "all scenarios"}>
      {protocol !== "" && (
        <h2>
          {protocol} <span class="faint">{countVerdicts(rows.map(({ row }) => row))}</span>
        </h2>
      )}
      <div class="scroll">
        <table class="suite">
          <thead>
            <tr>
              <th scope="col">scenario</th>
              <th scope="col">verdict</th>
              <th scope="col">runs</th>
              <th scope="col">operations</th>
              <th scope="col">faults with an effect</th>
              <th scope="col">goals reached</th>
              <th scope="col">latency 95&nbsp;%</th>
              <th scope="col">took</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ row, wallMs }) => (
              <Row key={row.name} row={row} wallMs={wallMs} />
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Row({ row, wallMs }: { readonly row: SuiteRow; readonly wallMs: number }): JSX.Element {
  const {
    name,
    file,
    description,
    mutant,
    verdict,
    good,
    reason,
    thoroughness,
    forecast,
    notes = [],
    coverage,
    code,
    runs,
    invalid,
    unknown,
    answered,
    faults,
    goals,
    metrics,
    limits,
    beyond,
    failures,
    expects,
  } = row;
  const planned = faults.reduce((sum, fault) => sum + fault.planned, 0);
  const effective = faults.reduce((sum, fault) => sum + fault.effective, 0);
  const reached = goals.filter((goal) => goal.runs > 0).length;
  const { warnings, listed, notTested, routine } = groupNotes(notes);
  const p95 = metrics.latency.p95;
  return (
    <tr class={verdict === "known" || verdict === "passed" ? "unknown" : good ? "valid" : "invalid"}>
      <th scope="row">
        <strong>{name}</strong>
        {description !== name && <p>{description}</p>}
        <p class="faint">
          {mutant !== undefined && `mutant ${mutant}, `}
          {file}
        </p>
        {failures.map(({ folder, check, seed }) => (
          <p key={folder}>
            <a href={`./${folder}/report.html`}>
              {check} is violated (seed {seed})
            </a>
          </p>
        ))}
        {verdict === "passed" && failures.length === 0 && <p>{reason}</p>}
        {row.objections?.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {row.partlyGuarded !== undefined && <p>{row.partlyGuarded}</p>}
        {warnings.map((text) => (
          <p key={text} class="warning-note">
            <strong>Warning:</strong> {text}
          </p>
        ))}
        {listed.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {coverage !== undefined && <p>Tested: {describeCoverage(coverage)}</p>}
        {code !== undefined && (
          <p>
            Coverage: <a href={code.link}>{code.share} of statements</a>
          </p>
        )}
        {notTested.map((text) => (
          <p key={text}>Not tested: {text}</p>
        ))}
        {routine.length > 0 && (
          <details open={coverage === undefined}>
            <summary class="faint">{countOf(routine.length, "note")}</summary>
            {routine.map((text) => (
              <p key={text} class="faint">
                {text}
              </p>
            ))}
          </details>
        )}
      </th>
      <td>
        <span class="verdict">
          <span aria-hidden="true">{signs[verdict] ?? ""}</span> {verdict}
        </span>
        <details>
          <summary class="faint">details</summary>
          <p class="faint">expects {expects}</p>
          {thoroughness !== undefined && <p class="faint">{thoroughness}</p>}
          {forecast !== undefined && <p class="faint">{forecast}</p>}
          {limits.map(({ name: figure, was, most, exceeded }) => (
            <p key={figure} class={exceeded ? "limit never" : "limit faint"}>
              {exceeded && <span aria-hidden="true">✗ </span>}
              {figure} {was ?? "had no value"}, limit {most}
              {exceeded && ": exceeded"}
            </p>
          ))}
          {beyond !== undefined && <p class="beyond">{beyond}</p>}
        </details>
      </td>
      <td data-name="runs">
        {runs}
        {invalid > 0 && <p>{invalid} failed</p>}
        {unknown > 0 && <p>{unknown} unknown</p>}
      </td>
      <td data-name="operations">{answered}</td>
      <td data-name="faults with an effect">
        {planned > 0 && `${effective} of ${planned}`}
        {faults.length > 1 && (
          <details>
            <summary>each</summary>
            {faults.map(({ id, planned: all, effective: some }) => (
              <p key={id} class={some === 0 ? "never" : ""}>
                {id} {some} of {all}
              </p>
            ))}
          </details>
        )}
      </td>
      <td data-name="goals reached">
        {goals.length > 0 && `${reached} of ${goals.length}`}
        {goals.length > 0 && (
          <details>
            <summary>each</summary>
            {goals.map((goal) => (
              <p key={goal.name} class={goal.runs === 0 && goal.why === undefined ? "never" : ""}>
                {goal.name}: {goal.runs === 0 ? "never" : `${goal.runs} runs`}
                {goal.why !== undefined && ` (${goal.why})`}
              </p>
            ))}
          </details>
        )}
      </td>
      <td data-name="latency 95 %">{p95 !== undefined && `${Number((p95 / 1000).toPrecision(3))} ms`}</td>
      <td data-name="took">{(wallMs / 1000).toFixed(1)} s</td>
    </tr>
  );
}
