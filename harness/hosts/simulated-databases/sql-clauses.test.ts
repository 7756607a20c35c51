import { expect, it } from "vitest";
import type { SqlClauses } from "../../sim/model/trace.ts";
import { StatementReader } from "./postgres/statements.ts";
import { clausesOf } from "./sql-clauses.ts";
import { describeRun } from "./sqlite/statements.ts";

it.each<[string, SqlClauses | undefined]>([
  ["INSERT INTO t VALUES (1)", undefined],
  ["INSERT INTO t VALUES ('ON CONFLICT DO UPDATE') -- FOR UPDATE", undefined],
  ["insert into t values (1) on conflict (id)\n do update set n = 2", { onConflict: "update" }],
  ["INSERT INTO t VALUES (1) ON DUPLICATE KEY UPDATE n = 2", { onConflict: "update" }],
  ["INSERT OR REPLACE INTO t VALUES (1)", { onConflict: "update" }],
  ["INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING", { onConflict: "skip" }],
  ["INSERT IGNORE INTO t VALUES (1)", { onConflict: "skip" }],
  ["SELECT * FROM t FOR NO KEY UPDATE", { locksRows: true }],
  ["SELECT * FROM t LOCK IN SHARE MODE", { locksRows: true }],
  ["UPDATE t SET a = f(1, x = 2), `b` = 'c, d = 1', t.e = 3 WHERE g = 1", { assigns: ["a", "b", "e"] }],
  ["UPDATE t SET a = b IS DISTINCT FROM c, d = 1 FROM u JOIN v ON u.balance = v.id", { assigns: ["a", "d"] }],
  ["UPDATE t SET a = CASE WHEN b = 1 THEN 2 ELSE a END, c = 1", { assigns: ["c"] }],
])("reads the clauses of %j", (sql, clauses) => {
  expect(clausesOf(sql, "mysql")).toEqual(clauses);
});

it("finds a clause beyond the part of a statement that is displayed", () => {
  const sql = `INSERT INTO t VALUES (${"1, ".repeat(3_000)} 2) ON CONFLICT (id) DO UPDATE SET n = 2`;
  const message = Buffer.from(`Q....${sql}\0`);
  message.writeUInt32BE(message.length - 1, 1);
  const reader = new StatementReader();
  reader.asked(message);
  for (const { text, clauses } of [reader, describeRun(sql, {})]) {
    expect(text).not.toContain("CONFLICT");
    expect(clauses).toEqual({ onConflict: "update" });
  }
});
