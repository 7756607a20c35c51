/** One app in many forms: with other names, tokens, letter case, dates and lengths of statements, but always with the same behaviour. */

import * as fc from "fast-check";
import type { RouteResult } from "../../../dev/testing/corpus/corpus-app.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import type { SmallApp } from "./apps.ts";
import { sqlite } from "./database-apps.ts";

const alphabets = {
  "lowercase letters": "abcdefghijklmnopqrstuvwxyz",
  "uppercase letters": "ABCDEFGHIJKLMNOPQRSTUVWXYZ",
  digits: "123456789",
  "base64url characters": "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_",
};
const routeNames = ["claim", "logout", "login", "tokens", "audit", "remove", "verify", "status", "approve", "history", "session"];
const fieldNames = ["id", "token", "count", "requestId", "createdAt", "lastOrderId", "lastOrder", "x", "etag", "BALANCE"];

/** What each write does, with its right result. */
const behaviours = {
  /** Stores the one-time code that the others use. */
  prepare: "passes",
  /** Deletes the code after checking it, and returns a token. */
  redeem: "wrong-data",
  /** Marks a row after checking it, and returns the time and a constant word. */
  close: "status-differences",
  /** Marks a row after checking it, and raises a count by an upsert. Two other routes do that too, so an insert would be taken for a log. */
  bill: "wrong-data",
  /** Creates a session under a random Redis key unless there is one already. */
  open: "wrong-data",
  /** Stores a row with its random id as a key of an object, and a message with that id and the time. */
  join: "passes",
} as const satisfies Readonly<Record<string, RouteResult>>;

type Behaviour = keyof typeof behaviours;

export interface Form {
  /** Begins its paths, tables and Redis keys, so that all forms can share one server. */
  readonly prefix: string;
  readonly paths: Readonly<Record<Behaviour, string>>;
  readonly fields: readonly string[];
  readonly alphabet: keyof typeof alphabets;
  readonly tokenLength: number;
  readonly word: string;
  /** The app's clock is set ahead to this year. */
  readonly year: number;
  /** The length of a comment in the middle of each statement. */
  readonly padding: number;
}

/** One form for each alphabet. The seed chooses the names, and how the other properties are combined. */
export function formsOf(seed: number): Form[] {
  let draws = 0;
  const shuffled = <T>(values: T[]): T[] =>
    fc.sample(fc.shuffledSubarray(values, { minLength: values.length }), { seed: 1_000 * seed + draws++, numRuns: 1 })[0]!;
  const [lengths, years, paddings] = [
    shuffled([8, 12, 19, 40]),
    shuffled([2026, 2028, 2040, 2090]),
    shuffled([0, 150, 400, 2_000]),
  ];
  const words = shuffled(["closed", "Closed", "CLOSED", "OK"]);
  return (Object.keys(alphabets) as Form["alphabet"][]).map((alphabet, i) => {
    const [prefix, names] = [["north", "east", "south", "west"][i]!, shuffled(routeNames)];
    const paths = Object.fromEntries(Object.keys(behaviours).map((one, j) => [one, `/${prefix}/${names[j]}`])) as Form["paths"];
    return {
      prefix,
      paths,
      fields: shuffled(fieldNames),
      alphabet,
      tokenLength: lengths[i]!,
      word: words[i]!,
      year: years[i]!,
      padding: paddings[i]!,
    };
  });
}

export function expectedOf({ paths }: Form): Record<string, RouteResult> {
  return Object.fromEntries(Object.entries(behaviours).map(([name, result]) => [`POST ${paths[name as Behaviour]}`, result]));
}

const schemaOf = ({
  prefix,
}: Form): string => `CREATE TABLE ${prefix}_doors (name TEXT PRIMARY KEY, state TEXT, billed INT DEFAULT 0);
  CREATE TABLE ${prefix}_usage (name TEXT PRIMARY KEY, n INT);
  CREATE TABLE ${prefix}_members (name TEXT PRIMARY KEY, rights TEXT, message TEXT);`;

