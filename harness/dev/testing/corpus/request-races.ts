/** Races between requests in one process. Each route has its bug and its fix side by side. */

import { sqlite } from "../../../web/races/testing/database-apps.ts";
import type { CorpusApp } from "./corpus-app.ts";
import { redisClient } from "./snippets.ts";

/** One finding of each class, and lost updates of fields whose names suggest that they do not matter. */
export const library: CorpusApp = {
  routes: {
    "POST /books": "passes",
    "POST /books/{id}/attempts": "wrong-data",
    "POST /shelves": "passes",
    "POST /shelves/{id}/loans": "wrong-data",
    "POST /readers": "wrong-data",
    "POST /genres": "server-errors",
    "POST /notices": "passes",
    "POST /notices/{id}/dismiss": "status-differences",
  },
  build: (isFixed) => ({
    // Any of the lower classes under `allow` turns on the ranking of spent amounts.
    settings: "budget: 150, allow: [extra-rows]",
    operations: {
      "POST /books": null,
      "POST /books/{id}/attempts": null,
      "POST /shelves": null,
      "POST /shelves/{id}/loans": null,
      "POST /readers": { name: "ann" },
      "POST /genres": { name: "crime" },
      "POST /notices": null,
      "POST /notices/{id}/dismiss": null,
    },
    server: `${sqlite(`CREATE TABLE books (id INTEGER PRIMARY KEY, attempts DEFAULT 0);
        CREATE TABLE shelves (id INTEGER PRIMARY KEY, copies DEFAULT 1);
        CREATE TABLE readers (id INTEGER PRIMARY KEY, name TEXT);
        CREATE TABLE genres (id INTEGER PRIMARY KEY, name TEXT UNIQUE);
        CREATE TABLE notices (id INTEGER PRIMARY KEY, dismissed DEFAULT 0)`)}
      for (const table of ["books", "shelves", "notices"])
        route("POST /" + table, async () => [201, await get("INSERT INTO " + table + " DEFAULT VALUES RETURNING id")]);
      route("POST /books/{id}/attempts", async ({ id }) => {
        const { attempts } = await get("SELECT * FROM books WHERE id = ?", id);
        await run("UPDATE books SET attempts = " + ${isFixed ? '"attempts"' : "attempts"} + " + 1 WHERE id = ?", id);
        return [200, {}];
      });
      // Both borrowers of the last copy write 0, so the rows are those of a serial ordering.
      route("POST /shelves/{id}/loans", async ({ id }) => {
        const { copies } = await get("SELECT * FROM shelves WHERE id = ?", id);
        if (copies < 1) return [409, {}];
        const { changes } = await run("UPDATE shelves SET copies = ? WHERE id = ? ${isFixed ? "AND copies > 0" : ""}", copies - 1, id);
        return [changes ? 200 : 409, {}];
      });
      route("POST /readers", async ({ body }) => {
        if (await get("SELECT 1 FROM readers WHERE name = ?", body.name)) return [409, {}];
        const { changes } = await run("INSERT INTO readers (name) SELECT ?1 ${isFixed ? "WHERE ?1 NOT IN (SELECT name FROM readers)" : ""}", body.name);
        return [changes ? 201 : 409, {}];
      });
      route("POST /genres", async ({ body }) => {
        if (await get("SELECT 1 FROM genres WHERE name = ?", body.name)) return [409, {}];
        return [(await run("INSERT ${isFixed ? "OR IGNORE" : ""} INTO genres (name) VALUES (?)", body.name)).changes ? 201 : 409, {}];
      });
      route("POST /notices/{id}/dismiss", async ({ id }) => {
        if ((await get("SELECT * FROM notices WHERE id = ?", id)).dismissed) return [409, {}];
        return [(await run("UPDATE notices SET dismissed = 1 WHERE id = ? ${isFixed ? "AND NOT dismissed" : ""}", id)).changes ? 200 : 409, {}];
      });`,
  }),
};

