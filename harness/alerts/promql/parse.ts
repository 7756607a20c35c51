/** Parses PromQL with Prometheus' own grammar, and checks what that grammar does not: types, arguments and precedence. */

import { parser } from "@prometheus-io/lezer-promql";
import { closest } from "../../text/suggest.ts";
import { aggregationParameters } from "./aggregations.ts";
import { type Binary, type Duration, type Expression, instantQuery, typeOf, type ValueType } from "./expression.ts";
import { functions } from "./functions.ts";
import { anchored, type Matcher, matches, noLabels } from "./labels.ts";
import { durationMs, readFloat } from "./numbers.ts";
import { arithmetic, comparisons, setOperators } from "./operators.ts";

/** Why a text is not evaluated. "invalid": Prometheus refuses it too. */
export type Refusal = "invalid" | "experimental" | "native histograms";

export class ParseError extends Error {
  override readonly name = "ParseError";
  /** Where in the text, from 0. */
  readonly offset: number;
  readonly refusal: Refusal;

  constructor(message: string, offset: number, refusal: Refusal = "invalid") {
    super(message);
    this.offset = offset;
    this.refusal = refusal;
  }
}

/** A node of the grammar's tree, without comments. */
interface Syntax {
  readonly name: string;
  readonly from: number;
  readonly text: string;
  readonly parts: readonly Syntax[];
}

const forNativeHistograms = /^histogram_(?:avg|count|sum|stddev|stdvar)$/;
const longestExpression = 100_000;

const parsed = new Map<string, Expression>();

/** The same text gives the same object. @throws ParseError */
export function parse(text: string): Expression {
  let expression = parsed.get(text);
  if (expression === undefined) {
    if (text.length > longestExpression) throw new ParseError(`expected at most ${longestExpression} characters`, 0);
    try {
      expression = expressionOf(syntaxOf(text).parts[0]!);
    } catch (error) {
      throw error instanceof RangeError ? new ParseError("this expression is nested too deeply", 0) : error;
    }
    parsed.set(text, expression);
  }
  return expression;
}

function syntaxOf(written: string): Syntax {
  // Prometheus reads "2." and "STEP()", which the grammar does not. Strings and comments are skipped, and no position moves.
  const text = written.replace(
    /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#.*|(?<![\w.])(\d+)\.(?![\w.])|\b(step|range)(?=\(\))/gi,
    (all, digits?: string, word?: string) => (digits === undefined ? (word?.toLowerCase() ?? all) : `${digits} `),
  );
  const cursor = parser.parse(text).cursor();
  const read = (): Syntax => {
    const { name, from, to } = cursor;
    if (cursor.type.isError) throw unexpected(text, from);
    const parts: Syntax[] = [];
    if (cursor.firstChild()) {
      do if (cursor.name !== "LineComment") parts.push(read());
      while (cursor.nextSibling());
      cursor.parent();
    }
    return { name, from, text: text.slice(from, to), parts };
  };
  return read();
}

function unexpected(text: string, at: number): ParseError {
  const called = text.slice(at).trimStart().startsWith("(") ? /([a-z_]\w*)\s*$/i.exec(text.slice(0, at)) : null;
  if (called !== null && !Object.hasOwn(functions, called[1]!)) {
    const [name, from] = [called[1]!, called.index];
    // The grammar lacks these two as functions.
    if (name === "min_of" || name === "max_of") return experimental({ text: name, from });
    const meant = closest(name, Object.keys(functions));
    return new ParseError(
      `Prometheus 3 has no function "${name}"${meant === undefined ? "" : `; did you mean "${meant}"?`}`,
      from,
    );
  }
  const found = /\S{1,20}/.exec(text.slice(at))?.[0];
  return new ParseError(found === undefined ? "the expression ends too early" : `PromQL does not allow "${found}" here`, at);
}

function experimental({ text, from }: Pick<Syntax, "text" | "from">): ParseError {
  return new ParseError(`${text} is experimental in Prometheus 3, and is not evaluated`, from, "experimental");
}

function native({ text, from }: Syntax): ParseError {
  const message = `${text} is for native histograms, which are not evaluated; use the series _bucket, _sum and _count`;
  return new ParseError(message, from, "native histograms");
}

