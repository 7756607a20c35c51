/** Small apps with background work, each with a bug or with its fix. */

import type { SmallApp } from "./apps.ts";
import { shopThatPays, sqlite } from "./database-apps.ts";

const settings = "also: [background], budget: 30, stale-for: 20s";
const redis = `import Redis from "ioredis"; const cache = new Redis({ host: "cache" });\n`;

/** An hourly sweep releases the holds whose deadline has passed, while one is being confirmed. */
export const hourlySweep = (isFixed: boolean): SmallApp => ({
  settings,
  operations: { "POST /holds": null, "POST /holds/{id}/confirm": null },
  server: `${sqlite("CREATE TABLE IF NOT EXISTS holds (id INTEGER PRIMARY KEY, status TEXT DEFAULT 'held', expires INTEGER, late INTEGER)")}
    route("POST /holds", async () => [201, await get("INSERT INTO holds (expires) VALUES (?) RETURNING id", Date.now() + 900_000)]);
    route("POST /holds/{id}/confirm", async ({ id }) =>
      [(await get("UPDATE holds SET status = 'confirmed', late = expires < ? WHERE id = ? AND status = 'held' RETURNING id", Date.now(), id)) ? 200 : 410, {}]);
    setInterval(async () => {
      for (const { id } of await all("SELECT id FROM holds WHERE status = 'held' AND expires < ?", Date.now()))
        await run("UPDATE holds SET status = 'released' WHERE id = ? ${isFixed ? "AND status = 'held'" : ""}", id);
    }, 3_600_000);`,
});

/** The same sweep, with a library that sets the interval. */
export const librarySweep = (isFixed: boolean): SmallApp => ({
  ...hourlySweep(isFixed),
  server: `import every from "every"; ${hourlySweep(isFixed).server.replace("setInterval", "every")}`,
  files: { "node_modules/every/index.js": "module.exports = (work, ms) => setInterval(() => work(), ms);" },
});

/** Two workers poll for payouts. */
export const twoPollers = (isFixed: boolean): SmallApp => ({
  settings,
  roles: 'worker: { entry: "./worker.js" }, cache: redis()',
  scenario: "nodes: { worker: 2 }",
  operations: { "POST /payouts": null },
  server: `${redis} route("POST /payouts", async () => (await cache.sadd("due", await cache.incr("ids")), [201, {}]));`,
  files: {
    "worker.js": `${redis}
      for (;;) {
        for (const id of await cache.smembers("due")) {
          ${isFixed ? 'if (await cache.srem("due", id)) await cache.incr("paid");' : 'await cache.incr("paid"); await cache.srem("due", id);'}
        }
        await new Promise((done) => setTimeout(done, 1000));
      }`,
  },
});

/** An upload is processed after its response, in two commits. It can be canceled only until then. */
export const workAfterResponse = (isFixed: boolean): SmallApp => ({
  settings,
  roles: "cache: redis()",
  operations: { "POST /uploads": null, "POST /uploads/{id}/cancel": null },
  server: `${redis}
    const change = (id, from, to) =>
      cache.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('set', KEYS[1], ARGV[2]) end", 1, "upload:" + id, from, to);
    const jobs = cache.duplicate();
    async function convert(id) {
      await sleep(5);
      if ((await jobs.get("upload:" + id)) !== "new") return;
      if (await ${isFixed ? 'change(id, "new", "converting")' : 'jobs.set("upload:" + id, "converting")'}) await jobs.set("upload:" + id, "done");
    }
    route("POST /uploads", async () => {
      const id = await cache.incr("ids");
      await cache.set("upload:" + id, "new");
      convert(id);
      return [201, { id }];
    });
    route("POST /uploads/{id}/cancel", async ({ id }) => [(await change(id, "new", "canceled")) ? 200 : 410, {}]);`,
});

/** A job for a worker that blocks on a list is enqueued before its data is stored. */
export const earlyJob = (isFixed: boolean): SmallApp => ({
  settings,
  roles: 'worker: { entry: "./worker.js" }, cache: redis()',
  operations: { "POST /builds": null },
  server: `${redis}
    route("POST /builds", async () => {
      const id = await cache.incr("ids");
      const steps = [() => cache.lpush("todo", id), () => cache.set("build:" + id, "queued")];
      for (const step of ${isFixed ? "steps.reverse()" : "steps"}) await step();
      return [201, { id }];
    });`,
  files: {
    "worker.js": `${redis}
      for (;;) {
        const [, id] = await cache.brpop("todo", 0);
        if (await cache.get("build:" + id)) await cache.set("build:" + id, "planned");
      }`,
  },
});

