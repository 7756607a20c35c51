/** Parses YAML into plain data with the position of every part, or reports what is wrong with the text. */

import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  parseDocument,
  visit,
} from "yaml";
import type { Code } from "../../codes.ts";
import type { Flaw, Path, Position } from "../problems/problems.ts";
import { syntaxFlaws } from "./syntax.ts";

export interface Yaml {
  /** Null, booleans, finite numbers, strings, arrays and plain objects. Undefined when the text is empty. */
  readonly data: unknown;
  /** The position of the value at a path, or of its key. For a missing value, the position of the nearest part that exists. */
  position(path: Path, at: "key" | "value"): Position;
}

// Far more than people or counterexamples need. A larger or deeper file is not a scenario and must not take minutes to read.
const maxCharacters = 1_000_000;
const maxLevels = 50;
const maxAliases = 100;

/** Several steps of loading read the same file, so the latest texts are kept with their results. */
const parsed = new Map<string, Yaml | readonly Flaw[]>();
let parsedCharacters = 0;

export function readYaml(written: string): Yaml | readonly Flaw[] {
  let result = parsed.get(written);
  if (result === undefined) {
    if (parsedCharacters > maxCharacters) {
      parsed.clear();
      parsedCharacters = 0;
    }
    result = parseYaml(written);
    parsed.set(written, result);
    parsedCharacters += written.length;
  }
  return "data" in result ? { ...result, data: structuredClone(result.data) } : result;
}

function parseYaml(written: string): Yaml | readonly Flaw[] {
  // Old editors end lines with a single carriage return, which YAML takes for a part of the line.
  const text = written.replace(/\r(?!\n)/g, "\n");
  const noText = checkText(text);
  if (noText !== undefined) return [noText];

  const lines = new LineCounter();
  const at = (offset: number): Position => {
    const { line, col } = lines.linePos(offset);
    return { line, column: col };
  };
  // Duplicate keys are found below, where the line of the first one is known.
  const options = {
    lineCounter: lines,
    prettyErrors: false,
    stringKeys: true,
    uniqueKeys: false,
    schema: "core",
    resolveKnownTags: false,
  };
  const document = parseDocument(text, { ...options, logLevel: "error" });
  const bad = syntaxFlaws(text, [...document.errors, ...document.warnings], at);
  if (bad.length > 0) return bad;

  const { flaws, aliases } = checkContents(document, at);
  if (flaws.length > 0) return flaws;
  try {
    const data: unknown = document.contents === null ? undefined : document.toJS({ maxAliasCount: maxAliases });
    return { data, position: (path, part) => at(offsetOf(document, aliases, path, part)) };
  } catch (error) {
    // Too many nested aliases: the library counts the values that they would expand to.
    if (!(error instanceof ReferenceError)) throw error;
    const last = [...aliases.keys()].at(-1);
    const message = "the aliases up to here expand to more data than a scenario may contain; write the values out";
    return [{ ...at(last?.range?.[0] ?? 0), code: "alias", message }];
  }
}

