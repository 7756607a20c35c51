import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { findRequestProblems, type HttpRequests } from "../../../scenario/servers/http-requests.ts";
import { readSteps } from "../../apps/connect/steps.ts";
import { type Handler, start } from "../testing/http-service.ts";

// The first step waits for some seconds.
let stepMs = 0;
beforeEach(() => {
  let nowMs = 0;
  stepMs = 60_000;
  vi.spyOn(performance, "now").mockImplementation(() => (nowMs += stepMs));
});
afterEach(() => void vi.restoreAllMocks());

const odd = 'a&b="c"/ #é%$\\';
const handle: Handler = ({ path }, response) => {
  if (path === "/owner") return response.writeHead(303, { "set-cookie": "sid=1", location: "/users/7?new" }).end();
  response.end(`{"data": [{"id": 12345678901234567890, "name": ${JSON.stringify(odd)}, "code": "42"}]}`);
};
const setup = [
  { post: "/owner", json: {}, save: { user: { header: "Location", pattern: "/users/(\\d+)" } } },
  { post: "/users/$user/projects", json: {}, save: { id: "data.0.id", name: "data.0.name", code: "data.0.code" } },
];

it("runs each step once, in one session, and gives its values to the requests of every client", async () => {
  const json = { id: "$id", code: "$code", name: "$name", text: '"$id: $name', v: "$value" };
  const keys = {
    setup,
    login: { post: "/login", form: { user: "$name" }, page: "/" },
    write: { post: "/items/$name", json },
    read: "/items",
    headers: { "X-User": "$user" },
  };
  const { seen, context, create } = await start(keys, handle, {}, "http://web/projects/$code");
  const other = create();
  await other.ready({ ...context, timeoutMs: undefined as never });
  await other.operate({ f: "submit", job: 1 }, context);
  const { path, body, headers } = seen.at(-1)!;
  expect([path, headers["x-user"]]).toEqual([`/items/${encodeURIComponent(odd)}`, "7"]);
  expect(body).toContain('"id":12345678901234567890,');
  expect(JSON.parse(body)).toMatchObject({ code: "42", name: odd, text: `"12345678901234567890: ${odd}` });
  expect(new URLSearchParams(seen.findLast((one) => one.path === "/login")!.body).get("user")).toBe(odd);
  expect(seen.some((one) => one.path === "/projects/42")).toBe(true);
  const steps = seen.filter((one) => /^\/(?:owner|users)/.test(one.path));
  expect(steps.map((one) => [one.path, one.headers.cookie, one.headers["x-user"]])).toEqual([
    ["/owner", undefined, undefined],
    ["/users/7/projects", "sid=1", "7"],
  ]);
});

it("sends no step to a waiting page that every path gets", async () => {
  stepMs = 6_000;
  let waiting = 2;
  const { seen } = await start({ setup }, (request, response) => {
    if (waiting-- > 0) return response.end("starting up");
    return request.path.includes("unknown") ? response.writeHead(404).end() : handle(request, response);
  });
  expect(seen.findIndex(({ method }) => method === "POST")).toBe(4);
});

it("retries only the step that has met a server error", async () => {
  let failures = 1;
  const { seen } = await start({ setup }, (request, response) =>
    request.path.startsWith("/users") && failures-- > 0 ? response.writeHead(503).end() : handle(request, response),
  );
  expect(seen.flatMap(({ method, path }) => (method === "POST" ? path.slice(0, 6) : []))).toEqual(["/owner", "/users", "/users"]);
});

it.each([
  [{ post: "/taken?key=k" }, "step 2 of `setup` (POST /taken) gave HTTP 409: exists for ***; check"],
  [{ get: "/", save: { x: "id" } }, 'the field "id" of the response to step 2 of `setup` (GET /), found HTTP 200: {"data"'],
  [{ post: "/owner", contains: "Welcome" }, "on the page to which step 2 of `setup` (POST /owner) redirects, found HTTP 200"],
])("names the step %j, and quotes its response", async (step, message) => {
  const refusing: Handler = (request, response) => {
    if (request.path === "/in") return response.end('{"token":"Zq7mKx2Lw9vRt4p"}');
    return request.path === "/taken" ? response.writeHead(409).end("exists for Zq7mKx2Lw9vRt4p") : handle(request, response);
  };
  await expect(start({ setup: [{ post: "/in", bearer: "token" }, step] }, refusing)).rejects.toThrow(message);
});

it("gives each write a UUID, by which its read finds it", async () => {
  const stored = new Map<string, string>();
  const keys = { write: { post: "/events", json: { id: "$uuid", name: "$value" } }, read: "/events/$uuid" };
  const { operate } = await start(keys, ({ method, path, body }, response) => {
    if (method === "POST") stored.set(`/events/${JSON.parse(body).id}`, body);
    response.end(stored.get(path));
  });
  for (const job of [1, 2]) await operate({ f: "submit", job });
  expect(await Promise.all([1, 2, 3].map((job) => operate({ f: "done", job })))).toEqual([[1], [2], []]);
  for (const path of stored.keys()) expect(path).toMatch(/\/[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/);
});

it("finds the secrets of the steps, and takes no source or placeholder for one", () => {
  const steps = [
    { post: "/password", form: { new_password: "literal", senha: "$SENHA" }, save: { token: "data.token" } },
    { post: "/x", headers: { Authorization: "Bearer $token" } },
  ];
  const { secrets } = readSteps({ setup: steps }, { SENHA: "Zq7mKx2Lw9" });
  expect(new Set(secrets.flatMap(Object.values))).toEqual(new Set(["literal", "Zq7mKx2Lw9"]));
});

it("names a variable without a value, unless it may be a part of a password", () => {
  expect(() => readSteps({ write: { post: "/", json: { id: "$flow" } } }, {})).toThrow('"write.json.id", the variable flow has');
  expect(() => readSteps({ login: { post: "/", json: { password: "$flow" } } }, {})).toThrow(/^(?!.*flow)/);
});

it.each<[HttpRequests["setup"], string]>([
  [[{ post: "/$id" }, { get: "/", save: { id: "id" } }], "$id is saved only by this step or a later one"],
  [[{ get: "/", save: { uuid: "id" } }], "each write has its own $uuid"],
  [[{ get: "/", save: { "a(": "id" } }], "expected the name of a variable"],
  [[{ get: "/", save: { id: { pattern: "(" } } }], "expected a regular expression"],
  [[{ post: "/$value" }], 'only "write" and "read" have $value'],
  [[{ json: {} }], "expected one of get, post"],
])("refuses the steps %j", (steps, message) => {
  expect(findRequestProblems({ setup: steps }, "http://web/").map(([, text]) => text)).toEqual([
    expect.stringContaining(message),
  ]);
});