/** Needs `route`, `cache`, `randomInt`, and `query(sql, ...values)`, which returns the first row. */
function routesOf({ prefix, paths, fields, alphabet, tokenLength, word, year, padding }: Form): string {
  const [sent, first, second] = fields;
  const comment = `/* ${"-".repeat(padding)} */`;
  return `{
    const characters = ${JSON.stringify(alphabets[alphabet])};
    const token = () => Array.from({ length: ${tokenLength} }, () => characters[randomInt(characters.length)]).join("");
    const now = () => Date.now() + ${(year - 2026) * 365 * 86_400_000};
    const count = (name) => query("INSERT INTO ${prefix}_usage ${comment} VALUES ($1, 1) ON CONFLICT (name) DO UPDATE SET n = ${prefix}_usage.n + 1", name);
    route("POST ${paths.prepare}", async () => {
      await query("INSERT INTO ${prefix}_doors ${comment} VALUES ('front', 'open', 0) ON CONFLICT DO NOTHING");
      await count("prepare");
      await cache.set("${prefix}:code", "sesame");
      return [200, {}];
    });
    route("POST ${paths.redeem}", async ({ body }) => {
      if ((await cache.get("${prefix}:code")) !== body.${sent}) return [400, {}];
      await cache.del("${prefix}:code");
      return [200, { ${first}: token() }];
    });
    route("POST ${paths.close}", async () => {
      if ((await query("SELECT state ${comment} FROM ${prefix}_doors"))?.state !== "open") return [400, {}];
      await query("UPDATE ${prefix}_doors ${comment} SET state = '${word}'");
      return [200, { ${first}: "${word}", ${second}: Math.floor(now() / 1000) }];
    });
    route("POST ${paths.bill}", async () => {
      if ((await query("SELECT billed FROM ${prefix}_doors"))?.billed !== 0) return [400, {}];
      await query("UPDATE ${prefix}_doors SET billed = 1");
      await count("bill");
      return [200, {}];
    });
    route("POST ${paths.open}", async () => {
      if (await cache.get("${prefix}:opened")) return [200, {}];
      await cache.set("${prefix}:opened", "yes");
      await cache.set("${prefix}:session:" + token(), "ann");
      return [200, {}];
    });
    route("POST ${paths.join}", async () => {
      const id = token();
      await query("SELECT name FROM ${prefix}_members");
      await query("INSERT INTO ${prefix}_members ${comment} VALUES ('ann', $1, $2) ON CONFLICT (name) DO UPDATE SET rights = $1, message = $2",
        JSON.stringify({ everyone: { read: true }, [id]: { write: true } }), "member " + id + " joined at " + now());
      await count("join");
      return [200, { ${second}: id }];
    });
  }`;
}

/** Sends each request once. `origin`: an expression for the beginning of the URL. */
function requestsOf({ paths, fields }: Form, origin: string): string {
  const options = `{ method: "POST", headers: { "content-type": "application/json" }, body: '{"${fields[0]}":"sesame"}' }`;
  return `for (const path of ${JSON.stringify(Object.values(paths))}) await fetch(${origin} + path, ${options});`;
}

const imports = 'import Redis from "ioredis"; import { randomInt } from "node:crypto";';

export function simulatedApp(form: Form): SmallApp {
  return {
    roles: "cache: redis()",
    settings: "budget: 120",
    fields: `flows: { async all({ fetch }) { ${requestsOf(form, '""')} } }`,
    server: `${imports} ${sqlite(schemaOf(form))}
      const cache = new Redis({ host: "cache" });
      const query = (sql, ...values) => get(sql.replaceAll("$", "?"), ...values);
      ${routesOf(form)}`,
  };
}

/** Writes a project with one test for each form, on PostgreSQL and Redis. */
export function writeSuite(folder: string, forms: readonly Form[]): void {
  writeFiles(folder, {
    "package.json": '{ "type": "module" }',
    "app.test.js": `${imports} import pg from "pg"; import { createServer } from "node:http"; import { after, before, test } from "node:test";
      const cache = new Redis(process.env.REDIS_URL);
      const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
      const query = async (sql, ...values) => (await pool.query(sql, values)).rows[0];
      const handlers = new Map();
      const route = (name, handler) => handlers.set(name, handler);
      ${forms.map(routesOf).join("\n")}
      const server = createServer(async (request, response) => {
        let text = "";
        for await (const part of request) text += part;
        const [status, body] = await handlers.get(request.method + " " + request.url)({ body: JSON.parse(text) });
        response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
      });
      before(async () => {
        await pool.query(${JSON.stringify(forms.map(schemaOf).join("\n"))});
        await new Promise((done) => server.listen(0, "127.0.0.1", done));
      });
      after(() => { server.closeAllConnections(); server.close(); cache.disconnect(); return pool.end(); });
      ${forms.map((form) => `test("${form.prefix}", async () => { ${requestsOf(form, '"http://127.0.0.1:" + server.address().port')} });`).join("\n")}`,
  });
}