/** Text that cannot be a scenario: too long, or with control characters. */
function checkText(text: string): Flaw | undefined {
  if (text.length > maxCharacters) {
    const message = `this is not a scenario: it has ${text.length} characters, and at most ${maxCharacters} are allowed`;
    return { line: 1, column: 1, code: "not-a-scenario", message };
  }
  // Control characters, unpaired surrogates, and the character that a decoder inserts for bytes that are not UTF-8.
  const odd = /(?![\t\n\r])[\p{Cc}\p{Cs}\ufffd]/u.exec(text);
  if (odd === null) return undefined;
  const before = text.slice(0, odd.index).split("\n");
  const name = `U+${odd[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;
  const message = `this is not plain text: expected YAML in UTF-8, found the character ${name}; save the file as UTF-8 text`;
  return { line: before.length, column: before.at(-1)!.length + 1, code: "not-a-scenario", message };
}

/** Problems of text that is valid YAML, such as duplicate keys, and the node that each alias refers to. */
function checkContents(
  document: Document.Parsed,
  at: (offset: number) => Position,
): { flaws: Flaw[]; aliases: Map<Alias, unknown> } {
  const flaws: Flaw[] = [];
  const anchors = new Map<string, unknown>();
  const aliases = new Map<Alias, unknown>();
  const flaw = (node: { range?: readonly number[] | null | undefined }, code: Code, message: string): void => {
    flaws.push({ ...at(node.range?.[0] ?? 0), code, message });
  };
  visit(document, {
    Node(_key, node, ancestors) {
      if (ancestors.length > 2 * maxLevels) {
        flaw(node, "not-a-scenario", `this is nested more than ${maxLevels} levels deep; a scenario needs about five`);
        return visit.BREAK;
      }
      if (isAlias(node)) {
        const meant = anchors.get(node.source);
        const wrong = badAlias(node.source, meant, ancestors, aliases.size);
        if (wrong === undefined) {
          aliases.set(node, meant);
          return undefined;
        }
        flaw(node, "alias", wrong);
        return visit.BREAK;
      }
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
      if (isMap(node)) for (const message of badKeys(node.items, at, isPlanData(node, ancestors))) flaws.push(message);
      if (isScalar(node) && typeof node.value === "number" && !Number.isFinite(node.value)) {
        flaw(node, "yaml", `expected a finite number, found ${node.source}`);
      }
      return undefined;
    },
  });
  return { flaws, aliases };
}

function badAlias(name: string, meant: unknown, ancestors: readonly unknown[], before: number): string | undefined {
  if (meant === undefined) return `the alias *${name} refers to nothing; write the anchor &${name} before it`;
  if (ancestors.includes(meant)) return `the alias *${name} is inside the value that it refers to; write the value out`;
  return before < maxAliases ? undefined : `too many aliases: at most ${maxAliases} are allowed; write the values out`;
}

/**
 * Whether a map is part of an operation's data, which may have any key. The parser makes "__proto__" an own property, and operations are
 * passed on as they are. An anchor could carry the map to the settings, which are copied and merged.
 */
function isPlanData(map: Node, ancestors: readonly unknown[]): boolean {
  const [, , top, , operation] = ancestors;
  const isInPlan = isPair(top) && isScalar(top.key) && top.key.value === "plan" && operation !== undefined;
  return isInPlan && [map, ...ancestors].every((one) => !isNode(one) || one.anchor === undefined);
}

function* badKeys(pairs: readonly Pair[], at: (offset: number) => Position, isData: boolean): Generator<Flaw> {
  const first = new Map<string, Position>();
  for (const { key } of pairs) {
    if (!isScalar(key)) continue;
    const name = String(key.value);
    const position = at(key.range?.[0] ?? 0);
    const before = first.get(name);
    const message = `${name}: this key is already on line ${before?.line}; remove one of the two`;
    if (before === undefined) first.set(name, position);
    else yield { ...position, code: "named-twice", message };
    if (name === "__proto__" && !isData)
      yield { ...position, code: "yaml", message: `${name}: this name is not allowed as a key; remove it` };
  }
}

function offsetOf(document: Document.Parsed, aliases: ReadonlyMap<Alias, unknown>, path: Path, part: "key" | "value"): number {
  let node: unknown = document.contents;
  let key = document.contents?.range[0] ?? 0;
  let value = key;
  for (const step of path) {
    if (isAlias(node)) node = aliases.get(node);
    let next: { key: unknown; value: unknown } | undefined;
    if (isMap(node)) next = node.items.find((pair) => isScalar(pair.key) && String(pair.key.value) === String(step));
    const item = isSeq(node) ? node.items[Number(step)] : undefined;
    if (item !== undefined) next = { key: item, value: item };
    if (next === undefined) return key;
    node = next.value;
    key = start(next.key) ?? key;
    value = start(next.value) ?? key;
  }
  return part === "key" ? key : value;
}

/** The start of a node; undefined for one without text, such as the value of "nodes:". */
function start(node: unknown): number | undefined {
  if (!(isScalar(node) || isMap(node) || isSeq(node) || isAlias(node)) || !node.range) return undefined;
  return node.range[1] > node.range[0] ? node.range[0] : undefined;
}
