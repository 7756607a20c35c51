/** The panels of the run's dashboard, with faults and firing alerts as bands behind them, and how each alert fared. */

import type { JSX } from "preact";
import type { FaultBand, PageDashboard } from "../../html/model.ts";
import { AsTable, Bands, figure, Times } from "./chart-marks.tsx";

interface Props {
  readonly dashboard: PageDashboard;
  readonly faults: readonly FaultBand[];
}

interface Stretch {
  readonly fromUs: number;
  readonly toUs: number;
  readonly cls: string;
  readonly says: string;
}

const [wide, high, left, below] = [460, 130, 46, 18];
const looks = ["one", "two", "three", "four", "five", "six"];

/** "5m12s", or seconds in a short run. */
function clock(us: number): string {
  if (us < 60_000_000) return `${figure(us / 1_000_000)} s`;
  const seconds = Math.round(us / 1_000_000);
  return `${Math.floor(seconds / 60)}m${seconds % 60 === 0 ? "" : `${seconds % 60}s`}`;
}

export function DashboardSection({ dashboard, faults }: Props): JSX.Element {
  const { panels, scores } = dashboard;
  return (
    <section aria-label="dashboard" class="dashboard">
      {scores !== undefined && <Lanes dashboard={dashboard} faults={faults} />}
      <p class="faint">
        <span class="key fault">fault</span>
        {scores !== undefined && <span class="key firing">an alert fires</span>}
        In virtual time. dashboard.json has the same panels for Grafana, and metrics.om their samples.
      </p>
      <div class="charts">
        {panels.map((panel, i) => (
          <Panel key={i} panel={panel} dashboard={dashboard} faults={faults} />
        ))}
      </div>
      {scores !== undefined && scores.rows.length > 0 && (
        <div class="chart scores">
          <table>
            <thead>
              <tr>
                {scores.columns.map((column) => (
                  <th key={column} scope="col">
                    {column}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {scores.rows.map((row) => (
                <tr key={row[0]}>
                  {row.map((cell, i) => (
                    <td key={i}>{cell}</td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {scores?.sentences.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
    </section>
  );
}

/** One line each for the faults, the harm, and every alert that was pending or fired. */
function Lanes({ dashboard: { alerts, suffered, endUs }, faults }: Props): JSX.Element {
  const [width, start, step] = [960, 190, 20];
  const lanes: (readonly [string, readonly Stretch[]])[] = [
    ["faults", faults.map((fault) => ({ ...fault, cls: "fault", says: fault.what }))],
    ["clients affected", suffered.map((harm) => ({ ...harm, cls: "harm", says: "operations fail or are slow" }))],
    ...[...Map.groupBy(alerts, ({ name }) => name)].map(
      ([name, own]) => [name, own.map((band) => ({ ...band, cls: band.state, says: band.state }))] as const,
    ),
  ];
  const x = (us: number): number => start + (us / Math.max(1, endUs)) * (width - start);
  return (
    <figure class="chart lanes">
      <svg viewBox={`0 0 ${width} ${lanes.length * step + below}`} role="img" aria-label="faults, harm and alerts over time">
        {lanes.map(([name, stretches], lane) => (
          <g key={name} transform={`translate(0 ${lane * step})`}>
            <text x={start - 8} y={12} text-anchor="end">
              {name}
            </text>
            <path class="axis" d={`M${start} ${step - 2} H${width}`} />
            {stretches.map(({ fromUs, toUs, cls, says }, i) => (
              <g key={i}>
                <rect class={cls} x={x(fromUs)} y={1} width={Math.max(1.5, x(toUs) - x(fromUs))} height={step - 5}>
                  <title>{`${says}, ${clock(fromUs)} to ${clock(toUs)}`}</title>
                </rect>
                {x(toUs) - x(fromUs) > 6 * says.length + 8 && (
                  <text class={cls} x={x(fromUs) + 4} y={12}>
                    {says}
                  </text>
                )}
              </g>
            ))}
          </g>
        ))}
        <Times endUs={endUs} x={x} y={lanes.length * step + 12} textOf={clock} />
      </svg>
    </figure>
  );
}

function Panel({ panel, dashboard, faults }: Props & { readonly panel: PageDashboard["panels"][number] }): JSX.Element {
  const { title, expr, threshold, series } = panel;
  const { stepUs, endUs, alerts } = dashboard;
  const all = [0, threshold ?? 0, ...series.flatMap(({ values }) => values.filter((value) => value !== null))];
  const [bottom, top] = [Math.min(...all), Math.max(...all) || 1];
  const x = (us: number): number => left + (us / Math.max(1, endUs)) * (wide - left);
  const y = (value: number): number => 10 + ((top - value) / (top - bottom)) * (high - below - 12);
  const line = (values: readonly (number | null)[]): string =>
    values
      .map((value, i) => (value === null ? "" : `${values[i - 1] == null ? "M" : "L"}${x(i * stepUs)} ${y(value)} h0`))
      .join("");
  return (
    <figure class="chart">
      <figcaption title={expr}>{title}</figcaption>
      <svg viewBox={`0 0 ${wide} ${high}`} role="img" aria-label={`${title}; at most ${figure(top)}`}>
        <Bands faults={faults} x={x} top={7} height={high - below - 7} />
        {alerts
          .filter(({ state }) => state === "firing")
          .map(({ name, fromUs, toUs }, i) => (
            <rect key={i} class="firing" x={x(fromUs)} y={0} width={Math.max(1.5, x(toUs) - x(fromUs))} height={5}>
              <title>{name}</title>
            </rect>
          ))}
        <path class="axis" d={`M${left} 0 V${high - below} H${wide}`} />
        {[top, bottom].map((value) => (
          <text key={value} x={left - 4} y={y(value) + 3} text-anchor="end">
            {figure(value)}
          </text>
        ))}
        <Times endUs={endUs} x={x} y={high - 5} textOf={clock} />
        {threshold !== undefined && <path class="jump" d={`M${left} ${y(threshold)} H${wide}`} />}
        {series.map(({ name, values }, i) => (
          <path key={name} class={`steps ${looks[i]}`} d={line(values)} />
        ))}
      </svg>
      <p class="faint">
        {series.length === 0 && "no data "}
        {series.map(
          ({ name }, i) =>
            name !== "" && (
              <span key={name} class={`key ${looks[i]}`}>
                {name}
              </span>
            ),
        )}
        {threshold !== undefined && `threshold ${threshold} `}
        {panel.left > 0 && `and ${panel.left} more`}
      </p>
      <AsTable isEmpty={series.length === 0}>
        <caption>{expr}</caption>
        <tbody>
          {series[0]?.values.map((_, i) => (
            <tr key={i}>
              <th scope="row">{clock(i * stepUs)}</th>
              {series.map(({ name, values }) => (
                <td key={name}>{figure(values[i] ?? undefined)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </AsTable>
    </figure>
  );
}
