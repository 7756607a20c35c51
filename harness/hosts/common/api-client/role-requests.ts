/**
 * Requests by which `login` and flows reach a role other than the app: `/.seedquake/ROLE/sql` and `/.seedquake/ROLE/mail?to=ADDRESS`.
 * As requests, they are recorded and repeated like all others.
 */

import { letterOf, message, problemOf, query, split, startup, valuesAt } from "../postgres-wire.ts";
import { builtinOf, recordPort } from "../stub-record.ts";
import type { ClientProcess } from "./client-process.ts";
import type { ApiResponse, HttpRequest } from "./http.ts";

type Get = (host: string, port: number, url: string) => Promise<unknown>;

/** Undefined for a request that goes to the app's server, as SQL for its own SQLite database does. */
export function handleRoleRequest(
  proc: ClientProcess,
  { url, body, text }: HttpRequest,
  get: Get,
): Promise<ApiResponse> | undefined {
  const [, role, action, search] = /^\/\.seedquake\/([\w-]+)\/(sql|mail)(?:\?(.*))?$/.exec(url) ?? [];
  if (role === undefined) return undefined;
  if (action === "mail") return latestMail(proc, role, new URLSearchParams(search).get("to") ?? "", get);
  return askPostgres(proc, role, String(text ?? Object(body).sql));
}

/** How often, and how many ms apart, a client looks for a mail that is sent in the background. */
const mailPolling = { times: 15, everyMs: 100 };

async function latestMail(proc: ClientProcess, role: string, to: string, get: Get): Promise<ApiResponse> {
  for (let times = 0; times < mailPolling.times; times++) {
    // An SMTP sink has messages. An HTTP stub has requests, some of which went to a mail service.
    const lists = [await get(role, recordPort, "/messages"), await get(role, recordPort, "/requests")];
    const items = (lists.find(Array.isArray) ?? []) as readonly { readonly text?: string; readonly body?: unknown }[];
    const mail = items.findLast((item) => JSON.stringify(item).replaceAll("%40", "@").includes(to));
    if (mail !== undefined) return { status: 200, body: secretsIn(mail.text ?? textOfBody(mail.body)) };
    await new Promise<void>((done) => proc.after(mailPolling.everyMs, done));
  }
  return { status: 404, body: { error: `${role} has no mail to ${to}` } };
}

function textOfBody(body: unknown): string {
  if (typeof body === "object" && body !== null) return Object.values(body).map(textOfBody).join("\n");
  const text = String(body);
  try {
    return /^\s*[[{]/.test(text)
      ? textOfBody(JSON.parse(text))
      : /^\w+=\S*$/.test(text)
        ? textOfBody([...new URLSearchParams(text).values()])
        : text;
  } catch {
    return text;
  }
}

/** What a verification mail carries: the path of a link with a token in it, that token, or a numeric code. */
export function secretsIn(mail: string): { readonly path?: string; readonly token?: string; readonly code?: string } {
  const text = mail
    .replace(/&#x([\da-f]{2});/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    .replaceAll("&amp;", "&");
  const tokenIn = (part: string): string | undefined =>
    part
      .match(/[\w.~-]{15,}[\w-]/g)
      ?.filter((one) => /\d/.test(one) || /[a-z][A-Z].*[a-z][A-Z]/.test(one))
      .sort((a, b) => b.length - a.length)[0];
  const paths = [...text.matchAll(/https?:\/\/[^/\s"'<>]+(\/[^\s"'<>)\]]*)/g)].map(([, path]) => path!.replace(/[.,]$/, ""));
  const path = paths.find((one) => tokenIn(one) !== undefined && !/\.(?:png|jpe?g|gif|svg|css|dtd)\b/.test(one));
  const prose = text.replace(/<style.*?<\/style>|<[^>]*>|https?:\S+/gis, " ");
  const [token, code] = [tokenIn(path ?? prose), /(?<![\w#])(?!20\d\d\b)\d{4,8}\b/.exec(prose)?.[0]];
  return { ...(path !== undefined && { path }), ...(token !== undefined && { token }), ...(code !== undefined && { code }) };
}

/** Responds with `{ rows }`, in which each value is a text or null. */
function askPostgres(proc: ClientProcess, host: string, sql: string): Promise<ApiResponse> {
  return new Promise((resolve, reject) => {
    const socket = builtinOf(proc, "net").connect(5432, host, () =>
      socket.write(startup({ user: "postgres", database: "postgres" })),
    );
    const next = [query(sql), message("X")];
    const rows: unknown[] = [];
    let [rest, error]: [Buffer, string?] = [Buffer.alloc(0)];
    socket.on("data", (bytes: Buffer) => {
      const [messages, left] = split(Buffer.concat([rest, bytes]));
      rest = left;
      for (const whole of messages) {
        if (letterOf(whole) === "D") rows.push(valuesAt(whole, 5).map((value) => value?.toString() ?? null));
        else if (letterOf(whole) === "E") error = problemOf(whole).text;
        else if (letterOf(whole) === "Z" && next.length > 0) socket.write(next.shift()!);
      }
    });
    socket.on("error", reject);
    socket.on("close", () => resolve(error === undefined ? { status: 200, body: { rows } } : { status: 400, body: { error } }));
  });
}
