/** The requests of a run on an even time axis, and a row for each server: when it led, when it was down, and its responses to clients. */

import type { JSX } from "preact";
import type { FaultBand, NodePeriod, PageCluster, PageOperation } from "../../html/model.ts";
import { cut } from "../../words/text.ts";
import { AsTable, Bands, Times } from "../measures/chart-marks.tsx";
import { formatMoment, formatPeriod } from "../ui/time.ts";

/** In units of the drawing. */
const size = { width: 1_100, requests: 44, row: 40, bar: 17, character: 7, margin: 8, times: 18 } as const;
/** In characters. */
const minLabel = 5;
const minGutter = 11;

const sources = {
  roles:
    "A blue bar shows when a server reported that it was the primary. Servers are polled, so a change is seen slightly late.",
  facts: "A blue bar shows the leader, according to the app's fact.",
  none: "No leader is shown, because the servers cannot be asked for their roles, and the app has no fact named leader.",
  service: "",
} as const;

interface Scale {
  readonly x: (us: number) => number;
  readonly top: (node: string) => number;
}

function Period({ period, look, x, top }: Scale & { readonly period: NodePeriod; readonly look: string }): JSX.Element {
  const { node, fromUs, toUs, label } = period;
  const width = Math.max(2, x(toUs) - x(fromUs));
  const room = Math.floor((width - 6) / size.character);
  const shown = label.length <= room ? label : look === "leads" && room >= minLabel ? "leads" : "";
  return (
    <g>
      <rect class={look} x={x(fromUs)} y={top(node)} width={width} height={size.bar}>
        <title>{`${node}: ${label}, from ${formatPeriod(fromUs, toUs)}`}</title>
      </rect>
      <text class={`inside ${look}`} x={x(fromUs) + 4} y={top(node) + 12.5}>
        {look !== "unready" && shown}
      </text>
    </g>
  );
}

function Responses({ responses, x, top }: Scale & Pick<PageCluster, "responses">): JSX.Element {
  const named = responses.filter(({ isNamed }) => isNamed === true);
  const y = (node: string): number => top(node) + size.bar + 9;
  /** By node: where its last label ends. */
  const labelEnds = new Map<string, number>();
  const labels = named.flatMap(({ node, atUs, label }) => {
    const text = cut(label, 32);
    const width = text.length * size.character;
    const left = x(atUs) + 8 + width > size.width ? x(atUs) - 8 - width : x(atUs) + 8;
    if (left < (labelEnds.get(node) ?? 0)) return [];
    labelEnds.set(node, left + width);
    return { node, text, left, isBefore: left < x(atUs), width };
  });
  return (
    <>
      {[...responses.filter(({ isNamed }) => isNamed !== true), ...named].map(({ node, atUs, label, isNamed }) => (
        <circle key={`${atUs} ${label}`} class={isNamed === true ? "bad" : "one"} cx={x(atUs)} cy={y(node)} r={isNamed ? 5 : 2.5}>
          <title>{`${label}, from ${node} at ${formatMoment(atUs)}`}</title>
        </circle>
      ))}
      {labels.map(({ node, text, left, isBefore, width }) => (
        <text
          key={`${node} ${left}`}
          class="named"
          x={isBefore ? left + width : left}
          y={y(node) + 4}
          text-anchor={isBefore ? "end" : "start"}
        >
          {text}
        </text>
      ))}
    </>
  );
}

interface Props {
  readonly cluster: PageCluster;
  readonly operations: readonly PageOperation[];
  readonly faults: readonly FaultBand[];
  readonly endUs: number;
}

export function ClusterSection(props: Props): JSX.Element {
  return (
    <section id="cluster">
      <h2>{props.cluster.source === "service" ? "Who served" : "Who led and who served"}</h2>
      <ClusterChart {...props} />
    </section>
  );
}

const requestMarks = {
  ok: (at: number) => `M${at} 3v12`,
  failed: (at: number) => `M${at - 3} 23a3 3 0 1 0 6 0a3 3 0 1 0 -6 0`,
  lost: (at: number) => `M${at - 4} 32l8 8m0 -8l-8 8`,
} as const;

