/** Correct apps with what most back ends have, and what a comparison of answers can mistake for a race. */

import { kills, type SmallApp, stored } from "./apps.ts";

const items = `${stored("{ items: {} }")}
  const all = () => Object.values(state.items).filter(({ deletedAt }) => deletedAt === null);
  const found = (handler) => (given) => (state.items[given.id]?.deletedAt === null ? handler(state.items[given.id], given) : [404, {}]);
  const create = (fields) => {
    const id = crypto.randomUUID();
    state.items[id] = { id, version: 1, views: 0, createdAt: Date.now(), deletedAt: null, ...fields };
    save();
    return state.items[id];
  };`;

export const usual = {
  "pages, ETags and soft deletes": {
    scenario: kills,
    fields: `flows: { async edit({ fetch, user }) {
      const { id } = await (await fetch("/posts", { method: "POST", body: JSON.stringify({ title: user }) })).json();
      const etag = (await fetch("/posts/" + id)).headers.get("etag");
      await fetch("/posts/" + id, { method: "PUT", headers: { "if-match": etag }, body: JSON.stringify({ title: "new " + user }) });
      await fetch("/posts?limit=2");
      await fetch("/posts/" + id, { method: "DELETE" });
    } }`,
    server: `${items}
      const etagOf = ({ version }) => 'W/"' + version + '"';
      route("GET /posts.limit=2", () => [200, { data: all().slice(-2), total: all().length, next: all().at(-3)?.id ?? null }]);
      route("POST /posts", ({ body }) => [201, create(body)]);
      route("GET /posts/{id}", found((post) => [200, post, { etag: etagOf(post) }]));
      route("PUT /posts/{id}", found(async (post, { body, headers }) => {
        if (headers["if-match"] !== etagOf(post)) return [412, {}];
        Object.assign(post, body, { version: post.version + 1 });
        save();
        await sleep(5);
        return [204];
      }));
      route("DELETE /posts/{id}", found((post) => { post.deletedAt = new Date().toISOString(); save(); return [204]; }));`,
  },
  "answers that are read again after the write": {
    operations: { "POST /posts": { title: "a" }, "PUT /posts/{id}": { title: "b" }, "GET /posts": null },
    server: `${items}
      route("GET /posts", () => [200, all()]);
      route("POST /posts", ({ body }) => [201, create({ slug: body.title })]);
      route("PUT /posts/{id}", found(async (post, { body }) => { post.slug = body.title; await sleep(20); return [200, post]; }));`,
  },
  "counters of views and sums of fractions": {
    operations: { "POST /posts": { title: "a" }, "POST /posts/{id}/tips": { amount: 0.1 }, "GET /posts/{id}": null },
    scenario: kills,
    server: `${items}
      route("POST /posts", () => [201, create({ tips: 0.7 })]);
      route("POST /posts/{id}/tips", found((post, { body }) => { post.tips += body.amount; save(); return [200, "thank you"]; }));
      route("GET /posts/{id}", found(async (post) => {
        const { views } = post;
        await sleep(5);
        post.views = views + 1;
        return [200, { ...post, age: Math.round((Date.now() - post.createdAt) / 1000) + " seconds ago" }];
      }));`,
  },
  "tokens that expire": {
    operations: {
      "POST /register": { username: "ann", password: "secret" },
      "POST /login": { username: "ann", password: "secret" },
      "POST /notes": { text: "hello" },
      "GET /me": null,
    },
    scenario: kills,
    server: `${stored("{ users: {} }")}
      const part = (data) => Buffer.from(JSON.stringify(data)).toString("base64url");
      const tokenOf = (sub) => [{ alg: "none" }, { sub, exp: Math.floor(Date.now() / 1000) + 60 }, 0].map(part).join(".");
      const asUser = (handler) => (given) => {
        const { sub, exp } = JSON.parse(Buffer.from(given.headers.authorization?.split(".")[1] ?? "e30", "base64url"));
        return exp * 1000 > Date.now() ? handler(sub, given) : [401, {}];
      };
      route("POST /register", ({ body }) => {
        if (state.users[body.username]) return [422, {}];
        state.users[body.username] = [];
        save();
        return [201, { token: tokenOf(body.username) }];
      });
      route("POST /login", ({ body }) => (state.users[body.username] ? [200, { token: tokenOf(body.username) }] : [401, {}]));
      route("GET /me", asUser((name) => [200, { notes: state.users[name], token: tokenOf(name) }]));
      route("POST /notes", asUser((name, { body }) => { state.users[name].push(body.text); save(); return [201, {}]; }));`,
  },
  "short links from a counter with gaps": {
    operations: { "POST /links": { url: "https://example.com/a" }, "GET /links": null },
    scenario: kills,
    server: `${stored("{ next: 1000, links: [] }")}
      route("GET /links", () => [200, state.links]);
      route("POST /links", async ({ body }) => {
        const code = (state.next++).toString(36);
        save();
        await sleep(20);
        state.links.push({ code, short: "https://short.example/" + code, url: body.url });
        save();
        return [201, state.links.at(-1)];
      });`,
  },
  "400 for every error": {
    operations: { "POST /likes": null, "GET /likes": null },
    roles: 'store: { entry: "./store.js" }',
    files: {
      "store.js": `import http from "node:http";
        let likes = 0;
        http.createServer(({ method }, answer) => {
          if (method === "POST") likes++;
          setTimeout(() => answer.end(JSON.stringify({ likes })), 30);
        }).listen(80);`,
    },
    scenario: "faults: [{ disconnect: api <-> store, every: 100ms..600ms }]",
    server: `for (const method of ["GET", "POST"])
      route(method + " /likes", () => fetch("http://store", { method }).then((answer) => answer.json()).then((body) => [200, body], () => [400, {}]));`,
  },
  "a key and a refund": {
    fields: `flows: { async refund({ fetch }) {
      const { id } = await (await fetch("/payments", { method: "POST", headers: { "idempotency-key": "k" } })).json();
      await fetch("/payments/" + id + "/refunds", { method: "POST" });
      await fetch("/payments");
    } }`,
    server: `const payments = [];
      route("GET /payments", () => [200, payments.map(({ refunds }) => ({ refunds }))]);
      route("POST /payments/{id}/refunds", ({ id }) => [200, { refunds: ++payments[id - 1].refunds }]);
      route("POST /payments", ({ headers: { "idempotency-key": key } }) => [
        201,
        { id: payments.findIndex((one) => one.key === key) + 1 || payments.push({ key, refunds: 0 }) },
      ]);`,
  },
  "pages, cookies and redirects": { scenario: kills, ...guestBook("") },
} satisfies Readonly<Record<string, SmallApp>>;

