/** The kinds of race that the search must reach, and the correct apps that look like them. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { kills, type SmallApp } from "./testing/apps.ts";
import { correctWithDatabase, counterNamed, markPaid, shopThatPays, sqlite } from "./testing/database-apps.ts";
import { campaignRunner } from "./testing/searching.ts";

const run = campaignRunner();
const findings = async (app: SmallApp): Promise<string[]> =>
  (await run(app, 5)).failures.map(({ violation }) => violation.sentence);

/** The full run of CI searches the correct apps with the default budget. */
const shortSearch = process.env["SEEDQUAKE_ALL"] === undefined ? { settings: "budget: 120" } : {};

it.each(Object.entries(correctWithDatabase))("an app with %s holds, and is rewound", async (_name, app) => {
  const { verdict, reason, notes = [], coverage } = await run({ ...shortSearch, ...app }, 4);
  expect(`${verdict}: ${reason}`).toMatch(/^as expected/);
  expect(coverage!.operations.filter(({ status }) => status !== "exercised")).toEqual([]);
  expect(notes.filter((note) => /started again|fresh start/.test(note))).toEqual([]);
});

it("gives the same verdicts whatever the columns and fields are called", async () => {
  const pool = [
    "id",
    "attempts",
    "remainingTokens",
    "versionNumber",
    "tookMs",
    "createdAt",
    "balance",
    "ok",
    "requestId",
    "slug",
  ];
  for (const [key, count, took, at] of fc.sample(fc.shuffledSubarray(pool, { minLength: 4, maxLength: 4 }), {
    seed: 7,
    numRuns: 3,
  })) {
    const names = { key: key!, count: count!, took: took!, at: at! };
    const verdicts = [(await run(counterNamed(names, false))).verdict, (await run(counterNamed(names, true))).verdict];
    expect(verdicts, JSON.stringify(names)).toEqual(["violation", "as expected"]);
  }
});

it("finds a charge that is made twice, although no response shows it", async () => {
  expect(await findings(shopThatPays(`${markPaid}; await post("/charges");`))).toEqual([
    expect.stringMatching(
      /^repeated side effect: .* POST pay.example\/charges got 2 calls; one after the other, it gets 1 call$/,
    ),
  ]);
});

it("finds a mail that is sent twice", async () => {
  const send = `const socket = (await import("node:net")).connect(25, "mail");
    const lines = ["HELO shop", "MAIL FROM:<shop@example.com>", "RCPT TO:<ann@example.com>", "DATA", "Subject: Paid\\r\\n\\r\\nThanks\\r\\n.", "QUIT"];
    for await (const _ of socket) if (lines.length > 0) socket.write(lines.shift() + "\\r\\n");`;
  const app = { ...shopThatPays(`${markPaid}; ${send}`), roles: "mail: smtp()" };
  expect(await findings(app)).toEqual([expect.stringContaining("MAIL smtp got 2 calls")]);
});

it("only warns of a call that a kill leaves out, unless the scenario opts in", async () => {
  const app = { ...shopThatPays(`if ((${markPaid}).changes) await post("/charges");`), scenario: kills };
  const { failures, notes } = await run(app);
  expect(failures).toEqual([]);
  expect(notes).toContainEqual(expect.stringContaining("after a fault, the call POST pay.example/charges was made less often"));
  expect(await findings({ ...app, settings: "side-effects: exactly-once" })).toEqual([
    expect.stringContaining("was partially applied"),
  ]);
});

it("finds a kill between two statements that do not pause, and nothing inside a transaction", async () => {
  const transfer = (begin: string, commit: string): SmallApp => ({
    operations: { "POST /transfers": null },
    scenario: kills,
    server: `${sqlite("CREATE TABLE IF NOT EXISTS debits (n INT); CREATE TABLE IF NOT EXISTS credits (n INT)")}
      route("POST /transfers", () => { db.exec("${begin} INSERT INTO debits VALUES (5); INSERT INTO credits VALUES (5); ${commit}"); return [201, {}]; });`,
  });
  const { failures } = await run(transfer("", ""));
  expect(failures[0]!.violation).toMatchObject({
    sentence: expect.stringMatching(/^partial write: /),
    data: { remedy: expect.stringContaining('exempt: ["POST /transfers"]') },
  });
  expect(await findings(transfer("BEGIN;", "COMMIT"))).toEqual([]);
});

