/** A request in a plan, its response, and the references by which it uses values from earlier responses. */

import type { PlannedJob } from "../../check/checkers/background.ts";
import type { Preemption } from "../../check/checkers/instruments.ts";
import type { Op } from "../../check/checkers/recording.ts";
import { isRead } from "../../hosts/common/api-client/harm.ts";
import type { ApiResponse, HttpRequest } from "../../hosts/common/api-client/http.ts";
import { cut, formatData, isRecord, visible } from "../../text/data.ts";
import { describeJob } from "../../text/jobs.ts";
import { inSteadyOrder, wordsOfPage } from "./names.ts";

/**
 * A text in `url`, `headers` or the body may refer to an earlier response: "{{o3.order.id}}" is a field of the body that o3 got, "{{o3:etag}}" a
 * header, and "{{o3:location}}" the last part of that path.
 */
export interface Call extends HttpRequest, Op {
  /** Whose cookies and log-in it carries. */
  readonly user?: string;
  /** Requests of one group overlap. Any other waits for all before it. */
  readonly group?: number;
  /** In a group whose interleaving is planned: where this request is held. The first request of the group runs first. */
  readonly preempt?: readonly Preemption[];
  /** It is no request, but one run of the background job that `f` names. */
  readonly job?: PlannedJob;
  /** It comes before the jobs that the earlier requests of this operation have caused. */
  readonly pending?: string;
  /** It is sent after settling. */
  readonly last?: true;
  /** Which of the first role's nodes gets it, from 0. */
  readonly server?: number;
  /** The headers that its user's later requests carry. "o0" refers to its own response. */
  readonly grants?: Readonly<Record<string, string>>;
  /** It is a log-in, and is sent again when its session has ended. */
  readonly renews?: true;
  /** The id of the request that its client retries with it, or of the job that it repeats on another replica. */
  readonly retryOf?: string;
  /** It delivers a webhook: the position of its event in the provider's order, from 1. */
  readonly event?: number;
  /** It is meant to be refused, as a log-in with a wrong password is. */
  readonly expectsRefusal?: true;
  /** Neither it nor the request that it overlaps stores anything, so their responses are checked. */
  readonly readOnly?: true;
  /** It is a read that is held during a write. Its response must be the one from before or after that write. */
  readonly checksSkew?: true;
  /** It has been seen to change a database, so it is a write whatever its method. */
  readonly writes?: true;
}

export { type ApiResponse, isRead, isRecord };

export type Scalar = string | number | boolean;

export const isSuccess = (response: ApiResponse | undefined): boolean =>
  response !== undefined && response.status < 400 && response.hasErrors !== true;
/** 501 and 503 are not errors of the app, and neither is what fails for lack of something that the simulation lacks. */
export const isServerError = (response: ApiResponse | undefined): boolean =>
  response !== undefined && response.status >= 500 && ![501, 503].includes(response.status) && response.lacked === undefined;
