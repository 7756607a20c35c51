import { expect, it } from "vitest";
import { readSteps } from "../../apps/connect/steps.ts";
import { type Handler, start } from "../testing/http-service.ts";
import { CookieJar } from "./cookies.ts";
import { extrasIn } from "./forms.ts";

const roundTrip = { write: { post: "/items", json: { name: "$value" } }, read: "/items?name=$value" };

it("counts a value only beyond the echo of its query, and by how often one copy is shown", async () => {
  const stored: string[] = [];
  const { operate } = await start(roundTrip, ({ method, body, query }, response) => {
    if (method === "POST") stored.push(JSON.parse(body).name.toUpperCase());
    const rows = stored.map((name) => `<a href="/${name}">${name}</a>`);
    response.end(`Results for ${query.get("name")}: ${rows}`);
  });
  expect(await operate({ f: "done", job: 1, shown: 2 })).toEqual([]);
  for (const job of [1, 10, 11, 11]) expect(await operate({ f: "submit", job })).toBe("HTTP 200");
  expect(await operate({ f: "done", job: 1 })).toEqual([1, 1]);
  expect(await operate({ f: "done", job: 1, shown: 2 })).toEqual([1]);
  expect(await operate({ f: "done", job: 11, shown: 2 })).toEqual([11, 11]);
});

it("lists only the values with the text of `contains`, and not those of its own trial", async () => {
  const read = { get: "/items", contains: '"$value": "sent"' };
  const { operate } = await start({ ...roundTrip, read }, (_, response) =>
    response.end('{"sq0000001x" :"sent","sq0000002x":"queued","sq9000000x":"sent"}'),
  );
  expect(await operate({ f: "done" })).toEqual([1]);
});

it("keeps variables as text in a path, a form, JSON and a header", async () => {
  const odd = 'a&b="c"/ #é%$';
  const write = { post: "/items/$ODD?x=$ODD", json: { $set: ["$ODD", "$value"], price: "$$5" } };
  const read = { post: "/search", form: { odd: "$ODD", q: "$value" }, page: "/" };
  const { operate, seen } = await start({ write, read, headers: { "X-Odd": "$ODD" } }, (_, response) => response.end(), {
    ODD: odd,
  });
  await operate({ f: "submit", job: 7 });
  const { path, query, body, headers } = seen.at(-1)!;
  expect([decodeURIComponent(path), query.get("x")]).toEqual([`/items/${odd}`, odd]);
  expect(JSON.parse(body)).toEqual({ $set: [odd, "sq0000007x"], price: "$5" });
  expect(Buffer.from(String(headers["x-odd"]), "latin1").toString()).toBe(odd);
  await operate({ f: "done", job: 7 });
  expect(Object.fromEntries(new URLSearchParams(seen.at(-1)!.body))).toEqual({ odd, q: "sq0000007x" });
});

it("never sends a write twice, even by GET", async () => {
  const { operate, seen } = await start({ ...roundTrip, write: { get: "/add?v=$value" } }, ({ query }, response) =>
    query.get("v")?.startsWith("sq0") ? response.socket!.destroy() : response.end(),
  );
  for (let job = 1; job <= 4; job++) {
    await operate({ f: "request" });
    expect(await operate({ f: "submit", job })).toMatch(/^error: /);
  }
  expect(seen.filter(({ query }) => query.get("v")?.startsWith("sq0"))).toHaveLength(4);
});

it("takes only the usual redirect for an acknowledgement", async () => {
  let reply: [number, string?] | undefined;
  let id = 0;
  const { operate } = await start(roundTrip, ({ method }, response) => {
    const [status, location = ""] = method === "GET" ? [200] : (reply ?? [303, `/items/${++id}`]);
    response.writeHead(status, location ? { location } : {}).end();
  });
  expect(await operate({ f: "submit", job: 1 })).toBe("HTTP 303");
  for (reply of [[200], [302, "/error"], [302, "/users/login"]] as const as [number, string?][])
    expect(await operate({ f: "submit", job: 2 })).toMatch(/^error: HTTP /);
});

