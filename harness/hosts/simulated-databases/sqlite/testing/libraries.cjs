// Writes a row in a transaction, rolls another one back, and prints what is left: through the library and driver that the arguments name.
const [library, driver] = process.argv.slice(2);
const filename = "/data/app.db";
const undo = () => Promise.reject(new Error("undo"));

const libraries = {
  async knex() {
    const db = require("knex")({ client: driver, connection: { filename }, useNullAsDefault: true });
    await db.schema.createTable("notes", (table) => table.string("text"));
    await db.transaction((tx) => tx("notes").insert({ text: "kept" }));
    await db.transaction((tx) => tx("notes").insert({ text: "lost" }).then(undo)).catch(() => {});
    return db("notes").select();
  },
  async drizzle() {
    const { sqliteTable, text } = require("drizzle-orm/sqlite-core");
    const notes = sqliteTable("notes", { text: text() });
    const db = require(`drizzle-orm/${driver}`).drizzle(driver === "libsql" ? `file:${filename}` : filename);
    await db.run("create table notes (text)");
    await db.transaction((tx) => tx.insert(notes).values({ text: "kept" }).run());
    try {
      await db.transaction((tx) => {
        const written = tx.insert(notes).values({ text: "lost" }).run();
        return written.then?.(undo) ?? tx.rollback();
      });
    } catch {}
    return db.select().from(notes);
  },
  async typeorm() {
    const { DataSource, EntitySchema } = require("typeorm");
    const Note = new EntitySchema({ name: "Note", columns: { text: { type: String, primary: true } } });
    const db = await new DataSource({ type: driver, database: filename, entities: [Note], synchronize: true }).initialize();
    await db.transaction((tx) => tx.save(Note, { text: "kept" }));
    await db.transaction((tx) => tx.save(Note, { text: "lost" }).then(undo)).catch(() => {});
    return db.manager.find(Note);
  },
  // Each of its transactions has a connection of its own, so one of these two must wait for the other's lock.
  async sequelize() {
    const { Sequelize, STRING } = require("sequelize");
    const db = new Sequelize({ dialect: "sqlite", storage: filename, logging: false, retry: { max: 1 } });
    const Note = db.define("Note", { text: { type: STRING, primaryKey: true } }, { timestamps: false });
    await db.sync();
    const slowly = (text) => (transaction) =>
      Note.create({ text }, { transaction }).then(() => new Promise((go) => setTimeout(go, 50)));
    await Promise.all([db.transaction(slowly("kept")), db.transaction((tx) => slowly("lost")(tx).then(undo)).catch(() => {})]);
    return Note.findAll();
  },
  mysql2: () => require("mysql2/promise").createConnection(driver),
  mongodb: () => require("mongodb").MongoClient.connect(driver),
};

libraries[library]().then((rows) => console.log(JSON.stringify(rows)));
