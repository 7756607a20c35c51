/** Requests that do not finish, because their process is killed or because they wait for ever. */

import { kills } from "../../../web/races/testing/apps.ts";
import { sqlite } from "../../../web/races/testing/database-apps.ts";
import type { CorpusApp } from "./corpus-app.ts";

/** A kill between two commits leaves a rental without its bike. */
export const partialWrites: CorpusApp = {
  routes: { "POST /rentals": "wrong-data" },
  seeds: 3,
  build: (isFixed) => ({
    settings: "budget: 20",
    scenario: kills,
    operations: { "POST /rentals": null },
    server: `${sqlite("CREATE TABLE IF NOT EXISTS rentals (id INTEGER PRIMARY KEY); CREATE TABLE IF NOT EXISTS docks AS SELECT 90 AS bikes")}
      const statements = ["INSERT INTO rentals DEFAULT VALUES", "UPDATE docks SET bikes = bikes - 1"];
      route("POST /rentals", async () => {
        ${isFixed ? "await atomically((get) => statements.map((sql) => get(sql)));" : "for (const sql of statements) await run(sql);"}
        return [201, {}];
      });`,
  }),
};

/** Two correct designs under kills: a saga that is listed under `exempt`, and an outbox whose poller leases its rows. */
export const recoveries: CorpusApp = {
  routes: { "POST /letters": "passes" },
  seeds: 4,
  build: () => ({
    settings: 'budget: 10, stale-for: 20s, exempt: ["POST /tours"]',
    scenario: "faults: [{ kill: api, every: 300ms..500ms, for: 50ms }]",
    operations: { "POST /letters": null, "POST /tours": null },
    server: `${sqlite(`CREATE TABLE IF NOT EXISTS outbox (id INTEGER PRIMARY KEY, deliveries DEFAULT 0, leased_until DEFAULT 0, sent DEFAULT 0);
        CREATE TABLE IF NOT EXISTS tours (id INTEGER PRIMARY KEY, stage DEFAULT 'started');
        UPDATE tours SET stage = 'compensated' WHERE stage = 'started'`)}
      route("POST /tours", async () => {
        const { id } = await get("INSERT INTO tours DEFAULT VALUES RETURNING id");
        await sleep(50);
        return [201, await get("UPDATE tours SET stage = 'booked' WHERE id = ? RETURNING id", id)];
      });
      route("POST /letters", async () => (await run("INSERT INTO outbox DEFAULT VALUES"), [202, {}]));
      setInterval(async () => {
        const now = Date.now();
        const leased = await all("UPDATE outbox SET deliveries = deliveries + 1, leased_until = ? WHERE NOT sent AND leased_until < ? RETURNING id", now + 8000, now);
        await sleep(250);
        for (const { id } of leased) await run("UPDATE outbox SET sent = 1 WHERE id = ?", id);
      }, 200);`,
  }),
};

/** A request that finds a lock taken waits for a release that never wakes it. */
export const lostWakeUp: CorpusApp = {
  routes: { "POST /prints": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 15",
    operations: { "POST /prints": null },
    server: `${sqlite("CREATE TABLE printers AS SELECT 0 AS pages")}
      let isBusy = false;
      const waiting = [];
      route("POST /prints", async () => {
        while (isBusy) await new Promise((wake) => waiting.push(wake));
        isBusy = true;
        const { pages } = await get("SELECT pages FROM printers");
        await run("UPDATE printers SET pages = ?", pages + 1);
        isBusy = false;
        ${isFixed ? "waiting.shift()?.();" : ""}
        return [200, {}];
      });`,
  }),
};
