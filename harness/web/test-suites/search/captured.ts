/** A write request of a test, as the race finder's own kind of request, with what it did to the databases. */

import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import { looksVolatile } from "../../../text/volatile.ts";
import { type ApiResponse, type Call, isRecord } from "../../races/call.ts";
import type { AgentRequest, AgentResponse, Test } from "../protocol.ts";

export interface CapturedRequest {
  readonly call: Call;
  readonly test: Test;
  readonly activity: Activity;
  /** The databases just before it was sent. */
  readonly before: Snapshot;
  /** Each attempt runs in a fork of the process, which has a connection pool of its own. */
  readonly isForked?: boolean;
}

/** Where the router is unknown, a segment with a digit or an @ is taken for a parameter, apart from a version such as v2. */
export function guessRoute(method: string, url: string): string {
  const isParameter = (segment: string): boolean =>
    /^\d+$|@|%40/.test(segment) || looksVolatile(segment) || /\d.*\d/.test(segment);
  return `${method} ${pathIn(url).replace(/[^/]+/g, (segment) => (isParameter(segment) ? "{id}" : segment))}`;
}

export const pathIn = (url: string): string => url.replace(/[?#].*/s, "");

export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function formOf(pairs: Iterable<readonly [string, string]>): Record<string, unknown> {
  const form = new Map<string, string[]>();
  for (const [name, value] of pairs) form.set(name, [...(form.get(name) ?? []), value]);
  return Object.fromEntries([...form].map(([name, values]) => [name, values.length === 1 ? values[0] : values]));
}

const boundaryOf = (headers: Call["headers"]): string | undefined =>
  /^multipart\/form-data;.*\bboundary="?([^";]+)/i.exec(headers?.["content-type"] ?? "")?.[1];

/** Undefined if a part is a file. */
function multipartFields(text: string, boundary: string): [string, string][] | undefined {
  const parts = text.split(`--${boundary}`).slice(1, -1);
  const fields = parts.map((part) => /^\r\ncontent-disposition: form-data; name="([^"]*)"\r\n\r\n(.*)\r\n$/is.exec(part));
  return fields.includes(null) ? undefined : fields.map((field) => [field![1]!, field![2]!]);
}

function payloadOf({ headers, body }: AgentRequest): Pick<Call, "body" | "form" | "text"> {
  const bytes = Buffer.from(body, "base64");
  if (bytes.length === 0) return {};
  const text = bytes.toString();
  const boundary = boundaryOf(headers);
  const fields =
    boundary !== undefined
      ? multipartFields(text, boundary)
      : headers["content-type"]?.includes("urlencoded") && !/^\s*[[{]/.test(text)
        ? new URLSearchParams(text)
        : undefined;
  if (fields !== undefined) return { form: formOf(fields) };
  const json = parseJson(text);
  if (json !== undefined) return { body: json };
  return { text: boundary !== undefined || text.includes("\uFFFD") ? `(${bytes.length} bytes)` : text };
}

/**
 * The field `bytes` keeps the body exactly, because a signature may cover it. A GraphQL mutation is an operation of its own, named after
 * its first field.
 */
export function callOfRequest(request: AgentRequest, route: string): Call {
  const payload = payloadOf(request);
  const query = isRecord(payload.body) ? payload.body["query"] : undefined;
  const field = typeof query === "string" ? /^\s*mutation\b[^{]*\{\s*(?:\w+\s*:\s*)?(\w+)/.exec(query)?.[1] : undefined;
  const f = field === undefined ? route : `${route}#mutation.${field}`;
  return { f, url: request.url, headers: request.headers, ...payload, bytes: request.body };
}

/** The fields of its JSON object or its form; those of a GraphQL request are its variables. */
export function fieldsOf({ f, body, form }: Call): Readonly<Record<string, unknown>> | undefined {
  const fields = form ?? (f.includes("#") && isRecord(body) ? body["variables"] : body);
  return isRecord(fields) ? fields : undefined;
}

export function withFields({ bytes: _, ...call }: Call, fields: Readonly<Record<string, unknown>>): Call {
  const changed =
    call.form !== undefined
      ? { form: fields }
      : { body: call.f.includes("#") ? { ...(call.body as object), variables: fields } : fields };
  return { ...call, ...changed } as Call;
}

function encodeBody({ headers, body, form }: Call): string {
  if (form === undefined) return JSON.stringify(body) ?? "";
  const pairs = Object.entries(form).flatMap(([name, value]) =>
    [value].flat().map((one): [string, string] => [name, String(one)]),
  );
  const boundary = boundaryOf(headers);
  if (boundary === undefined) return new URLSearchParams(pairs).toString();
  const parts = pairs.map(
    ([name, value]) => `--${boundary}\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`,
  );
  return `${parts.join("")}--${boundary}--\r\n`;
}

export function requestOfCall(call: Call): AgentRequest {
  const body = (call["bytes"] as string | undefined) ?? Buffer.from(encodeBody(call)).toString("base64");
  return { method: call.f.split(" ")[0]!, url: call.url, headers: call.headers ?? {}, body };
}

export function apiResponseOf({ status, headers, body }: AgentResponse, { f }: Pick<Call, "f">): ApiResponse {
  const text = Buffer.from(body, "base64").toString();
  const parsed = parseJson(text) ?? text;
  const hasErrors = f.includes("#") && isRecord(parsed) && Array.isArray(parsed["errors"]);
  const { location, "set-cookie": cookies } = headers;
  return {
    status,
    ...(text !== "" && { body: parsed }),
    ...(location !== undefined && { headers: { location } }),
    // The agents join the lines of a header with commas, which the dates in a cookie have too.
    ...(cookies !== undefined && { cookies: cookies.split(/, (?=[^\s;,=]+=)/) }),
    ...(hasErrors && { hasErrors }),
  };
}