/** `wait` stands between the check of a form and its effect. */
export function guestBook(wait: string): SmallApp {
  return {
    fields: `flows: { async sign({ fetch, user }) {
      const [, _csrf] = /name="_csrf" value="(.*?)"/.exec(await (await fetch("/book")).text());
      await fetch("/book", { method: "POST", body: new URLSearchParams({ _csrf, name: user }) });
      await fetch("/book");
      await fetch("/logout", { method: "POST" });
    } }`,
    server: `${stored("{ names: [] }")}
      route("POST /logout", () => [303, undefined, { location: "/book", "set-cookie": "s=" }]);
      route("GET /book", ({ headers }) => {
        const secret = headers.cookie?.slice(2) ?? Buffer.from(crypto.getRandomValues(new Uint8Array(12))).toString("base64url");
        const form = '<form><input type="hidden" name="_csrf" value="' + secret + '"></form>';
        const page = "<html><h1>The book of all who have ever come to see us</h1>" + form + "<p>" + state.names.join(", ") + ".</p></html>";
        return [200, page, { "content-type": "text/html", "set-cookie": "s=" + secret + "; HttpOnly" }];
      });
      route("POST /book", async ({ body, headers }) => {
        if (headers.cookie !== "s=" + body._csrf) return [403, "forged"];
        if (!state.names.includes(body.name)) { ${wait} state.names.push(body.name); save(); }
        return [303, undefined, { location: "/book" }];
      });`,
  };
}