it("suggests ignoring a gap in a Redis counter, unless the app also reads the counter", async () => {
  const cards = (before: string): SmallApp => ({
    operations: { "POST /cards": null },
    roles: "cache: redis()",
    scenario: kills,
    server: `import Redis from "ioredis"; const cache = new Redis({ host: "cache" });
      route("POST /cards", async () => { ${before} const id = await cache.incr("ids"); await cache.set("card:" + id, 1); return [201, { id }]; });`,
  });
  const remedyFor = async (app: SmallApp) => (await run(app)).failures[0]!.violation.data!["remedy"];
  const settings = 'ignore: ["redis ids"]';
  expect(await remedyFor(cards(""))).toContain(settings);
  expect(await findings({ ...cards(""), settings })).toEqual([]);
  expect(await remedyFor(cards('await cache.get("ids");'))).not.toContain(settings);
});

it("follows a chain of six requests to two different operations that exclude each other", async () => {
  const stages = ["draft", "filed", "checked", "priced", "signed"];
  const actions = [...stages.slice(1).map((to, i) => [to, stages[i]]), ["closed", "signed"], ["voided", "signed"]].reverse();
  const sentences = await findings({
    operations: { "POST /cases": null, ...Object.fromEntries(actions.map(([to]) => [`POST /cases/{id}/${to}`, null])) },
    server: `${sqlite("CREATE TABLE cases (id INTEGER PRIMARY KEY, stage TEXT DEFAULT 'draft')")}
      route("POST /cases", async () => [201, await get("INSERT INTO cases DEFAULT VALUES RETURNING id")]);
      for (const [to, from] of ${JSON.stringify(actions)})
        route("POST /cases/{id}/" + to, async ({ id }) => {
          const isReady = (await get("SELECT stage FROM cases WHERE id = ?", id))?.stage === from;
          return [isReady && (await run("UPDATE cases SET stage = ? WHERE id = ? AND stage <> ?", to, id, to)).changes ? 200 : 422, {}];
        });`,
  });
  expect(sentences).toContainEqual(
    expect.stringMatching(/POST \/cases\/1\/(voided|closed) and POST \/cases\/1\/(?!\1)\w+ both got 200/),
  );
});

it("finds that two different items under one parent are removed together, just before the limit", async () => {
  expect(
    await findings({
      operations: {
        "POST /shifts": null,
        "POST /shifts/{shiftId}/doctors": null,
        "DELETE /shifts/{shiftId}/doctors/{doctorId}": null,
      },
      server: `${sqlite("CREATE TABLE shifts (id INTEGER PRIMARY KEY); CREATE TABLE doctors (id INTEGER PRIMARY KEY, shift INT)")}
        route("POST /shifts", async () => [201, await get("INSERT INTO shifts DEFAULT VALUES RETURNING id")]);
        route("POST /shifts/{shiftId}/doctors", async ({ shiftId }) => [201, await get("INSERT INTO doctors (shift) VALUES (?) RETURNING id", shiftId)]);
        route("DELETE /shifts/{shiftId}/doctors/{doctorId}", async ({ shiftId, doctorId }) => {
          if (!(await get("SELECT 1 FROM doctors WHERE shift = ? AND id <> ?", shiftId, doctorId))) return [422, {}];
          return [(await run("DELETE FROM doctors WHERE id = ?", doctorId)).changes ? 204 : 404];
        });`,
    }),
  ).toEqual([expect.stringMatching(/^write skew: DELETE \S+\/(\d) and DELETE \S+\/(?!\1)\d both got 204/)]);
});

it("finds a month that a paid-until date has lost, although the date follows the clock", async () => {
  expect(
    await findings({
      operations: { "POST /plans": null, "POST /plans/{id}/renew": null },
      server: `${sqlite("CREATE TABLE plans (id INTEGER PRIMARY KEY, until TEXT)")}
        route("POST /plans", async () => [201, await get("INSERT INTO plans (until) VALUES (?) RETURNING id", new Date().toISOString())]);
        route("POST /plans/{id}/renew", async ({ id }) => {
          const { until } = await get("SELECT until FROM plans WHERE id = ?", id);
          await run("UPDATE plans SET until = ? WHERE id = ?", new Date(Date.parse(until) + 30 * 86_400_000).toISOString(), id);
          return [200, {}];
        });`,
    }),
  ).toEqual([expect.stringMatching(/^lost update: .* the table plans has until/)]);
});

