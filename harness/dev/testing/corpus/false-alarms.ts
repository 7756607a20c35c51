/** Correct apps that a comparison of orderings can mistake for wrong ones. */

import { sqlite } from "../../../web/races/testing/database-apps.ts";
import type { CorpusApp } from "./corpus-app.ts";
import { postgresClient, postgresRole } from "./snippets.ts";

/** Values that differ between orderings without a race: a duration, a count that is read again, and a generated id that is used as a key. */
export const generatedValues: CorpusApp = {
  routes: {
    "POST /switches": "passes",
    "PUT /switches/{id}": "passes",
    "POST /quotas": "passes",
    "POST /quotas/{id}/use": "passes",
    "POST /clubs": "passes",
  },
  seeds: 3,
  build: () => ({
    settings: "budget: 120",
    operations: {
      "POST /switches": null,
      "PUT /switches/{id}": { value: "on" },
      "GET /history": null,
      "POST /quotas": null,
      "POST /quotas/{id}/use": null,
      "GET /quotas/{id}": null,
      "POST /clubs": { name: "chess" },
    },
    server: `import { randomBytes } from "node:crypto";
      ${sqlite(`CREATE TABLE switches (id INTEGER PRIMARY KEY, value DEFAULT 'off');
        CREATE TABLE history (id INTEGER PRIMARY KEY, at TEXT, message TEXT, elapsed INT);
        CREATE TABLE quotas (id INTEGER PRIMARY KEY, tokensLeft DEFAULT 900);
        CREATE TABLE clubs (id TEXT PRIMARY KEY, name TEXT UNIQUE, rights TEXT)`)}
      for (const table of ["switches", "quotas"])
        route("POST /" + table, async () => [201, await get("INSERT INTO " + table + " DEFAULT VALUES RETURNING *")]);
      route("PUT /switches/{id}", async ({ id, body }) => {
        const began = Date.now();
        await get("SELECT 1 FROM switches WHERE id = ?", id);
        return atomically((get) => {
          const message = "switch " + id + " from " + get("SELECT value FROM switches WHERE id = ?", id).value + " to " + body.value;
          get("INSERT INTO history (at, message, elapsed) VALUES (?, ?, ?)", new Date().toISOString(), message, Date.now() - began);
          return [200, get("UPDATE switches SET value = ? WHERE id = ? RETURNING *", body.value, id)];
        });
      });
      route("GET /history", async () => [200, await all("SELECT * FROM history ORDER BY id DESC")]);
      const quota = async ({ id }) => [200, await get("SELECT * FROM quotas WHERE id = ?", id)];
      route("GET /quotas/{id}", quota);
      route("POST /quotas/{id}/use", async ({ id }) => (await run("UPDATE quotas SET tokensLeft = tokensLeft - 25 WHERE id = ?", id), quota({ id })));
      route("POST /clubs", async ({ body }) => {
        const id = randomBytes(8).toString("hex");
        if (await get("SELECT 1 FROM clubs WHERE name = ?", body.name)) return [409, {}];
        const rights = JSON.stringify({ guests: { read: true }, [id]: { write: true } });
        return (await run("INSERT OR IGNORE INTO clubs VALUES (?, ?, ?)", id, body.name, rights)).changes ? [201, { id }] : [409, {}];
      });`,
  }),
};

/** Retries after a serialization failure or a changed version, and seed data whose sequence was restarted. */
export const retriedTransactions: CorpusApp = {
  routes: { "POST /jars": "passes", "POST /jars/{id}/coins": "passes", "PUT /jars/{id}": "passes" },
  build: () => ({
    settings: "budget: 60",
    roles: postgresRole,
    operations: { "POST /jars": null, "POST /jars/{id}/coins": null, "PUT /jars/{id}": { label: "rent" } },
    files: {
      "schema.sql": `CREATE TABLE jars (id serial PRIMARY KEY, label text, coins int DEFAULT 0, version int DEFAULT 0);
        INSERT INTO jars (id) VALUES (1), (2);
        ALTER SEQUENCE jars_id_seq RESTART WITH 500;`,
    },
    server: `${postgresClient}
      const retried = (attempt) => async (request) => {
        for (let n = 0; n < 6; n++) {
          if (await attempt(request).catch((error) => (error.code === "40001" ? undefined : Promise.reject(error)))) return [200, {}];
          await sleep(Math.random() * 5 * 2 ** n);
        }
        return [503, {}];
      };
      route("POST /jars", async () => [201, await one("INSERT INTO jars DEFAULT VALUES RETURNING id")]);
      route("POST /jars/{id}/coins", retried(({ id }) => transaction(async (one) => {
        const { coins } = await one("SELECT * FROM jars WHERE id = $1", id);
        return one("UPDATE jars SET coins = $2, version = version + 1 WHERE id = $1 RETURNING id", id, coins + 1);
      }, "ISOLATION LEVEL SERIALIZABLE")));
      route("PUT /jars/{id}", retried(async ({ id, body }) => {
        const { coins, version } = await one("SELECT * FROM jars WHERE id = $1", id);
        return one("UPDATE jars SET label = $2, coins = $3, version = $4 + 1 WHERE id = $1 AND version = $4 RETURNING id", id, body.label, coins, version);
      }));`,
  }),
};
