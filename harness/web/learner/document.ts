/** Writes what was learned as an OpenAPI document, and updates such a file without touching what the user has edited. */

import { createHash } from "node:crypto";
import { Document, isMap, isScalar, LineCounter, type Node, parseDocument, visit } from "yaml";
import { wordsOf } from "../../text/data.ts";
import { looksVolatile } from "../../text/volatile.ts";
import { type Link, pointerTo } from "../races/requests/links.ts";
import { follow, type Schema } from "../races/requests/openapi.ts";
import { isFreeText } from "../races/requests/values.ts";
import { activeChildren, type Field, isPassword, omit, unlinked } from "./fields.ts";
import type { Attempt, Operation } from "./operation.ts";

const header = ` The requests that \`seedquake init\` learned from the running app. Edit and commit this file: runs only read it.
 To fix a value, set the field's \`example\`. Ids come from earlier responses, as \`links\` say, and names and addresses are varied.
 Running \`init\` again retries what did not work, and leaves the operations that you have edited or removed alone.`;

/** The key under which the file lists a checksum of each operation as it was written. */
const checksumsKey = "x-seedquake-checksums";
const stuckNote = "Did not work yet";
const keywords = [
  "type",
  "format",
  "pattern",
  "enum",
  "const",
  "minimum",
  "maximum",
  "exclusiveMinimum",
  "exclusiveMaximum",
  "multipleOf",
  "minLength",
  "maxLength",
  "minItems",
] as const;

const isSecret = (field: Field): boolean =>
  isPassword(field) || /\b(?:token|secret|hash|key|jwt|session|cookie|otp|signature)\b/.test(wordsOf(field.name).join(" "));

function keywordsOf(schema: Schema = {}): Schema {
  const isNoLimit = (value: unknown): boolean => value === undefined || Math.abs(Number(value)) === Number.MAX_SAFE_INTEGER;
  return Object.fromEntries(keywords.flatMap((key) => (isNoLimit(schema[key]) ? [] : [[key, schema[key]]])));
}

function schemaOf(field: Field, attempt: Attempt | undefined): Schema {
  const choice = attempt?.linked.has(field) === true ? field.choice : unlinked(field);
  const sent = activeChildren(field).filter((child) => child.choice !== omit);
  if (choice.kind === "array")
    return { ...keywordsOf(field.declared), type: "array", items: sent[0] === undefined ? {} : schemaOf(sent[0], attempt) };
  if (choice.kind === "object") {
    // Of an object's fields that are not required, the workload may send any number. Those of an update are meant so.
    const required = sent.filter(
      (child) =>
        child.isRequired ||
        child.choice.kind === "object" ||
        attempt?.request.f.startsWith("POST ") === true ||
        attempt?.linked.has(child),
    );
    const keyOf = (child: Field): string => child.place.at(-1)!;
    return {
      type: "object",
      ...(required.length > 0 && { required: required.map(keyOf) }),
      ...(sent.length > 0 && { properties: Object.fromEntries(sent.map((child) => [keyOf(child), schemaOf(child, attempt)])) }),
    };
  }
  const value = attempt?.values.get(field) ?? (choice.kind === "constant" ? choice.value : undefined);
  const type = Array.isArray(value)
    ? "array"
    : Number.isInteger(value)
      ? "integer"
      : typeof (value ?? "") === "object"
        ? "string"
        : typeof (value ?? "");
  const schema = { type, ...keywordsOf(field.declared), ...(choice.kind === "generated" && keywordsOf(choice.schema)) };
  if (schema.const !== undefined) return { const: schema.const };
  if (Array.isArray(value)) return { const: value };
  if (choice.kind === "constant") {
    const { allowed = [] } = choice;
    return { ...(allowed.length > 1 && { type, enum: allowed }), ...schema, example: value };
  }
  if (value === undefined || typeof value === "object" || isSecret(field) || (choice.kind === "link" && looksVolatile(value)))
    return schema;
  // With an example, any other generated text would be the same in each request.
  const needsVarying = choice.kind === "generated" && type === "string" && !isFreeText(field.name);
  return needsVarying ? schema : { ...schema, example: value };
}

