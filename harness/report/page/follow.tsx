/** Follow one operation: every message, timer and disk write that one request of a client caused. */

import type { JSX } from "preact";
import { cut } from "../words/text.ts";
import { type OperationTrail, recordOf } from "./causes.ts";
import { describeRecord, type Operations } from "./describe.ts";
import { isDisputedRecord, type MarkedOperation } from "./disputed.ts";
import { formatMoment, formatPeriod } from "./ui/time.ts";
import type { View } from "./view.ts";

interface Props {
  readonly view: View;
  readonly list: readonly MarkedOperation[];
  readonly operations: Operations;
  readonly found: OperationTrail | undefined;
  readonly cursor: number;
  readonly onFollow: (op: string | undefined) => void;
  readonly onCursor: (n: number) => void;
}

/** More lines than this are counted, not shown. */
const max = 400;

export function FollowSection({ view, list, operations, found, cursor, onFollow, onCursor }: Props): JSX.Element {
  return (
    <section aria-label="follow">
      <label>
        operation{" "}
        <select value={found?.op ?? ""} onChange={(event) => onFollow(event.currentTarget.value || undefined)}>
          <option value="">none</option>
          {list.map(({ id, client, text, fromUs, isDisputed }) => (
            <option key={id} value={id} class={isDisputed && "disputed"}>
              {formatMoment(fromUs)} {client}: {cut(text, 70)}
              {isDisputed && " ✗"}
            </option>
          ))}
        </select>
      </label>
      {found !== undefined && (
        <>
          <p>
            {found.messages} messages, {found.writes} disk writes, {found.records.length} events at {found.nodes.join(", ")}, from{" "}
            {formatPeriod(found.fromUs, found.toUs)}. The diagram now shows only these.
          </p>
          <ol class="links followed">
            {found.records.slice(0, max).map((n) => {
              const record = recordOf(view, n)!;
              return (
                <li key={n} class={isDisputedRecord(view, operations, n) ? "disputed" : undefined}>
                  <button type="button" aria-current={n === cursor ? "true" : undefined} onClick={() => onCursor(n)}>
                    <span class="time">{formatMoment(record.atUs)}</span> {describeRecord(record, view, operations)}
                  </button>
                </li>
              );
            })}
          </ol>
          {found.records.length > max && <p class="faint">and {found.records.length - max} more</p>}
        </>
      )}
    </section>
  );
}
