/** Each tab saves its edits with an outbox. The tab that holds a lock sends the outbox to the server, and pulls the edits of others. */

import { runNode } from "seedquake/node";
import { openStorage } from "./storage.js";

const bug = process.env.BUG;
const keyOf = ({ f, item }) => `${f} ${item}`;

async function exchange(storage) {
  const [sent, [cursor = 0]] = await Promise.all([storage.readAll("outbox"), storage.readAll("meta")]);
  const body = JSON.stringify({ edits: sent, cursor });
  const pulled = await (await fetch("/sync", { method: "POST", body, signal: AbortSignal.timeout(3_000) })).json();
  if (pulled.cursor === cursor && sent.length === 0) return;
  if (bug === "saves-cursor-first") await storage.write(({ meta }) => meta.put(pulled.cursor, "cursor"));
  await storage.write(({ edits, outbox, meta }) => {
    for (const edit of pulled.edits) edits.put(edit, keyOf(edit));
    for (const edit of sent) outbox.delete(keyOf(edit));
    meta.put(pulled.cursor, "cursor");
  });
}

/** Never resolves, so the lock is held until the tab ends. */
async function lead(storage, channel) {
  for (;;) {
    const woken = new Promise((wake) => {
      channel.onmessage = wake;
      window.ononline = wake;
      setTimeout(wake, 2_000);
    });
    await exchange(storage).catch((error) => console.log(`will retry after ${error.name}`));
    await woken;
  }
}

runNode(async (ctx) => {
  const storage = await openStorage("list", ["edits", "outbox", "meta"]);
  const [sender, receiver] = [new BroadcastChannel("edits"), new BroadcastChannel("edits")];
  let isLeader = false;
  navigator.locks.request("leader", { ifAvailable: bug === "asks-once" }, (lock) => {
    isLeader = lock !== null;
    return isLeader && lead(storage, receiver);
  });

  return {
    async onRequest(request) {
      const { f, item } = request.op;
      if (f === "read") {
        const all = await storage.readAll("edits");
        const removed = new Set(all.filter((edit) => edit.f === "remove").map((edit) => edit.item));
        const items = all.map((edit) => edit.item).filter((one) => !removed.has(one));
        return ctx.reply(request, items);
      }
      await storage.write(({ edits, outbox }) => {
        for (const store of [edits, outbox]) store.put({ f, item }, keyOf({ f, item }));
      });
      ctx.reply(request, null);
      sender.postMessage("edited");
    },
    inspect: () => ({ isLeader }),
  };
});
