/** Recognizes calls by their syntax: SQL statements, methods that write, and routes. Code that never ran offers no other evidence. */

import type { AnyNode, CallExpression, TaggedTemplateExpression } from "acorn";

export type Call = CallExpression | TaggedTemplateExpression;

export const isCall = (node: AnyNode | undefined): node is Call =>
  node?.type === "CallExpression" || node?.type === "TaggedTemplateExpression";

const calleeOf = (call: Call): AnyNode => (call.type === "CallExpression" ? call.callee : call.tag);

export const argumentsOf = (call: Call): readonly AnyNode[] => (call.type === "CallExpression" ? call.arguments : [call.quasi]);

/** The last name in an expression: "save" for `order.save`, and for `(0, orders.save)` as compilers write it. */
export function nameOf(node: AnyNode | null | undefined): string {
  if (node?.type === "Identifier" || node?.type === "PrivateIdentifier") return node.name;
  if (node?.type === "MemberExpression") return node.computed ? "" : nameOf(node.property);
  return node?.type === "SequenceExpression" ? nameOf(node.expressions.at(-1)) : "";
}

export const methodOf = (call: Call): string => nameOf(calleeOf(call));

/** The object whose method is called. */
export function receiverOf(call: Call): AnyNode | undefined {
  const callee = calleeOf(call);
  return callee.type === "MemberExpression" ? callee.object : undefined;
}

/** The calls of a chain such as `knex("orders").where(id).update(row)`, from the first to `last`. */
export function chainOf(last: Call): Call[] {
  const receiver = receiverOf(last);
  return isCall(receiver) ? [...chainOf(receiver), last] : [last];
}

function propertyOf(node: AnyNode | undefined, ...names: readonly string[]): AnyNode | undefined {
  const properties = node?.type === "ObjectExpression" ? node.properties : [];
  return properties.flatMap((one) => (one.type === "Property" && names.includes(nameOf(one.key)) ? [one.value] : []))[0];
}

/** The text of a string expression, with "?" for its computed parts. */
export function stringOf(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === "Literal") return typeof node.value === "string" ? node.value : undefined;
  if (node?.type === "TemplateLiteral") return node.quasis.map(({ value }) => value.cooked ?? value.raw).join("?");
  if (node?.type === "TaggedTemplateExpression") return stringOf(node.quasi);
  if (node?.type !== "BinaryExpression" || node.operator !== "+") return undefined;
  const left = stringOf(node.left);
  return left === undefined ? undefined : left + (stringOf(node.right) ?? "?");
}

const sqlWrite =
  /\b(?:(?:INSERT|REPLACE|MERGE)(?: OR \w+| IGNORE)? INTO ([^\s(]+)|UPDATE(?: OR \w+| ONLY)? (\S+)(?: (?:AS )?\w+)? SET\b|DELETE FROM ([^\s;)]+))/i;

/** The verb and the table of the first write in an SQL text, such as "update orders". */
export function writeIn(sql: string): string | undefined {
  const [whole, ...tables] = sqlWrite.exec(sql.replace(/\s+/g, " ")) ?? [];
  return whole && `${whole.split(" ")[0]} ${tables.join("").replace(/^.*\.|["`]/g, "")}`.toLowerCase();
}

/** The SQL in a string, in the `text` of an object, or in a call of `prepare`. */
export function sqlOf(node: AnyNode | undefined): string | undefined {
  if (isCall(node) && methodOf(node) === "prepare") return sqlOf(argumentsOf(node)[0]);
  const written = stringOf(propertyOf(node, "text", "sql") ?? node) ?? "";
  const text = written
    .replace(/^\s*--.*$/gm, "")
    .replace(/\s+/g, " ")
    .trim();
  const isWrite = /^(?:INSERT|REPLACE|MERGE|UPDATE|DELETE|WITH|BEGIN)\b/i.test(text) && writeIn(text) !== undefined;
  return isWrite || /^(?:SELECT|WITH) .*\bFROM\b/i.test(text) ? text : undefined;
}

/** Methods of ORMs, Redis clients and node:fs that little else has. */
const distinctWrites =
  /^(?:(?:insert|update|delete|create|replace)(?:One|Many)|insertInto|updateTable|deleteFrom|upsert|bulk(?:Create|Write)|findOrCreate|find\w+And(?:Update|Delete|Remove|Replace)|soft(?:Delete|Remove)|(?:persist|remove)AndFlush|h?(?:incr|decr)(?:by)?|hm?set|hdel|set[en]x|[lr]push|[szx]add|[lsz]rem|(?:write|append)File(?:Sync)?)$/i;
/** These are writes only where their result is used like a promise, since maps and streams have such methods too. */
const commonWrites =
  /^(?:insert|update|create|save|destroy|delete|del|truncate|remove|increment|decrement|post|put|patch|sendMail)$/;
const awaitedWrites = /^(?:set|add|addBulk|publish|flush|expire|eval|multi)$/;
const noStores = /^(?:Object|Reflect|axios\.create|res|reply|response|console|\w*Factory)\b/;

/** How the result of a chain of calls is used. "passed": it is returned, collected in an array, or given to a callback. */
export type Use = "awaited" | "passed" | "other";

export function isVisibleWrite(call: Call, chain: readonly Call[], use: Use): boolean {
  const method = methodOf(call);
  if (argumentsOf(call).some((one) => /^(?:POST|PUT|PATCH|DELETE)$/i.test(stringOf(propertyOf(one, "method")) ?? "")))
    return true;
  if (distinctWrites.test(method)) return true;
  if (receiverOf(call) === undefined || noStores.test(`${nameOf(receiverOf(chain[0]!))}.${method}`)) return false;
  if (chain.some((one) => /^create(?:Hash|Hmac)$|^digest$/.test(methodOf(one)))) return false;
  return (use !== "other" && commonWrites.test(method)) || (use === "awaited" && awaitedWrites.test(method));
}

/** The route that a call registers, such as "POST /orders". The path lacks the prefix of its router. */
export function routeOf(call: Call, chain: readonly Call[], isDecorator: boolean): string | undefined {
  const [method, args] = [methodOf(call), argumentsOf(call)];
  const verb = method.toUpperCase();
  if (method === "route" && propertyOf(args[0], "method") !== undefined)
    return `${stringOf(propertyOf(args[0], "method")) ?? "ALL"} ${stringOf(propertyOf(args[0], "url", "path")) ?? "?"}`;
  if (!/^(?:GET|POST|PUT|PATCH|DELETE|ALL)$/.test(verb)) return undefined;
  if (isDecorator) return `${verb} ${stringOf(args[0]) ?? "/"}`;
  const shared = chain.find((one) => methodOf(one) === "route");
  const path = args.length > 1 ? stringOf(args[0]) : undefined;
  if (path === undefined) return shared && `${verb} ${stringOf(argumentsOf(shared)[0]) ?? "?"}`;
  const hasHandler = args.at(-1)!.type !== "ObjectExpression" || propertyOf(args.at(-1), "handler") !== undefined;
  return /^(?:\/|$)/.test(path) && hasHandler ? `${verb} ${path}` : undefined;
}
