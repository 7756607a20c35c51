import { createHash } from "node:crypto";
import { beforeAll, describe, expect, it, vi } from "vitest";
import { message, startup } from "../../common/postgres-wire.ts";
import { askerOf } from "./server.ts";
import { PostgresStore } from "./store.ts";
import { freshServers, type Sessions, schema } from "./testing/sessions.ts";
import { imageOfFiles } from "./workshop.ts";

let fresh: (seed?: number) => Sessions;
beforeAll(async () => {
  fresh = await freshServers(
    `${schema}; create table card(id int references account); create role reader; grant select on account to reader`,
  );
});

const take = (id: number): string => `update account set balance = balance + 1 where id = ${id}`;

describe("several backends", () => {
  it("let a statement wait for a lock, and say for whose", () => {
    const db = fresh();
    db.send("a", `begin; ${take(1)}`);
    expect(db.send("b", `${take(1)} returning balance`)).toBe("");
    expect(db.statements.at(-1)).toMatchObject({ node: "b", verb: "UPDATE", waitsFor: "a", writes: ["account"] });
    expect(db.send("a", "commit")).toBe("a: COMMIT | b: (102) UPDATE 1");
  });

  it.each([
    ["a row, behind another that waits", take(1), take(1), "account"],
    ["a row that a foreign key names", "delete from account where id = 1", "insert into card values (1)", "account"],
    ["a key that is being inserted", "insert into once values (1)", "insert into once select id from account", "once_pkey"],
    ["a table", "select from once", "alter table once add note text", "once"],
    ["an advisory lock", "select pg_advisory_xact_lock(-7)", "select pg_advisory_lock(-7)", "advisory key -7"],
  ])("say what is locked: %s", (_, holds, wants, lockOn) => {
    const db = fresh();
    db.send("a", `begin; ${holds}`);
    for (const node of ["b", "c"]) {
      db.send(node, wants);
      expect(db.statements.at(-1)).toMatchObject({ node, lockOn });
    }
  });

  it("keep the row locks and the snapshot of a statement that waits", () => {
    const db = fresh();
    db.send("a", `begin; ${take(2)}`);
    db.send("b", "begin isolation level repeatable read; update account set balance = 0");
    expect(db.send("c", "select id from account where id = 1 for update nowait")).toBe("c: ERROR 55P03");
    expect(db.send("a", "commit")).toContain("ERROR 40001");
  });

  it("find a deadlock after a second", () => {
    const db = fresh();
    db.send("a", `begin; ${take(1)}`);
    db.send("b", `begin; ${take(2)}`);
    db.send("a", take(2), 10);
    expect(db.send("b", take(1), 980)).toBe("");
    expect(db.pass(20)).toBe("a: ERROR 40P01 | b: UPDATE 1");
  });

  it("release the locks of a client that hangs up", () => {
    const db = fresh();
    const a = db.open("a");
    db.send("a", `begin; ${take(1)}`);
    db.send("b", `${take(1)} returning balance`);
    a.hangUp();
    expect(db.pass(0)).toBe("a is closed | b: (101) UPDATE 1");
  });

  it("notify a listener when the transaction commits", () => {
    const db = fresh();
    db.send("a", "listen news");
    expect(db.send("b", "begin; notify news")).toBe("b: BEGIN NOTIFY");
    expect(db.send("b", "commit")).toBe("b: COMMIT | a: NOTIFY news");
  });

  it("refuse DROP DATABASE at once, unless there is nothing to drop", () => {
    const db = fresh();
    expect(db.send("a", "drop database if exists spare")).toBe("a: DROP DATABASE");
    expect(db.send("a", "create database spare")).toBe("a: CREATE DATABASE");
    expect(db.send("a", "drop database spare with (force)")).toBe("a: ERROR 0A000");
    expect(db.statements.at(-1)).toMatchObject({ error: expect.stringContaining("DROP DATABASE is not supported") });
    expect(db.send("b", "drop database spare")).toBe("b: ERROR 0A000");
    expect(db.send("a", "drop table card")).toBe("a: DROP TABLE");
  });

  it("serve more connections than were started ahead, and changes of the schema", () => {
    const db = fresh();
    for (let i = 0; i < 15; i++) expect(db.send(`s${i}`, take(1))).toBe(`s${i}: UPDATE 1`);
    expect(db.send("s0", "drop table once; alter table account add note text")).toBe("s0: DROP TABLE ALTER TABLE");
    expect(db.send("s14", "select * from account where id = 1")).toBe("s14: (1,115,) SELECT 1");
  });
});

it("has the same files on every machine, wherever its image was built", () => {
  const db = fresh();
  db.send("a", `${take(1)}; checkpoint`);
  const hash = createHash("sha256");
  for (const [path, bytes] of imageOfFiles(db.workshop.files).contents) hash.update(path).update(bytes);
  expect(hash.digest("hex").slice(0, 16)).toMatchInlineSnapshot(`"e66d99e7dabc2ae0"`);
});

describe("time is virtual", () => {
  it.each([
    ["set lock_timeout = 300", take(1), "b: ERROR 55P03"],
    ["set statement_timeout = 300", "select pg_sleep(60)", "b: ERROR 57014"],
    ["select", "select pg_sleep(0.3)", "b: () SELECT 1"],
    ["set idle_in_transaction_session_timeout = 300", "begin", "b: ERROR 25P03 | b is closed"],
  ])("%s; %s", (setting, sql, outcome) => {
    const db = fresh();
    db.send("a", `begin; ${take(1)}`);
    db.send("b", setting);
    db.send("b", sql, 295);
    expect(db.pass(10)).toBe(outcome);
  });
});

