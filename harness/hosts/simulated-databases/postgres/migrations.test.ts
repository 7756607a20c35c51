import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeFiles } from "../../nodejs/testing/project.ts";
import { readMigrations } from "./migrations.ts";

const top = mkdtempSync(join(tmpdir(), "seedquake-migrations-"));
afterAll(() => rmSync(top, { recursive: true }));

function read(files: Readonly<Record<string, string>>) {
  const from = mkdtempSync(join(top, "p"));
  writeFiles(from, { "package.json": "{}" });
  writeFiles(join(from, "db"), files);
  const { scripts, notes } = readMigrations(["./db"], { app: "a.app.ts", role: "db", from });
  return { texts: scripts.flat().map(({ text }) => text.replace(/\s+/g, " ").trim()), statements: scripts.flat(), notes };
}

describe("the files of a folder", () => {
  const journal = { "meta/_journal.json": '{ "entries": [{ "tag": "b" }, { "tag": "a" }] }' };
  const plan = { "sqitch.plan": "%project=x\n\nb 2020 # one\n@v1 2020\na [b] 2020\nb [b@v1] 2021\n" };

  it.each([
    ["numbers", "1_a 1.1_b 2_c 10_d", "", {}],
    ["down as an ordinary word", "1_lock 2_lock_down 3-count-down 4_undo_log", "", {}],
    ["down as an ordinary word on one day", "20240101_a 20240101_b_lock_down", "", {}],
    ["an undo migration with a name of its own", "1_create_up", "1_remove_down", {}],
    ["golang-migrate", "1_a.up 2_lock_down.up", "1_a.down 2_lock_down.down", {}],
    ["db-migrate", "1-a-up 2_b", "1-a-down 2_b_down 2_b_rollback", {}],
    ["postgrator", "9.do 10.do.b", "9.undo 10.undo.other", {}],
    ["folders", "1_a/up 2_b", "1_a/down down/2_b", {}],
    ["Flyway", "beforeMigrate V1__a V1_1__b V1.2__c x/V2__down V10__e R__a R__a_b afterMigrate", "U2__down afterClean notes", {}],
    ["Flyway in subfolders", "b/V1__a a/V2__b", "", {}],
    ["Flyway in subfolders, beside another file", "b/V1__a a/V2__b", "reset", {}],
    ["Flyway in one subfolder of several", "a_roles b/V1__a", "b/notes", {}],
    ["Flyway with a baseline", "B2__all V3__c", "V1__a V2.0__b", {}],
    ["drizzle", "b a", "c", journal],
    ["Sqitch", "deploy/b@v1 deploy/a deploy/b", "revert/a verify/a", plan],
    ["Prisma", "1_a/migration", "1_a/data", { "migration_lock.toml": "" }],
  ])("%s", (_, applied, skipped, more) => {
    const names = `${skipped} ${applied}`.trim().split(" ");
    const { texts, notes } = read({ ...Object.fromEntries(names.map((name) => [`${name}.sql`, `select ${name}`])), ...more });
    expect(texts).toEqual(applied.split(" ").map((name) => `select ${name}`));
    for (const name of skipped.split(" ").filter(Boolean)) expect(notes[0]!.replace(/^[^;]*/, "")).toContain(`${name}.sql`);
  });

  it("are named in a note", () => {
    expect(read({ "1.do.sql": "create database x;\nselect 1", "1.undo.sql": "" }).notes).toEqual([
      "db: applied 1 file from ./db: 1.do.sql; skipped 1.do.sql:1 (there is only one database); skipped 1.undo.sql (undo migration)",
    ]);
  });
});

describe("a file", () => {
  it.each([
    ["-- Up\nselect 1;\n-- Down\nselect 2;"],
    ["-- Up\nselect 1;\n-- Down script\nselect 2;"],
    ["select 1;\n-- Down Migration: remove it\nselect 2;"],
    ["-- Up\nselect 1;\n-- Down: removes it\nselect 2;"],
    ["-- Down Migration\nselect 2;\n-- Up Migration\nselect 1;"],
    ["-- migrate:up\nselect 1\n-- migrate:down transaction:false\nselect 2;"],
    ["-- +goose Up\nselect 1;\n-- +goose Down\nselect 2;"],
    ["select 1;\n---- create above / drop below ----\nselect 2;"],
    ["-- down the road, this changes\nselect 1;"],
    ["/* a /* nested; */ select 2;\n-- Down\n*/ select 1;"],
    ["\\restrict abc\n\\set ON_ERROR_STOP on\n\\echo it's here\nselect 1\\g\n\\q\nselect 2;"],
    ["\\set n 1\nselect :n;"],
  ])("applies only `select 1` of %j", (sql) => {
    expect(read({ "1.sql": sql }).texts).toEqual(["select 1"]);
  });

  it("keeps markers, backslashes and colons that are part of a statement", () => {
    const sql = ["select $f$\n-- Down\n\\i x; $f$", "select 1::n, ':n', a[1:m], t.case, E'\\';'"];
    expect(read({ "1.sql": `\\set n 1\n${sql.join(";\n")}` }).texts).toEqual(sql.map((text) => text.replace(/\s+/g, " ")));
  });

  it("of Flyway is refused for a placeholder, unless that is in a comment or replacement is turned off", () => {
    const placeholder = (name: string): string => `$\{${name}}`;
    const sql = `-- ${placeholder("flyway:timestamp")}\nselect\n'${placeholder("owner")}'`;
    expect(() => read({ "V1__a.sql": sql })).toThrow(
      `V1__a.sql:3: Flyway's placeholder ${placeholder("owner")} is not supported`,
    );
    for (const files of [{ "V1__a.sql": sql, "V1__a.sql.conf": "placeholderReplacement=false\n" }, { "1_a.sql": sql }])
      expect(read(files).texts).toEqual([`select '${placeholder("owner")}'`]);
  });

  it("includes others once, and reads the data of \\copy", () => {
    const { texts, statements } = read({
      "main.sql": "\\set who 'o''x'\n\\ir a/part.sql\n\\copy t from 'db/t.csv' csv\n",
      "a/part.sql": "\nselect :'who';",
      "t.csv": "1,2",
    });
    expect(texts).toEqual(["select 'o''x'", "COPY t from stdin csv"]);
    expect(statements).toMatchObject([{ file: expect.stringMatching(/part\.sql$/), line: 2 }, { rows: "1,2\n" }]);
  });

  it.each([
    ["select 1;\n\\! ls", /1\.sql:2: psql's meta-command `\\! ls` is not supported/],
    ["select 1;\n\\if :a\nselect 2;\n\\endif", /1\.sql:2: psql's meta-command `\\if :a` is not supported/],
    ["select 1 as n \\gset\nselect :n;", /1\.sql:1: psql's meta-command `\\gset` is not supported/],
    ["\\set n 1 \\\\ select :n;", /1\.sql:1: expected one meta-command of psql on this line/],
    ["\\i 1.sql", /nested at most 20 deep/],
    ["\\i none.sql", /1\.sql:1: there is no file "none.sql"/],
    ["\n/* /* */ select 1;", /1\.sql:2: this comment is never closed/],
    ["PGDMP", /pg_restore/],
  ])("is refused with its line: %j", (sql, message) => {
    expect(() => read({ "1.sql": sql })).toThrow(message);
  });
});