it("starts the app for each try when a rewind misses state in memory, and finds the race there", async () => {
  const { failures, notes } = await run({
    operations: { "POST /votes": null, "GET /votes": null },
    server: `${sqlite("CREATE TABLE votes (n INT)")}
      let count = 0;
      route("GET /votes", () => [200, { count }]);
      route("POST /votes", async () => { const before = count; await run("INSERT INTO votes VALUES (1)"); count = before + 1; return [201, {}]; });`,
  });
  expect(notes).toContainEqual(expect.stringContaining("started again for each try, because GET /votes: count"));
  expect(failures[0]!.violation.sentence).toContain("gives count 1; one after the other, it gives 2");
});

it("lists wrong data before a 5xx that needs no overlap, and names GraphQL operations by their field", async () => {
  const ask = (query: string): string =>
    `await fetch("/graphql", { method: "POST", body: JSON.stringify({ query: "${query}" }) });`;
  expect(
    await findings({
      fields: `flows: { async claim({ fetch }) { await fetch("/broken", { method: "POST" }); ${ask("mutation { claim }")} ${ask("{ claims }")} } }`,
      server: `let claims = 0;
        route("POST /broken", () => [500, {}]);
        route("POST /graphql", async ({ body }) => {
          if (!body.query.startsWith("mutation")) return [200, { data: { claims } }];
          if (claims > 0) return [200, { errors: [{ message: "taken" }] }];
          await sleep(5);
          return [200, { data: { claim: ++claims } }];
        });`,
    }),
  ).toEqual([
    "both requests mutation claim as ann got 200; one after the other, the second gets errors",
    expect.stringMatching(/^POST \/broken as ann got 500 .* no other request in progress$/),
  ]);
});

const table = (schema: string, operations: string[], routes: string): SmallApp => ({
  operations: Object.fromEntries(operations.map((f) => [f, null])),
  server: `${sqlite(schema)}\n${routes}`,
});

it.each<[string, SmallApp, RegExp]>([
  [
    "a second redemption that only a flag shows, although every response has that flag",
    table(
      "CREATE TABLE codes (id INTEGER PRIMARY KEY, used INT DEFAULT 0)",
      ["POST /codes", "POST /codes/{id}/redeem", "GET /codes/{id}"],
      `route("POST /codes", async () => [201, await get("INSERT INTO codes DEFAULT VALUES RETURNING id")]);
      route("GET /codes/{id}", async ({ id }) => [200, { success: true, data: await get("SELECT * FROM codes WHERE id = ?", id) }]);
      route("POST /codes/{id}/redeem", async ({ id }) => {
        if ((await get("SELECT used FROM codes WHERE id = ?", id))?.used !== 0) return [200, { success: false }];
        await run("UPDATE codes SET used = 1 WHERE id = ?", id);
        return [200, { success: true }];
      });`,
    ),
    /success true/,
  ],
  [
    "a number that is computed from the largest id and given out twice",
    table(
      "CREATE TABLE invoices (id INTEGER PRIMARY KEY, number TEXT)",
      ["POST /invoices"],
      `route("POST /invoices", async () => {
        const { n } = await get("SELECT coalesce(max(id), 0) + 1 AS n FROM invoices");
        await run("INSERT INTO invoices (number) VALUES (?)", "INV-" + n);
        return [201, {}];
      });`,
    ),
    /number "?INV-/,
  ],
  [
    "two requests that respond with one id",
    table(
      "CREATE TABLE notes (id INTEGER PRIMARY KEY)",
      ["POST /notes"],
      `route("POST /notes", async () => {
        await run("INSERT INTO notes DEFAULT VALUES");
        return [201, await get("SELECT max(id) AS id FROM notes")];
      });`,
    ),
    /with id \d/,
  ],
  [
    "a read that creates its row twice",
    table(
      "CREATE TABLE carts (id INTEGER PRIMARY KEY)",
      ["GET /cart"],
      `route("GET /cart", async () => [200, (await get("SELECT id FROM carts")) ?? (await get("INSERT INTO carts DEFAULT VALUES RETURNING id"))]);`,
    ),
    /carts has 2 rows/,
  ],
  [
    "an update that is lost after the response",
    table(
      "CREATE TABLE totals (n INT); INSERT INTO totals VALUES (0)",
      ["POST /visits"],
      `route("POST /visits", () => {
        sleep(30).then(async () => run("UPDATE totals SET n = ?", (await get("SELECT n FROM totals")).n + 1));
        return [202, {}];
      });`,
    ),
    /both requests POST \/visits got 202, and then the table totals has n 1;/,
  ],
])("finds %s", async (_name, app, sentence) => {
  expect(await findings(app)).toContainEqual(expect.stringMatching(sentence));
});

