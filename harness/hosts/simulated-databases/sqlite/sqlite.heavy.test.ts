/** SQLite on the simulated disk, through node:sqlite, which needs no package. drivers.slow.test.ts holds all drivers against the real ones. */

import { describe, expect, it } from "vitest";
import { type Around, host } from "../../nodejs/testing/hosted.ts";
import { hostedResult } from "../../nodejs/testing/twin.ts";

interface Database {
  exec(sql: string): void;
  prepare(sql: string): { get(...values: unknown[]): object; run(...values: unknown[]): object };
}

function open({ require }: Around, path = "/data/app.db"): Database {
  return new (require<{ DatabaseSync: new (path: string) => Database }>("node:sqlite").DatabaseSync)(path);
}

function attempt(db: Database, sql: string): unknown {
  try {
    return db.prepare(sql).get() ?? "ok";
  } catch (error) {
    return (error as { errcode: number }).errcode;
  }
}

describe("SQLite in a simulated process", () => {
  it("takes time and chance from the run, and keeps nothing for the next", async () => {
    const probe = (around: Around): unknown => {
      const db = open(around);
      db.exec("create table once (x)");
      return db.prepare("select datetime('now') as now, hex(randomblob(8)) as drawn").get();
    };
    const [first, again, other] = [await hostedResult(probe), await hostedResult(probe), await hostedResult(probe, 2)];
    expect(first).toMatch(/^\{"now":"2026-01-12 13:46:40","drawn":"\w{16}"\}$/);
    expect(again).toBe(first);
    expect(other).not.toBe(first);
  });

  const [busy, staleSnapshot] = [5, 517];
  it.each([
    ["delete", [{ n: 0 }, busy, "ok", busy]],
    ["wal", [{ n: 0 }, busy, "ok", "ok", { n: 0 }, staleSnapshot]],
  ])("lets two connections lock each other out in the journal mode %s", async (mode, expected) => {
    const result = await hostedResult((around) => {
      const [reader, writer] = [open(around), open(around)];
      writer.exec(`pragma journal_mode = ${mode}; create table t (x); begin immediate`);
      reader.exec("begin");
      const [count, insert] = ["select count(*) as n from t", "insert into t values (1)"];
      const steps = [attempt(reader, count), attempt(reader, insert), attempt(writer, insert), attempt(writer, "commit")];
      return mode === "wal" ? [...steps, attempt(reader, count), attempt(reader, insert)] : steps;
    });
    expect(JSON.parse(result)).toEqual(expected);
  });

  it("grows its memory, and states each statement with what it touched", async () => {
    const app = (around: Around): void => {
      const db = open(around, ":memory:");
      db.exec("create table t (x unique); insert into t values (zeroblob(20000000))");
      db.prepare("/* why */ update t\n set x = ? where x is not null").run("small");
      attempt(db, "insert into t values ('small')");
      db.exec("begin; delete from t where x = 'other'; end");
    };
    const { cluster } = await host({ app }, 10);
    expect(cluster.trace.filter(({ kind }) => kind === "statement").slice(2)).toMatchObject([
      {
        verb: "UPDATE",
        text: "update t set x = 'small' where x is not null",
        result: "1 row changed",
        rowCount: 1,
        reads: ["t"],
        writes: ["t"],
      },
      { verb: "INSERT", error: "SQLITE_CONSTRAINT_UNIQUE: UNIQUE constraint failed: t.x" },
      { verb: "BEGIN" },
      { verb: "DELETE", rowCount: 0 },
      { verb: "END", text: "end" },
    ]);
  });

  it("does not blame the app for a module that only the native drivers have", async () => {
    const { cluster } = await host({ app: (around) => attempt(open(around), "create virtual table t using fts4(x)") }, 10);
    expect(cluster.stop).toMatchObject({ check: "cannot-host", sentence: expect.stringContaining("the module fts4") });
  });
});
