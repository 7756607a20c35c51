/** Small apps on node:http for the tests and the benchmark of as-if-serial. Those under `correct` must never fail. */

import { join } from "node:path";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";

export interface SmallApp {
  /** Calls of `route(operation, handler)`. A handler returns the status and the body. */
  readonly server: string;
  /** For each operation, an example of its body, or null. */
  readonly operations?: Readonly<Record<string, object | null>>;
  /** Further roles, and further fields of the app's file. */
  readonly roles?: string;
  readonly fields?: string;
  /** The settings of the workload, and further keys of the scenario. */
  readonly settings?: string;
  readonly scenario?: string;
  readonly files?: Readonly<Record<string, string>>;
}

const router = `import { createServer } from "node:http";
const routes = [];
const sleep = (ms) => new Promise((done) => setTimeout(done, ms));
function route(operation, handler) {
  routes.push([new RegExp("^" + operation.replace(/{(\\w+)}/g, "(?<$1>[^/]+)") + "$"), handler]);
}
createServer(async (request, response) => {
  let text = "";
  for await (const part of request) text += part;
  const line = request.method + " " + request.url;
  const [pattern, handler] = routes.find(([one]) => one.test(line)) ?? [/./, () => [404, { error: "no such path" }]];
  const data = /^[[{]/.test(text) ? JSON.parse(text) : Object.fromEntries(new URLSearchParams(text));
  const given = { ...pattern.exec(line).groups, body: data, headers: request.headers };
  const [status, body, headers] = await (async () => handler(given))().catch((error) => [500, { error: error.message }]);
  response.writeHead(status, { "content-type": "application/json", ...headers }).end(typeof body === "string" ? body : JSON.stringify(body));
}).listen(8080);
`;

export function openApiOf(operations: NonNullable<SmallApp["operations"]>): object {
  const paths: Record<string, object> = {};
  for (const [operation, example] of Object.entries(operations)) {
    const [method = "", path = ""] = operation.split(" ");
    const body = example === null ? {} : { requestBody: { content: { "application/json": { example } } } };
    paths[path] = { ...paths[path], [method.toLowerCase()]: body };
  }
  return { openapi: "3.0.3", paths };
}

/** Returns the path of the scenario. */
export function writeApp(folder: string, app: SmallApp): string {
  const { server, operations, roles = "", fields = "", settings = "", scenario = "", files } = app;
  const source = operations === undefined ? [] : ["openapi: ./openapi.json"];
  writeFiles(folder, {
    "package.json": '{ "type": "module" }',
    "server.js": router + server,
    "openapi.json": JSON.stringify(openApiOf(operations ?? {})),
    "shop.app.js": `import { defineApp, postgres, redis, smtp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "./server.js" }, ${roles} }, ${fields} });`,
    "shop.yaml": `app: ./shop.app.js\nclients: 3\nworkload: { api: { ${[...source, settings].filter(Boolean).join(", ")} } }\n${scenario}\n`,
    ...files,
  });
  return join(folder, "shop.yaml");
}

export const kills = "faults: [{ kill: api, every: 300ms..1s, for: 50ms..200ms }]";

/** State in one file, which is replaced whole or not at all. */
export const stored = (first: string): string => `import * as fs from "node:fs";
  const state = fs.existsSync("state.json") ? JSON.parse(fs.readFileSync("state.json", "utf8")) : ${first};
  const save = () => { fs.writeFileSync("state.new", JSON.stringify(state)); fs.renameSync("state.new", "state.json"); };
`;

