/** Races that involve other processes: replicas, caches, locks in PostgreSQL, jobs, webhooks and outgoing calls. */

import { shopThatPays, sqlite } from "../../../web/races/testing/database-apps.ts";
import type { CorpusApp } from "./corpus-app.ts";
import { postgresClient, postgresRole, redisClient } from "./snippets.ts";

/** Two replicas, and a lock in the memory of each. */
export const replicas: CorpusApp = {
  routes: { "POST /meters": "passes", "POST /meters/{id}/ticks": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 20",
    scenario: "nodes: { api: 2 }",
    roles: "cache: redis()",
    operations: { "POST /meters": null, "POST /meters/{id}/ticks": null },
    server: `${redisClient}
      let queue = Promise.resolve();
      route("POST /meters", async () => [201, { id: await cache.incr("meters") }]);
      route("POST /meters/{id}/ticks", async ({ id }) => {
        const key = "ticks:" + id;
        await (queue = queue.then(async () => ${isFixed ? "cache.incr(key)" : "cache.set(key, Number(await cache.get(key)) + 1)"}));
        return [200, {}];
      });`,
  }),
};

/** Two replicas that start together both create the default entry. */
export const startUp: CorpusApp = {
  routes: { "start api": "wrong-data", "POST /visits": "passes" },
  build: (isFixed) => ({
    settings: "budget: 10, also: [start-up]",
    scenario: "nodes: { api: 2 }",
    roles: "cache: redis()",
    operations: { "POST /visits": null },
    server: `${redisClient}
      route("POST /visits", async () => (await cache.incr("visits"), [201, {}]));
      if (${isFixed ? 'await cache.setnx("seeded", 1)' : '!(await cache.llen("tariffs"))'}) await cache.rpush("tariffs", "standard");`,
  }),
};

/** PostgreSQL: rows that are locked in the order of the request, and a cache entry that is deleted before the commit. */
export const transactions: CorpusApp = {
  routes: {
    "POST /parts": "passes",
    "POST /kits": "wrong-data",
    "POST /pages": "passes",
    "PUT /pages/{id}": "wrong-data",
    "GET /pages/{id}": "wrong-data",
  },
  build: (isFixed) => ({
    settings: "budget: 60, also: [deadlocks, inputs]",
    roles: `${postgresRole}, cache: redis()`,
    operations: {
      "POST /parts": null,
      "POST /kits": { lines: [{ partId: 1 }] },
      "POST /pages": null,
      "PUT /pages/{id}": { theme: "light" },
      "GET /pages/{id}": null,
    },
    files: {
      "schema.sql": `CREATE TABLE parts (id serial PRIMARY KEY, used int DEFAULT 0);
        CREATE TABLE pages (id serial PRIMARY KEY, theme text DEFAULT 'light');`,
    },
    server: `${postgresClient} ${redisClient}
      for (const table of ["parts", "pages"])
        route("POST /" + table, async () => [201, await one("INSERT INTO " + table + " DEFAULT VALUES RETURNING id")]);
      route("POST /kits", ({ body }) => transaction(async (one) => {
        for (const id of body.lines.map(({ partId }) => partId)${isFixed ? ".sort()" : ""}) await one("UPDATE parts SET used = used + 1 WHERE id = $1", id);
        return [201, {}];
      }));
      // The example sets the theme that a page already has, so the search must choose another.
      route("PUT /pages/{id}", ({ id, body }) => transaction(async (one) => {
        await one("UPDATE pages SET theme = $2 WHERE id = $1", id, body.theme);
        await cache.del("page:" + id);
        return [200, {}];
      }));
      route("GET /pages/{id}", async ({ id }) => [200, (await cache.get("page:" + id)) ?? (await transaction(async (one) => {
        const page = JSON.stringify(await one("SELECT * FROM pages WHERE id = $1 ${isFixed ? "FOR SHARE" : ""}", id));
        await cache.set("page:" + id, page, "EX", 3600);
        return page;
      }))]);`,
  }),
};