/** An operation as the document has it. Of a response, only the status is kept. */
export function entryOf(operation: Operation): object {
  const { roots, last, outcome, documented, encoding, method } = operation;
  const parameters = [roots.path, roots.query, roots.header].flatMap((root) =>
    activeChildren(root).flatMap((field) =>
      field.choice === omit ? [] : [{ in: root.place[0], name: field.name, required: true, schema: schemaOf(field, last) }],
    ),
  );
  const schema = schemaOf(roots.body, last);
  const type = encoding === "form" ? "application/x-www-form-urlencoded" : "application/json";
  const hasBody =
    method !== "GET" &&
    (schema.properties !== undefined ||
      schema.items !== undefined ||
      (method !== "DELETE" && last?.observation.isParsed === true));
  const responses = Object.entries(documented?.responses ?? {}).map(([status, own]) => [
    status,
    { description: "", content: { "application/json": { schema: own } } },
  ]);
  const success = outcome === "works" && last?.response !== undefined ? last.response.status : "default";
  const problem =
    outcome === undefined
      ? "it was not tried"
      : outcome === "accepted"
        ? "it changed no store"
        : `it got ${last?.response === undefined ? "no response" : last.response.status}`;
  return {
    ...(outcome === "works" || (last === undefined && (outcome ?? operation.skipped) !== undefined)
      ? {}
      : { description: `${stuckNote}: ${problem}.` }),
    ...(parameters.length > 0 && { parameters }),
    ...(hasBody && { requestBody: { content: { [type]: { schema } } } }),
    responses: responses.length > 0 ? Object.fromEntries(responses) : { [success]: { description: "" } },
  };
}

/** An operation's entry in another document, whose paths may lack a prefix. */
export function originalEntry(document: object, f: string): object | undefined {
  const [, whole, method] = pathIn(f) as [string, string, string];
  const items = Object.entries(Object(Reflect.get(document, "paths"))) as [string, Record<string, { parameters?: unknown[] }>][];
  const [[, item] = []] = items
    .filter(([path, own]) => whole.endsWith(path) && method in Object(own))
    .sort(([a], [b]) => b.length - a.length);
  if (item === undefined) return undefined;
  const { parameters = [], ...entry } = item[method]!;
  const all = [item["parameters"] ?? [], parameters].flat();
  return JSON.parse(JSON.stringify({ ...entry, ...(all.length > 0 && { parameters: all }) })) as object;
}

const checksumOf = (entry: unknown): string =>
  createHash("sha256")
    .update(JSON.stringify(entry) ?? "")
    .digest("hex")
    .slice(0, 8);
const pathIn = (f: string): string[] => ["paths", f.slice(f.indexOf(" ") + 1), f.split(" ")[0]!.toLowerCase()];

interface Entry {
  responses?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** The key of the response that stands for this status. */
function successKeyOf({ responses = {} }: Entry, status: string): string {
  return status in responses ? status : (Object.keys(responses).find((key) => /^(?:[23]|default)/.test(key)) ?? status);
}

export class LearnedDocument {
  private readonly document: Document;

  /** `text`: that of the file, if it exists. It must be valid. */
  constructor(title: string, text?: string) {
    this.document =
      text === undefined
        ? new Document({ openapi: "3.1.0", info: { title, version: "1" }, paths: {} })
        : parseDocument(text.replace(/\r(?!\n)/g, "\n"));
    if (text === undefined) this.document.commentBefore = header;
  }

  /** Whether the user has added, changed or removed this operation. */
  isEdited(f: string): boolean {
    const entry = this.entryOf(f);
    const written = this.document.getIn([checksumsKey, f]);
    return written === undefined ? entry !== undefined : String(written) !== checksumOf(entry);
  }

  /** Whether the operation was written with the note that it did not work. */
  wasStuck(f: string): boolean {
    return String(this.document.getIn([...pathIn(f), "description"])).startsWith(stuckNote);
  }

  /** Replaces an operation, unless the user has edited it. Its links stay. */
  set(f: string, given: object): void {
    if (this.isEdited(f)) return;
    const entry = structuredClone(given) as Entry;
    for (const [status, { links }] of Object.entries(this.entryOf(f)?.responses ?? {})) {
      if (links === undefined) continue;
      const key = successKeyOf(entry, status);
      entry.responses = { ...entry.responses, [key]: { description: "", ...entry.responses?.[key], links } };
    }
    if (String(this.document.getIn([checksumsKey, f])) === checksumOf(entry)) return;
    this.document.setIn(pathIn(f), this.nodeOf(entry));
    this.document.setIn([checksumsKey, f], checksumOf(entry));
  }

