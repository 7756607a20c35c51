/** Shows the anomalies of a history: a description of each with its operations, and a graph for a cycle. */

import type { JSX } from "preact";
import type { Anomaly, Dependency } from "../../../check/anomaly.ts";
import { cut } from "../../words/text.ts";

interface Props {
  readonly anomalies: readonly Anomaly[];
  /** Shows an operation of the history. */
  readonly operation: (place: number) => JSX.Element;
}

export function AnomalyList({ anomalies, operation }: Props): JSX.Element {
  return (
    <>
      {anomalies.map(({ name, sentence, operations, cycle, count = 1 }) => (
        <div key={name}>
          <h3>{count > 1 ? `${name}, ${count} times` : name}</h3>
          {cycle !== undefined && <CycleGraph name={name} cycle={cycle} />}
          <p>{sentence}</p>
          <ul class="links named">
            {operations.map((place, i) => (
              <li key={i}>
                <span>T{i + 1}</span> {place < 0 ? "outside the part that is drawn" : operation(place)}
              </li>
            ))}
          </ul>
        </div>
      ))}
    </>
  );
}

const meanings: Readonly<Record<string, string>> = {
  ww: "ww: it wrote after the other.",
  wr: "wr: it read what the other wrote.",
  rw: "rw: the other read without seeing its write.",
  process: "process: the same client started it later.",
  realtime: "realtime: it started after the other had finished.",
};

/** Pixels from one operation to the next. */
const pitch = 150;

interface CycleProps {
  readonly name: string;
  readonly cycle: readonly Dependency[];
  /** What to call the operations, where no list explains T1, T2, ... */
  readonly labels?: readonly string[];
}

/** The operations in a row, with an arrow from each to the next, and one below them from the last to the first. */
export function CycleGraph({ name, cycle, labels }: CycleProps): JSX.Element {
  const last = cycle.length - 1;
  const x = (i: number): number => 30 + pitch * i;
  return (
    <div style={{ overflowX: "auto" }}>
      <svg role="img" aria-label={`the cycle of ${name}`} width={x(last) + 30} height={110} text-anchor="middle" font-size="13">
        {cycle.map(({ kind, key, because }, i) => {
          const colour = kind === "rw" ? "var(--bad)" : key === undefined ? "var(--faint)" : "var(--accent)";
          const line = i < last ? `M${x(i) + 20} 30H${x(i + 1) - 28}` : `M${x(i)} 50V85H${x(0)}V58`;
          const head = i < last ? `M${x(i + 1) - 20} 30l-9 -5v10z` : `M${x(0)} 50l-5 9h10z`;
          return (
            <g key={i}>
              <title>{because}</title>
              <circle cx={x(i)} cy={30} r={20} fill="var(--panel)" stroke="var(--ink)" />
              <text x={x(i)} y={35} fill="var(--ink)">
                {labels?.[i] ?? `T${i + 1}`}
              </text>
              <path d={line} fill="none" stroke={colour} stroke-width="2" stroke-dasharray={key === undefined ? "5 4" : "none"} />
              <path d={head} fill={colour} />
              <text x={i < last ? x(i) + pitch / 2 : (x(0) + x(last)) / 2} y={i < last ? 20 : 102} fill={colour}>
                {key === undefined ? kind : `${kind} ${cut(key, 13)}`}
              </text>
            </g>
          );
        })}
      </svg>
      <p class="faint">
        An arrow leads to one that must come later. {[...new Set(cycle.map(({ kind }) => meanings[kind] ?? ""))].join(" ")}
      </p>
    </div>
  );
}