it("gives no verdict if every write succeeds without changing anything", async () => {
  const { verdict, notes } = await run(
    table(
      "CREATE TABLE users (name TEXT NOT NULL)",
      ["POST /users"],
      `route("POST /users", () => run("INSERT INTO users VALUES (NULL)").catch(() => {}).then(() => [200, {}]));`,
    ),
  );
  expect(verdict).toBe("inconclusive");
  expect(notes).toContain("these succeeded without changing a database or a file: POST /users");
});

it("does not count a write that never changes anything as exercised, although another does", async () => {
  const { coverage } = await run(
    table(
      "CREATE TABLE users (name TEXT)",
      ["POST /users", "POST /posts"],
      `route("POST /users", () => run("INSERT INTO users VALUES ('a')").then(() => [200, {}])); route("POST /posts", () => [200, {}]);`,
    ),
  );
  expect(coverage!.operations.map(({ status }) => status)).toEqual(["exercised", "not-reached"]);
});

/** Lists with items. `routes` come after those that create and show them. */
const lists = (operations: SmallApp["operations"], routes: string): SmallApp => ({
  operations: { "POST /lists": null, "POST /lists/{listId}/items": null, "GET /lists/{listId}": null, ...operations },
  server: `${sqlite("CREATE TABLE lists (id INTEGER PRIMARY KEY, state TEXT DEFAULT 'open', size INT DEFAULT 0); CREATE TABLE items (id INTEGER PRIMARY KEY, list INT, place INT, done INT DEFAULT 0)")}
    route("POST /lists", async () => [201, await get("INSERT INTO lists DEFAULT VALUES RETURNING id")]);
    route("POST /lists/{listId}/items", ({ listId }) => atomically((sql) => {
      const list = sql("UPDATE lists SET size = size + 1 WHERE id = ? AND state = 'open' RETURNING size", listId);
      return list ? [201, sql("INSERT INTO items (list, place) VALUES (?, ?) RETURNING id", listId, list.size)] : [400, {}];
    }));
    route("GET /lists/{listId}", async ({ listId }) => {
      const list = await get("SELECT state, size FROM lists WHERE id = ?", listId);
      return list ? [200, { ...list, items: await all("SELECT place, done FROM items WHERE list = ?", listId) }] : [404, {}];
    });
    ${routes}`,
});

it("finds a race of two items that must both exist before their parent changes its state", async () => {
  const app = lists(
    { "POST /lists/{listId}/close": null, "POST /items/{itemId}/finish": null },
    `route("POST /lists/{listId}/close", async ({ listId }) =>
      [(await run("UPDATE lists SET state = 'closed' WHERE id = ? AND state = 'open' AND size > 0", listId)).changes ? 200 : 400, {}]);
    route("POST /items/{itemId}/finish", async ({ itemId }) => {
      const item = await get("SELECT list, (SELECT count(*) FROM items o WHERE o.list = i.list AND o.id <> i.id AND NOT done) AS open FROM items i JOIN lists l ON l.id = list WHERE i.id = ? AND state <> 'open'", itemId);
      if (!item) return [400, {}];
      await atomically((sql) => [sql("UPDATE items SET done = 1 WHERE id = ?", itemId), item.open || sql("UPDATE lists SET state = 'done' WHERE id = ?", item.list)]);
      return [200, {}];
    });`,
  );
  expect(await findings(app)).toEqual([expect.stringMatching(/finish.* state closed; .* done$/)]);
});

it("finds a race that shows only in the items beside those that are worked on", async () => {
  const app = lists(
    { "DELETE /items/{itemId}": null },
    `route("DELETE /items/{itemId}", async ({ itemId }) => {
      const item = await get("SELECT * FROM items WHERE id = ?", itemId);
      return atomically((sql) => {
        if (!item || !sql("DELETE FROM items WHERE id = ? RETURNING id", itemId)) return [404, {}];
        sql("UPDATE items SET place = place - 1 WHERE list = ? AND place > ?", item.list, item.place);
        sql("UPDATE lists SET size = size - 1 WHERE id = ?", item.list);
        return [200, {}];
      });
    });`,
  );
  expect(await findings(app)).toEqual([expect.stringMatching(/DELETE \/items.*place 2; .* 1$/)]);
});