/** A read stores a default status for a build that its job has not reached yet. */
export const readBeforeJob = (isFixed: boolean): SmallApp => ({
  ...earlyJob(true),
  operations: { "POST /builds": null, "GET /builds/{id}": null },
  server: `${redis}
    route("POST /builds", async () => {
      const id = await cache.incr("ids");
      await cache.lpush("todo", id);
      return [201, { id }];
    });
    route("GET /builds/{id}", async ({ id }) => {
      if (!(await cache.exists("build:" + id))) await cache.${isFixed ? "setnx" : "set"}("build:" + id, "pending");
      return [200, { status: await cache.get("build:" + id) }];
    });`,
  files: { "worker.js": `${redis} for (;;) await cache.set("build:" + (await cache.brpop("todo", 0))[1], "done");` },
});

/** A poller claims an export, and later stores its result. The export can be canceled until then. */
export const canceledExport = (isFixed: boolean): SmallApp => ({
  settings,
  operations: { "POST /exports": null, "POST /exports/{id}/cancel": null },
  server: `${sqlite("CREATE TABLE IF NOT EXISTS exports (id INTEGER PRIMARY KEY, status TEXT DEFAULT 'queued', canceled_at INTEGER)")}
    route("POST /exports", async () => [201, await get("INSERT INTO exports DEFAULT VALUES RETURNING id")]);
    route("POST /exports/{id}/cancel", async ({ id }) =>
      [(await get("UPDATE exports SET status = 'canceled', canceled_at = ? WHERE id = ? AND status <> 'done' RETURNING id", Date.now(), id)) ? 200 : 410, {}]);
    setInterval(async () => {
      for (const { id } of await all("UPDATE exports SET status = 'running' WHERE status = 'queued' RETURNING id"))
        await run("UPDATE exports SET status = 'done' WHERE id = ? ${isFixed ? "AND status = 'running'" : ""}", id);
    }, 1000);`,
});

/** A cancellation that comes after the poller has claimed the export is only recorded. */
export const bestEffortCancel: SmallApp = {
  ...canceledExport(false),
  server: `${sqlite("CREATE TABLE IF NOT EXISTS exports (id INTEGER PRIMARY KEY, status TEXT DEFAULT 'queued', unwanted DEFAULT 0)")}
    route("POST /exports", async () => [201, await get("INSERT INTO exports DEFAULT VALUES RETURNING id")]);
    route("POST /exports/{id}/cancel", async ({ id }) => {
      await run("UPDATE exports SET status = 'canceled' WHERE id = ? AND status = 'queued'", id);
      return [(await get("UPDATE exports SET unwanted = 1 WHERE id = ? AND status <> 'done' RETURNING id", id)) ? 200 : 410, {}];
    });
    setInterval(async () => {
      for (const { id } of await all("UPDATE exports SET status = 'running' WHERE status = 'queued' RETURNING id"))
        await run("UPDATE exports SET status = 'done' WHERE id = ?", id);
    }, 1000);`,
};

/** On a single node, a round of an interval starts before the previous one has finished. */
export const overlappingRounds = (isFixed: boolean): SmallApp => ({
  settings,
  operations: { "POST /payouts": null },
  server: `${sqlite("CREATE TABLE IF NOT EXISTS payouts (id INTEGER PRIMARY KEY, paid DEFAULT 0)")}
    route("POST /payouts", async () => (await run("INSERT INTO payouts DEFAULT VALUES"), [201, {}]));
    let isRunning = false;
    setInterval(async () => {
      if (isRunning) return;
      isRunning = ${isFixed};
      for (const { id } of await all("SELECT id FROM payouts WHERE paid = 0")) await run("UPDATE payouts SET paid = paid + 5 WHERE id = ?", id);
      isRunning = false;
    }, 5000);`,
});

function billing(worker: string, workers: number): SmallApp {
  const { roles, files } = shopThatPays("");
  const charge = 'const charge = (id, headers) => fetch("http://pay.example/charges", { method: "POST", headers, body: id });';
  return {
    settings: `${settings.replace("background", "background, retries")}, side-effects: exactly-once`,
    roles: `worker: { entry: "./worker.js" }, cache: redis(), ${roles}`,
    scenario: `nodes: { worker: ${workers} }`,
    operations: { "POST /members": null },
    server: `${redis} route("POST /members", async () => ((await cache.setnx("ann", 1)) && (await cache.lpush("members", "ann")), [201, {}]));`,
    files: { ...files, "worker.js": `${redis} ${charge} ${worker}` },
  };
}

