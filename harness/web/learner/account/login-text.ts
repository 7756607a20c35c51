/** Writes the function `login` of an app file. */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import { isRecord } from "../../races/call.ts";
import { wordOf } from "../../races/requests/values.ts";
import { leavesOf } from "../pool.ts";
import { commentsOf, grantingIndex, type Login, type LoginStep, users } from "./login.ts";

const isName = (key: string): boolean => /^[a-z_]\w*$/i.test(key);
const keyText = (key: string): string => (isName(key) ? key : JSON.stringify(key));

/** Whether the workload finds this log-in in an OpenAPI document by itself: usual paths, usual fields, and a usual token or cookies. */
export function isUsual({ steps, token, protectedRequest, accounts }: Login): boolean {
  const [signUp, logIn, third] = steps;
  if (
    signUp?.purpose !== "sign-up" ||
    logIn?.purpose !== "log-in" ||
    third !== undefined ||
    accounts !== undefined ||
    steps.some(({ comment }) => comment !== undefined)
  )
    return false;
  const fieldsOf = ({ requests: [first] }: LoginStep): string[] =>
    leavesOf(first!.body ?? first!.form).map(([path, value]) => `${path.at(-1)} ${value}`);
  return (
    /^POST [^#]*\/(?:register|sign-?up|users)$/.test(signUp.requests[0]!.f) &&
    /^POST [^#]*\/(?:log-?in|sign-?in)$/.test(logIn.requests[0]!.f) &&
    fieldsOf(logIn).every((field) => fieldsOf(signUp).includes(field)) &&
    (token === undefined ||
      (protectedRequest.status === 401 &&
        /\.(?:access_?)?token$/i.test(token.place) &&
        token.header === "authorization" &&
        token.prefix === "Bearer "))
  );
}

/** An expression for a value that has one form for each user. */
function expression(values: readonly unknown[]): string {
  const [first] = values;
  if (Array.isArray(first)) return `[${first.map((_, i) => expression(values.map((one) => Object(one)[i]))).join(", ")}]`;
  if (isRecord(first)) {
    const keys = [...new Set(values.flatMap((one) => Object.keys(Object(one))))];
    return keys.length === 0
      ? "{}"
      : `{ ${keys.map((key) => `${keyText(key)}: ${expression(values.map((one) => Object(one)[key]))}`).join(", ")} }`;
  }
  const isSame = values.every((one) => one === first);
  const templateOf = (nth: number): string => {
    if (typeof values[nth] !== "string") return String(JSON.stringify(values[nth]));
    const text = JSON.stringify(values[nth])
      .slice(1, -1)
      .replaceAll('\\"', '"')
      .replace(/`|\$(?=\{)/g, "\\$&");
    const filled = (isSame ? text : text.replaceAll(wordOf(nth), `\${user}`)).replace(
      /(?:\{\{|%7B%7B)(path|token|code)(?:\}\}|%7D%7D)/g,
      `\${mail.$1}`,
    );
    if (filled === text && !text.includes('"')) return JSON.stringify(values[nth]);
    return /^\$\{([\w.]+)\}$/.exec(filled)?.[1] ?? `\`${filled}\``;
  };
  const templates = users.map(templateOf);
  if (templates[1] !== templates[2])
    return `user === "ann" ? ${templates[0]} : user === "bob" ? ${templates[1]} : ${templates[2]}`;
  return templates[0] === templates[1] ? templates[0]! : `user === "ann" ? ${templates[0]} : ${templates[1]}`;
}

function fetchText(requests: readonly HttpRequest[]): string {
  const of = (key: keyof HttpRequest): string => expression(requests.map((request) => request[key]));
  const { f, body, form, text, headers = {} } = requests[0]!;
  const method = f.split(" ")[0]!;
  const own = requests.map((request) => ({
    ...(body !== undefined && { "content-type": "application/json" }),
    ...request.headers,
  }));
  const options = [
    ...(method === "GET" ? [] : [`method: "${method}"`]),
    ...(body === undefined && Object.keys(headers).length === 0 ? [] : [`headers: ${expression(own)}`]),
    ...(body === undefined ? [] : [`body: JSON.stringify(${of("body")})`]),
    ...(form === undefined ? [] : [`body: new URLSearchParams(${of("form")})`]),
    ...(text === undefined ? [] : [`body: ${of("text")}`]),
  ];
  return options.length === 0
    ? `fetch(${of("url")})`
    : `fetch(${of("url")}, {\n${options.map((option) => `  ${option},\n`).join("")}})`;
}

/** The statements that log one account in. */
function statementsOf({ steps, token }: Pick<Login, "steps" | "token">): string {
  const granting = token === undefined ? -1 : grantingIndex(steps);
  const statements = steps.map(({ purpose, requests }, i) => {
    const call = `await ${fetchText(requests)}`;
    return purpose === "mail"
      ? `const mail = await (${call}).json();`
      : i === granting
        ? `const response = ${call};`
        : `${call};`;
  });
  if (token !== undefined) {
    const steps = token.place
      .split(".")
      .slice(1)
      .map((key) => (isName(key) ? `.${key}` : `[${JSON.stringify(key)}]`))
      .join("");
    const value = token.place.startsWith(":")
      ? `response.headers.get(${JSON.stringify(token.place.slice(1))})`
      : `(await response.json())${steps}`;
    statements.push(`return { ${keyText(token.header)}: \`${token.prefix}\${${value}}\` };`);
  }
  return statements.join("\n");
}

/** The lines for inside `defineApp({ ... })`, indented. */
export function loginText(login: Login): string {
  const { token, accounts = [] } = login;
  const branches = accounts.map((account) => {
    const statements = `${statementsOf(account)}${account.token === undefined ? "\nreturn;" : ""}`;
    return `if (user === ${JSON.stringify(account.name)}) {\n${statements.replace(/^/gm, "  ")}\n}`;
  });
  const body = [...branches, statementsOf(login)].join("\n");
  const comments = [
    `Called once for each of the users ann, bob and cat${accounts.length > 0 ? ", and for each of `accounts`" : ""}. ${token === undefined ? "Their cookies are kept" : "Their requests carry the headers that it returns"}.`,
    ...commentsOf(login).map((comment) => comment.replace(/\s+/g, " ")),
  ];
  const lines = [
    ...comments.map((comment) => `// ${comment}`),
    `async login({ fetch${/\$\{user\}|\buser ===|: user\b/.test(body) ? ", user" : ""} }) {`,
    ...body.split("\n").map((line) => `  ${line}`),
    "},",
    ...(accounts.length > 0 ? [`accounts: [${accounts.map(({ name }) => JSON.stringify(name)).join(", ")}],`] : []),
  ];
  return lines.map((line) => `  ${line}\n`).join("");
}