  /** Removes an operation and the links to it, except where the user has edited the file. */
  remove(f: string): void {
    if (this.entryOf(f) === undefined || this.isEdited(f)) return;
    const { document } = this;
    const path = pathIn(f);
    const item = document.getIn(path.slice(0, -1));
    document.deleteIn(isMap(item) && item.items.length === 1 ? path.slice(0, -1) : path);
    document.deleteIn([checksumsKey, f]);
    for (const producer of Object.keys(document.toJS()[checksumsKey]).filter((one) => !this.isEdited(one))) {
      for (const [status, { links }] of Object.entries(this.entryOf(producer)?.responses ?? {}))
        for (const [name, link] of Object.entries(Object(links)))
          if (Object(link).operationRef === pointerTo(path))
            document.deleteIn([...pathIn(producer), "responses", status, "links", name]);
      document.setIn([checksumsKey, producer], checksumOf(this.entryOf(producer)));
    }
  }

  /**
   * Adds a link to a response of the producer, or replaces the one of that name. `definition`: its `parameters` and `requestBody`.
   * Returns false if the file lacks one of the operations, or the user has edited the producer.
   */
  setLink({ producer, consumer, status, name, definition }: Omit<Link, "inputs">): boolean {
    const entry = this.entryOf(producer);
    if (entry === undefined || this.entryOf(consumer) === undefined || this.isEdited(producer)) return false;
    const key = successKeyOf(entry, status);
    const path = [...pathIn(producer), "responses", key];
    const written = entry.responses?.[key] ?? { description: "" };
    // A shared response is copied, as the link belongs to this operation only.
    const response = "$ref" in written ? follow(this.document.toJS(), written) : written;
    const { operationId: _, operationRef: __, ...inputs } = definition;
    const links = { ...Object(response["links"]), [name]: { operationRef: pointerTo(pathIn(consumer)), ...inputs } };
    this.document.setIn(path.slice(0, -1), this.nodeOf({ ...entry.responses, [key]: { ...response, links } }));
    this.document.setIn([checksumsKey, producer], checksumOf(this.entryOf(producer)));
    return true;
  }

  private entryOf(f: string): Entry | undefined {
    return (this.document.getIn(pathIn(f)) as Node | undefined)?.toJS(this.document);
  }

  private nodeOf(value: object): Node {
    const node = this.document.createNode(value, { aliasDuplicateObjects: false });
    // A field takes one line.
    visit(node, {
      Map(_, map) {
        map.flow = map.items.every(({ value }) => !isMap(value)) && !map.has("responses");
      },
      Seq(_, list) {
        list.flow = list.items.every(isScalar);
      },
    });
    return node;
  }

  /** Sets the `components` to which copied operations refer. */
  setComponents(components: unknown): void {
    if (components !== undefined) this.document.set("components", this.document.createNode(components));
  }

  toString(): string {
    return this.document.toString({ lineWidth: 0 });
  }
}

/** The line of an operation in a document's text, or of one of its fields if that is there. */
export function lineOf(text: string, f: string, field?: Field): number | undefined {
  const lineCounter = new LineCounter();
  const [paths, path, method] = pathIn(f);
  const item = parseDocument(text, { lineCounter }).getIn([paths, path]);
  const pair = isMap(item) ? item.items.find(({ key }) => isScalar(key) && key.value === method) : undefined;
  let offset = (pair?.key as Node | undefined)?.range?.[0];
  if (pair !== undefined && field !== undefined)
    visit(pair.value as Node, {
      Pair(_, { key, value }, above) {
        const isProperty = isScalar(key) && key.value === field.name && String(Object(above.at(-2)).key) === "properties";
        if (isProperty || (String(key) === "name" && String(value) === field.name)) offset = (key as Node).range?.[0];
      },
    });
  return offset === undefined ? undefined : lineCounter.linePos(offset).line;
}