/** Each of two workers charges every member once a day. */
export const dailyCharge = (isFixed: boolean): SmallApp =>
  billing(
    `setInterval(async () => {
      for (const id of await cache.lrange("members", 0, -1))
        await charge(id, ${isFixed ? '{ "idempotency-key": id }' : "{}"}).catch(() => {});
    }, 86_400_000);`,
    2,
  );

/** Each of two workers sends the same POST for every member twice a minute. */
export const statusPoll: SmallApp = billing(
  `setInterval(async () => {
    for (const id of await cache.lrange("members", 0, -1)) await charge(id, {}).catch(() => {});
  }, 30_000);`,
  2,
);

/** A worker puts its job back when a charge times out. */
export const retriedCharge = (isFixed: boolean): SmallApp =>
  billing(
    `for (;;) {
      const [, id] = await cache.brpop("members", 0);
      await charge(id, ${isFixed ? '{ "idempotency-key": id }' : "{}"}).catch(() => cache.lpush("members", id));
    }`,
    1,
  );

/** Two nodes accept the same order. After its response, each checks whether it has been charged. */
export function chargeAfterResponse(isFixed: boolean): SmallApp {
  const { roles, files } = shopThatPays("");
  return {
    settings,
    roles: `cache: redis(), ${roles}`,
    scenario: "nodes: { api: 2 }",
    operations: { "POST /orders": { name: "ann" } },
    files: { ...files },
    server: `${redis}
      async function charge(name) {
        if (!(await cache.sadd("claimed", name)) && ${isFixed}) return;
        if (await cache.sismember("charged", name)) return;
        await fetch("http://pay.example/charges", { method: "POST", body: name });
        await cache.sadd("charged", name);
      }
      route("POST /orders", ({ body }) => (charge(body.name), [202, {}]));`,
  };
}

/** Two workers each claim a payout of their own, and add it to one total. */
export const sharedTotal = (isFixed: boolean): SmallApp => ({
  ...twoPollers(isFixed),
  settings: settings.replace("30", "60"),
  files: {
    "worker.js": `${redis}
      setInterval(async () => {
        if (await cache.spop("due"))
          await cache.${isFixed ? 'incrby("paid", (await cache.get("paid")) > 1000 ? 0 : 5)' : 'set("paid", Number(await cache.get("paid")) + 5)'};
      }, 1000);`,
  },
});

/** The same member is enqueued twice, and each of two workers checks whether that member has been charged. */
export const duplicateJob = (isFixed: boolean): SmallApp => ({
  ...billing(
    `for (;;) {
      const [, name] = await cache.brpop("members", 0);
      if (${isFixed ? '!(await cache.sadd("charged", name))' : 'await cache.sismember("charged", name)'}) continue;
      await charge(name);
      await cache.sadd("charged", name);
    }`,
    2,
  ),
  settings: settings.replace("30", "80"),
  operations: { "POST /members": { name: "ann" } },
  server: `${redis} route("POST /members", async ({ body }) => (await cache.lpush("members", body.name), [201, {}]));`,
});

/** A poller leases the rows of an outbox for ten seconds, and is killed while it works on them. */
export const leasedOutbox: SmallApp = {
  settings: "budget: 5, stale-for: 20s",
  scenario: "faults: [{ kill: api, every: 300ms..500ms, for: 50ms }]",
  operations: { "POST /orders": null },
  server: `${sqlite("CREATE TABLE IF NOT EXISTS outbox (id INTEGER PRIMARY KEY, attempts DEFAULT 0, due DEFAULT 0, sent DEFAULT 0)")}
    route("POST /orders", async () => (await run("INSERT INTO outbox DEFAULT VALUES"), [201, {}]));
    setInterval(async () => {
      const lease = "UPDATE outbox SET attempts = attempts + 1, due = ? WHERE NOT sent AND due <= ? RETURNING id";
      const rows = await all(lease, Date.now() + 10_000, Date.now());
      await sleep(300);
      for (const { id } of rows) await run("UPDATE outbox SET sent = 1 WHERE id = ?", id);
    }, 100);`,
};
