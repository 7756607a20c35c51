/** What a search tested: a matrix of the conflicting pairs, the reasons for those without a result, and the operations that it did not reach. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import {
  type Coverage,
  codeGapsOf,
  describeCoverage,
  type OperationCoverage,
  type PairCoverage,
  type SourceLine,
} from "../../../check/coverage.ts";
import { countOf } from "../../../text/count.ts";

/** From the most serious. */
const looks = {
  failed: { sign: "✗", label: "failed" },
  unknown: { sign: "?", label: "not judged" },
  "not-tried": { sign: "○", label: "not tried" },
  held: { sign: "✓", label: "held" },
} as const;
const statuses = Object.keys(looks) as readonly PairCoverage["status"][];

const nameOf = ({ first, second }: PairCoverage): string => `${first} with ${first === second ? "itself" : second}`;

function describePair(pair: PairCoverage): string {
  const { status, interleavings, reason } = pair;
  return `${nameOf(pair)}: ${looks[status].label}, ${countOf(interleavings, "interleaving")}${reason === undefined ? "" : `; ${reason}`}`;
}

export function CoverageSection({ name, coverage }: { readonly name: string; readonly coverage: Coverage }): JSX.Element {
  const { pairs, operations } = coverage;
  const [text, setText] = useState("");
  const [hidesHeld, setHidesHeld] = useState(false);
  const matches = (pair: PairCoverage): boolean => nameOf(pair).toLowerCase().includes(text.trim().toLowerCase());
  const shown = pairs.filter((pair) => matches(pair) && !(hidesHeld && pair.status === "held"));
  return (
    <section class="coverage" aria-label={`What ${name} tested`}>
      <h2>
        What {name} tested <span class="faint">{describeCoverage(coverage)}</span>
      </h2>
      {codeGapsOf(coverage.code).map(({ label, lines }) => (
        <SourceLines key={label} title={label} lines={lines} isOpen />
      ))}
      <SourceLines title="tested" lines={coverage.code?.writes.filter(({ status }) => status === "tested") ?? []} />
      <Operations title="not reached" operations={operations.filter(({ status }) => status === "not-reached")} isOpen />
      <Operations title="skipped by the scenario" operations={operations.filter(({ status }) => status === "skipped")} />
      {pairs.length > 0 && (
        <>
          <div class="toolbar">
            <label>
              operation <input type="search" value={text} onInput={(event) => setText(event.currentTarget.value)} />
            </label>
            <label>
              <input type="checkbox" checked={hidesHeld} onChange={(event) => setHidesHeld(event.currentTarget.checked)} /> hide
              pairs that held
            </label>
            {statuses.map((status) => (
              <span key={status}>
                <span class={`pair ${status}`}>{looks[status].sign}</span> {pairs.filter((pair) => pair.status === status).length}{" "}
                {looks[status].label}
              </span>
            ))}
            {shown.length === pairs.length && <span class="faint">empty: no conflict</span>}
          </div>
          {shown.length === 0 ? <p>No pair matches.</p> : <Matrix pairs={shown} />}
          <Reasons pairs={shown.filter(({ status }) => status !== "held")} />
        </>
      )}
    </section>
  );
}

/** Only cells with a pair are elements of their own, so that hundreds of operations stay quick. */
function Matrix({ pairs }: { readonly pairs: readonly PairCoverage[] }): JSX.Element {
  const [chosen, choose] = useState<PairCoverage>();
  const partners = new Map<string, Map<string, PairCoverage>>();
  for (const pair of pairs) {
    partners.set(pair.first, (partners.get(pair.first) ?? new Map()).set(pair.second, pair));
    partners.set(pair.second, (partners.get(pair.second) ?? new Map()).set(pair.first, pair));
  }
  // Operations of one resource conflict with each other, so sorting by path gathers the pairs near the diagonal.
  const byPath = (operation: string): string => operation.replace(/^(\S+) (.*)$/, "$2 $1");
  const names = [...partners.keys()].sort((a, b) => (byPath(a) < byPath(b) ? -1 : 1));
  const columns = new Map(names.map((name, i) => [name, i]));
  const cellsOf = (name: string): JSX.Element[] => {
    const own = [...partners.get(name)!].map(([other, pair]) => [columns.get(other)!, pair] as const).sort(([a], [b]) => a - b);
    return own.flatMap(([column, pair], i) => {
      const gap = column - (own[i - 1]?.[0] ?? -1) - 1;
      return [
        ...(gap > 0 ? [<td key={`before ${column}`} colSpan={gap} />] : []),
        <td key={column}>
          <button
            type="button"
            class={`pair ${pair.status}`}
            title={describePair(pair)}
            aria-label={describePair(pair)}
            onClick={() => choose(pair)}
          >
            {looks[pair.status].sign}
          </button>
        </td>,
      ];
    });
  };
  return (
    <>
      <div class="matrix">
        <table>
          <thead>
            <tr>
              <td />
              {names.map((name, i) => (
                <th key={name} scope="col" title={name}>
                  {i + 1}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {names.map((name, i) => (
              <tr key={name}>
                <th scope="row" title={name}>
                  <span class="faint">{i + 1}</span> {name}
                </th>
                {cellsOf(name)}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p aria-live="polite" class={chosen === undefined ? "faint" : ""}>
        {chosen === undefined ? "Select a cell to see its pair." : describePair(chosen)}
      </p>
    </>
  );
}

function Reasons({ pairs }: { readonly pairs: readonly PairCoverage[] }): JSX.Element {
  const groups = Map.groupBy(
    pairs.toSorted((a, b) => statuses.indexOf(a.status) - statuses.indexOf(b.status)),
    ({ status, reason }) => `${looks[status].label}${reason === undefined ? "" : `: ${reason}`}`,
  );
  return (
    <>
      {[...groups].map(([why, own]) => (
        <details key={why} open={own[0]!.status === "failed"}>
          <summary>
            {countOf(own.length, "pair")} {why}
          </summary>
          <ul>
            {own.map((pair) => (
              <li key={nameOf(pair)}>{nameOf(pair)}</li>
            ))}
          </ul>
        </details>
      ))}
    </>
  );
}

interface OperationsProps {
  readonly title: string;
  readonly operations: readonly OperationCoverage[];
  readonly isOpen?: boolean;
}

/** A longer list would push the matrix off the screen. */
const maxOpen = 12;

function Operations({ title, operations, isOpen = false }: OperationsProps): JSX.Element | null {
  if (operations.length === 0) return null;
  return (
    <details open={isOpen && operations.length <= maxOpen}>
      <summary>
        {countOf(operations.length, "operation")} {title}
      </summary>
      <ul>
        {operations.map(({ name, reason }) => (
          <li key={name}>
            {name}
            {reason !== undefined && <span class="faint">: {reason}</span>}
          </li>
        ))}
      </ul>
    </details>
  );
}

interface SourceLinesProps {
  readonly title: string;
  readonly lines: readonly SourceLine[];
  readonly isOpen?: boolean;
}

function SourceLines({ title, lines, isOpen = false }: SourceLinesProps): JSX.Element | null {
  if (lines.length === 0) return null;
  return (
    <details open={isOpen && lines.length <= maxOpen}>
      <summary>
        {title}: {countOf(lines.length, "place")}
      </summary>
      <ul>
        {lines.map(({ file, line, text }) => (
          <li key={`${file}:${line} ${text}`}>
            {file}:{line} <code>{text}</code>
          </li>
        ))}
      </ul>
    </details>
  );
}
