/** Learning from small servers: bodies, accounts, the file that is written, and what is said about writes that do not work. */

import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { type Lesson, learn, type Setting } from "./testing/learning.ts";
import { accounts, accountTables, pg, serverFiles } from "./testing/servers.ts";

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "learn-"));
  symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(project, "node_modules"), "junction");
});
afterEach(() => rmSync(project, { recursive: true }));

/** Also checks that whatever learning reports as working works in a run. */
async function learnFrom(files: Record<string, string>, setting: Setting = {}): Promise<Lesson> {
  writeFiles(project, files);
  const lesson = await learn(project, { document: "../openapi.json", ...setting });
  expect(await lesson.lost()).toEqual([]);
  return lesson;
}

/** The scenario's own survey must get every operation to succeed with what was learned, also with other random values. */
async function expectToSend(lesson: Lesson, f: string): Promise<void> {
  const { coverage, notes } = await lesson.run(2);
  expect(coverage?.operations, notes?.join("\n")).toContainEqual(expect.objectContaining({ name: f, status: "exercised" }));
}

describe("bodies", () => {
  const tables = "CREATE TABLE items (id INTEGER PRIMARY KEY, label TEXT NOT NULL, n INTEGER)";
  const insert = (label: string, n = "1"): string =>
    `return [201, (await query("INSERT INTO items (label, n) VALUES ($1, $2) RETURNING *", ${label}, ${n}))[0]];`;

  it("follows what a handler reads into objects and lists, and links ids", async () => {
    const lesson = await learnFrom(
      serverFiles(
        {
          "POST /items": insert("body.item.label.trim()"),
          "POST /orders": `for (const line of body.lines) {
              if ((await query("SELECT 1 FROM items WHERE id = $1", line.itemId)).length === 0 || !(line.quantity > 0)) return [400, {}];
            }
            ${insert("'order'")}`,
        },
        tables,
      ),
    );
    expect(lesson.found[0]).toContain("2 of 2 writes changed a store");
    expect(lesson.bodyOf("POST /items")).toMatchObject({ properties: { item: { properties: { label: { type: "string" } } } } });
    expect(lesson.bodyOf("POST /orders")).toMatchObject({
      properties: { lines: { items: { required: ["itemId", "quantity"] } } },
    });
    await expectToSend(lesson, "POST /orders");
  });

  it("retries a write on a new resource if another write has closed the first", async () => {
    const handlers = {
      "POST /items": insert('"a"'),
      "POST /items/{id}/archive": 'await query("UPDATE items SET n = 0 WHERE id = $1", id); return [200, {}];',
      "POST /items/{id}/likes": `return [(await query("UPDATE items SET n = n + 1 WHERE id = $1 AND n > 0 RETURNING n", id)).length ? 200 : 409, {}];`,
    };
    expect((await learnFrom(serverFiles(handlers, tables))).working).toEqual(Object.keys(handlers));
  });

  it("keeps the plain values of a write that no guess has given an effect", async () => {
    const lesson = await learnFrom(serverFiles({ "POST /quotes": "return [body.amount ? 200 : 400, {}];" }, tables));
    expect(lesson.needed).toEqual([expect.stringContaining('sent POST /quotes {"amount":1}')]);
  });

  it("makes a parent again for the deletion of its child", async () => {
    const remove = (table: string): string =>
      `return [(await query("DELETE FROM ${table} WHERE id = $1 RETURNING id", id)).length ? 200 : 404, {}];`;
    const handlers = {
      "POST /items": insert('"a"'),
      "POST /items/{id}/tags": `const [tag] = await query("INSERT INTO tags SELECT $1, id FROM items WHERE id = $2 RETURNING id", randomUUID(), id);
        return [tag ? 201 : 404, tag];`,
      "DELETE /items/{id}": `await query("DELETE FROM tags"); ${remove("items")}`,
      "DELETE /tags/{id}": remove("tags"),
    };
    const lesson = await learnFrom(serverFiles(handlers, `${tables}; CREATE TABLE tags (id TEXT, item INTEGER)`));
    expect(lesson.needed).toEqual([]);
  });

  it("links the id of a new row to its own route where the path ends with its parent", async () => {
    const handlers = {
      "POST /items": insert('"a"'),
      "POST /tags/item/{id}": 'return [201, { tag: (await query("INSERT INTO tags (n) VALUES (0) RETURNING id"))[0] }];',
      "PUT /tags/{id}":
        'return [(await query("UPDATE tags SET n = n + 1 WHERE id = $1 RETURNING n", id)).length ? 200 : 404, {}];',
      "POST /pins": insert("body.label"),
    };
    const { text } = await learnFrom(serverFiles(handlers, `${tables}; CREATE TABLE tags (id INTEGER PRIMARY KEY, n INTEGER)`));
    expect(text).toContain("$response.body#/tag/id");
  });

  it("says that a write needs an uploaded file", async () => {
    const { needed } = await learnFrom(serverFiles({ "POST /photos": "return [request.file ? 201 : 400, {}];" }, tables));
    expect(needed).toEqual([expect.stringContaining("it reads an uploaded file")]);
  });

  it("takes fields and values from messages where the handler reads a copy", async () => {
    const handler = `const { label, size } = { ...body };
      if (size === undefined) return [400, { error: "size is required" }];
      if (size !== "large") return [400, { error: "size must be one of: large, small" }];
      ${insert("label")}`;
    const lesson = await learnFrom(serverFiles({ "POST /items": handler }, tables));
    expect(lesson.bodyOf("POST /items")).toMatchObject({ properties: { size: { example: "large" }, label: { type: "string" } } });
  });

  it("follows an error that the handler only logs", async () => {
    const handler = `const { code } = { ...body };
      if (code === undefined) return console.log("\\x1b[31mValidationError: Item.code cannot be null\\x1b[39m") ?? [200, null];
      ${insert("code")}`;
    const lesson = await learnFrom(serverFiles({ "POST /things": handler }, tables));
    expect([lesson.needed, lesson.bodyOf("POST /things")]).toMatchObject([[], { required: ["code"] }]);
  });

  it("takes fields and their types from the table where the handler says nothing", async () => {
    const handler = `const { unitPrice, kind } = { ...body };
      if (typeof unitPrice !== "number" || !kind) return [400, {}];
      return [201, await query("INSERT INTO products (unit_price, kind) VALUES ($1, $2)", unitPrice, kind)];`;
    const table = "CREATE TABLE products (id INTEGER PRIMARY KEY, unit_price REAL, kind TEXT CHECK (kind IN ('book', 'toy')))";
    const lesson = await learnFrom(serverFiles({ "POST /products": handler }, table));
    expect(lesson.bodyOf("POST /products")).toEqual({
      type: "object",
      required: ["unitPrice", "kind"],
      properties: {
        unitPrice: expect.objectContaining({ type: "integer" }),
        kind: { type: "string", enum: ["book", "toy"], example: "book" },
      },
    });
  });

  it("keeps the allowed values of an optional column, and of a message whose first value changes nothing", async () => {
    const handlers = {
      "POST /teams": `return [201, (await query("INSERT INTO teams (name, size) VALUES ($1, $2) RETURNING id", body.name, body.size))[0]];`,
      "PUT /teams/{id}": `if (!["v1.free", "v1.pro"].includes(body.plan)) return [400, { error: "plan must be one of: v1.free, v1.pro" }];
        return [200, await query("UPDATE teams SET plan = $1 WHERE id = $2 AND plan <> $3", body.plan, id, body.plan)];`,
    };
    const table = `CREATE TABLE teams (id INTEGER PRIMARY KEY, name TEXT NOT NULL, size TEXT CHECK (size IN ('s', 'm')), plan TEXT DEFAULT 'v1.free')`;
    const lesson = await learnFrom(serverFiles(handlers, table));
    expect(lesson.bodyOf("POST /teams")).toMatchObject({ properties: { size: { enum: ["s", "m"] } } });
    expect(lesson.bodyOf("PUT /teams/{id}")).toMatchObject({
      properties: { plan: { enum: ["v1.free", "v1.pro"], example: "v1.pro" } },
    });
  });

  it("sends values that change the row, and every allowed value, with `also: [inputs]`", async () => {
    const handlers = {
      "POST /teams": `return [201, (await query("INSERT INTO teams DEFAULT VALUES RETURNING id"))[0]];`,
      "PUT /teams/{id}": `const { plan, seats } = body;
        if (!/^[a-f]$/.test(plan)) return [400, { error: "plan must be one of: a, b, c, d, e, f" }];
        return [200, await query("UPDATE teams SET plan = $1, seats = $2, version = version + 1 WHERE id = $3", plan, seats, id)];`,
    };
    const table =
      "CREATE TABLE teams (id INTEGER PRIMARY KEY, plan TEXT DEFAULT 'a', seats INTEGER DEFAULT 1, version INTEGER DEFAULT 0)";
    const { known, trials } = await (await learnFrom(serverFiles(handlers, table), { also: ["inputs"] })).discovery();
    const updates = known.filter(({ template }) => template.f.startsWith("PUT"));
    expect(updates.map(({ template }) => trials.newBuilder().send(template, undefined).call.body)).toEqual(
      [..."bacdef"].map((plan) => ({ plan, seats: 2 })),
    );
  });

  it("sends the headers that a handler requires, and no others", async () => {
    const handlers = {
      "POST /shops": `return [201, (await query("INSERT INTO shops VALUES ($1) RETURNING id", randomUUID()))[0]];`,
      "POST /items": `const debug = headers["x-debug"];
        if (!headers["x-device"] || (await query("SELECT 1 FROM shops WHERE id = $1", headers["x-shop-id"])).length === 0) return [400, {}];
        if (headers["x-api-version"] !== "v2.1") return [400, { error: "X-Api-Version must be one of: v2.1" }];
        ${insert('headers["idempotency-key"]')}`,
    };
    const { text, needed } = await learnFrom(serverFiles(handlers, `${tables}; CREATE TABLE shops (id TEXT)`));
    const names = parse(text).paths["/items"].post.parameters.map(({ name }: { name: string }) => name);
    expect([needed, names]).toEqual([[], ["x-device", "x-shop-id", "x-api-version", "idempotency-key"]]);
  });

  it("confirms a password where a message asks for that", async () => {
    const handler = `const { confirmPassword } = { ...body };
      if (!body.password || body.password !== confirmPassword) return [422, { error: "password does not match its confirmation" }];
      ${insert("'a'")}`;
    expect((await learnFrom(serverFiles({ "POST /items": handler }, tables))).needed).toEqual([]);
  });

  it("writes down a value that the project's document lacks", async () => {
    const handler = `if (body.currency !== "EUR") return [400, { error: "currency must be one of EUR, USD" }]; ${insert("'a'")}`;
    const schema = { type: "object", required: ["currency"], properties: { currency: { type: "string" } } };
    const post = { requestBody: { content: { "application/json": { schema } } }, responses: {} };
    const document = JSON.stringify({ openapi: "3.1.0", info: { title: "", version: "" }, paths: { "/items": { post } } });
    const lesson = await learnFrom({ ...serverFiles({ "POST /items": handler }, tables), "openapi.json": document });
    expect(lesson.bodyOf("POST /items")).toMatchObject({ properties: { currency: { example: "EUR" } } });
  });

  it("says that the app may be at fault for a 500, but not for a 400", async () => {
    const handlers = { "POST /a": "return [500, {}];", "POST /b": "return [400, {}];", "POST /items": insert("'a'") };
    expect((await learnFrom(serverFiles(handlers, tables))).needed).toEqual([
      expect.stringMatching(/^POST \/a\n.*If the request is valid, correct the app/s),
      expect.stringMatching(/^POST \/b\n.*correct the request$/s),
    ]);
  });

  it("does not count a rejected form for the message in its session, and lists writes with one cause once", async () => {
    const broken = 'console.error("Error: no key"); return [500, {}];';
    const handlers = {
      "POST /form": 'await query("INSERT INTO sessions VALUES (1)"); return [302, {}];',
      "POST /a": broken,
      "POST /b": broken,
      "POST /items": insert("'a'"),
    };
    const lesson = await learnFrom(serverFiles(handlers, `${tables}; CREATE TABLE sessions (n INTEGER)`));
    expect(lesson.needed).toEqual([
      expect.stringMatching(/^POST \/a, POST \/b: fail with the same error\n[\s\S]*cause: Error: no key/),
      expect.stringMatching(/^POST \/form\n/),
    ]);
    const { coverage, notes } = await lesson.run(2);
    expect([coverage?.findings, notes]).toEqual([
      1,
      expect.arrayContaining([expect.stringMatching(/^reported with POST \/a, .*: POST \/b$/)]),
    ]);
  });

  it("does not count a 2xx that changes nothing, or whose change is rolled back", async () => {
    const undone = `await query("BEGIN"); await query("INSERT INTO items (label) VALUES ('a')"); await query("ROLLBACK"); return [200, {}];`;
    const handlers = {
      "POST /none": `await query("UPDATE items SET n = 1 WHERE id = 0"); return [200, {}];`,
      "POST /undone": undone,
    };
    const { found, needed } = await learnFrom(serverFiles(handlers, tables));
    expect(found[0]).toContain("0 of 2 writes");
    expect(needed).toEqual([expect.stringContaining("but no store changed"), expect.stringContaining("but no store changed")]);
  });

  it("outlasts a rate limit and a crash", async () => {
    const handler = `if (Date.now() < (globalThis.next ?? 0)) return [429, {}];
      globalThis.next = Date.now() + 600_000;
      if (typeof body.label !== "string") return new Promise(() => setTimeout(() => { throw new Error("no label"); }));
      ${insert("body.label")}`;
    expect((await learnFrom(serverFiles({ "POST /items": handler }, tables))).found[0]).toContain("1 of 1 write");
  });

  it("lists stuck writes with the most blocking first, and continues from the user's edit", async () => {
    const files = serverFiles(
      {
        "POST /gifts": `return body.colour === "?" ? [201, {}] : [400, { error: "no" }];`,
        "POST /items": `if (body.label === undefined || body.voucher !== "OPEN-7") return [400, { error: "unknown voucher" }]; ${insert("body.label")}`,
        "POST /items/{id}/bump": `return (await query("UPDATE items SET n = n + 1 WHERE id = $1 RETURNING *", id)).length > 0 ? [200, {}] : [404, {}];`,
        "POST /spare": insert("'spare'").replace("items (label, n)", "spares (label, n)"),
      },
      `${tables}; ${tables.replace("items", "spares")}`,
    );
    const first = await learnFrom(files);
    expect(first.needed.map((item) => item.split("\n")[0])).toEqual([
      "POST /items, which blocks 1 other write",
      "POST /gifts",
      "POST /items/{id}/bump",
    ]);
    expect(first.needed[0]).toMatch(/\nsent POST \/items \{.*"voucher".*\ngot 400 \{"error":"unknown voucher"\}\n/);
    const line = Number(/edit scenarios\/app\.openapi\.yaml:(\d+): give voucher/.exec(first.needed[0]!)?.[1]);
    const lines = first.text.split("\n");
    const edited = lines.with(line - 1, lines[line - 1]!.replace(/voucher: .*/, "voucher: { example: OPEN-7 } # ours"));
    const file = join(project, "scenarios/app.openapi.yaml");
    writeFileSync(file, edited.join("\n").replace(/^ {2}\/spare:\n(?: {4}.*\n)+/m, ""));

    const second = await learn(project, { document: "../openapi.json" });
    expect(second.needed.map((item) => item.split("\n")[0])).toEqual(["POST /gifts"]);
    expect(second.text).toContain("voucher: { example: OPEN-7 } # ours");
    expect(second.operations).not.toContain("POST /spare");
    expect((await learn(project, { document: "../openapi.json" })).files).toEqual([]);
    expect(readFileSync(file, "utf8")).toBe(second.text);
  });

  it("says what to do where there is neither a router nor a document", async () => {
    const { openapi, needed } = await learnFrom(serverFiles({}, tables), { document: undefined as never });
    expect([openapi, needed]).toEqual([
      undefined,
      [expect.stringMatching(/no routes were found.*`flows` in scenarios\/app\.app\.ts/)],
    ]);
  });
});

describe("links", () => {
  const tables = "CREATE TABLE carts (id TEXT PRIMARY KEY, paid INTEGER DEFAULT 0); CREATE TABLE payments (cart TEXT)";
  const shop = {
    "POST /carts": `return [201, (await query("INSERT INTO carts (id) VALUES ($1) RETURNING id", randomUUID()))[0]];`,
    "POST /payments": `if (typeof body.basket !== "string") return [400, { error: "basket must be a string" }];
      const [cart] = await query("SELECT paid FROM carts WHERE id = $1", body.basket);
      if (cart === undefined) return [404, { error: "basket not found" }];
      if (cart.paid) return [409, { error: "already paid" }];
      await query("INSERT INTO payments (cart) VALUES ($1)", body.basket);
      await query("UPDATE carts SET paid = 1 WHERE id = $1", body.basket);
      return [201, { paid: true }];`,
  };
  const linksOf = ({ text }: Lesson): unknown =>
    Object.values<{ links?: object }>(parse(text).paths["/carts"].post.responses)[0]!.links;
  const basket = { operationRef: "#/paths/~1payments/post", requestBody: { basket: "$response.body#/id" } };

  it("finds the race behind an id that has another name, and changes nothing in a second init", async () => {
    const lesson = await learnFrom(serverFiles(shop, tables));
    expect(linksOf(lesson)).toEqual({ "post-payments.basket": basket });
    expect((await lesson.run(1)).coverage?.findings).toBe(1);
    expect((await learn(project, { document: "../openapi.json" })).files).toEqual([]);
  });

  it("writes a file for a link that the project's document lacks, and keeps the document's own links", async () => {
    const schema = { type: "object", required: ["basket"], properties: { basket: { type: "string" } } };
    const own = { operationId: "show", parameters: { id: "$response.body#/id" } };
    const paths = {
      "/carts": { post: { responses: { 201: { description: "", links: { own } } } } },
      "/carts/{id}": { get: { operationId: "show", responses: {} } },
      "/payments": { post: { requestBody: { content: { "application/json": { schema } } }, responses: {} } },
    };
    const handlers = { ...shop, "GET /carts/{id}": `return [200, await query("SELECT * FROM carts WHERE id = $1", id)];` };
    const lesson = await learnFrom({
      ...serverFiles(handlers, tables),
      "openapi.json": JSON.stringify({ openapi: "3.1.0", paths }),
    });
    expect(linksOf(lesson)).toEqual({
      own: { operationRef: "#/paths/~1carts~1%7Bid%7D/get", parameters: own.parameters },
      "post-payments.basket": basket,
    });
  });
});

describe("accounts", () => {
  const forAdmins = {
    "POST /purge": `return !user ? [401, {}] : !/^admin$/i.test(user.role) ? [403, {}] : [200, await query("INSERT INTO notes (text) VALUES ('purged')")];`,
  };

  it("writes no login where the workload finds it, and no password or token into the file", async () => {
    const lesson = await learnFrom(serverFiles(accounts, accountTables()));
    expect(lesson.fields).toBe("");
    expect(lesson.text).not.toMatch(/Secret|[\da-f]{32}/);
    await expectToSend(lesson, "POST /notes");
  });

  it("logs in to an app that refuses requests with 200", async () => {
    const refusing = (handler: string): string => handler.replace("[401, {}]", '[200, { message: "A token is required" }]');
    const handlers = {
      ...accounts,
      "GET /notes": refusing(accounts["GET /notes"]),
      "POST /notes": refusing(accounts["POST /notes"]),
    };
    await expectToSend(await learnFrom(serverFiles(handlers, accountTables())), "POST /notes");
  });

  it("recognises them by behaviour under any names, and skips what ends the session", async () => {
    const handlers = {
      "POST /people": accounts["POST /register"],
      "POST /enter": accounts["POST /login"].replace("token:", "pass:"),
      "GET /notes": accounts["GET /notes"],
      "POST /notes": accounts["POST /notes"],
      "POST /leave": `return user ? [200, await query("DELETE FROM users WHERE id = $1", user.id)] : [401, {}];`,
    };
    const files = serverFiles(handlers, accountTables());
    const lesson = await learnFrom({
      ...files,
      "server.js": files["server.js"]!.replace(/ \?\? request.headers.authorization.*\)\)/, ")"),
    });
    expect(lesson.fields).toContain('return { "x-session": ');
    expect(lesson.skip).toEqual(["POST /leave"]);
    await expectToSend(lesson, "POST /notes");
  });

  it("logs ann in with the credentials of the environment", async () => {
    const tables = `${accountTables(", role TEXT")}; INSERT INTO users VALUES (1, 'boss@example.com', 'hunter-2', 'admin')`;
    const lesson = await learnFrom(serverFiles({ ...accounts, ...forAdmins }, tables), {
      env: { BOSS_EMAIL: "boss@example.com", BOSS_PASSWORD: "hunter-2" },
    });
    expect(lesson.fields).toContain("// ann logs in as boss@example.com, from the variables BOSS_EMAIL and BOSS_PASSWORD");
    expect(lesson.text).not.toContain("hunter-2");
    await expectToSend(lesson, "POST /purge");
  });

  it("sends each write as an account that may do it, and finds a race between customers", async () => {
    const only = (role: string): string =>
      `if (user?.role !== "${role}") return user ? [403, { error: "only for ${role}s" }] : [401, {}];`;
    const handlers = {
      "POST /register": accounts["POST /register"],
      "POST /login": accounts["POST /login"],
      "POST /seats": `${only("admin")} return [201, (await query("INSERT INTO seats DEFAULT VALUES RETURNING id"))[0]];`,
      "POST /seats/{id}/book": `${only("customer")}
        const [seat] = await query("SELECT * FROM seats WHERE id = $1", id);
        if (seat === undefined || seat.owner !== null) return [seat ? 409 : 404, {}];
        return [200, await query("UPDATE seats SET owner = $1 WHERE id = $2", user.id, id)];`,
      "POST /audits": `${only("auditor")} return [201, await query("INSERT INTO notes (text) VALUES ('audit')")];`,
      "POST /trips": `${only("driver")} return [201, await query("INSERT INTO notes (text) VALUES ('trip')")];`,
    };
    const tables = `${accountTables(", role TEXT DEFAULT 'customer'")}; CREATE TABLE seats (id INTEGER PRIMARY KEY, owner INTEGER);
      INSERT INTO users VALUES (1, 'admin@example.com', 'pass-1', 'admin'), (2, 'books@example.com', 'pass-2', 'auditor')`;
    const env = {
      ADMIN_EMAIL: "admin@example.com",
      ADMIN_PASSWORD: "pass-1",
      BOOKS_EMAIL: "books@example.com",
      BOOKS_PASSWORD: "pass-2",
    };
    const lesson = await learnFrom(serverFiles(handlers, tables), { env });
    expect(lesson.needed).toEqual([]);
    const { known } = await lesson.discovery();
    expect(Object.fromEntries(known.map(({ template }) => [template.f, template.senders]))).toMatchObject({
      "POST /seats": ["ann"],
      "POST /seats/{id}/book": ["bob", "cat"],
      "POST /audits": ["books"],
      "POST /trips": ["driver"],
    });
    expect((await lesson.run(1)).coverage?.pairs).toContainEqual(
      expect.objectContaining({ first: "POST /seats/{id}/book", status: "failed" }),
    );
    expect((await learn(project, { document: "../openapi.json", env, fields: lesson.fields })).needed).toEqual([]);
  });

  it("signs up with each role that is offered, and at another sign-up", async () => {
    const signUp = (role: string): string =>
      accounts["POST /register"].replace(
        "return [201",
        `await query("UPDATE users SET trade = $1 WHERE email = $2", ${role}, body.email); return [201`,
      );
    const only = (role: string): string => `if (user && user.trade !== "${role}") return [403, {}]; ${accounts["POST /notes"]}`;
    const handlers = {
      "POST /register": `if (!["guest", "host"].includes(body.trade)) return [400, { error: "trade must be guest or host" }]; ${signUp("body.trade")}`,
      "POST /cleaners/register": signUp('"cleaner"'),
      "POST /login": accounts["POST /login"],
      "POST /stays": only("guest"),
      "POST /rooms": only("host"),
      "POST /shifts": only("cleaner"),
    };
    const { needed, fields } = await learnFrom(serverFiles(handlers, accountTables(", trade TEXT")));
    expect([needed, fields]).toEqual([[], expect.stringContaining('accounts: ["cleaner", "host"]')]);
  });

  it("finds a Bearer token in another header, where a wrong token and a missing right get the same status", async () => {
    const handlers = {
      "POST /register": accounts["POST /register"],
      "POST /login": accounts["POST /login"],
      "POST /notes": `if (!headers.token) return [401, {}];
        [user] = await query("SELECT * FROM users WHERE id = $1", sessions.get(headers.token.split(" ")[1]));
        if (!user?.is_admin) return [403, { error: user ? "only for administrators" : "wrong token" }]; ${accounts["POST /notes"]}`,
    };
    const { needed, fields } = await learnFrom(serverFiles(handlers, accountTables(", is_admin INTEGER DEFAULT 0")));
    expect([needed, fields]).toEqual([[], expect.stringContaining("return { token: `Bearer ")]);
  });

  it("sends nothing after the deadline, and says where it stopped", async () => {
    const lesson = await learnFrom(serverFiles(accounts, accountTables()), { deadlineMs: 0 });
    expect(lesson).toMatchObject({
      endedBefore: "log-in",
      needsTime: true,
      working: [],
      needed: [expect.stringContaining("longer --time"), "not learned yet: POST /register, POST /login, POST /notes"],
    });
  });

  it("names only the empty table that keeps the sign-up from working", async () => {
    const register = `try { (await query("SELECT * FROM plans"))[0].id; } catch (error) { return [500, { error: error.message }]; }`;
    const tables = `${accountTables()}; CREATE TABLE plans (id INTEGER)`;
    const { needed } = await learnFrom(serverFiles({ ...accounts, "POST /register": register }, tables));
    expect(needed).toEqual([expect.stringMatching(/^POST \/register, which blocks 1 .*\nadd the rows of plans /s)]);
  });

  it("sends the password of the sign-up where a write asks for it again", async () => {
    const handlers = {
      ...accounts,
      "POST /register": `if (body.password?.includes?.("-")) return [400, { error: "password has a hyphen" }]; ${accounts["POST /register"]}`,
      "PUT /vault": `if (!user || body.password !== user.password) return [401, {}];
        await query("INSERT INTO notes (text) VALUES ('a')"); return [200, {}];`,
    };
    expect((await learnFrom(serverFiles(handlers, accountTables()))).working).toContain("PUT /vault");
  });

  it("logs in to an app that refuses a missing token with 404", async () => {
    const handlers = Object.entries(accounts).map(([f, code]) => [f, f.includes("notes") ? code.replace("401", "404") : code]);
    expect((await learnFrom(serverFiles(Object.fromEntries(handlers), accountTables()))).working).toContain("POST /notes");
  });

  it("uses a seeded user where nobody can sign up", async () => {
    const { "POST /register": _, ...handlers } = accounts;
    const files = serverFiles(handlers, `${accountTables()}; INSERT INTO users VALUES (1, 'demo@example.com', 'demo-pass')`);
    const lesson = await learnFrom({
      ...files,
      "seeds/users.json": '[{ "email": "demo@example.com", "password": "demo-pass" }]',
    });
    expect(lesson.fields).toContain("// All users log in as demo@example.com, from seeds/users.json.");
    await expectToSend(lesson, "POST /notes");
  });

  const verifying = (secret: string, text: string): string =>
    accounts["POST /register"].replace(
      "return [201",
      `const secret = ${secret}; await query("UPDATE users SET secret = $1 WHERE email = $2", secret, body.email); mail(body.email, ${text}); return [201`,
    );
  const verify = (secret: string): string =>
    `return (await query("UPDATE users SET verified = 1 WHERE secret = $1 RETURNING id", ${secret})).length > 0 ? [200, {}] : [404, {}];`;

  it.each([
    [
      "follows a link",
      {
        "POST /register": verifying("randomUUID()", '"Open https://shop.example/go/" + secret + "."'),
        "GET /go/{id}": verify("id"),
      },
    ],
    [
      "posts a link's token",
      {
        "POST /register": verifying("randomUUID()", '"https://shop.example/page?t=" + secret'),
        "POST /confirm": verify("body.hash"),
      },
    ],
    [
      "posts a code",
      {
        "POST /register": verifying("String(100000 + Math.floor(Math.random() * 899999))", '"Your code is " + secret'),
        "POST /confirm": verify("body.code"),
      },
    ],
  ])("%s from the verification mail", async (_, handlers) => {
    const lesson = await learnFrom(
      serverFiles({ ...accounts, ...handlers }, accountTables(", verified INTEGER DEFAULT 0, secret TEXT")),
      { roles: "mail: smtp()" },
    );
    expect(lesson.fields).toContain("// Each user is verified with the mail that the app sends.");
    await expectToSend(lesson, "POST /notes");
  });

  it.each([
    ["SQLite", accountTables(", verified INTEGER DEFAULT 0, role TEXT DEFAULT 'user'"), undefined, ""],
    [
      "PostgreSQL",
      `CREATE TYPE rank AS ENUM ('MEMBER', 'ADMIN'); ${accountTables(", verified boolean DEFAULT false, role rank DEFAULT 'MEMBER'", "serial")}`,
      pg,
      "db: postgres()",
    ],
  ])("marks users as verified and ann as an administrator in %s", async (_, tables, driver, roles) => {
    const lesson = await learnFrom(serverFiles({ ...accounts, ...forAdmins }, tables, driver), { roles });
    expect(lesson.fields).toContain(
      "// Each user is marked as verified in the table users.\n  // ann is made an administrator in the table users.",
    );
    await expectToSend(lesson, "POST /purge");
  });

  it("gives ann a role in a table that joins users and roles", async () => {
    const tables = `${accountTables()}; CREATE TABLE roles (id INTEGER, name TEXT); INSERT INTO roles VALUES (1, 'user'), (7, 'admin');
      CREATE TABLE user_roles (userId INTEGER, roleId INTEGER, createdAt TEXT NOT NULL)`;
    const purge = `if (!user) return [401, {}];
      if ((await query("SELECT 1 FROM user_roles WHERE userId = $1 AND roleId = 7", user.id)).length === 0) return [403, {}];
      return [200, await query("INSERT INTO notes (text) VALUES ('purged')")];`;
    const lesson = await learnFrom(serverFiles({ ...accounts, "POST /purge": purge }, tables));
    expect(lesson.fields).toContain("// ann is made an administrator in the table user_roles.");
    await expectToSend(lesson, "POST /purge");
  });

  it("lets all users share an account that can be created only once", async () => {
    const once = `if ((await query("SELECT 1 FROM users")).length > 0) return [400, {}]; ${accounts["POST /register"]}`;
    const lesson = await learnFrom(serverFiles({ ...accounts, "POST /register": once }, accountTables()));
    expect(lesson.fields).toContain("succeeds only once");
    await expectToSend(lesson, "POST /notes");
  });

  it("asks for a login where none could be obtained, and then uses the user's", async () => {
    const handlers = { "POST /notes": accounts["POST /notes"].replace("user ?", 'headers["x-staff"] === "yes" ?') };
    const first = await learnFrom(serverFiles(handlers, accountTables()));
    expect(first.needed).toEqual([
      expect.stringMatching(
        /^POST \/notes: denied without an account\n.*\ngot 401.*\nedit scenarios\/app\.app\.ts: add a function `login`/,
      ),
    ]);
    const second = await learn(project, { document: "../openapi.json", fields: 'login: async () => ({ "x-staff": "yes" }),' });
    expect([second.needed, second.fields]).toEqual([[], ""]);
    expect(second.bodyOf("POST /notes")).toMatchObject({ required: ["text"] });
  });
});
