/** Begins the flows and the log-in of an app without a schema, from the routes in its code. */

import { isRead } from "../../workloads/api/call.ts";
import type { Route } from "./survey/routes.ts";

const [mostFlows, mostReads] = [8, 8];
const order = ["POST", "PUT", "PATCH", "GET", "DELETE"];
const writes = ({ method, path }: Route): boolean => !isRead({ f: `${method} ${path.replace(/:(\w+)/g, "{$1}")}` });
const isLogIn = ({ method, path }: Route): boolean => method === "POST" && /\/(?:log-?in|sign-?in|sessions?)$/i.test(path);
const isSignUp = ({ method, path, fields }: Route): boolean =>
  method === "POST" && (/\/(?:register|sign-?up)$/i.test(path) || (/\/users$/.test(path) && fields.includes("password")));

/** The fields `login` and `flows` of an app file, and the helpers that they need before it. */
export function flowsText(seen: readonly Route[]): { readonly helpers: string; readonly fields: string } {
  const routes = seen.length > 0 ? seen : example;
  const [signUp, logIn] = [routes.find(isSignUp), routes.find(isLogIn)];
  const usable = routes.filter((route) => !isLogIn(route) && !/log-?out|sign-?out|webhook/i.test(route.path));
  const groups = new Map<string, Route[]>();
  for (const route of usable) {
    const name = route.path.split("/").find((part) => /^[a-z]/i.test(part) && !/^(?:api|v\d+)$/.test(part)) ?? "root";
    groups.set(name, [...(groups.get(name) ?? []), route]);
  }
  const writing = [...groups].filter(([, own]) => own.some(writes));
  // A write to /orders may show only in /stock.
  const reads = [...groups.values()]
    .flatMap((own) => (own.some(writes) ? [] : own))
    .filter(({ path }) => path !== "/")
    .slice(0, mostReads);
  const flows = [
    ...writing.slice(0, mostFlows).flatMap(([name, own]) => flowLines(name, own)),
    ...(reads.length === 0 ? [] : flowLines("otherReads", reads)),
  ];
  const lines = [
    ...(signUp === undefined || logIn === undefined ? [] : logInLines(signUp, logIn)),
    seen.length > 0
      ? "// Each flow is what one user does. These are begun from the routes in the code; the values are guesses."
      : "// Each flow is what one user does. This one is only an example: change it to requests that your server answers.",
    "flows: {",
    ...flows.map((line) => `  ${line}`),
    "},",
  ];
  const fields = lines.map((line) => (line === "" ? "\n" : `  ${line}\n`)).join("");
  return { helpers: `${fields.includes("send(") ? send : ""}${fields.includes("fieldOf(") ? fieldOf : ""}`, fields };
}

const example: readonly Route[] = [
  { method: "POST", path: "/items", fields: ["name"] },
  { method: "GET", path: "/items", fields: [] },
];

const send = `const send = (method: string, body: unknown) => ({ method, headers: { "content-type": "application/json" }, body: JSON.stringify(body) });

`;

const fieldOf = `/** The first of these fields in an answer, however deep it lies. */
async function fieldOf(answer: Response, ...names: string[]): Promise<string | undefined> {
  const text = await answer.text();
  return names.map((name) => new RegExp(\`"\${name}": *"?([^",}]+)\`).exec(text)?.[1]).find((value) => value !== undefined);
}

`;

