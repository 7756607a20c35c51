// Uses what random statements do not reach: copies, window functions, hooks and the order of calls. Arguments: the driver, and a folder.
const [driver, folder] = process.argv.slice(2);
const say = (...values) => console.log(JSON.stringify(values));
const attempt = (work) => {
  try {
    return work();
  } catch (error) {
    return error.message;
  }
};

function addFunctions(db) {
  db.exec("create table t (x); insert into t values (1), (2), (3)");
  db.aggregate("moving", { start: () => 0, step: (sum, x) => sum + x, inverse: (sum, x) => sum - x, result: (sum) => `${sum}` });
  db.function("fails", () => JSON.parse(null).x);
  say(db.prepare("select moving(x) over (order by x rows 1 preceding) as sum from t").all());
  say(
    attempt(() => db.exec("update t set x = iif(x = 3, fails(), 0)")),
    db.prepare("select moving(x) as sum from t").get(),
  );
}

async function better(Database) {
  const db = new Database(`${folder}/a.db`, { verbose: say });
  addFunctions(db);
  say(db.prepare("select x, 1 as one from t").expand().get(), db.prepare("select x from t where x > ?").bind(1).pluck().all());
  for (const _ of db.prepare("select x from t limit 1").iterate()) say(attempt(() => db.exec("delete from t")));
  const inner = db.transaction(() => db.prepare("delete from t").run() && JSON.parse(null).x);
  db.transaction(() => say(attempt(inner), db.inTransaction)).immediate();
  say(await db.backup(`${folder}/b.db`), new Database(`${folder}/b.db`).prepare("select x from t").raw().all());
  say(attempt(() => new Database(db.serialize(), { readonly: true }).exec("delete from t")));
  say(attempt(() => new Database(`${folder}/none.db`, { fileMustExist: true })));
  db.pragma("journal_mode = wal");
  db.exec("delete from t");
  say(db.pragma("synchronous"), db.pragma("synchronous = full"), db.pragma("synchronous"), db.close().open);
}

const drivers = {
  "better-sqlite3": () => better(require("better-sqlite3")),
  "better-sqlite3-13": () => better(require("better-sqlite3-13")),
  async "node:sqlite"() {
    const { Database, DatabaseSync, Statement, backup } = require("node:sqlite");
    const db = new Database(`${folder}/a.db`);
    addFunctions(db);
    const select = db.prepare("select hex(?) as bytes, typeof(?) as type");
    say(select instanceof Statement, select.get(Uint8Array.of(1, 2).buffer, undefined));
    say(
      await backup(db, `${folder}/b.db`),
      new DatabaseSync(`${folder}/b.db`).createTagStore().all`select x from t where x > ${1}`,
    );
    say(
      attempt(() => new DatabaseSync(`${folder}/none/a.db`)),
      db.close(),
      attempt(() => db.exec("select 1")),
    );
  },
  async sqlite3() {
    const { Database, OPEN_READONLY } = require("sqlite3").verbose();
    const [db, other] = [new Database(`${folder}/a.db`), new Database(`${folder}/a.db`)];
    const step = (work) => new Promise((done) => work((error, value) => done(say(error?.message, value))));
    const changes = [];
    db.on("change", (...change) => changes.push(change));
    await step((done) =>
      db.serialize(() => {
        db.run("create table t (x)");
        db.prepare("insert into t values (?)").run(1).run([2]).finalize();
        db.each("select x from t", say, done);
      }),
    );
    const cursor = db.prepare("select x from t");
    for (let i = 0; i < 4; i++) await step((done) => cursor.get(done));
    await step((done) => db.close(done));
    await step((done) => cursor.finalize(done));
    await step((done) => cursor.get(done));
    await step((done) => db.exec("begin immediate", done));
    other.configure("busyTimeout", 10);
    await step((done) => other.run("delete from t", done));
    other.configure("busyTimeout", 60_000);
    setTimeout(() => db.exec("commit"), 30);
    await step((done) => other.exec("select 1; update t set x = x + 1", done));
    await step((done) => db.map("select x, 2 * x from t", done));
    await step((done) => new Database(`${folder}/none.db`, OPEN_READONLY, done));
    await step((done) => db.close(done));
    await step((done) => db.run("select 1", done));
    say(changes);
  },
};

drivers[driver]();
