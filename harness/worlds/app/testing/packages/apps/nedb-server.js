// Koa, with its notes in NeDB.
import Router from "@koa/router";
import Datastore from "@seald-io/nedb";
import Koa from "koa";
import bodyParser from "koa-bodyparser";

const notes = new Datastore({ filename: "notes.db" });
await notes.loadDatabaseAsync();

const router = new Router();
router.get("/notes", async (ctx) => {
  const all = await notes.findAsync({}).sort({ at: 1 });
  ctx.body = all.map(({ text }) => text);
});
router.post("/notes", async (ctx) => {
  const at = await notes.countAsync({});
  await notes.insertAsync({ at, text: ctx.request.body.text });
  ctx.status = 201;
});
new Koa().use(bodyParser()).use(router.routes()).listen(3000);