it.each([
  [["/", "/"], "/", "/?error"],
  [["/?saved=1", "/?saved=1"], "/?saved=1", "/?saved=0"],
  [["/items/8", "/items/9"], "/items/10", "/items/new"],
  [["/items/65ab01c1", "/items/65ab01c2"], "/items/fedcbafe", "/items/error"],
  [["/?id=1", "/?id=2"], "/?id=30", "/?error=3"],
  [["/?t=1700000000", "/?t=1700000000"], "/?t=1700000009", "/"],
])("tells the redirect of a failed write from those like %j", async (trial, success, failure) => {
  const targets = [...trial, success, failure];
  const { operate } = await start(roundTrip, ({ method }, response) =>
    method === "GET" ? response.end() : response.writeHead(303, { location: targets.shift() }).end(),
  );
  const hasOwnPath = success.startsWith("/items/");
  expect(await operate({ f: "submit", job: 1 })).toBe(hasOwnPath ? "HTTP 303" : "HTTP 303 (only a redirect)");
  expect(await operate({ f: "submit", job: 2 })).toBe(`error: HTTP 303 to ${failure}`);
});

it("seeks the text of `contains` on the page that follows a redirect, and takes no earlier message for it", async () => {
  const state = { messages: [] as string[], outcome: "Saved", isPageDown: false };
  const handle: Handler = ({ method }, response) => {
    if (method === "GET") return state.isPageDown ? response.writeHead(500).end() : response.end(state.messages.splice(0).join());
    state.messages.push(state.outcome);
    return response.writeHead(303, { location: "http://shop.example/?page=1" }).end();
  };
  const keys = (contains: string) => ({ ...roundTrip, write: { ...roundTrip.write, contains } });
  const { operate, seen } = await start(keys("Saved"), handle);
  expect([await operate({ f: "submit", job: 1 }), seen.at(-1)!.url]).toEqual(["HTTP 303", "/?page=1"]);
  state.isPageDown = true;
  expect(await operate({ f: "submit", job: 2 })).toBe("error: HTTP 500");
  Object.assign(state, { outcome: "Try again", isPageDown: false });
  expect(await operate({ f: "submit", job: 3 })).toBe("error: HTTP 200: Try again");
  await expect(start(keys("Saved"), handle)).rejects.toThrow(/on the page to which `write` redirects, found HTTP 200: Try again/);
});

it("sends a form whose path responds to GET with 500, unless that had a page before", async () => {
  let pageStatus = 500;
  const write = { post: "/add", form: { name: "$value" } };
  const { operate } = await start({ ...roundTrip, write }, ({ method, path }, response) =>
    response.writeHead(method === "GET" && path === "/add" ? pageStatus : 200).end(),
  );
  expect(await operate({ f: "submit", job: 1 })).toBe("HTTP 200");
  pageStatus = 200;
  expect(await operate({ f: "submit", job: 2 })).toBe("HTTP 200");
  pageStatus = 500;
  expect(await operate({ f: "submit", job: 3 })).toBe("error: the page /add gave HTTP 500");
});

/** It has a form with a CSRF token for its log-in, and another for its items. */
function site() {
  const state = { sessions: new Set<string>(), isStoreDown: false, count: 0 };
  const handle: Handler = ({ method, path, body, headers: { cookie = "" } }, response) => {
    const id = /sid=(\d+)/.exec(cookie)?.[1] ?? String(++state.count);
    const form = new URLSearchParams(body);
    const isKnown = state.sessions.has(id) && !state.isStoreDown;
    response.setHeader("set-cookie", ["old=; Expires=Thu, 01 Jan 1970 00:00:00 GMT", `sid=${id}; Path=/; Secure`]);
    if (method === "POST" && (form.get("_csrf") !== `a+${id}` || cookie.includes("old="))) return response.writeHead(403).end();
    if (path === "/session" && method === "GET") return response.writeHead(404).end();
    if (path === "/session" && form.get("password") === "right") state.sessions.add(id);
    if (path !== "/signin" && !isKnown)
      return response.writeHead(302, { location: path === "/session" ? "/" : "/signin?next=1" }).end();
    if (method === "POST") return response.writeHead(302, { location: "/" }).end();
    return response.end(
      `<form method=post action="/${path === "/signin" ? "session" : "items"}"><input value='a&#43;${id}' type="hidden" name="_csrf"></form>`,
    );
  };
  const login = { post: "/session", form: { password: "right" } };
  return { state, handle, keys: { login, write: { post: "/items", form: { name: "$value" } }, read: "/items" } };
}