describe("a connection", () => {
  it("is cancelled by a request, and by another session", () => {
    const db = fresh();
    const { pid } = db.open("a").backend!;
    const request = Buffer.alloc(12);
    request.writeInt32BE(80_877_102);
    request.writeInt32BE(pid, 4);
    db.send("a", "select pg_sleep(60)");
    db.open("request", message("", request));
    expect(db.pass(0)).toBe("request is closed | a: ERROR 57014");
    expect(db.send("b", `select pg_terminate_backend(${pid})`)).toBe("b: (t) SELECT 1 | a: ERROR 57P01 | a is closed");
  });

  it("takes its settings, and the rights of its role if that exists", () => {
    const db = fresh();
    db.open("a", startup({ user: "reader", application_name: "bank", options: "-c work_mem=9MB" }));
    const asked = "select current_user, current_setting('application_name'), current_setting('work_mem')";
    expect(db.send("a", asked)).toBe("a: (reader,bank,9MB) SELECT 1");
    expect(db.send("a", take(1))).toBe("a: ERROR 42501");
    db.open("b", startup({ user: "x", no_such_setting: "1" }));
    expect(db.pass(0)).toBe("b: ERROR 42704 | b is closed");
  });

  it("copies rows in", () => {
    const db = fresh();
    db.send("a", "copy once from stdin");
    db.send("a", message("d", "1\t1\n"));
    expect(db.send("a", message("c"))).toBe("a: COPY 1");
  });

  it("gets its chance from the seed", () => {
    const generate = (seed: number): string[] => {
      const db = fresh(seed);
      return ["a", "b"].map((node) => db.send(node, "select gen_random_uuid(), random()").slice(3));
    };
    const [first, other, again] = [generate(1), generate(2), generate(1)];
    expect(again).toEqual(first);
    expect(new Set([...first, ...other]).size).toBe(4);
  });
});

describe("the status cache of a store", () => {
  function stores() {
    const db = fresh();
    const { database } = db.workshop;
    db.send("a", "create sequence s; create unlogged sequence u; create materialized view m as select id from account");
    db.send("a", "create unique index on m (id)");
    const act = (work: () => void): void => {
      work();
      database.settle();
    };
    const ask = vi.fn(askerOf(database, act));
    const cached = new PostgresStore(ask, { shortcuts: database.postmaster });
    cached.restore(cached.read()!);
    return { db, ask, cached, plain: new PostgresStore(askerOf(database, act)) };
  }

  it("reads the same as a store without one", () => {
    const { db, cached, plain } = stores();
    const evict = "insert into once select g from generate_series(1, 30000) g";
    for (const sql of [
      ...["s", "s", "s", "u", "u"].map((name) => `select nextval('${name}')`),
      "select setval('u', 2, false)",
      `begin; select nextval('s'); ${evict}; rollback`,
      "begin; comment on table card is 'new'",
      "select 1",
      "commit",
      "select lo_from_bytea(7, 'a')",
      "select lo_put(7, 0, 'b')",
      "insert into account values (9, 0)",
      "refresh materialized view concurrently m",
      "alter sequence s restart",
      "select nextval('s')",
      "vacuum full pg_largeobject",
      "select lo_put(7, 0, 'c')",
      "do $$ begin create table late (id serial); end $$",
      "insert into late default values",
    ]) {
      expect(db.send("a", sql), sql).not.toContain("ERROR");
      const state = cached.read();
      const { fixed, sequences } = plain.read()!;
      expect(state, sql).toMatchObject({ fixed, sequences });
      // Reading evicts pages, which count as changed once more.
      cached.read();
      cached.read();
    }
  });

  it("queries only the sequences that have changed", () => {
    const { db, ask, cached } = stores();
    db.send("a", "checkpoint");
    cached.read();
    ask.mockClear();
    db.send("a", "select nextval('u')");
    expect(cached.read()).toEqual(cached.read());
    expect(ask.mock.calls).toEqual([["SELECT (SELECT last_value || ', ' || is_called FROM public.u)"]]);
  });
});

it.each(["template template1", "template template0", "strategy file_copy"])("CREATE DATABASE %s copies no tables", (how) => {
  const db = fresh();
  const before = imageOfFiles(db.workshop.files).contents.size;
  expect(db.send("a", `create database shop ${how}`)).toBe("a: CREATE DATABASE");
  expect(imageOfFiles(db.workshop.files).contents.size - before).toBeLessThan(10);
  expect(db.send("a", "create database shop")).toBe("a: ERROR 42P04");
});

it("skipping free memory changes no response, repeats exactly, and leaves nothing for the next server", () => {
  const run = (skips: boolean) => {
    const db = fresh();
    if (skips) db.workshop.database.postmaster.skipFreeMemory();
    const responses = [db.send("a", `select length(repeat('x', 3000000)); begin; ${take(1)}`)];
    // More than there are spare backends.
    for (let i = 0; i < 13; i++) responses.push(db.send(`b${i}`, `${take(i < 11 ? 2 : 1)} returning balance`));
    responses.push(db.send("a", "commit"), db.send("b0", "checkpoint"));
    const hash = createHash("sha1");
    for (const bytes of imageOfFiles(db.workshop.files).contents.values()) hash.update(bytes);
    return { responses, files: hash.digest("hex") };
  };
  const [plain, skipping] = [run(false), run(true)];
  expect(plain.responses.at(-2)).toBe("a: COMMIT | b11: (102) UPDATE 1 | b12: (103) UPDATE 1");
  expect(skipping.responses).toEqual(plain.responses);
  expect([run(true), run(false)]).toEqual([skipping, plain]);
});
