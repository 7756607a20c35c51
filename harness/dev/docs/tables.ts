/** Generates the manual's tables of clients, compose keys, Kubernetes fields and the rules of a baseline from the declarations that the program uses. */

import { z } from "zod";
import { baselineRules } from "../../campaign/baseline/rules.ts";
import type { BuiltInClient, Target } from "../../hosts/clients/client.ts";
import { builtInClients } from "../../hosts/clients/index.ts";
import { kindRemedies } from "../../hosts/containers/kubernetes/manifests/objects.ts";
import { fieldRemedies } from "../../hosts/containers/kubernetes/manifests/problems.ts";
import { harmlessFields, inertKinds, schemas } from "../../hosts/containers/kubernetes/manifests/schema.ts";
import { harmlessKeys, project, remedies } from "../../hosts/images/compose/model.ts";
import { coreOf, type HarmlessKeys } from "../../hosts/images/unread-keys.ts";
import { observationCodes, observationRows } from "../../observations/codes/index.ts";
import { results } from "../../observations/results.ts";

const code = (text: string): string => `\`${text}\``;
const codeList = (names: Iterable<string>): string => [...names].map(code).join(", ");

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |\n`;
  return `${line(head)}|${"---|".repeat(head.length)}\n${rows.map(line).join("")}`;
}

function clientRow(client: BuiltInClient): string[] {
  const schemes = Object.entries(client.schemes);
  const [scheme, port] = schemes[0]!;
  const target: Target = { scheme, user: undefined, password: undefined, path: undefined, options: {}, portOf: () => port };
  const usual = Object.keys(Object(client.defaults(target)["workload"]));
  const options = Object.entries(client.options).map(([name, values]) =>
    values === "any" ? code(name) : `${code(name)} (${values.join(", ")})`,
  );
  return [
    client.name,
    schemes.map(([name, number]) => `${code(name)} ${number}`).join(", "),
    codeList(Object.keys(client.needs.drivers)) || "none",
    options.join(", "),
    codeList(new Set([...usual, ...client.workloads])),
  ];
}

export function clientsTable(): string {
  const head = ["client", "scheme, default port", "driver", "options", "workloads, the default first"];
  return table(head, builtInClients.map(clientRow));
}

/** The key, with its values if only some are accepted. */
function describeKey(key: string, schema: z.ZodType): string {
  if (schema instanceof z.ZodEnum) return `${code(key)} (${schema.options.join(", ")})`;
  return schema instanceof z.ZodLiteral ? `${code(key)} (${schema.value})` : code(key);
}

/** A row for each kind of object below `roots`. One that occurs in several places has a single row, which names each with its parent. */
export function keysTable(roots: Readonly<Record<string, z.ZodType>>, harmless: HarmlessKeys): string {
  const places = new Map<z.ZodObject, { readonly path: readonly string[]; readonly names: Set<string> }>();
  const visit = (schema: z.ZodType, path: readonly string[]): void => {
    const place = path.filter(Boolean).slice(-2).join(".");
    if (!(schema instanceof z.ZodObject)) return;
    const known = places.get(schema);
    if (known !== undefined) return void known.names.add(place);
    places.set(schema, { path, names: new Set([place]) });
    for (const [key, value] of Object.entries(schema.shape)) visit(coreOf(value), [...path, key]);
  };
  for (const [name, schema] of Object.entries(roots)) visit(schema, [name]);
  const rows = [...places].flatMap(([{ shape }, { path, names }]) => {
    const keys = Object.entries(shape).flatMap(([key, value]) => (key === "" ? [] : { key, schema: coreOf(value) }));
    const read = keys.filter(({ schema }) => !(schema instanceof z.ZodUnknown));
    const others = keys.filter((one) => !read.includes(one)).map(({ key }) => key);
    const idle = others.filter((key) => harmless.has([...path, key]));
    const unread = [idle, others.filter((key) => !idle.includes(key))].map(codeList);
    const place = names.has("") ? "the file" : codeList(names);
    return keys.length === 0 ? [] : [[place, read.map(({ key, schema }) => describeKey(key, schema)).join(", "), ...unread]];
  });
  return table(["under", "seedquake reads", "cannot change a result", "named in the result"], rows);
}

/** Names with the same remedy share a row. */
function remediesTable(entries: readonly (readonly [string, string])[]): string {
  const texts = [...new Set(entries.map(([, remedy]) => remedy))];
  const rows = texts.map((text) => [codeList(entries.flatMap(([name, remedy]) => (remedy === text ? name : []))), text]);
  return table(["refused", "why, or what to do"], rows);
}

export function composeTables(): string {
  return [keysTable({ "": project }, harmlessKeys), remediesTable(Object.entries(remedies))].join("\n");
}

export function kubernetesTables(): string {
  const kinds = [
    ["simulated", codeList(Object.keys(schemas))],
    ["accepted, and not simulated", codeList(new Set([...inertKinds.values()].flat()))],
  ];
  return [
    table(["", "kinds"], kinds),
    keysTable(schemas, harmlessFields),
    remediesTable([...kindRemedies, ...fieldRemedies]),
  ].join("\n");
}

/** An overview, and then each rule in full. */
export function baselineRulesText(): string {
  const rows = baselineRules.map(({ name, status, isForOlderFiles }) => [
    `[${code(name)}](#${name})`,
    `${status}${isForOlderFiles ? ", only with a baseline of an earlier version" : ""}`,
  ]);
  const sections = baselineRules.map(({ name, status, when, history, action }) => {
    const next = action.replace(/--[\w-]+/g, code);
    return `\n### ${code(name)}\n\n**${status[0]!.toUpperCase()}${status.slice(1)}.** ${when}\n\n- For example: ${history}\n- What to do: ${next}.\n`;
  });
  return table(["rule", "result"], rows) + sections.join("");
}

export function resultsTable(): string {
  const rows = Object.entries(results).map(([name, { when, result }]) => [code(name), when, result]);
  return table(["class", "observation", "result"], rows);
}

/** In the order of their classes. */
export function observationsTable(): string {
  const rows = Object.keys(results).flatMap((name) =>
    observationCodes
      .filter((one) => observationRows[one].class === name)
      .map((one) => [code(one), code(name), observationRows[one].means, observationRows[one].place ?? ""]),
  );
  return table(["code", "class", "meaning", "place"], rows);
}