it("logs in through a form, and reports a session that has ended once", async () => {
  const { state, handle, keys } = site();
  const { operate, warnings } = await start(keys, handle);
  expect([await operate({ f: "submit", job: 1 }), warnings]).toEqual(["HTTP 302 (only a redirect)", []]);
  state.sessions.clear();
  expect(await operate({ f: "submit", job: 2 })).toMatch(/^error: the session has ended: HTTP /);
  expect([await operate({ f: "request" }), await operate({ f: "submit", job: 3 })]).toEqual([
    "HTTP 200",
    "HTTP 302 (only a redirect)",
  ]);
});

it("keeps a session that is refused only during an outage", async () => {
  const { state, handle, keys } = site();
  const { operate } = await start(keys, handle);
  state.isStoreDown = true;
  expect(await operate({ f: "request" })).toBe("error: HTTP 302 to /signin?next=1");
  state.isStoreDown = false;
  expect(await operate({ f: "request" })).toBe("HTTP 200");
});

it("refuses a log-in without effect, and warns of one that nothing needs", async () => {
  const { handle, keys } = site();
  const login = { ...keys.login, form: { password: "wrong" } };
  await expect(start({ login }, handle)).rejects.toThrow(/after `login`.*302 to \/signin.*credentials/);
  expect((await start({ login }, (_, response) => response.end())).warnings).toEqual([
    expect.stringContaining("would not be noticed"),
  ]);
});

it("sends the token of a log-in", async () => {
  const { operate, warnings } = await start(
    { login: { post: "/token", json: {}, bearer: "data.token" } },
    ({ path, headers }, response) =>
      response.writeHead(path === "/token" || headers.authorization === "Bearer t1" ? 200 : 401).end('{"data":{"token":"t1"}}'),
  );
  expect([await operate({ f: "request" }), warnings]).toEqual(["HTTP 200", []]);
});

it("masks its cookie in an error page", async () => {
  let status = 200;
  const { operate } = await start({ headers: { Accept: "text/plain" } }, ({ headers }, response) =>
    response.writeHead(status, { "set-cookie": "sid=Zq7mKx2Lw9vRt4p" }).end(`cannot load ${headers.cookie}`),
  );
  status = 500;
  expect(await operate({ f: "request" })).toBe("error: HTTP 500: cannot load sid=***");
});

it("keeps cookies by path and lifetime", () => {
  const jar = new CookieJar();
  jar.add(
    ["a=1", "a=2=3; path=/", "b=4; Max-Age=10; Expires=Thu, 01-Jan-1970 00:00:00 GMT; Path=/", "broken"],
    "/admin/login?x=/y",
    5_000,
  );
  expect(jar.pairsFor("/admin/users", 6_000).join(" ")).toBe("a,1 a,2=3 b,4");
  expect(jar.pairsFor("/administrator", 15_000).join(" ")).toBe("a,2=3");
});

it("takes only the token of another form", () => {
  const page = `<meta content="m" name="csrf-token"><form method="post" action="/items/1">
    <input type="hidden" name="_method" value="delete"><input type="hidden" name="authenticity_token" value="t"></form>`;
  expect(extrasIn(page, "/", "/items")).toEqual({ fields: [["authenticity_token", "t"]], headers: { "X-CSRF-Token": "m" } });
});

it("finds the secrets of the requests", () => {
  const requests = {
    login: { post: "/login?api_key=inQuery", json: { user: "anna", password: "literal" } },
    headers: { Authorization: "Bearer $BOT", Cookie: "sid=crumb", Accept: "$KIND" },
  };
  const { secrets } = readSteps(requests, { BOT: "fromVariable", KIND: "text/html" });
  expect(new Set(secrets.flatMap(Object.values))).toEqual(new Set(["inQuery", "literal", "fromVariable", "crumb"]));
});

it("finds a secret by the name of its variable, and among the variables of a log-in", () => {
  const requests = {
    login: { post: "/login", form: { email: "$WHO", senha: "$SENHA", pw: "literal", remember: "yes" } },
    headers: { "X-Shop": "$SHOP_TOKEN" },
  };
  const { secrets } = readSteps(requests, { WHO: "anna@example.com", SENHA: "Zq7mKx2Lw9", SHOP_TOKEN: "Lw9vRt4p" });
  expect(new Set(secrets.flatMap(Object.values))).toEqual(new Set(["Zq7mKx2Lw9", "literal", "Lw9vRt4p"]));
});