/** A job that is enqueued before its data is stored, and a job that saves a whole record over an edit. */
export const jobs: CorpusApp = {
  routes: {
    "POST /reports": "wrong-data",
    "JOB reports.js": "wrong-data",
    "POST /videos": "passes",
    "PATCH /videos/{id}": "wrong-data",
    "JOB videos.js": "wrong-data",
  },
  build: (isFixed) => ({
    settings: "budget: 60, also: [background], stale-for: 20s",
    roles: 'reports: { entry: "./reports.js" }, videos: { entry: "./videos.js" }, cache: redis()',
    operations: { "POST /reports": null, "POST /videos": null, "PATCH /videos/{id}": { title: "holiday" } },
    server: `${redisClient}
      route("POST /reports", async () => {
        const id = await cache.incr("report-ids");
        if (${!isFixed}) await cache.lpush("to-render", id);
        await cache.set("report:" + id, "waiting");
        if (${isFixed}) await cache.lpush("to-render", id);
        return [202, { id }];
      });
      route("POST /videos", async () => {
        const id = await cache.incr("video-ids");
        await cache.hset("video:" + id, { title: "untitled", seconds: 0 });
        await cache.lpush("to-measure", id);
        return [201, { id }];
      });
      route("PATCH /videos/{id}", async ({ id, body }) => (await cache.hset("video:" + id, "title", body.title), [200, {}]));`,
    files: {
      "reports.js": `${redisClient}
        for (;;) {
          const key = "report:" + (await cache.brpop("to-render", 0))[1];
          if (await cache.get(key)) await cache.set(key, "rendered");
        }`,
      "videos.js": `${redisClient}
        for (;;) {
          const key = "video:" + (await cache.brpop("to-measure", 0))[1];
          const video = await cache.hgetall(key);
          await cache.hset(key, { ${isFixed ? "" : "...video,"} seconds: 90 });
        }`,
    },
  }),
};

/** Effects that are repeated: by two overlapping requests, by a retry with a new idempotency key, and by a redelivered webhook. */
export const sideEffects: CorpusApp = {
  routes: {
    "POST /parcels": "passes",
    "POST /parcels/{id}/announce": "wrong-data",
    "POST /deposits": "passes",
    "POST /deposits/{id}/return": "wrong-data",
    "POST /hooks/top-up": "wrong-data",
  },
  build: (isFixed) => ({
    ...shopThatPays(""),
    settings: 'budget: 60, also: [retries], side-effects: exactly-once, webhooks: ["POST /hooks/*"]',
    operations: {
      "POST /parcels": null,
      "POST /parcels/{id}/announce": null,
      "POST /deposits": null,
      "POST /deposits/{id}/return": null,
      "POST /hooks/top-up": { eventId: "evt_1", minutes: 30 },
    },
    server: `${sqlite(`CREATE TABLE parcels (id INTEGER PRIMARY KEY, done DEFAULT 0); CREATE TABLE deposits (id INTEGER PRIMARY KEY, done DEFAULT 0);
        CREATE TABLE phones AS SELECT 0 AS minutes; CREATE TABLE events (id TEXT PRIMARY KEY)`)}
      const call = (path, id, headers) => fetch("http://pay.example" + path, { method: "POST", headers, body: id });
      for (const table of ["parcels", "deposits"])
        route("POST /" + table, async () => [201, await get("INSERT INTO " + table + " DEFAULT VALUES RETURNING id")]);
      route("POST /parcels/{id}/announce", async ({ id }) => {
        if ((await get("SELECT * FROM parcels WHERE id = ?", id)).done) return [200, {}];
        const { changes } = await run("UPDATE parcels SET done = 1 WHERE id = ? ${isFixed ? "AND NOT done" : ""}", id);
        if (changes) await call("/messages", id).catch(() => {});
        return [200, {}];
      });
      // Requests take turns here, so only a retry can repeat the call.
      let queue = Promise.resolve();
      route("POST /deposits/{id}/return", ({ id }) => (queue = queue.catch(() => {}).then(async () => {
        if ((await get("SELECT * FROM deposits WHERE id = ?", id)).done) return [200, {}];
        await call("/refunds", id, { "idempotency-key": ${isFixed ? '"deposit-" + id' : "crypto.randomUUID()"} });
        await run("UPDATE deposits SET done = 1 WHERE id = ?", id);
        return [200, {}];
      })));
      route("POST /hooks/top-up", ({ body }) => atomically((get) => {
        const isNew = get("INSERT OR IGNORE INTO events VALUES (?) RETURNING id", body.eventId);
        if (isNew || ${!isFixed}) get("UPDATE phones SET minutes = minutes + ?", body.minutes);
        return [200, {}];
      }));`,
  }),
};
