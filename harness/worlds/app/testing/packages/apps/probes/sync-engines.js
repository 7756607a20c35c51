import { promisify } from "node:util";
import memory from "pouchdb-adapter-memory";
import PouchDB from "pouchdb-core";
import ShareDB from "sharedb";
import { finish } from "./probe.js";

const doc = new ShareDB().connect().get("notes", "a");
await promisify(doc.create.bind(doc))({ n: 0 });
await promisify(doc.submitOp.bind(doc))([{ p: ["n"], na: 2 }]);
const db = new (PouchDB.plugin(memory))("notes", { adapter: "memory" });
await db.put({ _id: "a", n: 3 });
finish(doc.data, (await db.get("a")).n);
