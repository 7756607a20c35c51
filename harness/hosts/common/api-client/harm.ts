/** Classifies requests by what they could do to a database that is not seedquake's. A request that is not clearly harmless is a change. */

import { isRecord, wordsOf } from "../../../text/data.ts";
import { graphqlNameOf } from "./graphql.ts";
import type { HttpRequest } from "./http.ts";

/** "login" and "create" add data, and leave what exists as it is. */
export type Harm = "read" | "login" | "create" | "change";

/** A GET whose path gives an order, as "/add-job" and "/items/{id}/delete" do, is a write. Rule: writing-get. */
const order =
  /\/(?:add|create|delete|remove|set|toggle|increment|decrement|enqueue|cancel|redeem)(?:[-_A-Z][\w-]*)?(?:\/\{[^}]*\})*\/?$/;
export const isRead = ({ f, writes }: { readonly f: string; readonly writes?: unknown }): boolean =>
  writes !== true && ((/^(?:GET|HEAD) /.test(f) && !order.test(f)) || f.includes("#query."));

export const isLogin = ({ f }: { readonly f: string }): boolean =>
  /^POST [^{]*[/.](?:log[-_]?in|sign[-_]?in|sessions?|(?:(?:access|auth)[-_]?)?tokens?|auth|authenticate|authentication|jwt)(?:\/(?:email|local|password|create|obtain|pair))?\/?$/i.test(
    f,
  );

const creates = /^(?:create|add|new|register|registration|signup|user|account)$/;
const changes =
  /^(?:delete|remove|destroy|drop|clear|purge|reset|truncate|wipe|flush|prune|update|edit|set|replace|import|sync|restore|merge|cancel|archive|bulk|all|settings|preferences)$/;
/** The last word of a field that refers to existing data, or that overrides the method. */
const reference = /^(?:(?:id|uuid|guid|pk)s?|from|to|source|target|method)$/;

/** Whether the body names something that exists. */
function hasId(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasId);
  return (
    isRecord(value) && Object.entries(value).some(([name, field]) => reference.test(wordsOf(name).at(-1) ?? "") || hasId(field))
  );
}

function dataOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return Object.fromEntries(new URLSearchParams(text));
  }
}

/** Creating is a POST without ids, to a collection such as /notes or to a path such as /signup. */
export function harmOf({ f, url, body, form, text = "" }: HttpRequest): Harm {
  const data = body ?? form ?? dataOf(text);
  const operation = graphqlNameOf(data);
  const name = operation === undefined || f.includes("#") ? f : `${f}#${operation}`;
  // In a flow, `f` has the id where a schema has a parameter.
  const isOrder = !isRead({ f: name.replace(/\/[^/]*\d[^/]*(?=\/|$)/g, "/{id}") });
  if ((isRead({ f: name }) && !isOrder) || f.startsWith("OPTIONS ")) return "read";
  if (isLogin({ f: name })) return "login";
  const parts = name.replace(/^\S+ /, "").split(/[/#]/).filter(Boolean);
  const words = wordsOf(parts.at(-1) ?? "");
  const namesId = parts.some((part) => /[{\d]/.test(part) && !/^v[\d.]+$/.test(part));
  if (!f.startsWith("POST ") || namesId || hasId(data) || hasId(dataOf(url.split("?")[1] ?? ""))) return "change";
  if (parts.flatMap(wordsOf).some((word) => changes.test(word))) return "change";
  const isCollection = /[^su]s$/.test(parts.at(-1) ?? "") && operation === undefined;
  return isCollection || creates.test(words.join("")) || words.some((word) => /^(?:create|add|register|signup)$/.test(word))
    ? "create"
    : "change";
}
