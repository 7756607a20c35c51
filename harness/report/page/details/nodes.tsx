/** The whole cluster at the selected moment: the state of every node, and the messages in flight. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { describeRecord, formatLongValue } from "../describe.ts";
import type { Session } from "../run/session.ts";
import { type Field, nodesAt } from "../states.ts";
import { formatMoment } from "../ui/time.ts";
import type { Message } from "../view.ts";

interface Props {
  readonly session: Session;
}

/** The number of the selected record, or of the last one before a step that has none. */
export function cursorOf({ report, selection: { record, atUs = 0 } }: Session): number {
  return (record ?? report.view.records.findLast((one) => one.atUs <= atUs))?.n ?? 0;
}

function Cell({ field }: { readonly field: Field | undefined }): JSX.Element {
  if (field?.changedFrom === undefined) return <td>{field && formatLongValue(field.value)}</td>;
  return (
    <td class="changed">
      <span class="hidden">changed from </span>
      <del>{formatLongValue(field.changedFrom.value)}</del> <span aria-hidden="true">&rarr; </span>
      <span class="hidden">to </span>
      {formatLongValue(field.value)}
    </td>
  );
}

export function NodesTable({ session }: Props): JSX.Element {
  const { view, states } = session.report;
  const { record, atUs = 0 } = session.selection;
  const cursor = cursorOf(session);
  const nodes = useMemo(() => {
    const servers = view.lanes.filter(({ kind }) => kind === "server" || kind === "spare").map(({ id }) => id);
    return nodesAt(servers, states, view.records, cursor);
  }, [cursor]);
  const names = [...new Set(nodes.flatMap(({ fields }) => fields.map(({ name }) => name)))];
  return (
    <table class="states" id="states">
      <caption>The nodes at {formatMoment(atUs)}</caption>
      <thead>
        <tr>
          <td />
          {nodes.map(({ node }) => (
            <th key={node} scope="col" class={node === record?.node ? "here" : ""}>
              {node}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        <tr>
          <th scope="row">status</th>
          {nodes.map(({ node, life }) => (
            <td key={node}>{life === "up" ? life : <em>{life}</em>}</td>
          ))}
        </tr>
        {names.map((name) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {nodes.map(({ node, fields }) => (
              <Cell key={node} field={fields.find((field) => field.name === name)} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const maxInFlight = 100;

function fateText({ arrivals, look }: Message, atUs: number): string {
  const last = arrivals.at(-1);
  if (last === undefined) return look === "held" ? "held to the end" : "never arrives";
  return `${last.taken ? "arrives" : "is dropped"} in ${(last.atUs - atUs) / 1000} ms`;
}

export function InFlight({ session }: Props): JSX.Element {
  const { view, operations } = session.report;
  const { atUs = 0 } = session.selection;
  const cursor = cursorOf(session);
  const flying = view.messages.filter(
    ({ send, arrivals, look }) =>
      send.n <= cursor && (arrivals.length === 0 ? look === "flying" || look === "held" : arrivals.some(({ n }) => n > cursor)),
  );
  return (
    <>
      <h3>
        In flight at {formatMoment(atUs)}: {flying.length}
        {flying.length > maxInFlight && `, of which the first ${maxInFlight} are listed`}
      </h3>
      <ul class="links">
        {flying.slice(0, maxInFlight).map((message) => (
          <li key={message.send.n}>
            <button type="button" onClick={() => session.select({ event: message.send.n }, { details: undefined })}>
              {describeRecord(message.send, view, operations)}{" "}
              <span class="faint">
                ({(atUs - message.send.atUs) / 1000} ms ago, {fateText(message, atUs)})
              </span>
            </button>
          </li>
        ))}
      </ul>
    </>
  );
}
