/** Finds the request headers that an operation may require: those that the app looked for, and those that its messages name. */

import { isIdempotencyKey } from "../races/call.ts";
import { mayCarryToken } from "../races/requests/accounts/tokens.ts";
import type { Exchange } from "./client.ts";
import { childOf, type Field } from "./fields.ts";
import { messagesOf } from "./messages.ts";
import type { Operation } from "./operation.ts";

/** Headers of HTTP itself, of proxies and of tracing, which frameworks read from every request. */
const infrastructure =
  /^(?:host|connection|upgrade|expect|te|range|via|origin|referr?er|pragma|cookie|forwarded|baggage|b3|trace(?:parent|state)|user-agent|cache-control|transfer-encoding|accept|if-(?!match).*|(?:accept|content|access-control|sec|cf|sentry|next)-.*|.*-ip|x-(?:forwarded|http-method|method|middleware|nextjs|invoke|b3|amzn)\b.*)$/;
const namedInMessage = /\b(x(?:-\w+)+)|\b(\w+(?:-\w+)+)["'`]? header|header:? ["'`]?(\w+(?:-\w+)+)/gi;

/** Adds the new headers to the operation as omitted fields, and returns them. Credentials are left to the log-in. */
export function addHeaders({ roots }: Operation, exchange: Exchange): Field[] {
  const isRefused = exchange.status >= 400;
  const read = exchange.observation.reads.flatMap(([root, name]) => (root === "header" ? [name!] : []));
  const named = (isRefused ? messagesOf(exchange) : [])
    .flatMap((message) => [...message.matchAll(namedInMessage)])
    .map(([, ...groups]) => groups.find(Boolean)!);
  const known = [...roots.header.children.keys(), ...(exchange.sessionHeaders ?? [])].map((name) => name.toLowerCase());
  return [...new Set([...read, ...named].map((name) => name.toLowerCase()))]
    .filter((name) => !known.includes(name) && !infrastructure.test(name))
    .filter((name) => isIdempotencyKey(name) || (isRefused && !mayCarryToken(name)))
    .map((name) => childOf(roots.header, name));
}