function flowLines(name: string, routes: readonly Route[]): string[] {
  const parameter = (route: Route): string | undefined => /:(\w+)/.exec(route.path)?.[1];
  const rank = (route: Route): number => order.indexOf(route.method) * 2 + Number(parameter(route) !== undefined);
  const sorted = routes.toSorted((a, b) => rank(a) - rank(b) || a.path.length - b.path.length);
  const key = sorted.map(parameter).find((one) => one !== undefined);
  const creates = sorted[0]!.method === "POST" && parameter(sorted[0]!) === undefined;
  // Reads come last, as they show the state. One flow keeps what it has made, so that there is something to read.
  const steps = (own: readonly Route[]): string[] => [
    ...(key === undefined || creates ? [] : [`const id = ${/name|user/i.test(key) ? "user" : "1"};`]),
    ...own.map((route, i) =>
      i === 0 && key !== undefined && creates && own.some(parameter)
        ? `const id = await fieldOf(await ${callText(route)}, ${[...new Set([key, "id"])].map((one) => JSON.stringify(one)).join(", ")});`
        : `await ${callText(route)};`,
    ),
  ];
  const flow = (called: string, body: readonly string[]): string[] => [
    `async ${/^[a-z]\w*$/i.test(called) ? called : JSON.stringify(called)}({ fetch${body.some((line) => /\$\{user\}|[:=] user\b/.test(line)) ? ", user" : ""} }) {`,
    ...body.map((line) => `  ${line}`),
    "},",
  ];
  const deleting = sorted.filter(({ method }) => method === "DELETE");
  const others = sorted.filter((route) => !deleting.includes(route));
  return [
    ...(others.length === 0 ? [] : flow(name, steps(others))),
    ...(deleting.length === 0 ? [] : flow(`${name}Deleted`, steps([...(creates ? [sorted[0]!] : []), ...deleting.toReversed()]))),
  ];
}

function logInLines(signUp: Route, logIn: Route): string[] {
  const known = (route: Route): Route =>
    route.fields.length > 0 ? route : { ...route, fields: ["username", "email", "password"] };
  return [
    "// Cookies are kept without this. What it returns is sent as headers with every request of that user.",
    "async login({ fetch, user }) {",
    `  await ${callText(known(signUp), true)};`,
    `  const token = await fieldOf(await ${callText(known(logIn), true)}, "token", "accessToken", "access_token");`,
    `  return token === undefined ? {} : { authorization: \`Bearer \${token}\` };`,
    "},",
    "",
  ];
}

/** `isOwn`: the body is about the user who sends it. */
function callText(route: Route, isOwn = false): string {
  const { method, path, fields, wrapper } = route;
  let parameters = 0;
  const filled = path.replace(/[`\\$]/g, "").replace(/:\w+\??/g, () => (parameters++ === 0 ? `\${id}` : "1"));
  const url = parameters === 0 ? JSON.stringify(filled) : `\`${filled}\``;
  const query = fields.map((name) => `${name}: ${guess(name, isOwn).replace(/^(\d+|true|\[\])$/, '"$1"')}`).join(", ");
  if (method === "GET")
    return writes(route) && query !== "" ? `fetch(${url} + "?" + new URLSearchParams({ ${query} }))` : `fetch(${url})`;
  if (method === "DELETE") return `fetch(${url}, { method: "DELETE" })`;
  const own = fields.length === 0 ? "{}" : `{ ${fields.map((name) => `${name}: ${guess(name, isOwn)}`).join(", ")} }`;
  return `fetch(${url}, send(${JSON.stringify(method)}, ${wrapper === undefined ? own : `{ ${wrapper}: ${own} }`}))`;
}

/** Names differ from user to user, so that some are still free when requests overlap. */
function guess(field: string, isOwn: boolean): string {
  if (/e_?mail/i.test(field)) return isOwn ? `\`\${user}@example.com\`` : `\`\${user}.new@example.com\``;
  if (/password/i.test(field)) return '"Secret-123456"';
  if (/name|login/i.test(field)) return isOwn ? "user" : `\`\${user}new\``;
  if (/^(?:is|has)[A-Z_]|^(?:done|completed|active|enabled|published)$/.test(field)) return "true";
  if (/(?:^id|Id|_id)$/.test(field)) return "1";
  if (/amount|price|quantity|count|total|cents|stock|seats|balance|percent|^(?:age|qty|by)$/i.test(field)) return "2";
  if (/date|day|(?:At|_at)$/.test(field)) return '"2030-01-02"';
  if (/url|image|link/i.test(field)) return '"https://example.com/a"';
  return /List$|^(?:tags|items)$/.test(field) ? "[]" : '"example"';
}