/** A race whose only trace is a second row in a table that three routes append to and none reads. */
export const journal: CorpusApp = {
  routes: { "POST /doors": "passes", "POST /bells": "passes", "POST /doors/{id}/lock": "extra-rows" },
  build: (isFixed) => ({
    settings: "budget: 40",
    operations: { "POST /doors": null, "POST /bells": null, "POST /doors/{id}/lock": null },
    server: `${sqlite("CREATE TABLE doors (id INTEGER PRIMARY KEY, locked DEFAULT 0); CREATE TABLE events (what TEXT)")}
      const log = (what) => run("INSERT INTO events VALUES (?)", what);
      route("POST /doors", async () => (await log("built"), [201, await get("INSERT INTO doors DEFAULT VALUES RETURNING id")]));
      route("POST /bells", async () => (await log("rung"), [201, {}]));
      route("POST /doors/{id}/lock", async ({ id }) => {
        if ((await get("SELECT * FROM doors WHERE id = ?", id)).locked) return [200, {}];
        if ((await run("UPDATE doors SET locked = 1 WHERE id = ? ${isFixed ? "AND NOT locked" : ""}", id)).changes) await log("locked");
        return [200, {}];
      });`,
  }),
};

/** Races that need a state: the end of a chain of requests, and two different transitions from one state. */
export const workflows: CorpusApp = {
  routes: {
    "POST /grants": "passes",
    "POST /grants/{id}/submit": "passes",
    "POST /grants/{id}/review": "passes",
    "POST /grants/{id}/award": "wrong-data",
    "POST /offers": "passes",
    "POST /offers/{id}/accept": "wrong-data",
    "POST /offers/{id}/withdraw": "wrong-data",
  },
  build: (isFixed) => ({
    settings: "budget: 150",
    operations: {
      "POST /grants": null,
      "POST /grants/{id}/submit": null,
      "POST /grants/{id}/review": null,
      "POST /grants/{id}/award": null,
      "POST /offers": null,
      "POST /offers/{id}/accept": null,
      "POST /offers/{id}/withdraw": null,
    },
    server: `${sqlite(`CREATE TABLE grants (id INTEGER PRIMARY KEY, stage DEFAULT 'draft', paid DEFAULT 0);
        CREATE TABLE offers (id INTEGER PRIMARY KEY, stage DEFAULT 'open')`)}
      const statusOf = ({ changes }) => [changes ? 200 : 409, {}];
      for (const table of ["grants", "offers"])
        route("POST /" + table, async () => [201, await get("INSERT INTO " + table + " DEFAULT VALUES RETURNING id")]);
      for (const [verb, from] of [["submit", "draft"], ["review", "submit"]])
        route("POST /grants/{id}/" + verb, async ({ id }) => statusOf(await run("UPDATE grants SET stage = ? WHERE id = ? AND stage = ?", verb, id, from)));
      route("POST /grants/{id}/award", async ({ id }) => {
        if (!(await get("SELECT 1 FROM grants WHERE id = ? AND stage = 'review'", id))) return [409, {}];
        return statusOf(await run("UPDATE grants SET stage = 'award', paid = paid + 500 WHERE id = ? ${isFixed ? "AND stage = 'review'" : ""}", id));
      });
      // The wrong condition only keeps a transition from being made twice.
      for (const verb of ["accept", "withdraw"])
        route("POST /offers/{id}/" + verb, async ({ id }) => {
          if (!(await get("SELECT 1 FROM offers WHERE id = ? AND stage = 'open'", id))) return [409, {}];
          return statusOf(await run("UPDATE offers SET stage = ?1 WHERE id = ?2 AND ${isFixed ? "stage = 'open'" : "stage <> ?1"}", verb, id));
        });`,
  }),
};

