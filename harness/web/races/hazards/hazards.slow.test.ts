/** Each hazard on a small app: the bug is found with the right explanation, and the corrected operation beside it is not blamed. */

import { expect, it } from "vitest";
import { accepts, currentEntries } from "../../../campaign/baseline/entries.ts";
import type { SmallApp } from "../testing/apps.ts";
import { markPaid, shopThatPays, sqlite } from "../testing/database-apps.ts";
import { campaignRunner } from "../testing/searching.ts";

const run = campaignRunner();
/** Each seed runs the plan of one finding, and judges it as a replay does. */
async function findings(app: SmallApp, count = 1): Promise<string[]> {
  const { failures, coverage, verdict, reason, notes } = await run(app, Math.max(1, count));
  expect([verdict, coverage?.findings], [reason, ...(notes ?? [])].join("\n")).toEqual([
    count > 0 ? "violation" : "as expected",
    count,
  ]);
  return failures.map(({ violation }) => violation.sentence).sort();
}

const withPostgres = (schema: string, server: string): SmallApp => ({
  roles: 'db: postgres({ sql: ["./schema.sql"] })',
  files: { "schema.sql": schema },
  server: `import pg from "pg";
    const pool = new pg.Pool({ host: "db", user: "shop", max: 4 });
    const transaction = async (work) => {
      const client = await pool.connect();
      try { await client.query("BEGIN"); await work(client); return [200, {}]; } finally { await client.query("COMMIT"); client.release(); }
    };
    ${server}`,
});
const items = "CREATE TABLE items (id serial PRIMARY KEY, name text UNIQUE, sold int DEFAULT 0);";

it("finds an exhausted pool and opposite lock orders, and accepts parallel queries and sorted locks", async () => {
  const server = `const sell = (ids) => transaction(async (client) => {
      for (const id of ids) await client.query("UPDATE items SET sold = sold + 1 WHERE id = $1", [id]);
    });
    route("POST /items", async () => [201, (await pool.query("INSERT INTO items DEFAULT VALUES RETURNING id")).rows[0]]);
    route("POST /sales", ({ body }) => sell(body.lines.map((line) => line.itemId)));
    route("POST /sorted", ({ body }) => sell(body.lines.map((line) => line.itemId).sort()));
    route("GET /nested", () => transaction(() => pool.query("SELECT * FROM items")));
    route("GET /parallel", async () => [200, (await Promise.all([pool.query("SELECT 1"), pool.query("SELECT 2")])).length]);`;
  const sale = { lines: [{ itemId: 1 }] };
  const operations = {
    "POST /items": null,
    "POST /sales": sale,
    "POST /sorted": sale,
    "GET /nested": null,
    "GET /parallel": null,
  };
  expect(
    await findings(
      {
        ...withPostgres(items, server),
        operations,
        settings: "budget: 1, also: [deadlocks], allow: [server-errors]",
      },
      2,
    ),
  ).toEqual([
    expect.stringMatching(/^POST \/sales .* got 500 .* while POST \/sales .* because the two deadlocked$/),
    expect.stringMatching(
      /^exhausted pool: GET \/nested \(8 at once\) never got a response; .*for SELECT \* FROM items.* the pool has 4 connections/,
    ),
  ]);
});

it.each([
  [
    "seeds twice",
    `if ((await q("SELECT 1 FROM items")).rowCount === 0) await q("INSERT INTO items DEFAULT VALUES");`,
    /the table items has 2 rows; one after the other, it has 1 row$/,
  ],
  [
    "migrates twice",
    `if (!(await q("SELECT to_regclass('tags') AS t")).rows[0].t) await q("CREATE TABLE tags (id int)");`,
    /api\d dies of .*already exists/,
  ],
  [
    "skips conflicts",
    `for (const name of "ab") await q("INSERT INTO items (name) VALUES ($1) ON CONFLICT DO NOTHING", [name]);`,
    undefined,
  ],
])("starts two replicas of an app that %s", async (_name, start, expected) => {
  const app = withPostgres(
    items,
    `const q = (...all) => pool.query(...all);
    route("POST /sales", async () => [200, (await q("UPDATE items SET sold = sold + 1")).command]); ${start}`,
  );
  const scenario = {
    operations: { "POST /sales": null },
    settings: "budget: 1, also: [start-up]",
    scenario: "nodes: { api: 2 }",
  };
  expect(await findings({ ...app, ...scenario }, expected ? 1 : 0)).toEqual(expected ? [expect.stringMatching(expected)] : []);
});

const paying = (key: string, settings: string): SmallApp => ({
  ...shopThatPays(`const previous = globalThis.lock;
    await (globalThis.lock = (async () => {
      await previous?.catch(() => {});
      if ((await get("SELECT status FROM orders WHERE id = ?", id)).status === "open") { await post("/charges", { "idempotency-key": ${key} }); ${markPaid}; }
    })());`),
  settings: `budget: 10, also: [retries], ${settings}`,
});

