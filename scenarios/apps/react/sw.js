/** Keeps each edit in an outbox until the server has it. */

async function queue(request) {
  const outbox = await caches.open("outbox");
  await outbox.put(`/outbox/${crypto.randomUUID()}`, new Response(await request.text()));
  // Without an open tab, Chromium refuses this. The next request for the list then sends the edit.
  await self.registration.sync.register("outbox").catch(() => {});
  return new Response(null, { status: 202 });
}

async function send(outbox, key) {
  const body = await (await outbox.match(key)).text();
  const post = () => fetch("/items", { method: "POST", body, signal: AbortSignal.timeout(5000) });
  if (process.env.BUG === "deletes-first") {
    // The planted bug: until the server has the edit, it is only in this worker's memory.
    await outbox.delete(key);
    await post().catch((error) => outbox.put(key, new Response(body)).then(() => Promise.reject(error)));
  } else {
    await post();
    await outbox.delete(key);
  }
}

const sendAll = () =>
  navigator.locks.request("outbox", async () => {
    const outbox = await caches.open("outbox");
    for (const key of await outbox.keys()) await send(outbox, key);
  });

self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));
self.addEventListener("sync", (event) => event.waitUntil(sendAll()));
self.addEventListener("fetch", (event) => {
  if (event.request.method === "POST") event.respondWith(queue(event.request));
  else event.waitUntil(sendAll().catch(() => {}));
});