/** An app may refuse for one reason when it checks and for another when it writes, and say "created" of what it found. 0: no response. */
export function outcomeClassOf(response: ApiResponse | undefined): number {
  if (response === undefined) return 0;
  return response.status >= 500 ? 500 : !isSuccess(response) ? 400 : response.status === 201 ? 200 : response.status;
}
/** An operation as messages name it: "POST /orders", or "mutation addItem" in GraphQL. */
export const nameOf = (f: string): string => f.replace(/^.*#(query|mutation)\./, "$1 ");
export const pathOf = ({ f }: { readonly f: string }): string => f.slice(f.indexOf(" ") + 1);
const reference = /\{\{(o\d+)([.:][^{}]*)?\}\}/g;

/** `place`: ".order.id", ":etag", or "" for the whole body. */
export const referenceTo = (id: string, place: string): string => `{{${id}${place}}}`;

/** What a request takes from other responses: their ids, each with the place. */
export function referencesIn({ url, headers, body, form, text }: Call): (readonly [id: string, place: string])[] {
  return [...JSON.stringify([url, headers, body, form, text]).matchAll(reference)].map(([, id, place = ""]) => [id!, place]);
}

/** The request with each reference redirected to another operation. */
export function redirected(call: Call, to: (id: string) => string): Call {
  const change = (all: string, id: string, place = ""): string => (id === "o0" ? all : referenceTo(to(id), place));
  return JSON.parse(JSON.stringify(call).replace(reference, change)) as Call;
}

/** The value at a place. A number in it counts the items of a list in an order that does not depend on the app's. */
export function valueAt({ body, headers }: ApiResponse, place: string): Scalar | undefined {
  if (place === ":location") return /([^/?]+)\/?(?:\?.*)?$/.exec(headers?.["location"] ?? "")?.[1];
  if (place.startsWith(":")) return headers?.[place.slice(1)];
  let value = body;
  for (const step of place.split(".").slice(1)) {
    if (Array.isArray(value)) value = inSteadyOrder(value)[Number(step)];
    else value = isRecord(value) && Object.hasOwn(value, step) ? value[step] : undefined;
  }
  return typeof value === "object" ? undefined : (value as Scalar | undefined);
}

/** The data with the values that it refers to. Undefined if one of them is missing. */
export function filledIn<T>(data: T, responseOf: (id: string) => ApiResponse | undefined): T | undefined {
  let isWhole = true;
  const find = (id: string, place = ""): Scalar => {
    const response = responseOf(id);
    const value = isSuccess(response) ? valueAt(response!, place) : undefined;
    if (value === undefined) isWhole = false;
    return value ?? "";
  };
  const fill = (value: unknown, key: string, depth: number): unknown => {
    if (Array.isArray(value)) return value.map((item) => fill(item, key, depth + 1));
    if (isRecord(value)) {
      const own = ([name, field]: [string, unknown]) => [
        name,
        depth === 0 && name === "grants" ? field : fill(field, depth === 0 ? name : key, depth + 1),
      ];
      return Object.fromEntries(Object.entries(value).map(own));
    }
    if (typeof value !== "string") return value;
    const [only] = value.matchAll(reference);
    if (key === "body" && only?.[0] === value) return find(only[1]!, only[2]);
    return value.replace(reference, (_, id: string, place) => (key === "url" ? encodeURIComponent : String)(find(id, place)));
  };
  const filled = fill(data, "", 0) as T;
  return isWhole ? filled : undefined;
}

export const isIdempotencyKey = (name: string): boolean => /idempoten/i.test(name);

export function idempotencyKeyOf({ headers, body }: Call): unknown {
  return [...Object.entries(headers ?? {}), ...Object.entries(isRecord(body) ? body : {})].find(([name]) =>
    isIdempotencyKey(name),
  )?.[1];
}

/** Whether two requests are the same, and have an idempotency key. */
export function isRepetition(one: Call, other: Call): boolean {
  const textOf = ({ group: _, server: __, preempt: ___, ...call }: Call): string => JSON.stringify(call);
  return idempotencyKeyOf(one) !== undefined && textOf(one) === textOf(other);
}

/** "POST /orders/7/pay {amount: 5} as ann". */
export function describeCall(call: Call, width = 90): string {
  if (call.job !== undefined) return visible(`${describeJob(call.f)}${call["host"] === undefined ? "" : ` on ${call["host"]}`}`);
  const isGraphql = call.f.includes("#");
  const payload = isGraphql && isRecord(call.body) ? call.body["variables"] : (call.body ?? call.form ?? call.text);
  const key = idempotencyKeyOf({ ...call, body: undefined });
  return [
    isGraphql ? visible(nameOf(call.f)) : `${call.f.split(" ")[0]} ${visible(String(call.url ?? ""))}`,
    ...(payload === undefined ? [] : [cut(formatData(payload), width)]),
    ...(key === undefined ? [] : [`with the key ${formatData(key)}`]),
    ...(call.user === undefined ? [] : [`as ${visible(call.user)}`]),
    ...(call.copies === undefined ? [] : [`(${Number(call.copies)} at once)`]),
  ].join(" ");
}

/** "201 {id: 7}". */
export function describeResponse({ status, body, lacked }: ApiResponse, width = 120): string {
  if (lacked !== undefined) return `${status}, as ${lacked}`;
  return body === undefined
    ? String(status)
    : `${status} ${cut(formatData(typeof body === "string" ? wordsOfPage(body) : body), width)}`;
}