/** An operand with its place, a sign, or a binary operator with its modifiers. */
type Item = Operand | { readonly sign: Syntax } | { readonly operator: readonly Syntax[] };
interface Operand {
  readonly expression: Expression;
  readonly syntax: Syntax;
}

/** The grammar binds signs, offsets and ranges otherwise than Prometheus, so its tree is laid out flat and built again. */
function flatten(syntax: Syntax): Item[] {
  const { name, parts } = syntax;
  if (name === "BinaryExpr") return [...flatten(parts[0]!), { operator: parts.slice(1, -1) }, ...flatten(parts.at(-1)!)];
  if (name === "UnaryExpr") return [{ sign: parts[0]! }, ...flatten(parts[1]!)];
  if (name === "AnchoredExpr" || name === "SmoothedExpr") throw experimental(parts[1]!);
  if (name === "NumberDurationLiteral" && /^[+-]/.test(syntax.text))
    return [{ sign: syntax }, ...flatten({ ...syntax, text: syntax.text.slice(1).trim() })];
  if (!["OffsetExpr", "MatrixSelector", "SubqueryExpr", "StepInvariantExpr"].includes(name))
    return [{ expression: operandOf(syntax), syntax }];
  const items = flatten(parts[0]!);
  return [...items.slice(0, -1), { expression: modified(items.at(-1) as Operand, syntax), syntax }];
}

const levels = [["or"], ["and", "unless"], Object.keys(comparisons), ["+", "-"], ["*", "/", "%", "atan2"], ["^"]];
const levelOf = (op: string): number => levels.findIndex((level) => level.includes(op));

function expressionOf(syntax: Syntax): Expression {
  const items = flatten(syntax);
  let next = 0;
  const climb = (lowest: number): Expression => {
    const first = items[next++]!;
    let left = "sign" in first ? signed(first.sign, climb(levelOf("^"))) : (first as Operand).expression;
    for (let item = items[next]; item !== undefined && "operator" in item; item = items[next]) {
      const op = item.operator[0]!.text.toLowerCase();
      const level = levelOf(op);
      if (level < 0) throw native(item.operator[0]!);
      if (level < lowest) break;
      next++;
      left = binary(op, item.operator, left, climb(op === "^" ? level : level + 1));
    }
    return left;
  };
  return climb(0);
}

const typeNames = { scalar: "a number", vector: "an instant vector", matrix: "a range vector", string: "a string" };

function requireType(expression: Expression, types: readonly ValueType[], where: string, at: number): void {
  const found = typeOf(expression);
  if (types.includes(found)) return;
  const hint = types[0] === "matrix" && found === "vector" ? "; add a range, such as [5m]" : "";
  throw new ParseError(
    `expected ${types.map((type) => typeNames[type]).join(" or ")} ${where}, found ${typeNames[found]}${hint}`,
    at,
  );
}

function signed({ text, from }: Syntax, of: Expression): Expression {
  requireType(of, ["scalar", "vector"], "after a sign", from);
  return text.startsWith("-") ? { kind: "negation", of } : of;
}

function binary(op: string, written: readonly Syntax[], left: Expression, right: Expression): Binary {
  const { from } = written[0]!;
  const find = (name: string): Syntax | undefined => written.find((part) => part.name === name);
  const fill = find("FillModifier");
  if (fill !== undefined) throw experimental(fill);
  const [how, listed, group, included] = find("MatchingModifierClause")?.parts ?? [];
  const [labels, include] = [namesIn(listed), namesIn(included)];
  const isSet = Object.hasOwn(setOperators, op);
  for (const side of [left, right])
    requireType(side, isSet || labels.length > 0 ? ["vector"] : ["scalar", "vector"], `on each side of ${op}`, from);
  const type = typeOf(left) === "scalar" && typeOf(right) === "scalar" ? "scalar" : "vector";
  const bool = find("BoolModifier") !== undefined;
  const compares = Object.hasOwn(comparisons, op);
  if (bool && !compares) throw new ParseError(`bool is only allowed after a comparison operator, found it after ${op}`, from);
  if (compares && !bool && type === "scalar")
    throw new ParseError(`a comparison of two numbers needs bool; write ${op} bool`, from);
  if (isSet && group !== undefined) throw new ParseError(`${op} takes no ${group.text}; remove it`, group.from);
  const on = how?.name === "On";
  const twice = include.find((label) => on && labels.includes(label));
  if (twice !== undefined) throw new ParseError(`the label ${twice} is under both on and ${group!.text}; remove one`, from);
  const many = group === undefined ? {} : ({ many: group.name === "GroupLeft" ? "left" : "right" } as const);
  return { kind: "binary", op, left, right, bool, type, matching: { on, labels, include, ...many } };
}