export const correct = {
  "retries after 40001": {
    roles: 'db: postgres({ sql: ["./schema.sql"] })',
    files: {
      "schema.sql": `CREATE TABLE events (id serial PRIMARY KEY, seats int NOT NULL);
        CREATE TABLE tickets (id serial PRIMARY KEY, place serial, event int REFERENCES events, sold timestamptz DEFAULT now());`,
    },
    operations: { "POST /events": { seats: 2 }, "POST /events/{id}/tickets": null, "GET /events/{id}/tickets": null },
    scenario: kills,
    server: `import pg from "pg";
      const pool = new pg.Pool({ host: "db", user: "shop" });
      route("POST /events", async ({ body }) => [201, (await pool.query("INSERT INTO events (seats) VALUES ($1) RETURNING *", [body.seats])).rows[0]]);
      route("GET /events/{id}/tickets", async ({ id }) => [200, (await pool.query("SELECT * FROM tickets WHERE event = $1", [id])).rows]);
      route("POST /events/{id}/tickets", async ({ id }) => {
        const client = await pool.connect();
        try {
          for (let tries = 0; tries < 3; tries++) {
            try {
              await client.query("BEGIN ISOLATION LEVEL SERIALIZABLE");
              const { rows } = await client.query("SELECT seats - (SELECT count(*) FROM tickets WHERE event = $1) AS free FROM events WHERE id = $1", [id]);
              const sold = rows[0]?.free > 0 && (await client.query("INSERT INTO tickets (event) VALUES ($1) RETURNING *", [id]));
              await client.query("COMMIT");
              return sold ? [201, sold.rows[0]] : [422, { error: "sold out" }];
            } catch (error) {
              await client.query("ROLLBACK");
              if (error.code !== "40001") throw error;
            }
          }
          return [503, { error: "try again" }];
        } finally {
          client.release();
        }
      });`,
  },
  "a rate limiter": {
    operations: { "POST /notes": { text: "hello" }, "GET /notes": null, "DELETE /notes/{id}": null },
    scenario: kills,
    server: `${stored("{ next: 1, notes: [] }")}
      let times = [];
      const limited = (handler) => (given) => {
        times = times.filter((time) => time > Date.now() - 1000);
        return times.push(Date.now()) > 3 ? [429, { error: "slow down" }] : handler(given);
      };
      route("GET /notes", limited(() => [200, state.notes]));
      route("POST /notes", limited(async ({ body }) => {
        const note = { id: state.next++, text: body.text };
        await sleep(5);
        state.notes.push(note);
        save();
        return [201, note];
      }));
      route("DELETE /notes/{id}", limited(({ id }) => {
        if (!state.notes.some((note) => note.id == id)) return [404, {}];
        state.notes = state.notes.filter((note) => note.id != id);
        save();
        return [200, {}];
      }));`,
  },
  "a queue that answers 202": {
    operations: {
      "POST /orders": { quantity: 2 },
      "GET /orders/{id}": null,
      "POST /orders/{id}/cancel": null,
      "GET /stock": null,
    },
    scenario: kills,
    server: `${stored("{ stock: 3, orders: {} }")}
      route("GET /stock", () => [200, { left: state.stock }]);
      route("GET /orders/{id}", ({ id }) => (state.orders[id] ? [200, state.orders[id]] : [404, {}]));
      route("POST /orders", ({ body }) => {
        const id = crypto.randomUUID();
        state.orders[id] = { id, quantity: body.quantity, status: "queued" };
        save();
        return [202, state.orders[id], { location: "/orders/" + id }];
      });
      route("POST /orders/{id}/cancel", ({ id }) => {
        const order = state.orders[id];
        if (order === undefined || order.status === "cancelled") return [400, {}];
        if (order.status === "done") state.stock += order.quantity;
        order.status = "cancelled";
        save();
        return [200, order];
      });
      setInterval(() => {
        const order = Object.values(state.orders).find(({ status }) => status === "queued");
        if (order === undefined) return;
        order.status = order.quantity <= state.stock ? "done" : "rejected";
        if (order.status === "done") state.stock -= order.quantity;
        order.finishedAt = new Date().toISOString();
        save();
      }, 400);`,
  },
  "a cache with a time limit": {
    operations: { "POST /pages": { title: "Home" }, "PUT /pages/{id}": { title: "Start" }, "GET /pages/{id}": null },
    scenario: kills,
    server: `${stored("{ pages: [] }")}
      const cache = new Map();
      route("POST /pages", ({ body }) => {
        state.pages.push({ id: state.pages.length + 1, title: body.title });
        save();
        return [201, state.pages.at(-1)];
      });
      route("PUT /pages/{id}", ({ id, body }) => {
        if (!state.pages[id - 1]) return [404, {}];
        state.pages[id - 1].title = body.title;
        save();
        cache.delete(id);
        return [200, state.pages[id - 1]];
      });
      route("GET /pages/{id}", async ({ id }) => {
        if (cache.get(id)?.until > Date.now()) return [200, { ...cache.get(id).page, source: "cache" }];
        const page = { ...state.pages[id - 1] };
        await sleep(20);
        cache.set(id, { page, until: Date.now() + 60_000 });
        return [page.id ? 200 : 404, { ...page, source: "disk" }];
      });`,
  },
  "unordered lists": {
    operations: { "POST /teams": { name: "red" }, "POST /teams/{id}/members": { name: "ann" }, "GET /teams": null },
    scenario: kills,
    server: `${stored("{ teams: [] }")}
      const shuffled = (list) => list.map((item) => [Math.random(), item]).sort((a, b) => a[0] - b[0]).map(([, item]) => item);
      const short = () => Math.random().toString(36).slice(2, 10);
      route("GET /teams", () => [200, { teams: shuffled(state.teams).map((team) => ({ ...team, members: shuffled(team.members) })) }]);
      route("POST /teams", ({ body }) => {
        if (state.teams.some(({ name }) => name === body.name)) return [409, {}];
        const id = short();
        state.teams.push({ id, name: body.name, link: "/teams/" + id, invite: short(), members: [] });
        save();
        return [201, state.teams.at(-1)];
      });
      route("POST /teams/{id}/members", async ({ id, body }) => {
        await sleep(Math.random() * 10);
        const team = state.teams.find((one) => one.id === id);
        if (team === undefined) return [404, {}];
        team.members.push({ name: body.name, since: Date.now() });
        save();
        await sleep(Math.random() * 10);
        return [201, { members: team.members.length }];
      });`,
  },
  "sessions in memory": {
    operations: {
      "POST /register": { username: "ann", password: "secret" },
      "POST /login": { username: "ann", password: "secret" },
      "POST /deposits": { amount: 5 },
      "GET /me": null,
    },
    scenario: kills,
    server: `${stored("{ users: {} }")}
      const sessions = new Map();
      const asUser = (handler) => (given) => {
        const user = state.users[sessions.get(given.headers.authorization)];
        return user === undefined ? [401, {}] : handler(user, given);
      };
      route("POST /register", ({ body }) => {
        if (state.users[body.username]) return [400, {}];
        state.users[body.username] = { ...body, balance: 0 };
        save();
        return [201, {}];
      });
      route("POST /login", ({ body }) => {
        if (state.users[body.username]?.password !== body.password) return [401, {}];
        const token = crypto.randomUUID();
        sessions.set("Token " + token, body.username);
        return [200, { token }];
      });
      route("GET /me", asUser(({ username, balance }) => [200, { username, balance }]));
      route("POST /deposits", asUser(async (user, { body }) => {
        await sleep(5);
        user.balance += body.amount;
        save();
        return [201, { balance: user.balance }];
      }));`,
  },
} satisfies Readonly<Record<string, SmallApp>>;
