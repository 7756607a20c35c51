/** Beside the diagram: the event at the cursor with its causes and effects, the state of every node then, and what is under way. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { NodeState } from "../../sim/model/trace.ts";
import type { SourceFile } from "../html/model.ts";
import { contentOf, effectsOf, listedCausesOf, recordOf } from "./causes.ts";
import { describeRecord, formatLongValue, type Operations } from "./describe.ts";
import { Contents } from "./diagram.tsx";
import { isDisputedRecord } from "./disputed.ts";
import { Source } from "./source.tsx";
import { nodesAt } from "./states.ts";
import { formatMoment } from "./ui/time.ts";
import type { View } from "./view.ts";

interface Props {
  readonly view: View;
  readonly operations: Operations;
  readonly cursor: number;
  readonly onCursor: (n: number, pinned?: boolean) => void;
}

/** The maximum number of causes, and of effects, that are listed. */
const max = 12;

export function EventPanel({
  view,
  operations,
  cursor,
  onCursor,
  pinned,
  sources,
}: Props & { readonly pinned: boolean; readonly sources: readonly SourceFile[] }): JSX.Element {
  const record = recordOf(view, cursor);
  const causes = useMemo(() => {
    // A process has one timer for all its waits, so a series of them says no more than its first.
    const isWait = (n: number | undefined): boolean => {
      const other = n === undefined ? undefined : recordOf(view, n);
      return other?.kind === "timer" && other.name === "";
    };
    return listedCausesOf(view, cursor)
      .filter((n, i, all) => !isWait(n) || !isWait(all[i - 1]))
      .slice(0, max);
  }, [view, cursor]);
  const effects = useMemo(() => effectsOf(view, cursor), [view, cursor]);
  if (record === undefined) return <section class="panel" aria-label="the event" />;
  const item = (n: number): JSX.Element => {
    const other = recordOf(view, n)!;
    return (
      <li key={n} class={isDisputedRecord(view, operations, n) ? "disputed" : undefined}>
        <button type="button" onClick={() => onCursor(n, pinned)}>
          <span class="time">{formatMoment(other.atUs)}</span> {describeRecord(other, view, operations)}
        </button>
      </li>
    );
  };
  return (
    <section class="panel" id="event" aria-labelledby="event-title">
      <h3 id="event-title">
        {formatMoment(record.atUs)}
        {pinned ? ", pinned" : ""}
      </h3>
      <p aria-live="polite" class="said">
        {describeRecord(record, view, operations)}
      </p>
      <Contents content={contentOf(record)} />
      {record.site !== undefined && (
        <Source sources={sources} site={record.site} {...(record.kind === "crash" ? { note: "prevented by the crash" } : {})} />
      )}
      {causes.length > 0 && (
        <>
          <h4>causes of this event</h4>
          <ol class="links">{causes.map(item)}</ol>
        </>
      )}
      <h4>what followed {effects.length > max ? `(the first ${max} of ${effects.length})` : ""}</h4>
      {effects.length === 0 ? (
        <p class="faint">no event followed from it</p>
      ) : (
        <ul class="links">{effects.slice(0, max).map(item)}</ul>
      )}
    </section>
  );
}

export function StatesPanel({
  view,
  states,
  cursor,
}: Pick<Props, "view" | "cursor"> & { readonly states: readonly NodeState[] }): JSX.Element {
  const servers = useMemo(
    () => view.lanes.filter(({ kind }) => kind !== "client" && kind !== "storage").map(({ id }) => id),
    [view],
  );
  const nodes = useMemo(() => nodesAt(servers, states, view.records, cursor), [servers, states, view, cursor]);
  const names = [...new Set(nodes.flatMap(({ fields }) => fields.map(({ name }) => name)))];
  const record = recordOf(view, cursor);
  return (
    <section class={names.length === 0 ? "panel" : "panel filled"} id="states" aria-labelledby="states-title">
      <h3 id="states-title">The nodes at {formatMoment(record?.atUs ?? 0)}</h3>
      <div class="scroll">
        <table class="states">
          <thead>
            <tr>
              <th scope="col">field</th>
              {nodes.map(({ node, life }) => (
                <th key={node} scope="col" class={node === record?.node ? "here" : ""}>
                  {node}
                  {life !== "up" && <em> {life}</em>}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {names.length === 0 && (
              <tr>
                <th scope="row">status</th>
                {nodes.map(({ node, life }) => (
                  <td key={node}>{life}</td>
                ))}
              </tr>
            )}
            {names.map((name) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                {nodes.map(({ node, fields }) => {
                  const field = fields.find((other) => other.name === name);
                  if (field === undefined) return <td key={node} />;
                  return (
                    <td key={node} class={field.changedFrom === undefined ? "" : "changed"}>
                      {field.changedFrom !== undefined && (
                        <>
                          <span class="hidden">changed from </span>
                          <del>{formatLongValue(field.changedFrom.value)}</del> <span aria-hidden="true">&rarr; </span>
                          <span class="hidden">to </span>
                        </>
                      )}
                      {formatLongValue(field.value)}
                    </td>
                  );
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

export function FlightPanel({ view, operations, cursor, onCursor }: Props): JSX.Element {
  const record = recordOf(view, cursor);
  const atUs = record?.atUs ?? 0;
  const under = view.messages.filter(
    ({ send, arrivals, look }) =>
      send.n <= cursor &&
      look !== "lost" &&
      look !== "cut" &&
      (arrivals.length === 0 ? look === "flying" || look === "held" : arrivals.some(({ n }) => n > cursor)),
  );
  return (
    <section class="panel" aria-labelledby="flight-title">
      <h3 id="flight-title">In flight: {under.length}</h3>
      <ul class="links">
        {under.slice(0, 30).map(({ send, arrivals, look }) => {
          const last = arrivals.at(-1);
          return (
            <li key={send.n}>
              <button type="button" onClick={() => onCursor(send.n)}>
                {describeRecord(send, view, operations)}
                <span class="faint">
                  {" "}
                  ({(atUs - send.atUs) / 1000} ms ago,{" "}
                  {last === undefined
                    ? look === "held"
                      ? "held to the end"
                      : "never arrives"
                    : `${last.taken ? "arrives" : "is dropped"} in ${(last.atUs - atUs) / 1000} ms`}
                  )
                </span>
              </button>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