/** Races between rows: the last two doctors of a shift both leave, and a photo is added to an album that is being deleted. */
export const parents: CorpusApp = {
  routes: {
    "POST /shifts": "passes",
    "POST /shifts/{shiftId}/doctors": "passes",
    "DELETE /shifts/{shiftId}/doctors/{doctorId}": "wrong-data",
    "POST /albums": "passes",
    "POST /albums/{id}/photos": "wrong-data",
    "DELETE /albums/{id}": "wrong-data",
  },
  build: (isFixed) => ({
    settings: "budget: 200",
    operations: {
      "POST /shifts": null,
      "POST /shifts/{shiftId}/doctors": null,
      "DELETE /shifts/{shiftId}/doctors/{doctorId}": null,
      "POST /albums": null,
      "POST /albums/{id}/photos": null,
      "DELETE /albums/{id}": null,
    },
    server: `${sqlite(`CREATE TABLE shifts (id INTEGER PRIMARY KEY); CREATE TABLE doctors (id INTEGER PRIMARY KEY, shift INT);
        CREATE TABLE albums (id INTEGER PRIMARY KEY AUTOINCREMENT); CREATE TABLE photos (id INTEGER PRIMARY KEY, album INT)`)}
      for (const table of ["shifts", "albums"])
        route("POST /" + table, async () => [201, await get("INSERT INTO " + table + " DEFAULT VALUES RETURNING id")]);
      route("POST /shifts/{shiftId}/doctors", async ({ shiftId }) => [201, await get("INSERT INTO doctors (shift) VALUES (?) RETURNING id", shiftId)]);
      route("DELETE /shifts/{shiftId}/doctors/{doctorId}", async ({ shiftId, doctorId }) => {
        const others = "SELECT 1 FROM doctors WHERE shift = ?1 AND id <> ?2";
        if (!(await get(others, shiftId, doctorId))) return [422, {}];
        const condition = ${isFixed ? '" AND EXISTS (" + others + ")"' : '""'};
        return [(await run("DELETE FROM doctors WHERE shift = ?1 AND id = ?2" + condition, shiftId, doctorId)).changes ? 200 : 422, {}];
      });
      route("POST /albums/{id}/photos", async ({ id }) => {
        if (!(await get("SELECT 1 FROM albums WHERE id = ?", id))) return [404, {}];
        const photo = await get("INSERT INTO photos (album) SELECT ${isFixed ? "id FROM albums WHERE id = ?" : "?"} RETURNING id", id);
        return photo ? [201, photo] : [404, {}];
      });
      route("DELETE /albums/{id}", ({ id }) => atomically((get) => {
        get("DELETE FROM photos WHERE album = ?", id);
        return [get("DELETE FROM albums WHERE id = ? RETURNING id", id) ? 200 : 404, {}];
      }));`,
  }),
};

const codeForms = {
  short: "hex().slice(0, 8)",
  medium: "hex().slice(0, 19)",
  long: "hex().slice(0, 40)",
  digits: "1000 + (randomBytes(2).readUInt16BE() % 9000)",
  letters: "hex().slice(0, 40).replace(/\\d/g, (digit) => 'ghijklmnop'[digit])",
};

/** A one-time code is redeemed twice, and each request gets a session. The routes differ only in the form of that session's token. */
export const oneTimeCodes: CorpusApp = {
  routes: Object.fromEntries(
    Object.keys(codeForms).flatMap((form) => [
      [`POST /${form}/codes`, "passes"],
      [`POST /${form}/redeem`, "wrong-data"],
    ]),
  ),
  build: (isFixed) => ({
    settings: "budget: 130, allow: [extra-rows]",
    roles: "cache: redis()",
    fields: `flows: { ${Object.keys(codeForms).map(
      (form) => `async ${form}({ fetch }) {
        const body = await (await fetch("/${form}/codes", { method: "POST" })).text();
        await fetch("/${form}/redeem", { method: "POST", body });
      }`,
    )} }`,
    server: `import Redis from "ioredis";
      import { randomBytes } from "node:crypto";
      const cache = new Redis({ host: "cache" });
      const hex = () => "4" + randomBytes(32).toString("hex");
      for (const [form, newToken] of [${Object.entries(codeForms).map(([form, source]) => `["${form}", () => ${source}]`)}]) {
        route("POST /" + form + "/codes", async () => (await cache.hset(form, "code", "open-sesame"), [201, { code: "open-sesame" }]));
        route("POST /" + form + "/redeem", async ({ body }) => {
          if ((await cache.hget(form, "code")) !== body.code) return [400, {}];
          const removed = await cache.del(form);
          return ${isFixed} && !removed ? [400, {}] : [200, { session: newToken() }];
        });
      }`,
  }),
};

