/** Parses the YAML or JSON of manifests as kubectl does, and knows the place of each field. */

import { type Document, isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments, type ScalarTag, type Tags } from "yaml";
import { ImageError } from "../../../images/error.ts";

/** The text of a file, or the output of Helm. */
export interface Source {
  /** For messages. */
  readonly name: string;
  readonly text: string;
  /** Its lines are in no file, so a place is the template that Helm names in a comment. */
  readonly isRendered: boolean;
}

export type Path = readonly PropertyKey[];
export type Fields = Record<string, unknown>;

/** One object as it is written, without its nulls. */
export interface Written {
  readonly data: Fields;
  placeOf(path: Path): string;
}

export const isFields = (value: unknown): value is Fields => typeof value === "object" && value !== null && !Array.isArray(value);

/** The fields whose keys the user chooses. */
export const freeMaps: readonly string[] = "data stringData binaryData labels annotations selector matchLabels".split(" ");

const maxDepth = 100;

const numberTag = (kind: string, test: RegExp, resolve: (digits: string) => number): ScalarTag => ({
  tag: `tag:yaml.org,2002:${kind}`,
  default: true,
  test,
  resolve: (text) => (text.startsWith("-") ? -1 : 1) * resolve(text.replace(/^[-+]|_/g, "")),
});

/** Go's YAML 1.1 has no dates and no numbers in base 60, but has 0o755. Each of its floats has a digit. */
function tagsOfGo(tags: Tags): Tags {
  const kept = tags.filter((one) => typeof one === "string" || /:(?:map|seq|str|null|bool|merge)$/.test(one.tag));
  return [
    ...kept,
    numberTag("int", /^[-+]?0o?[0-7_]*[0-7]$/, (digits) => Number.parseInt(digits.replace("o", ""), 8)),
    numberTag("int", /^[-+]?(?:0x[\da-fA-F_]+|0b[01_]+|\d[\d_]*)$/, Number),
    numberTag("float", /^[-+]?(?:\.\d+|\d[\d_]*(?:\.\d*)?)(?:[eE][-+]?\d+)?$/, Number),
    { tag: "tag:yaml.org,2002:binary", resolve: (text: string) => Buffer.from(text, "base64").toString() },
  ];
}

/** For the API server, null is an absent field, or an empty string among strings. */
function withoutNulls(value: unknown, key = "", depth = 0): unknown {
  if (depth > maxDepth) throw new RangeError("too deep");
  const hasStrings = Array.isArray(value) ? key === "command" || key === "args" : freeMaps.includes(key) && key !== "selector";
  const clean = (one: unknown, name: string): unknown => withoutNulls(one ?? (hasStrings ? "" : undefined), name, depth + 1);
  if (Array.isArray(value)) return value.map((one) => clean(one, ""));
  if (!isFields(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .map(([name, one]) => [name, clean(one, name)])
      .filter(([, one]) => one !== undefined),
  );
}

/** That of the last step that exists. */
function offsetOf(document: Document, path: Path): number {
  let node: unknown = document.contents;
  let offset = document.contents?.range?.[0] ?? 0;
  for (const step of path) {
    const pair = isMap(node) ? node.items.findLast(({ key }) => isScalar(key) && key.value === step) : undefined;
    node = isSeq(node) ? node.items[Number(step)] : pair?.value;
    const marker = pair?.key ?? node;
    if (isNode(marker)) offset = marker.range?.[0] ?? offset;
  }
  return offset;
}

function objectsIn(data: unknown, placeOf: Written["placeOf"]): Written[] {
  if (data === undefined || data === null || (isFields(data) && Object.keys(data).length === 0)) return [];
  if (!isFields(data))
    throw new ImageError(
      `${placeOf([])}: expected a Kubernetes object, found ${Array.isArray(data) ? "a list" : "a single value"}`,
    );
  const { kind, items = [] } = data;
  if (typeof kind !== "string" || !Array.isArray(items) || !(kind === "List" || (kind.endsWith("List") && "items" in data)))
    return [{ data, placeOf }];
  return items.flatMap((item, i) => objectsIn(item, (path) => placeOf(["items", i, ...path])));
}

/** No message quotes the text, since it may be that of a Secret. @throws ImageError */
export function parseSource({ name, text, isRendered }: Source): Written[] {
  const lineCounter = new LineCounter();
  const placeAt = (offset: number): string => {
    if (!isRendered) return `${name}:${lineCounter.linePos(offset).line}`;
    const start = text.lastIndexOf("\n# Source: ", offset);
    return start < 0 ? name : /: (.*)/.exec(text.slice(start, start + 500))![1]!;
  };
  const options = { version: "1.1", schema: "yaml-1.1", customTags: tagsOfGo, uniqueKeys: false, logLevel: "error" } as const;
  return parseAllDocuments(text, { ...options, lineCounter, prettyErrors: false }).flatMap((document) => {
    const [error] = document.errors;
    if (error !== undefined) {
      const isTemplate = !isRendered && /\{\{-? *(?:\.|if|include)/.test(text);
      const advice = isTemplate ? "if it is a template, name the folder of its chart under `chart`" : "correct the syntax";
      const problem = error.code.toLowerCase().replaceAll("_", " ");
      throw new ImageError(`${placeAt(error.pos[0])}: expected YAML or JSON, found an error (${problem}); ${advice}`);
    }
    const placeOf = (path: Path): string => placeAt(offsetOf(document, path));
    let data: unknown;
    try {
      data = withoutNulls(document.toJS({ maxAliasCount: 10_000 }));
    } catch {
      throw new ImageError(
        `${placeOf([])}: an alias has no anchor, contains itself, or is too large; quote a value that starts with *`,
      );
    }
    return objectsIn(data, placeOf);
  });
}