it("fails a read that mixes the states before and after a write, and not one that reads atomically", async () => {
  const app = lists(
    { "GET /lists/{listId}/summary": null },
    `route("GET /lists/{listId}/summary", async ({ listId }) => {
      await get("SELECT 1 FROM lists WHERE id = ?", listId);
      return [200, { at: Date.now(), ...(await get("SELECT size, (SELECT count(*) FROM items WHERE list = l.id) AS n FROM lists l WHERE id = ?", listId)) }];
    });`,
  );
  const { failures, coverage, notes = [] } = await run(app);
  expect([coverage!.findings, failures[0]?.violation.sentence]).toEqual([
    1,
    expect.stringMatching(/^read skew: GET \/lists\/\d overlapped POST \/lists\/\d\/items/),
  ]);
  const line = notes.find((note) => note.startsWith("to accept"))!.replace(/^.*scenario: /, "");
  const allowed = await run({ ...app, scenario: line });
  expect([allowed.verdict, allowed.notes]).toEqual([
    "as expected",
    expect.arrayContaining([expect.stringMatching(/^allowed: read skew/)]),
  ]);
});

it("finds that a thing is created again while it is deleted", async () => {
  const app: SmallApp = {
    operations: { "POST /files": { content: "text" }, "DELETE /files/{id}": null },
    server: `${sqlite("CREATE TABLE files (id INTEGER PRIMARY KEY AUTOINCREMENT, content TEXT); CREATE TABLE blobs (content TEXT PRIMARY KEY)")}
      route("POST /files", async ({ body: { content } }) => {
        await run("INSERT OR IGNORE INTO blobs VALUES (?)", content);
        return [201, await get("INSERT INTO files (content) VALUES (?) RETURNING id", content)];
      });
      route("DELETE /files/{id}", ({ id }) => atomically((sql) => {
        const file = sql("DELETE FROM files WHERE id = ? RETURNING content", id);
        sql("DELETE FROM blobs WHERE content = ? AND content NOT IN (SELECT content FROM files)", file?.content ?? "");
        return [file ? 200 : 404, {}];
      }));`,
  };
  expect(await findings(app)).toEqual([expect.stringMatching(/POST \/files.*DELETE \/files.*blobs/)]);
});

it("finds two copies that end up with different values, although the schema has only one example", async () => {
  const app: SmallApp = {
    operations: { "PUT /theme": { colour: "red" } },
    server: `${sqlite("CREATE TABLE copies (place TEXT, colour TEXT); INSERT INTO copies VALUES ('a', ''), ('b', '')")}
      route("PUT /theme", async ({ body }) => {
        for (const place of ["a", "b"]) await run("UPDATE copies SET colour = ? WHERE place = ?", body.colour, place);
        return [200, {}];
      });`,
  };
  expect(await findings(app)).toEqual([expect.stringMatching(/PUT \/theme.*copies/)]);
});

it("finds a race behind a pool of one connection, where a held request blocks the other", async () => {
  const app: SmallApp = {
    operations: { "POST /likes": null },
    settings: "budget: 12",
    server: `${sqlite("CREATE TABLE users (n INT); CREATE TABLE likes (n INT)")}
      let queue = Promise.resolve();
      const pooled = (sql) => (queue = queue.then(() => all(sql)));
      route("POST /likes", async () => {
        for (let i = 0; i < 4; i++) await pooled("SELECT * FROM users");
        if ((await pooled("SELECT * FROM likes")).length === 0) {
          await pooled("SELECT * FROM users");
          await pooled("INSERT INTO likes VALUES (1)");
        }
        return [200, {}];
      });`,
  };
  expect(await findings(app)).toEqual([expect.stringMatching(/likes has 2 rows/)]);
});

it("finds the state in which a write that always succeeds changes something", async () => {
  const app = lists(
    { "DELETE /lists/{listId}/items": null },
    `route("DELETE /lists/{listId}/items", ({ listId }) => atomically((sql) => {
      if (sql("DELETE FROM items WHERE list = ? RETURNING id", listId)) sql("UPDATE lists SET size = 0 WHERE id = ?", listId);
      return [200, {}];
    }));`,
  );
  const { coverage } = await run({ ...app, settings: "budget: 40" });
  expect(coverage!.operations.map(({ status }) => status)).toEqual(["exercised", "exercised", "exercised"]);
});