/** Three lanes above the servers, with the same marks as a strip. A lane without requests has no label. */
function Requests({ operations, x }: Pick<Props, "operations"> & Pick<Scale, "x">): JSX.Element {
  const groups = Map.groupBy(operations, ({ isLost, outcome }) => (isLost ? "lost" : outcome === "ok" ? "ok" : "failed"));
  return (
    <>
      {[...groups].map(([kind, own]) => {
        const places = own.map(({ fromUs, toUs }) => Math.round(x(kind === "failed" ? fromUs : toUs!)));
        return (
          <g key={kind}>
            <text x={x(0) - 6} y={{ ok: 13, failed: 27, lost: 40 }[kind]} text-anchor="end">
              {`${own.length} ${kind}`}
            </text>
            <path class={`is-${kind}`} d={[...new Set(places)].map(requestMarks[kind]).join("")} />
          </g>
        );
      })}
    </>
  );
}

/** Leaves out the boot and the quiet end, which may take most of a run. */
function shownPeriod({ cluster: { leaders, down, unready }, operations, faults, endUs }: Props): [fromUs: number, toUs: number] {
  if (operations.length === 0) return [0, endUs];
  const events = [...operations, ...faults, ...down];
  const firstUs = events.reduce((first, { fromUs }) => Math.min(first, fromUs), endUs);
  const rolesUs = leaders.map(({ fromUs, toUs }) => (toUs < endUs ? toUs : fromUs));
  const changesUs = [...rolesUs, ...unready.map(({ toUs }) => toUs)];
  const lastUs = events.reduce((last, { toUs }) => Math.max(last, toUs ?? endUs), Math.max(0, ...changesUs));
  const marginUs = (lastUs - firstUs) / 30;
  return [Math.max(0, firstUs - marginUs), Math.min(endUs, lastUs + marginUs)];
}

function Drawing(props: Props): JSX.Element {
  const { cluster, operations, faults } = props;
  const { servers, leaders, down, unready, responses } = cluster;
  const left = size.margin + size.character * Math.max(minGutter, ...servers.map(({ length }) => length + 1));
  const height = size.requests + servers.length * size.row;
  const [fromUs, endUs] = shownPeriod(props);
  const shareOf = (us: number): number => Math.max(0, Math.min(us, endUs) - fromUs) / Math.max(1, endUs - fromUs);
  const x = (us: number): number => left + shareOf(us) * (size.width - left - size.margin);
  const top = (node: string): number => size.requests + servers.indexOf(node) * size.row + 3;
  const draw = (periods: readonly NodePeriod[], look: string): JSX.Element[] =>
    periods
      .filter(({ toUs }) => toUs >= fromUs)
      .map((period) => <Period key={`${period.node} ${period.fromUs}`} period={period} look={look} x={x} top={top} />);
  return (
    <svg viewBox={`0 0 ${size.width} ${height + size.times}`} role="img" aria-label="requests, servers and responses over time">
      <Bands faults={faults} x={x} height={height} />
      <Requests operations={operations} x={x} />
      {servers.map((node) => (
        <g key={node}>
          <text class="name" x={left - 6} y={top(node) + 20} text-anchor="end">
            {node}
          </text>
          <path class="axis" d={`M${left} ${top(node) + size.row - 3}H${size.width - size.margin}`} />
        </g>
      ))}
      {draw(leaders, "leads")}
      {draw(down, "down")}
      {draw(unready, "unready")}
      <Responses responses={responses.filter(({ node }) => servers.includes(node))} x={x} top={top} />
      <Times fromUs={fromUs} endUs={endUs} x={x} y={height + size.times - 5} />
    </svg>
  );
}

function ClusterChart(props: Props): JSX.Element {
  const { source, leaders, down, unready } = props.cluster;
  const periods = [...leaders, ...down, ...unready];
  return (
    <figure class="chart cluster">
      <div>
        <Drawing {...props} />
      </div>
      <figcaption class="faint">
        The requests of this run are at the top; the failed ones include timeouts. {sources[source]} A gray bar means that the
        server is down, and a dashed outline that it is not ready. A dot is a successful response, and a large one belongs to the
        violation. Faults are shaded.
      </figcaption>
      <AsTable isEmpty={periods.length === 0}>
        <tbody>
          {periods
            .sort((a, b) => a.fromUs - b.fromUs)
            .map(({ node, fromUs, toUs, label }) => (
              <tr key={`${node} ${fromUs} ${label}`}>
                <td>{formatPeriod(fromUs, toUs)}</td>
                <th scope="row">{node}</th>
                <td>{label}</td>
              </tr>
            ))}
        </tbody>
      </AsTable>
    </figure>
  );
}
