import * as fc from "fast-check";
import { loadModule, scanSync } from "libpg-query";
import { expect, it } from "vitest";
import { scan, shapeOf } from "../../simulated-databases/sql-scanner.ts";
import { Messages, maxMessageBytes } from "./messages.ts";
import { type MysqlCatalog, tablesOf } from "./mysql/catalog.ts";

it("finds the same tokens as PostgreSQL's own scanner", async () => {
  await loadModule();
  const parts = [
    "a",
    "a$b$",
    '"x""\'y"',
    "'it''s'",
    "'\\'",
    "E'\\'--'",
    "$$it's$$",
    "$a$ $$ $a$",
    "12",
    "1.5",
    "(",
    ";",
    "/* /* ' */ */",
    "/**/",
  ];
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...parts), { minLength: 1 }), (chosen) => {
      const sql = `${chosen.join(" ")} -- '`;
      const found: string[] = [];
      scan(sql, "postgres", (_, start, end) => found.push(sql.slice(start, end)));
      const expected = scanSync(sql).tokens.filter(({ text }) => !/^(?:--|\/\*)/.test(text));
      expect(found).toEqual(expected.map(({ start, end }) => sql.slice(start, end)));
    }),
    { seed: 1 },
  );
});

it.each([
  ["SELECT 'it\\'s', 1.5 # it's\nFROM `a``b` -- c", "SELECT '', 1 FROM `a``b`"],
  ["SELECT 5--3 /* /* */ FROM 2fa", "SELECT 1--1 FROM 2fa"],
  ["/*!40000 DELETE FROM a */", "DELETE FROM a */"],
  ["SELECT 'open", "SELECT ''"],
])("finds the shape of %s in MySQL", (sql, shape) => {
  expect(shapeOf(sql, "mysql")).toBe(shape);
});

it("finds a table after a MySQL literal of 64 MB", () => {
  const catalog = { relations: [{ name: "a" }, { name: "b" }], bodies: new Map(), effects: new Map() } as unknown as MysqlCatalog;
  expect(tablesOf(`SELECT '${"\\' b xxx".repeat(8 << 20)}' FROM a`, catalog)).toEqual({ reads: ["a"], writes: [] });
});

it("refuses a message above the limit", () => {
  const messages = new Messages(() => undefined);
  messages.add(Buffer.allocUnsafe(maxMessageBytes + 1));
  expect(() => messages.next()).toThrow("larger than the limit of 256 MB");
});
