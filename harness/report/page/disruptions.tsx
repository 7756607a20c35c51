/** The table of standard disruptions, in the page of a suite and in that of a run. */

import type { JSX } from "preact";
import type { DisruptionRow, DisruptionTable } from "../words/disruptions.ts";
import { Copyable } from "./ui/copy.tsx";

interface Props {
  readonly title: string;
  readonly table: DisruptionTable | undefined;
  readonly servers?: string | undefined;
  /** Whether the rows are of several runs, so that they need their seeds and commands. */
  readonly hasSeeds?: boolean;
}

export function DisruptionsSection({ title, table, servers, hasSeeds = false }: Props): JSX.Element | null {
  if (table === undefined && servers === undefined) return null;
  const commands = new Map(
    hasSeeds ? table?.rows.flatMap(({ seed, replay }) => (replay === undefined ? [] : [[seed, replay] as const])) : [],
  );
  return (
    <section class="disruptions" aria-label={title}>
      <h2>{title}</h2>
      {table !== undefined && <Table table={table} hasSeeds={hasSeeds} />}
      {table?.footnote !== undefined && <p class="faint">{table.footnote}</p>}
      {servers !== undefined && <p>Servers: {servers}</p>}
      {[...commands].map(([seed, replay]) => (
        <Copyable key={seed} what={`replay the disruptions of seed ${seed}`} text={replay} />
      ))}
    </section>
  );
}

function Table({
  table: { head, rows },
  hasSeeds,
}: {
  readonly table: DisruptionTable;
  readonly hasSeeds: boolean;
}): JSX.Element {
  const hasLosses = head.lost !== undefined;
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            <th scope="col">{head.label}</th>
            <th scope="col">{head.resumption}</th>
            {hasLosses && <th scope="col">{head.lost}</th>}
            {hasSeeds && <th scope="col">seed</th>}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <Row key={row.label} row={row} hasLosses={hasLosses} hasSeeds={hasSeeds} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface RowProps {
  readonly row: DisruptionRow;
  readonly hasLosses: boolean;
  readonly hasSeeds: boolean;
}

function Row({ row: { label, resumption, lost, result, seed, link }, hasLosses, hasSeeds }: RowProps): JSX.Element {
  const isUntested = result === "untested";
  return (
    <tr class={result === "bad" ? "never" : isUntested ? "faint" : undefined}>
      <th scope="row">{label}</th>
      <td colSpan={isUntested && hasLosses ? 2 : 1}>{resumption}</td>
      {hasLosses && !isUntested && <td>{lost}</td>}
      {hasSeeds && <td>{link === undefined ? seed : <a href={link}>{seed}: report</a>}</td>}
    </tr>
  );
}
