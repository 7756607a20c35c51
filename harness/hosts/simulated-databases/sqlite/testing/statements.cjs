// Runs seeded random statements on two connections of a driver, and prints each outcome. It runs the same in Node and in the simulation.
// Arguments: the driver, a folder for the databases, the number of seeds.
const [driver, folder, seeds] = process.argv.slice(2);

const sync = (db, bigints) => ({
  exec: (sql) => void db.exec(sql),
  call(how, sql, values, isBig) {
    const statement = db.prepare(sql);
    statement[bigints](isBig);
    if (how === "columns") return statement.columns();
    if (how !== "iterate") return statement[how](...values);
    const rows = statement.iterate(...values);
    try {
      return [...rows];
    } finally {
      // After an error, node:sqlite would leave the statement running until it is collected.
      rows.return();
    }
  },
  close: () => db.close(),
});
const withFunctions = (db) => {
  db.function("twice", (x) => (typeof x === "number" ? 2 * x : x));
  db.aggregate("longest", { start: 0, step: (most, x) => Math.max(most, String(x).length) });
  return db;
};
const better = (name) => (path) => sync(withFunctions(new (require(name))(path, { timeout: 0 })), "safeIntegers");
const drivers = {
  "better-sqlite3": better("better-sqlite3"),
  "better-sqlite3-13": better("better-sqlite3-13"),
  "node:sqlite": (path) => sync(withFunctions(new (require("node:sqlite").DatabaseSync)(path)), "setReadBigInts"),
  "@libsql/client"(path) {
    const db = require("@libsql/client").createClient({ url: `file:${path}`, intMode: "string" });
    return {
      exec: (sql) => db.execute(sql).then(() => {}),
      call: async (_how, sql, values) => (await db.execute({ sql, args: sql.includes(":") ? values[0] : values })).toJSON(),
      close: () => db.close(),
    };
  },
  sqlite3(path) {
    const db = new (require("sqlite3").Database)(path);
    db.configure("busyTimeout", 0);
    const ask = (method, ...args) =>
      new Promise((resolve, reject) => {
        db[method](...args, function (error, result) {
          if (error) reject(error);
          else setImmediate(resolve, method === "run" ? [this.lastID, this.changes] : result);
        });
      });
    const named = (values) => Object.fromEntries(Object.entries(values).map(([name, value]) => [`:${name}`, value]));
    return {
      exec: (sql) => ask("exec", sql),
      call: (how, sql, values) =>
        ask(how === "run" || how === "get" ? how : "all", sql, sql.includes(":") ? named(values[0]) : values),
      close: () => ask("close"),
    };
  },
};

function show(_key, value) {
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) return `${value} as ${typeof value}`;
  if (value instanceof ArrayBuffer || value?.constructor === Uint8Array)
    return `${value.constructor.name} ${new Uint8Array(value)}`;
  return value;
}

async function play(seed) {
  let state = seed * 7919;
  const below = (n) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return (state >>> 8) % n;
  };
  const pick = (...all) => all[below(all.length)];
  const odd = () =>
    pick(
      undefined,
      true,
      2n ** 62n,
      2n ** 70n,
      new Date(5),
      2 ** 40,
      -0.5,
      Buffer.of(),
      Buffer.of(0, 255),
      "a\u00e9\u{1f600}",
      "",
      "7",
    );
  const value = () => (below(5) === 0 ? odd() : pick(null, below(6), below(6), below(6) + 0.25, `t${below(6)}`));
  const table = () => pick("a", "a", "b", "b", "c", "nowhere");
  const term = () =>
    pick(
      "x",
      "y",
      "x + y",
      "typeof(x)",
      "x || y",
      "length(y)",
      "x / 2",
      "cast(y as integer)",
      '"x"',
      '"text"',
      "twice(x)",
      "json_array(id)",
      "date(0, 'unixepoch', 'localtime')",
      "9007199254740993",
    );
  const statement = () =>
    pick(
      () => [`insert into ${table()} (id, x, y) values (?, ?, ?)`, pick(null, null, below(9), value()), value(), value()],
      () => [
        `insert or ${pick("replace", "ignore", "rollback")} into ${table()} (x, y) values (:x, :y)`,
        below(9) ? { x: value(), y: value() } : { x: 1 },
      ],
      () => [`insert into ${table()} (x, y) values (?, ?) returning *`, value(), value()],
      () => [`update ${table()} set y = ? where id > ?`, value(), below(6)],
      () => [`delete from ${table()} where id = ?`, ...pick([below(6)], [below(6)], [], [1, 2])],
      () => [`select id, ${term()}, ${term()} as z from ${table()} order by id`],
      () => [`select count(*), ${pick("max(x)", "longest(id)", "total(id)")} from ${table()}`],
      () => ["select ? as v, typeof(?) as t", value(), value()],
      () => [pick("begin", "begin immediate", "commit", "commit", "commit", "rollback", "savepoint s", "release s", "selec 1")],
      () => [`pragma ${pick("foreign_keys", "page_size", "journal_mode", "integrity_check", "synchronous", "user_version")}`],
    )();
  const path = `${folder}/${seed}.db`;
  const first = drivers[driver](path);
  await first.exec(`pragma journal_mode = ${pick("wal", "wal", "delete", "truncate")}`);
  await first.exec("create table a (id integer primary key, x unique, y text not null)");
  await first.exec("create table b (id integer primary key, x integer references a, y check (y is not 3))");
  await first.exec("create table c (id integer primary key autoincrement, x integer, y any) strict");
  const connections = [first, drivers[driver](path)];
  for (let step = 0; step < 100; step++) {
    const [sql, ...values] = statement();
    const [at, how] = [pick(0, 0, 0, 1), pick("run", "run", "get", "all", "all", "iterate", "columns")];
    let outcome;
    try {
      outcome = await (values.length === 0 && below(4) === 0
        ? connections[at].exec(sql)
        : connections[at].call(how, sql, values, below(3) === 0));
    } catch (error) {
      // Newer versions of SQLite add advice.
      const message = error.message.replace(/"(\w+)" - should this be.*/, "$1");
      outcome = [error.name, error.code, error.errno ?? error.errcode ?? error.rawCode, message];
    }
    // libsql leaves a statement that found a lock running, until it is collected.
    if (driver === "@libsql/client" && outcome?.[2] % 256 === 5) {
      await new Promise(setImmediate);
      globalThis.gc?.();
      await new Promise((go) => setImmediate(setImmediate, go));
    }
    console.log(
      `${seed}.${step} on ${at}: ${how} ${sql} ${JSON.stringify(values, show)} -> ${JSON.stringify(outcome, show)}`.slice(
        0,
        1500,
      ),
    );
  }
  for (const connection of connections) await connection.close();
}

(async () => {
  for (let seed = 1; seed <= Number(seeds); seed++) await play(seed);
})();
