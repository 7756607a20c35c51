/** A row for each server of a cluster: when it led, when it was down, and its responses to clients. */

import type { JSX } from "preact";
import type { FaultBand, NodePeriod, PageCluster } from "../html/model.ts";
import { cut, ms } from "../words/text.ts";
import { AsTable, Bands, Times } from "./measures/chart-marks.tsx";
import { Fold } from "./ui/fold.tsx";

/** In units of the drawing. */
const size = { width: 1_100, row: 40, bar: 17, character: 7, margin: 8, times: 18 } as const;
const minLabel = 5;

const sources = {
  roles:
    "A green bar shows when a server reported that it was the primary. Servers are polled, so a change is seen slightly late.",
  facts: "A green bar shows the leader, according to the app's fact.",
  none: "No leader is shown, because the servers cannot be asked for their roles, and the app has no fact named leader.",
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
        <title>{`${node}: ${label}, from ${ms(fromUs)} to ${ms(toUs)} ms`}</title>
      </rect>
      <text class="inside" x={x(fromUs) + 4} y={top(node) + 12.5}>
        {shown}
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
          <title>{`${label}, from ${node} at ${ms(atUs)} ms`}</title>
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
  readonly faults: readonly FaultBand[];
  readonly endUs: number;
}

export function ClusterSection(props: Props): JSX.Element {
  return (
    <Fold id="cluster" title="Who led and who served" isOpen={true}>
      <ClusterChart {...props} />
    </Fold>
  );
}

function ClusterChart({ cluster, faults, endUs }: Props): JSX.Element {
  const { servers, source, leaders, down, responses } = cluster;
  const left = size.margin + size.character * Math.max(...servers.map(({ length }) => length + 1));
  const height = servers.length * size.row;
  const x = (us: number): number => left + (Math.min(us, endUs) / Math.max(1, endUs)) * (size.width - left - size.margin);
  const top = (node: string): number => servers.indexOf(node) * size.row + 3;
  return (
    <figure class="chart cluster">
      <svg
        viewBox={`0 0 ${size.width} ${height + size.times}`}
        role="img"
        aria-label="leaders and responses of each server over time"
      >
        <Bands faults={faults} x={x} height={height} />
        {servers.map((node) => (
          <g key={node}>
            <text class="name" x={left - 6} y={top(node) + 20} text-anchor="end">
              {node}
            </text>
            <path class="axis" d={`M${left} ${top(node) + size.row - 3}H${size.width - size.margin}`} />
          </g>
        ))}
        {leaders.map((period) => (
          <Period key={`${period.node} ${period.fromUs}`} period={period} look="leads" x={x} top={top} />
        ))}
        {down.map((period) => (
          <Period key={`${period.node} ${period.fromUs}`} period={period} look="down" x={x} top={top} />
        ))}
        <Responses responses={responses.filter(({ node }) => servers.includes(node))} x={x} top={top} />
        <Times endUs={endUs} x={x} y={height + size.times - 5} />
      </svg>
      <figcaption class="faint">
        {sources[source]} A red bar means that the server is down. A dot is a successful response to a client, and a large one
        belongs to the violation. Faults are shaded.
      </figcaption>
      <AsTable isEmpty={leaders.length + down.length === 0}>
        <tbody>
          {[...leaders, ...down]
            .sort((a, b) => a.fromUs - b.fromUs)
            .map(({ node, fromUs, toUs, label }) => (
              <tr key={`${node} ${fromUs} ${label}`}>
                <td>{`${ms(fromUs)} to ${ms(toUs)} ms`}</td>
                <th scope="row">{node}</th>
                <td>{label}</td>
              </tr>
            ))}
        </tbody>
      </AsTable>
    </figure>
  );
}