it("reports a retry with a new idempotency key: as a gap, or as a violation under exactly-once", async () => {
  const sentence =
    "repeated side effect: POST /orders/1/pay got 500 after an outgoing call timed out, and the client retried; POST pay.example/charges got 2 calls instead of 1, with the idempotency keys";
  expect(await findings(paying("crypto.randomUUID()", "side-effects: exactly-once"))).toEqual([
    expect.stringContaining(sentence),
  ]);
  const { verdict, notes } = await run(paying("crypto.randomUUID()", ""));
  expect([verdict, notes]).toEqual([
    "as expected",
    expect.arrayContaining([expect.stringMatching(/^not tested: whether POST .* may repeat its call .* the client retried/)]),
  ]);
});

it("fails an app that retries a call by itself, unless the key stays the same or the scenario accepts that", async () => {
  const retrying = (headers: string, settings = ""): SmallApp => ({
    ...shopThatPays(`if (await get("UPDATE orders SET status = 'paid' WHERE id = ? AND status = 'open' RETURNING id", id)) {
      const charge = () => Promise.race([post("/charges", ${headers}), sleep(500)]).catch(() => {});
      (await charge()) ?? (await charge());
    }`),
    settings: `budget: 10, also: [retries], ${settings}`,
  });
  const { verdict, failures, notes } = await run(retrying("{}"));
  expect([verdict, failures[0]?.violation.sentence]).toEqual(["violation", expect.stringContaining("and the app retried")]);
  const line = notes!.find((note) => note.startsWith("to accept"))!.replace(/^.*scenario: /, "");
  expect(line).toMatch(/^allow: .*repeated-call, at: "?POST pay.example\/charges/);
  await findings({ ...retrying("{}"), scenario: line }, 0);
  await findings(retrying("{}", "side-effects: best-effort"), 0);
  await findings(retrying('{ "idempotency-key": id }'), 0);
});

const letters = 'Array.from({ length: 8 }, () => "abcdefghij"[Math.floor(10 * Math.random())]).join("")';

it.each([
  ["one UUID", "crypto.randomUUID()", "ref", "{}", 1],
  ["one id of letters", letters, "ref", "{}", 1],
  ["a new id of letters in each attempt", letters, "newId()", "{}", 1],
  ["two ids of letters", letters, 'ref + "/" + other', "{}", 1],
  ["two new ids of letters in each attempt", letters, 'newId() + "/" + newId()', "{}", 1],
  ["two ids of letters, and one idempotency key", letters, 'ref + "/" + other', '{ "idempotency-key": id }', 0],
  ["a new id of letters, and one idempotency key", letters, "newId()", '{ "idempotency-key": id }', 0],
])("judges a repeated call whose URL has %s", async (_, newId, segment, headers, count) => {
  const app =
    shopThatPays(`if (await get("UPDATE orders SET status = 'paid' WHERE id = ? AND status = 'open' RETURNING id", id)) {
    const newId = () => ${newId}, ref = newId(), other = newId();
    const charge = () => Promise.race([post("/charges/" + ${segment}, ${headers}), sleep(500)]).catch(() => {});
    (await charge()) ?? (await charge());
  }`);
  const stars = segment.includes("/") ? "*/*" : "*";
  const sentence = expect.stringContaining(`POST pay.example/charges/${stars} got 2 calls instead of 1`);
  expect(await findings({ ...app, settings: "budget: 10, also: [retries]" }, count)).toEqual(Array(count).fill(sentence));
});

it("has an entry of a baseline for each call that the app repeats, which accepts no other", async () => {
  const app = shopThatPays(`if (await get("UPDATE orders SET status = 'paid' WHERE id = ? AND status = 'open' RETURNING id", id))
    for (const path of ["/charges", "/refunds"]) {
      const send = () => Promise.race([post(path, {}), sleep(500)]).catch(() => {});
      (await send()) ?? (await send());
    }`);
  const entries = currentEntries(await run({ ...app, settings: "budget: 10, also: [retries]" }, 2));
  expect(entries.map((found) => entries.map((entry) => accepts(entry, found)))).toEqual([
    [true, false],
    [false, true],
  ]);
  const ofOtherRoute = { ...entries[0]!, cause: [], signature: "checker/as-if-serial: POST /orders" };
  expect(accepts(entries[0]!, ofOtherRoute)).toBe(false);
  expect(accepts({ ...entries[0]!, signature: `${entries[0]!.signature}; without a crash` }, entries[0]!)).toBe(true);
});

it("accepts a key that stays the same, also when the process is killed", async () => {
  await findings({ ...paying("id", "side-effects: exactly-once"), scenario: "faults: [{ kill: api, at: 1s, for: 50ms }]" }, 0);
});

it("delivers signed webhooks twice, late and out of order, and leaves out their log", async () => {
  const event = { eventId: "evt_1", seats: 3, created: 100 };
  const names = ["adds", "overwrites", "unordered", "correct"];
  const app: SmallApp = {
    operations: Object.fromEntries(names.map((name) => [`POST /hooks/${name}`, event])),
    settings: 'budget: 1, webhooks: ["POST /hooks/*"]',
    fields: 'sign: ({ body, nowMs }) => ({ "X-Signature": body, "x-time": String(nowMs) })',
    server: `${sqlite(names.map((name) => `CREATE TABLE ${name} AS SELECT 0 AS seats, 0 AS created; CREATE TABLE ${name}_seen (event TEXT);`).join(""))}
      route("POST /hooks/{name}", async ({ name, body, headers }) => {
        if (headers["x-signature"] !== JSON.stringify(body) || Math.abs(headers["x-time"] - Date.now()) > 60000) return [401, {}];
        await atomically((get) => {
          const isKnown = get("SELECT 1 FROM " + name + "_seen WHERE event = ?", body.eventId);
          get("INSERT INTO " + name + "_seen VALUES (?)", body.eventId);
          if (name === "adds") get("UPDATE adds SET seats = seats + ?", body.seats);
          else if (name === "correct") get("UPDATE correct SET seats = ?, created = ? WHERE created < ?", body.seats, body.created, body.created);
          else if (name === "overwrites" || !isKnown) get("UPDATE " + name + " SET seats = ?", body.seats);
        });
        return [200, {}];
      });`,
  };
  expect(await findings(app, 3)).toEqual([
    expect.stringMatching(
      /^repeated webhook: POST \/hooks\/adds .* twice, and then the table adds has seats 6; after one delivery, it has 3$/,
    ),
    expect.stringMatching(
      /^repeated webhook: POST \/hooks\/overwrites .* again after .* has seats 3; after one delivery, it has 4$/,
    ),
    expect.stringMatching(/^webhooks out of order: POST \/hooks\/unordered .* has seats 3; in order, it has 4$/),
  ]);
});

it("pairs a wrong PIN, and a code that is never right, if they count failures", async () => {
  const app: SmallApp = {
    operations: { "POST /doors": { pin: 1234 }, "POST /codes": { pin: 1 } },
    settings: "budget: 1, also: [inputs]",
    server: `${sqlite("CREATE TABLE doors AS SELECT 0 AS failures; CREATE TABLE codes AS SELECT 0 AS failures")}
      route("POST /{table}", async ({ table, body }) => {
        const { failures } = await get("SELECT failures FROM " + table);
        await run("UPDATE " + table + " SET failures = ?", body.pin === 1234 && table === "doors" ? 0 : failures + 1);
        return [body.pin === 1234 && table === "doors" ? 200 : 403, {}];
      });`,
  };
  expect(await findings(app, 2)).toEqual(
    ["codes", "doors"].map((table) =>
      expect.stringContaining(`got 403, and then the table ${table} has failures 1; one after the other, it has 2`),
    ),
  );
});

const sharedState: SmallApp = {
  operations: {
    "POST /notes": { title: "milk" },
    "DELETE /notes/{id}": null,
    "GET /notes": null,
    "GET /notes/{id}": null,
    "GET /notes/{id}/page": null,
    "GET /notes/{id}/suggestion": null,
    "POST /previews": { title: "tea" },
  },
  server: `${sqlite("CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, title TEXT)")}
    const find = (id) => get("SELECT * FROM notes WHERE id = ?", id);
    const shared = {};
    let active = 0;
    route("POST /notes", async ({ body }) => [201, await get("INSERT INTO notes (title) VALUES (?) RETURNING id", body.title)]);
    route("DELETE /notes/{id}", async ({ id }) => (await run("DELETE FROM notes WHERE id = ?", id), [200, {}]));
    route("GET /notes", async () => {
      const titles = [];
      for (const { id } of await all("SELECT id FROM notes")) titles.push((await find(id)).title);
      return [200, titles];
    });
    route("GET /notes/{id}", async ({ id }) => (active++, [200, { ...(await find(id)), active: active--, at: Date.now() }]));
    route("GET /notes/{id}/page", async ({ id }) => {
      shared.note = await find(id);
      await all("SELECT count(*) FROM notes");
      return [200, { html: "<h1>" + shared.note?.title + "</h1>" }];
    });
    route("GET /notes/{id}/suggestion", async ({ id }) => (await find(id), [200, { id: 1 + Math.floor(Math.random() * 2) }]));
    route("POST /previews", async ({ body }) => ((shared.draft = body), await find(1), [200, shared.draft]));`,
};

it("finds reads that mix up their data or fail during a write, and accepts counters, times and random choices", async () => {
  expect(await findings({ ...sharedState, settings: "budget: 30, also: [reads]" }, 2)).toEqual([
    expect.stringMatching(
      /^data of another request: the response to GET \/notes\/1\/page has \w+ in html, .* GET \/notes\/2\/page$/,
    ),
    expect.stringMatching(/^data of another request: the response to POST \/previews .* in title/),
  ]);
  const settings = 'budget: 30, skip: ["GET /notes/{id}/page", "POST /previews"]';
  expect(await findings({ ...sharedState, settings: `${settings}, also: [reads]` })).toEqual([
    expect.stringMatching(/^GET \/notes got 500 .* while DELETE \/notes\/1 was in progress/),
  ]);
});
