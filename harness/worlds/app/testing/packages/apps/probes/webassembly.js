import * as automerge from "@automerge/automerge";
import initSql from "sql.js";
import { finish } from "./probe.js";

const { Database } = await initSql();
const doc = automerge.change(automerge.from({ list: [] }), ({ list }) => list.push(1));
console.log(automerge.getHeads(doc));
finish(new Database().exec("create table t (a); insert into t values (4); select * from t"), automerge.load(automerge.save(doc)));
