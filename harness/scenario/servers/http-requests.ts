/** The keys `setup`, `login`, `write`, `read` and `headers`, which describe the requests to an HTTP service. */

import { z } from "zod";
import { doc } from "../fields.ts";
import type { Path } from "../problems/problems.ts";

export const httpMethods = ["get", "post", "put", "patch"] as const;
const bodyKeys = ["form", "json", "body"] as const;

// A counterexample has a reference in place of a path with a secret.
const path = z.string({ error: "expected a path such as /api/items" }).regex(/^(?:\/|\{\{secret:)/, {
  error: 'expected a path that begins with "/", since all requests go to the host of `connect`',
});
const scalar = z.union([z.string(), z.number(), z.boolean()], { error: "expected a text or a number" });
const headers = z.record(z.string(), scalar, { error: "expected a map of headers, such as { Accept: application/json }" });

const requestFields = {
  get: doc(path, "The path of a GET request.").optional(),
  post: doc(path, "The path of a POST request.").optional(),
  put: doc(path, "The path of a PUT request.").optional(),
  patch: doc(path, "The path of a PATCH request.").optional(),
  form: doc(z.record(z.string(), scalar), "The fields of a form.").optional(),
  json: doc(z.unknown(), "A body that is sent as JSON.").optional(),
  body: doc(z.string(), "A body that is sent as it is.").optional(),
  headers: doc(headers, "Further headers of this request.").optional(),
  page: doc(path, "A page that is fetched first, for its hidden fields and its CSRF token.").optional(),
};
const contains = (description: string) =>
  doc(z.string().regex(/\S/, { error: "expected a text such as sent" }), description).optional();

const login = z.strictObject({
  ...requestFields,
  bearer: doc(z.string().min(1), "The field of the JSON response that later requests send as a bearer token.").optional(),
});
const write = z.strictObject({
  ...requestFields,
  contains: contains("A write is acknowledged only if its response, or the page to which that redirects, has this text."),
});
const read = z.strictObject({
  ...requestFields,
  contains: contains("The text that shows that the work is done (default: $value)."),
});

const source = z.union(
  [z.string().min(1), z.strictObject({ header: z.string().min(1).optional(), pattern: z.string().min(1).optional() })],
  { error: "expected a field of the JSON response such as data.id, or { header: Location, pattern: '/items/(\\d+)' }" },
);
const step = login.extend({
  contains: contains("The step succeeds only if its response, or the page to which that redirects, has this text."),
  save: doc(
    z.record(z.string(), source, { error: "expected a map of variables, such as { project: data.id }" }),
    "The variables that later requests can use, each with its field in the JSON response, or with a `header`, a `pattern` or both.",
  ).optional(),
});

export const httpRequestFields = {
  setup: doc(
    z.array(step, { error: "expected a list of requests, such as [{ post: /owner, json: { name: test } }]" }),
    "For an HTTP service: requests that run once after the first start, in one session and before `login`.",
    [{ post: "/api/projects", json: { name: "test" }, save: { project: "id" } }],
  ).optional(),
  login: doc(login, "For an HTTP service: the request with which each client logs in. Cookies are kept.", {
    post: "/login",
    form: { user: "test", password: "$PASSWORD" },
  }).optional(),
  write: doc(write, "For an HTTP service: a request that stores $value, which is unique, as is $uuid. It is never sent twice.", {
    post: "/api/emails",
    json: { subject: "$value" },
  }).optional(),
  read: doc(
    z.union([path, read], {
      error: "expected a path such as /api/emails?subject=$value, or a request such as { post: /search }",
    }),
    "For an HTTP service: a request whose response must show each acknowledged $value by the deadline for recovery.",
    "/api/emails?subject=$value",
  ).optional(),
  headers: doc(headers, "For an HTTP service: the headers of every request.", { Authorization: "Bearer $TOKEN" }).optional(),
};

export type HttpRequests = z.infer<z.ZodObject<typeof httpRequestFields>>;
export type WrittenRequest = z.infer<typeof step>;

export const httpRequestKeys = Object.keys(httpRequestFields) as (keyof HttpRequests)[];

/** Returns those of the keys that are given, or undefined if there are none. */
export function httpRequestsIn(keys: HttpRequests): HttpRequests | undefined {
  const given = httpRequestKeys.flatMap((key) => (keys[key] === undefined ? [] : [[key, keys[key]]]));
  return given.length === 0 ? undefined : Object.fromEntries(given);
}

export function asRequest(written: string | WrittenRequest): WrittenRequest {
  return typeof written === "string" ? { get: written } : written;
}

/** Returns whether any text in this data has the variable. */
function hasVariable(data: unknown, name = "value"): boolean {
  return new RegExp(`\\$(?:${name}(?!\\w)|\\{${name}\\})`).test(JSON.stringify(data ?? null).replaceAll("$$", ""));
}

/** Returns whether the request itself has the variable, and not only the text that its response must have. */
function sends({ contains: _contains, save: _save, ...request }: WrittenRequest, name = "value"): boolean {
  return hasVariable(request, name);
}

/** Returns the variables that the steps of `setup` save. */
export function savedNamesOf({ setup = [] }: HttpRequests): string[] {
  return setup.flatMap(({ save = {} }) => Object.keys(save));
}

type Problem = readonly [path: Path, message: string];

function headerProblems(at: Path, given: HttpRequests["headers"] = {}): Problem[] {
  return Object.keys(given).flatMap((name): Problem[] => {
    if (/^(?:content-length|transfer-encoding|connection|accept-encoding)$/i.test(name))
      return [[[...at, name], "the client decides this header itself; remove it"]];
    return /^[\w!#$%&'*+.^`|~-]+$/.test(name) ? [] : [[[...at, name], "expected the name of a header, such as X-Api-Key"]];
  });
}

function requestProblems(at: Path, request: WrittenRequest): Problem[] {
  const [methods, bodies] = [httpMethods, bodyKeys].map((names) => names.filter((name) => request[name] !== undefined));
  if (methods!.length !== 1) {
    const found = methods!.join(" and ") || "none";
    return [[at, `expected one of ${httpMethods.join(", ")} with a path, as in { post: /items }, found ${found}`]];
  }
  if (bodies!.length > 1) return [[at, `expected one body, found ${bodies!.join(" and ")}; remove one of them`]];
  return headerProblems([...at, "headers"], request.headers);
}

function roundTripProblems({ write, read }: HttpRequests): Problem[] {
  if (write === undefined) return read === undefined ? [] : [[["read"], 'this needs "write", which sends the values to read']];
  if (read === undefined) return [[["write"], 'this needs "read", a request that shows each value, such as /items?name=$value']];
  if (!sends(write))
    return [[["write"], "expected $value in the path or the body, as in json: { name: $value }, so that each write is unique"]];
  const request = asRequest(read);
  if (hasVariable(request.contains, "uuid") && !sends(request) && !sends(request, "uuid"))
    return [[["read"], "a list of all writes is searched for $value; write that in `contains`, or $uuid in the path too"]];
  if (request.contains === undefined || hasVariable(request) || sends(request, "uuid")) return [];
  return [[["read"], "expected $value in the request or in `contains`, so that a response shows which write is done"]];
}

function whyUnsavable(name: string, from: z.infer<typeof source>, earlier: readonly string[]): string | undefined {
  if (!/^[A-Za-z_]\w*$/.test(name)) return "expected the name of a variable, such as project_id";
  if (name === "value" || name === "uuid") return `each write has its own $${name}; choose another name`;
  if (earlier.includes(name)) return "an earlier step saves this variable too; choose another name";
  if (typeof from === "string") return undefined;
  if ((from.header ?? from.pattern) === undefined) return "expected `header`, `pattern` or both";
  try {
    new RegExp(from.pattern ?? "");
    return undefined;
  } catch (error) {
    return `expected a regular expression as \`pattern\` (${(error as Error).message})`;
  }
}

function setupProblems(setup: readonly WrittenRequest[]): Problem[] {
  return setup.flatMap((one, i): Problem[] => {
    const earlier = savedNamesOf({ setup: setup.slice(0, i) });
    const unsavable = Object.entries(one.save ?? {}).flatMap(([name, from]): Problem[] => {
      const why = whyUnsavable(name, from, earlier);
      return why === undefined ? [] : [[["setup", i, "save", name], why]];
    });
    if (unsavable.length > 0) return unsavable;
    const { save: _save, ...request } = one;
    const early = savedNamesOf({ setup: setup.slice(i) }).find((name) => /^\w+$/.test(name) && hasVariable(request, name));
    if (early !== undefined) return [[["setup", i], `$${early} is saved only by this step or a later one; move the step`]];
    const own = ["value", "uuid"].find((name) => hasVariable(request, name));
    if (own !== undefined) return [[["setup", i], `only "write" and "read" have $${own}; write a fixed text`]];
    return requestProblems(["setup", i], one);
  });
}

/** Returns what is wrong beyond the schema. */
export function findRequestProblems(requests: HttpRequests, connect: string | undefined): Problem[] {
  if (connect === undefined || !/^\s*(?:https?:\/\/|\$|\{\{secret:)/i.test(connect))
    return [[[Object.keys(requests)[0]!], 'this needs the URL of an HTTP service in "connect", such as http://web:8000/items']];
  const { headers: common, setup = [], ...steps } = requests;
  const misplaced = (["login", "headers"] as const).filter((key) => hasVariable(requests[key]));
  return [
    ...setupProblems(setup),
    ...Object.entries(steps).flatMap(([key, one]) => requestProblems([key], asRequest(one!))),
    ...headerProblems(["headers"], common),
    ...misplaced.map((key): Problem => [[key], 'only "write" and "read" have $value; write "$$" for a dollar sign']),
    ...roundTripProblems(requests),
  ];
}