function namesIn(list: Syntax | undefined): readonly string[] {
  return list?.parts.map(labelName) ?? [];
}

function labelName(syntax: Syntax): string {
  return syntax.name === "QuotedLabelName" ? unquote(syntax) : syntax.text;
}

function operandOf(syntax: Syntax): Expression {
  const { name, parts, text } = syntax;
  if (name === "ParenExpr") return expressionOf(parts[0]!);
  if (name === "NumberDurationLiteral") return { kind: "number", value: numberOf(text) };
  if (name === "StringLiteral") return { kind: "string", value: unquote(syntax) };
  if (name === "VectorSelector") return { kind: "selector", matchers: matchersOf(syntax) };
  const called = parts[0]!;
  const word = called.text.toLowerCase();
  if (forNativeHistograms.test(word)) throw native(called);
  if (!Object.hasOwn(name === "FunctionCall" ? functions : aggregationParameters, word)) throw experimental(called);
  const written = parts.find((part) => part.name === "FunctionCallBody")!.parts;
  const args = written.map(expressionOf);
  const check = (takes: readonly ValueType[], min = takes.length, max = takes.length): void => {
    if (args.length < min || args.length > max) {
      const expected = min === max ? min : max > takes.length ? `at least ${min}` : `${min} or ${max}`;
      throw new ParseError(`expected ${expected} arguments for ${word}, found ${args.length}`, called.from);
    }
    for (const [i, arg] of args.entries()) requireType(arg, [takes[i] ?? takes.at(-1)!], `in ${word}`, written[i]!.from);
  };
  if (name === "FunctionCall") {
    const { takes, least, most, gives = "vector" } = functions[word]!;
    check(takes, least, most);
    return { kind: "call", name: word, args, type: gives };
  }
  check([...aggregationParameters[word]!, "vector"]);
  const [how, listed] = parts.find((part) => part.name === "AggregateModifier")?.parts ?? [];
  return { kind: "aggregation", op: word, without: how?.name === "Without", labels: namesIn(listed), args };
}

/** A duration is a number of seconds. */
function numberOf(text: string): number {
  const plain = text.replace(/[_\s]/g, "");
  if (/^0[0-7]+$/.test(plain)) return Number.parseInt(plain, 8);
  return readFloat(plain) ?? (/^0x/i.test(plain) ? Number(plain) : (durationMs(plain) ?? Number.NaN) / 1_000);
}

const escapes: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v", "\\": "\\" };

/** A string of Go. Bytes that are not UTF-8 become U+FFFD. */
export function unquote({ text, from }: Pick<Syntax, "text" | "from">): string {
  const quote = text[0]!;
  if (text.length < 2 || !text.endsWith(quote)) throw new ParseError("this string is missing its closing quote", from);
  if (quote === "`") return text.slice(1, -1);
  const escaped = /((?:\\x[\da-fA-F]{2}|\\[0-7]{3})+)|\\(?:u([\da-fA-F]{4})|U(000[\da-fA-F]{5})|(.))/gs;
  return text.slice(1, -1).replace(escaped, (all, bytes?: string, short?: string, long?: string, letter?: string, at = 0) => {
    if (bytes !== undefined) {
      const codes = bytes.split("\\").slice(1);
      return new TextDecoder().decode(Uint8Array.from(codes, (code) => Number(code[0] === "x" ? `0${code}` : `0o${code}`)));
    }
    if (letter === undefined) return String.fromCodePoint(Number.parseInt(short ?? long!, 16));
    if (letter === quote || Object.hasOwn(escapes, letter)) return escapes[letter] ?? letter;
    throw new ParseError(`invalid escape sequence ${all}; write \\${all}`, from + 1 + at);
  });
}

