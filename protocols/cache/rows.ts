/** What the database and a write-behind cache both do: apply a request to a row once, and log it before anybody hears of it. */

import type { Disk } from "../../harness/protocol.ts";
import { keyValue, Sessions } from "../raft/index.ts";
import { WriteAheadLog } from "../storage/index.ts";
import type { Call, Row } from "./messages.ts";

/** A row as a request has left it. Rows that a cache flushes have no request. */
export interface Change {
  readonly row: Row;
  readonly by?: { readonly call: Call; readonly result: unknown };
}

export function execute(call: Call, row: Row): Required<Change> {
  const before = new Map([[call.op.key, row.value]]);
  const [after, result] = keyValue.apply(before, call.op);
  const next = after === before ? row : { ...row, value: after.get(call.op.key) ?? null, version: row.version + 1 };
  return { row: next, by: { call, result } };
}

export class Journal {
  /** The last logged row of each key. */
  readonly rows = new Map<string, Row>();
  /** They only remember results: the state is in `rows`. */
  readonly sessions = new Sessions<null, unknown>({ init: null, apply: (_state, result) => [null, result], isRead: () => false });
  private readonly log: WriteAheadLog<Change>;

  constructor(disk: Disk) {
    this.log = new WriteAheadLog(disk);
  }

  recover(): void {
    for (const change of this.log.recover()) this.apply(change);
  }

  /** The caller syncs. */
  append(change: Change): void {
    this.log.append(change);
    this.apply(change);
  }

  private apply({ row, by }: Change): void {
    this.rows.set(row.key, row);
    if (by !== undefined) this.sessions.apply({ ...by.call, op: by.result });
  }
}