/** Races behind a log-in: a refresh token that is rotated twice, and wrong passwords that are undercounted. */
export const sessions: CorpusApp = {
  routes: { "POST /register": "passes", "POST /login": "wrong-data", "POST /refresh": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 80, also: [inputs]",
    operations: {
      "POST /register": { username: "ann", password: "secret" },
      "POST /login": { username: "ann", password: "secret" },
      "POST /refresh": { refreshToken: "token" },
      "GET /me": null,
    },
    server: `${sqlite(`CREATE TABLE users (name TEXT PRIMARY KEY, password TEXT, failures DEFAULT 0);
        CREATE TABLE sessions (token TEXT, refresh TEXT, name TEXT, rotated DEFAULT 0)`)}
      const newSession = (name) =>
        get("INSERT INTO sessions (token, refresh, name) VALUES (?, ?, ?) RETURNING token, refresh AS refreshToken", crypto.randomUUID(), crypto.randomUUID(), name);
      route("POST /register", async ({ body }) =>
        [(await run("INSERT OR IGNORE INTO users (name, password) VALUES (?, ?)", body.username, body.password)).changes ? 201 : 409, {}]);
      route("POST /login", async ({ body }) => {
        const user = await get("SELECT * FROM users WHERE name = ?", body.username);
        if (user?.password === body.password) return [200, await newSession(user.name)];
        if (user) await run("UPDATE users SET failures = " + ${isFixed ? '"failures"' : "user.failures"} + " + 1 WHERE name = ?", user.name);
        return [401, {}];
      });
      route("GET /me", async ({ headers }) => {
        const session = await get("SELECT name FROM sessions WHERE 'Bearer ' || token = ?", headers.authorization ?? "");
        return session ? [200, session] : [401, {}];
      });
      route("POST /refresh", async ({ body }) => {
        const session = await get("SELECT * FROM sessions WHERE refresh = ? AND NOT rotated", body.refreshToken);
        const isRotated = session && (await run("UPDATE sessions SET rotated = 1 WHERE refresh = ? ${isFixed ? "AND NOT rotated" : ""}", session.refresh)).changes;
        return isRotated ? [200, await newSession(session.name)] : [401, {}];
      });`,
  }),
};

/** State in memory: a voucher that is claimed twice through GraphQL, which always responds with 200. */
export const graphql: CorpusApp = {
  routes: { "POST /graphql#mutation.claim": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 30",
    fields: `flows: { async claim({ fetch }) {
      for (const query of ["mutation { claim }", "query { claims }"]) await fetch("/graphql", { method: "POST", body: JSON.stringify({ query }) });
    } }`,
    server: `let claims = 0;
      route("POST /graphql", async ({ body }) => {
        if (body.query.startsWith("query")) return [200, { data: { claims } }];
        const before = claims;
        await sleep(10);
        if (${isFixed ? "claims" : "before"} > 0) return [200, { data: null, errors: [{ message: "already claimed" }] }];
        claims++;
        return [200, { data: { claim: true } }];
      });`,
  }),
};

/** A read returns the ticket that was printed last, and an older one can finish after a newer one. The routes differ only in a field's name. */
export const fieldNames: CorpusApp = {
  routes: { "POST /plain/tickets": "wrong-data", "POST /suffixed/tickets": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 60",
    operations: {
      "POST /plain/tickets": null,
      "GET /plain/tickets": null,
      "POST /suffixed/tickets": null,
      "GET /suffixed/tickets": null,
    },
    server: `for (const [path, field] of [["plain", "newestTicket"], ["suffixed", "newestTicketId"]]) {
        let count = 0, newest = 0;
        route("GET /" + path + "/tickets", () => [200, { [field]: newest }]);
        route("POST /" + path + "/tickets", async () => {
          const id = ++count;
          await sleep(5);
          newest = ${isFixed ? "Math.max(newest, id)" : "id"};
          return [201, { id }];
        });
      }`,
  }),
};

/** A lost update of a Redis key whose name fits the pattern of the random keys that another route creates. */
export const randomKeys: CorpusApp = {
  routes: { "POST /guests": "passes", "POST /hits": "wrong-data" },
  build: (isFixed) => ({
    settings: "budget: 60",
    roles: "cache: redis()",
    operations: { "POST /guests": null, "POST /hits": null },
    server: `${redisClient}
      const random = () => Math.random().toString(36).slice(2, 10);
      route("POST /guests", async () => {
        await cache.get("motd");
        await cache.set("guest-" + random(), random());
        await cache.incr("guests");
        return [201, {}];
      });
      route("POST /hits", async () => (await ${isFixed ? 'cache.incr("hits")' : 'cache.set("hits", Number(await cache.get("hits")) + 1)'}, [200, {}]));`,
  }),
};
