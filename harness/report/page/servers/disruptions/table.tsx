/** The table of standard disruptions with their strips, in the page of a suite and in that of a run. */

import type { JSX } from "preact";
import type { PageDisruption, PageDisruptions, SuiteRow } from "../../../html/model.ts";
import { Badges, Course, cellLooksOf, lookOf, Replays, Summary, withWholeTimes } from "./parts.tsx";
import { type Scale, scaleOf } from "./scale.ts";
import { ReadingNotes, StripLegend, StripNote, StripView, TimeAxis } from "./strip.tsx";

interface Props {
  readonly title: string;
  readonly table: PageDisruptions | undefined;
  /** Only in the page of a suite. */
  readonly scenario?: SuiteRow;
  /** Whether the rows are of several runs, so that they need their seeds and commands. */
  readonly hasSeeds?: boolean;
}

export function DisruptionsSection({ title, table, scenario, hasSeeds = false }: Props): JSX.Element | null {
  const servers = scenario?.servers;
  if (table === undefined && servers === undefined) return null;
  const strips = table?.rows.flatMap(({ strip }) => strip ?? []) ?? [];
  const scale = strips.length === 0 ? undefined : scaleOf(strips);
  const isOfService = table?.isOfService === true;
  return (
    <section class="disruptions" aria-label={title}>
      <h2>{title}</h2>
      {table && <Summary table={table} scenario={scenario} />}
      {scale && <StripLegend isOfService={isOfService} />}
      {table && scale && <ReadingNotes isOfService={isOfService} rows={table.rows} />}
      {table && <Table table={table} scale={scale} hasSeeds={hasSeeds} />}
      {table?.footnote !== undefined && <p class="faint small">{table.footnote}</p>}
      {scale && <StripNote />}
      {servers !== undefined && <p>Servers: {servers}</p>}
      {table && hasSeeds && <Replays rows={table.rows} />}
    </section>
  );
}

interface TableProps {
  readonly table: PageDisruptions;
  /** Undefined if no row has a strip. */
  readonly scale: Scale | undefined;
  readonly hasSeeds: boolean;
}

function Table(props: TableProps): JSX.Element {
  const { table, scale, hasSeeds } = props;
  const { head, rows } = table;
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">{head.label}</th>
          <th scope="col">{head.resumption}</th>
          {head.lost !== undefined && <th scope="col">{head.lost}</th>}
          {head.writes !== undefined && <th scope="col">{head.writes}</th>}
          {scale && (
            <th scope="col" class="picture" aria-label="time since the fault began">
              <TimeAxis scale={scale} />
            </th>
          )}
          {hasSeeds && <th scope="col">seed</th>}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <Row key={row.label} row={row} {...props} />
        ))}
      </tbody>
    </table>
  );
}

function Row({ row, table: { head, isOfService }, scale, hasSeeds }: TableProps & { readonly row: PageDisruption }): JSX.Element {
  const { label, resumption, lost, result, seed, link, strip, rank } = row;
  const hasLosses = head.lost !== undefined;
  return (
    <tr class={`${lookOf(row)}${rank === "worst" ? " marked" : ""}`}>
      <th scope="row">
        {label} <Badges row={row} />
        <Course row={row} />
      </th>
      {result === "untested" ? (
        <td colSpan={1 + Number(hasLosses) + Number(head.writes !== undefined) + Number(scale !== undefined)}>{resumption}</td>
      ) : (
        <>
          <td class={cellLooksOf(row).resumption} data-name={head.resumption}>
            {withWholeTimes(resumption)}
          </td>
          {hasLosses && (
            <td class={cellLooksOf(row).lost} data-name={head.lost}>
              {withWholeTimes(lost)}
            </td>
          )}
          {head.writes !== undefined && (
            <td class={cellLooksOf(row).writes} data-name={head.writes}>
              {withWholeTimes(row.writes ?? "")}
            </td>
          )}
          {scale && (
            <td class="picture">{strip && <StripView isOfService={isOfService === true} strip={strip} scale={scale} />}</td>
          )}
        </>
      )}
      {hasSeeds && (
        <td class="seed" data-name="seed">
          {link === undefined ? seed : <a href={link}>{seed}: report</a>}
        </td>
      )}
    </tr>
  );
}