function matchersOf({ parts, from }: Syntax): readonly Matcher[] {
  const named = (value: string): Matcher => ({ name: "__name__", op: "=", value });
  const matchers = parts.flatMap((part) => (part.name === "Identifier" ? [named(part.text)] : part.parts.map(matcherOf)));
  function matcherOf(syntax: Syntax): Matcher {
    if (syntax.name === "QuotedLabelName") return named(unquote(syntax));
    const [name, op, written] = syntax.parts as [Syntax, Syntax, Syntax];
    const value = unquote(written);
    try {
      if (op.text.endsWith("~")) anchored(value);
    } catch {
      throw new ParseError(`expected a regular expression, found ${written.text}`, written.from);
    }
    return { name: labelName(name), op: op.text as Matcher["op"], value };
  }
  if (parts[0]!.name === "Identifier" && matchers.slice(1).some(({ name }) => name === "__name__"))
    throw new ParseError("the name of the metric is given twice; remove one", from);
  if (matchers.every((matcher) => matches(matcher, noLabels)))
    throw new ParseError("this selector matches every series; add a name, or a label that may not be empty", from);
  return matchers;
}

/** An operand with a range, an offset or `@`. */
function modified({ expression, syntax: operand }: Operand, { name, parts }: Syntax): Expression {
  const [, first, second] = parts as [Syntax, Syntax, Syntax?];
  if (name === "SubqueryExpr") {
    requireType(expression, ["vector"], "before a subquery's range", first.from);
    return { kind: "subquery", of: expression, range: rangeOf(first), step: second && rangeOf(second) };
  }
  if (name === "MatrixSelector") {
    if (operand.name === "VectorSelector" && expression.kind === "selector") return { ...expression, range: rangeOf(first) };
    throw new ParseError(`a range must directly follow a selector; for a subquery write [${first.text}:]`, first.from);
  }
  const field = name === "OffsetExpr" ? "offset" : "at";
  if ((expression.kind !== "selector" && expression.kind !== "subquery") || operand.name === "ParenExpr" || field in expression)
    throw new ParseError(`${first.text} is allowed only once, after a selector or a subquery`, first.from);
  if (field === "offset") return { ...expression, offset: durationOf(second!) };
  const word = second!.text.toLowerCase();
  const atMs = Math.round(numberOf(word) * 1_000);
  return { ...expression, at: (query) => (word === "start" ? query.startMs : word === "end" ? query.endMs : atMs) };
}

function rangeOf(syntax: Syntax): Duration {
  const duration = durationOf(syntax);
  if (duration({ ...instantQuery(0), endMs: 60_000, stepMs: 60_000 }) > 0) return duration;
  throw new ParseError(`expected a duration above 0, found ${syntax.text}`, syntax.from);
}

function durationOf(whole: Syntax): Duration {
  const seconds = ({ name, parts, text }: Syntax): Duration => {
    if (name === "NumberDurationLiteralInDurationContext") {
      const value = numberOf(text);
      return () => value;
    }
    const [first, second, third] = parts as [Syntax, Syntax, Syntax];
    if (first.name === "DurationStep") return (query) => query.stepMs / 1_000;
    if (first.name === "DurationRange") return (query) => (query.endMs - query.startMs) / 1_000;
    if (parts.length === 1) return seconds(first);
    if (first.name === "UnaryOp") {
      const of = seconds(second);
      return first.text === "-" ? (query) => -of(query) : of;
    }
    const extreme = { DurationMinOf: Math.min, DurationMaxOf: Math.max }[first.name];
    const [left, right] = [seconds(extreme === undefined ? first : second), seconds(third)];
    const apply = extreme ?? arithmetic[second.text]!;
    return (query) => apply(left(query), right(query));
  };
  const of = seconds(whole);
  return (query) => Math.round(of(query) * 1_000);
}
