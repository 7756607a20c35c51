/** Sends one HTTP request of the workload `api` from a client's process, and returns the response as plain data. */

import type * as Http from "node:http";
import type { ClientProcess } from "./client-process.ts";
import { type ApiResponse, type HttpRequest, hiddenFieldsOf, isKeptHeader } from "./http.ts";
import { handleRoleRequest } from "./role-requests.ts";

export interface Address {
  readonly host: string;
  readonly port: number;
  readonly signal: AbortSignal;
}

const longestText = 200_000;

/** The whole response, for a flow. */
export interface Exchange extends ApiResponse {
  readonly raw: Buffer;
  readonly rawHeaders: readonly string[];
}

/** Each request has a connection of its own, so that none fails for a connection that broke before it. */
export function exchange(proc: ClientProcess, request: HttpRequest, address: Address): Promise<Exchange> {
  const get = async (host: string, port: number, url: string): Promise<unknown> =>
    (await overHttp(proc, { f: `GET ${url}`, url }, { ...address, host, port })).body;
  const rawHeaders = ["content-type", "application/json"];
  return (
    handleRoleRequest(proc, request, get)?.then((response) => ({
      ...response,
      raw: Buffer.from(JSON.stringify(response.body)),
      rawHeaders,
    })) ?? overHttp(proc, request, address)
  );
}

function overHttp(proc: ClientProcess, request: HttpRequest, { host, port, signal }: Address): Promise<Exchange> {
  const { getBuiltinModule } = proc.globals!["process"] as { getBuiltinModule(name: "http"): typeof Http };
  const [type, payload] = payloadOf(request);
  const headers = {
    accept: "application/json, */*",
    ...(type !== undefined && { "content-type": type }),
    ...request.headers,
    ...(payload !== undefined && { "content-length": String(Buffer.byteLength(payload)) }),
  };
  const path = request.url.replace(/[^!-~]+/g, encodeURIComponent);
  return new Promise((resolve, reject) => {
    const options = { host, port, path, method: request.f.split(" ")[0], headers, agent: false, signal };
    const sent = getBuiltinModule("http").request(options, (response) => {
      const parts: Buffer[] = [];
      response.on("data", (part: Buffer) => parts.push(part));
      response.on("error", reject);
      response.on("end", () => resolve(exchangeOf(response, Buffer.concat(parts))));
    });
    sent.on("error", reject);
    sent.end(payload);
  });
}

export function withoutRaw({ raw: _, rawHeaders: __, ...received }: Exchange): ApiResponse {
  return received;
}

export function payloadOf({ body, form, text }: HttpRequest): [type?: string | undefined, payload?: string | undefined] {
  if (body !== undefined) return ["application/json", JSON.stringify(body)];
  if (form === undefined) return [undefined, text];
  const pairs = Object.entries(form).flatMap(([name, value]) =>
    [value].flat().map((one): [string, string] => [name, String(one)]),
  );
  return ["application/x-www-form-urlencoded", new URLSearchParams(pairs).toString()];
}

function exchangeOf({ statusCode = 0, headers, rawHeaders }: Http.IncomingMessage, raw: Buffer): Exchange {
  const kept = [
    ...Object.entries(headers).filter(([name, value]) => isKeptHeader(name) && typeof value === "string"),
    ...(headers["content-type"]?.includes("html") === true ? hiddenFieldsOf(raw.toString()) : []),
  ];
  const cookies = headers["set-cookie"];
  return {
    status: statusCode,
    ...(raw.length > 0 && { body: dataOf(raw.toString()) }),
    ...(kept.length > 0 && { headers: Object.fromEntries(kept) as Record<string, string> }),
    ...(cookies !== undefined && { cookies }),
    raw,
    rawHeaders,
  };
}

/** Many small servers send JSON without saying so. */
export function dataOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return /^(?:openapi|swagger):/m.test(text) ? text : text.slice(0, longestText);
  }
}
