/**
 * Reads the YAML files of Prometheus and Alertmanager, in which every plain value is text, and reports errors with their
 * positions.
 */

import { type Document, isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Node, parseAllDocuments } from "yaml";
import { didYouMean } from "../../text/suggest.ts";
import type { Labels } from "./labels.ts";
import { durationMs } from "./numbers.ts";

/** Line and column count from 1. */
export interface ConfigProblem {
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

interface Source {
  readonly text: string;
  readonly lines: LineCounter;
  readonly problems: ConfigProblem[];
}

/** The documents of a file. `problems` grows as their fields are read. */
export function readConfig(written: string): { readonly documents: readonly Field[]; readonly problems: ConfigProblem[] } {
  // Go's reader takes a lone carriage return for the end of a line.
  const text = written.replace(/^\ufeff/, "").replace(/\r(?!\n)/g, "\n");
  const source: Source = { text, lines: new LineCounter(), problems: [] };
  const all = parseAllDocuments(source.text, { schema: "failsafe", lineCounter: source.lines, prettyErrors: false });
  for (const { pos, message } of all.flatMap(({ errors }) => errors.slice(0, 1))) {
    const { line, col } = source.lines.linePos(pos[0]);
    const hint = /:\u00a0/.test(text) ? "; replace the no-break space after a colon with a plain one" : "";
    source.problems.push({ line, column: col, message: `this is not YAML: ${message}${hint}` });
  }
  const documents = source.problems.length > 0 ? [] : all.map((one) => new Field(source, one, one.contents, "the file", 0));
  return { documents: documents.filter(({ exists }) => exists), problems: source.problems };
}

/** A value in a file. Reading it as something that it is not notes a problem, and gives nothing. */
export class Field {
  private readonly source: Source;
  private readonly document: Document;
  private readonly node: Node | undefined;
  private readonly name: string;
  private readonly offset: number;

  constructor(source: Source, document: Document, node: unknown, name: string, parentOffset: number) {
    const resolved = isAlias(node) ? node.resolve(document) : node;
    const isNull = isScalar(resolved) && resolved.type === "PLAIN" && ["", "~", "null"].includes(String(resolved.value));
    this.source = source;
    this.document = document;
    this.node = isNode(resolved) && !isNull ? resolved : undefined;
    this.name = name;
    this.offset = this.node?.range?.[0] ?? parentOffset;
  }

  get exists(): boolean {
    return this.node !== undefined;
  }

  get isMap(): boolean {
    return isMap(this.node);
  }

  get isList(): boolean {
    return isSeq(this.node);
  }

  get line(): number {
    return this.source.lines.linePos(this.offset).line;
  }

  /** `within`: the place of the error in the value's text. */
  refuse(message: string, within?: number): undefined {
    const { line, col } = this.source.lines.linePos(within === undefined ? this.offset : this.offsetOf(within));
    this.source.problems.push({ line, column: col, message });
    return undefined;
  }

  /** Quotes, indentation and folding move the characters of a value, so they are looked for in the file one after the other. */
  private offsetOf(within: number): number {
    const { text } = this.source;
    const isBlock = isScalar(this.node) && this.node.type?.startsWith("BLOCK") === true;
    let at = (isBlock ? text.indexOf("\n", this.offset) : this.offset) - 1;
    for (const character of this.text()!
      .slice(0, within + 1)
      .replace(/\s/g, "")) {
      const next = text.indexOf(character, at + 1);
      if (next >= 0 && next < this.node!.range![1]) at = next;
    }
    return Math.max(at, this.offset);
  }

  private expected(what: string): undefined {
    if (this.node === undefined) return undefined;
    const found = isScalar(this.node) ? JSON.stringify(String(this.node.value).slice(0, 40)) : this.isMap ? "a map" : "a list";
    return this.refuse(`expected ${what} as ${this.name}, found ${found}`);
  }

  private child(node: unknown, name: string): Field {
    return new Field(this.source, this.document, node, name, this.offset);
  }

  /** With those that `<<` merges in. `depth` ends a map that merges itself. */
  entries(depth = 0): ReadonlyMap<string, Field> {
    if (!isMap(this.node) || depth > 8) return this.expected("a map") ?? new Map();
    const own = this.node.items.map(({ key, value }) => [String(key), this.child(value, `"${key}"`)] as const);
    const merged = own
      .filter(([key]) => key === "<<")
      .flatMap(([, field]) => (field.isList ? field.list().toReversed() : [field]));
    return new Map([...merged.flatMap((field) => [...field.entries(depth + 1)]), ...own.filter(([key]) => key !== "<<")]);
  }

  get(key: string): Field {
    return (this.isMap ? this.entries().get(key) : undefined) ?? this.child(undefined, `"${key}"`);
  }

  allowOnly(keys: readonly string[]): void {
    for (const [key, field] of this.entries())
      if (!keys.includes(key)) field.refuse(`unknown key "${key}"; ${didYouMean(key, keys)}`);
  }

  list(): readonly Field[] {
    if (!isSeq(this.node)) return this.expected("a list") ?? [];
    return this.node.items.map((item) => this.child(item, `an item of ${this.name}`));
  }

  text(): string | undefined {
    return isScalar(this.node) ? String(this.node.value) : this.expected("text");
  }

  texts(): readonly string[] {
    return this.list().map((item) => item.text() ?? "");
  }

  labels(): Labels {
    return Object.fromEntries([...this.entries()].map(([name, field]) => [name, field.text() ?? ""]));
  }

  durationMs(): number | undefined {
    const text = this.text();
    return text === undefined ? undefined : (durationMs(text) ?? this.expected("a duration such as 5m"));
  }
}
