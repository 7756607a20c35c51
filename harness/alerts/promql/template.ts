/** Expands the Go templates in the labels and annotations of alerts. */

import type { Element, Vector } from "./expression.ts";
import type { Labels } from "./labels.ts";
import { unquote } from "./parse.ts";
import { show, templateFunctions } from "./template-functions.ts";

export interface TemplateData {
  readonly labels: Labels;
  readonly value: number;
  readonly externalLabels: Labels;
  query(text: string): Vector;
}

/** Text, the words of an action, or a block with what it holds. */
type Part = string | { readonly words: readonly string[]; readonly body?: Part[]; readonly otherwise?: Part[] };

/** As in Prometheus, a template that fails expands to its error. */
export function expandTemplate(text: string, { labels, value, externalLabels, query }: TemplateData): string {
  if (!text.includes("{{")) return text;
  const root = { Labels: labels, Value: value, ExternalLabels: externalLabels, ExternalURL: "" };
  const variables = { $: root, $labels: labels, $value: value, $externalLabels: externalLabels, $externalURL: "" };
  const asSample = (element: Element) => ({ Labels: element.labels, Value: element.value });
  const functions = { ...templateFunctions, query: (expression: string) => query(expression).map(asSample) };
  try {
    return new Expansion(functions, new Map(Object.entries(variables))).expand(partsOf(text), root);
  } catch (error) {
    return `<error expanding template: ${error instanceof Error ? error.message : String(error)}>`;
  }
}

const action = /(?:\s*\{\{-\s|\{\{)((?:\/\*.*?\*\/|"(?:[^"\\]|\\.)*"|`[^`]*`|[^"`])*?)(?:\s-\}\}\s*|\}\})/s;
const word = /"(?:[^"\\]|\\.)*"|`[^`]*`|:=|\)(?:\.\w+)*|[(|,]|[^\s()|,:]+/g;

function partsOf(text: string): readonly Part[] {
  const pieces = text.split(action);
  let next = 0;
  /** Reads up to the end of a block, and returns the words that ended it. */
  const readInto = (parts: Part[]): readonly string[] => {
    while (next < pieces.length) {
      const piece = pieces[next++]!;
      const words = next % 2 === 1 ? undefined : piece.trim().startsWith("/*") ? [] : (piece.match(word) ?? []);
      if (words === undefined) parts.push(piece);
      else if (words[0] === "end" || words[0] === "else") return words;
      else if (words.length > 0) parts.push(["if", "with", "range"].includes(words[0]!) ? readBlock(words) : { words });
    }
    return [];
  };
  const readBlock = (words: readonly string[]): Part => {
    const [body, otherwise]: [Part[], Part[]] = [[], []];
    const ending = readInto(body);
    if (ending.length === 0) throw new Error(`${words[0]} has no end`);
    if (ending.length > 1) otherwise.push(readBlock(ending.slice(1)));
    else if (ending[0] === "else") readInto(otherwise);
    return { words, body, otherwise };
  };
  const parts: Part[] = [];
  readInto(parts);
  return parts;
}

class Expansion {
  private readonly functions: Readonly<Record<string, (...args: never[]) => unknown>>;
  private readonly variables: Map<string, unknown>;

  constructor(functions: Expansion["functions"], variables: Map<string, unknown>) {
    this.functions = functions;
    this.variables = variables;
  }

  expand(parts: readonly Part[], dot: unknown): string {
    return parts.map((part) => (typeof part === "string" ? part : this.act(part, dot))).join("");
  }

  private act({ words, body, otherwise = [] }: Exclude<Part, string>, dot: unknown): string {
    const own = body === undefined ? words : words.slice(1);
    const assigns = own.findIndex((one) => one === ":=" || one === "=");
    const names = own.slice(0, Math.max(0, assigns)).filter((one) => one !== ",");
    const value = this.pipeline(own.slice(assigns + 1), dot);
    if (names.length > 0) this.variables.set(names[0]!, value);
    if (body === undefined) return names.length > 0 ? "" : show(value);
    if (templateFunctions.not(value)) return this.expand(otherwise, dot);
    if (words[0] !== "range") return this.expand(body, words[0] === "with" ? value : dot);
    const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value as object).sort();
    const expandOne = (entry: readonly unknown[]): string => {
      for (const [i, name] of names.entries()) this.variables.set(name, entry[2 - names.length + i]);
      return this.expand(body, entry[1]);
    };
    return entries.map(expandOne).join("");
  }

  /** Takes its words from the list, up to a closing bracket. */
  private pipeline(words: string[], dot: unknown): unknown {
    let piped: unknown[] = [];
    for (;;) {
      const name = Object.hasOwn(this.functions, words[0] ?? "") ? words.shift()! : undefined;
      const args: unknown[] = [];
      while (words.length > 0 && words[0] !== "|" && !words[0]!.startsWith(")")) args.push(this.operand(words, dot));
      piped = [name === undefined ? args[0] : this.functions[name]!(...([...args, ...piped] as never[]))];
      if (words[0] !== "|") return piped[0];
      words.shift();
    }
  }

  private operand(words: string[], dot: unknown): unknown {
    const text = words.shift()!;
    if (/^["`]/.test(text)) return unquote({ text, from: 0 });
    if (/^[+-]?\.?\d/.test(text)) return Number(text);
    if (text === "true" || text === "false") return text === "true";
    if (Object.hasOwn(this.functions, text)) return this.functions[text]!();
    const inner = text === "(" ? this.pipeline(words, dot) : undefined;
    const [first, ...fields] = (text === "(" ? (words.shift() ?? "") : text).split(".");
    if (text !== "(" && first !== "" && !this.variables.has(first!)) throw new Error(`${first} is not defined`);
    const base = text === "(" ? inner : first === "" ? dot : this.variables.get(first!);
    return templateFunctions.index(base, ...fields.filter((field) => field !== ""));
  }
}
