/** The keys `login`, `write`, `read` and `headers`, which describe the requests to an HTTP service. */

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

export const httpRequestFields = {
  login: doc(login, "For an HTTP service: the request with which each client logs in. Cookies are kept.", {
    post: "/login",
    form: { user: "test", password: "$PASSWORD" },
  }).optional(),
  write: doc(write, "For an HTTP service: a request that stores $value, which is unique. It is never sent twice.", {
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
export type WrittenRequest = z.infer<typeof login> & z.infer<typeof read>;

export const httpRequestKeys = Object.keys(httpRequestFields) as (keyof HttpRequests)[];

/** Returns those of the keys that are given, or undefined if there are none. */
export function httpRequestsIn(keys: HttpRequests): HttpRequests | undefined {
  const given = httpRequestKeys.flatMap((key) => (keys[key] === undefined ? [] : [[key, keys[key]]]));
  return given.length === 0 ? undefined : Object.fromEntries(given);
}

export function asRequest(written: string | WrittenRequest): WrittenRequest {
  return typeof written === "string" ? { get: written } : written;
}

/** Returns whether any text in this data has the variable `value`. */
export function hasValue(data: unknown): boolean {
  return /\$(?:value(?!\w)|\{value\})/.test(JSON.stringify(data ?? null).replaceAll("$$", ""));
}

/** Returns whether the request itself has the value, and not only the text that its response must have. */
export function sendsValue({ contains: _contains, ...request }: WrittenRequest): boolean {
  return hasValue(request);
}

type Problem = readonly [path: Path, message: string];

function headerProblems(at: Path, given: HttpRequests["headers"] = {}): Problem[] {
  return Object.keys(given).flatMap((name): Problem[] => {
    if (/^(?:content-length|transfer-encoding|connection|accept-encoding)$/i.test(name))
      return [[[...at, name], "the client decides this header itself; remove it"]];
    return /^[\w!#$%&'*+.^`|~-]+$/.test(name) ? [] : [[[...at, name], "expected the name of a header, such as X-Api-Key"]];
  });
}

function requestProblems(key: string, request: WrittenRequest): Problem[] {
  const [methods, bodies] = [httpMethods, bodyKeys].map((names) => names.filter((name) => request[name] !== undefined));
  if (methods!.length !== 1) {
    const found = methods!.join(" and ") || "none";
    return [[[key], `expected one of ${httpMethods.join(", ")} with a path, as in { post: /items }, found ${found}`]];
  }
  if (bodies!.length > 1) return [[[key], `expected one body, found ${bodies!.join(" and ")}; remove one of them`]];
  return headerProblems([key, "headers"], request.headers);
}

function roundTripProblems({ write, read }: HttpRequests): Problem[] {
  if (write === undefined) return read === undefined ? [] : [[["read"], 'this needs "write", which sends the values to read']];
  if (read === undefined) return [[["write"], 'this needs "read", a request that shows each value, such as /items?name=$value']];
  if (!sendsValue(write))
    return [[["write"], "expected $value in the path or the body, as in json: { name: $value }, so that each write is unique"]];
  const request = asRequest(read);
  if (request.contains === undefined || hasValue(request)) return [];
  return [[["read"], "expected $value in the request or in `contains`, so that a response shows which write is done"]];
}

/** Returns what is wrong beyond the schema. */
export function findRequestProblems(requests: HttpRequests, connect: string | undefined): Problem[] {
  if (connect === undefined || !/^\s*(?:https?:\/\/|\$|\{\{secret:)/i.test(connect))
    return [[[Object.keys(requests)[0]!], 'this needs the URL of an HTTP service in "connect", such as http://web:8000/items']];
  const { headers: common, ...steps } = requests;
  const misplaced = (["login", "headers"] as const).filter((key) => hasValue(requests[key]));
  return [
    ...Object.entries(steps).flatMap(([key, one]) => requestProblems(key, asRequest(one!))),
    ...headerProblems(["headers"], common),
    ...misplaced.map((key): Problem => [[key], 'only "write" and "read" have $value; write "$$" for a dollar sign']),
    ...roundTripProblems(requests),
  ];
}
