/** The maintenance of PostgreSQL, against a model of how a primary keeps its WAL. */

import { describe, expect, it } from "vitest";
import { performWith, unavailable } from "../testing/fake-maintenance.ts";
import { maintenance } from "./maintenance.ts";

const segmentMb = 16;

interface Retention {
  readonly keepMb: number;
  /** An inactive replication slot has this limit; -1 means none. */
  readonly slotMb?: number;
}

/** A switch leaves only a segment that has a record, and a checkpoint removes old segments. */
function primaryWith({ keepMb, slotMb }: Retention) {
  const keptMb = slotMb === -1 ? Infinity : Math.max(keepMb, slotMb ?? 0);
  const settings = {
    segment: String(segmentMb * 2 ** 20),
    keep: String(keepMb * 2 ** 20),
    slot_keep: String((slotMb ?? -1) * 2 ** 20),
    has_slot: slotMb !== undefined,
  };
  const wal = { current: 0, segments: [0], isEmpty: true };
  async function query(sql: string) {
    if (sql.includes("pg_walfile_name")) return { rows: [{ file: String(wal.current), ...settings }] };
    if (sql.includes("pg_ls_waldir")) return { rows: [{ names: wal.segments.map(String) }] };
    if (sql.includes("pg_logical_emit_message")) wal.isEmpty = false;
    if (sql.includes("pg_switch_wal") && !wal.isEmpty) {
      wal.segments.push(++wal.current);
      wal.isEmpty = true;
    }
    if (sql === "checkpoint") wal.segments = wal.segments.filter((one) => (wal.current - one) * segmentMb <= keptMb);
    return { rows: [] };
  }
  return { wal, query };
}

const perform = (name: string, connection: object, fields?: object): Promise<unknown> =>
  performWith(maintenance, name, { drivers: {}, connection, servers: ["db1"] }, fields);

describe("recycling the WAL", () => {
  async function evidenceFrom(primary: object): Promise<unknown> {
    return perform("check-copy", primary, { before: await perform("recycle-log", primary) });
  }

  it.each<Retention>([{ keepMb: 0 }, { keepMb: 128 }, { keepMb: 16, slotMb: 96 }])("succeeds with %j", async (retention) => {
    const primary = primaryWith(retention);
    expect(await evidenceFrom(primary)).toEqual({ isSeen: true });
    expect(primary.wal.segments).not.toContain(0);
  });

  it.each<[Retention, string]>([
    [{ keepMb: 1024 }, "the primary keeps 1024 MB of WAL, more than the test writes"],
    [{ keepMb: 0, slotMb: -1 }, "the primary kept its WAL for a replication slot"],
  ])("writes little with %j, and says why the segment stays", async (retention, reason) => {
    const primary = primaryWith(retention);
    expect(await evidenceFrom(primary)).toEqual({ isSeen: false, reason });
    expect(primary.wal.segments).toEqual([0, 1, 2]);
  });
});

it("switches the segment of an idle server", async () => {
  const primary = primaryWith({ keepMb: 0 });
  await perform("switch-log", primary);
  expect(primary.wal.current).toBe(1);
});

it("vacuums only the test's tables", async () => {
  const sent: string[] = [];
  await perform("vacuum", { query: async (sql: string) => ({ rows: [], rowCount: sent.push(sql) }) });
  expect(sent).toEqual(Array(6).fill(expect.stringMatching(/^vacuum freeze seedquake_\w+$/)));
});

it.each([
  ["42501", unavailable("the user has no right to pg_control_system()")],
  ["42883", unavailable("the server does not offer pg_control_system()")],
  ["57P01", { message: "the server's error" }],
])("distinguishes an unavailable operation from a failed one: %s", async (code, expected) => {
  const query = () => Promise.reject(Object.assign(new Error("the server's error"), { code }));
  await expect(perform("switchover", { query })).rejects.toMatchObject(expected);
});
