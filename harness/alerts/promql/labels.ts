/** The labels of a series. They are never changed, so what is derived from them is worked out once. */

/** The metric's name is the label `__name__`. No value is empty: an empty label equals a missing one. */
export type Labels = Readonly<Record<string, string>>;

export const noLabels: Labels = {};

/** What says which metric a series is, and is dropped by arithmetic. */
const metadata = ["__name__", "__type__", "__unit__"];

export function labelOf(labels: Labels, name: string): string {
  return Object.hasOwn(labels, name) ? labels[name]! : "";
}

const texts = new WeakMap<Labels, string>();

/** `up{job="api"}`, with the names in order. Equal labels have equal texts. */
export function formatLabels(labels: Labels): string {
  let text = texts.get(labels);
  if (text === undefined) {
    const names = Object.keys(labels).filter((name) => name !== "__name__");
    const pairs = names.sort().map((name) => `${name}=${JSON.stringify(labels[name])}`);
    const name = labelOf(labels, "__name__");
    text = pairs.length === 0 && name !== "" ? name : `${name}{${pairs.join(", ")}}`;
    texts.set(labels, text);
  }
  return text;
}

/** An empty value removes its label. */
export function withLabels(labels: Labels, changes: Labels): Labels {
  return Object.fromEntries(Object.entries({ ...labels, ...changes }).filter(([, value]) => value !== ""));
}

export type Projection = (labels: Labels) => Labels;

const projections = new Map<string, Projection>();

/** The function that keeps only these labels, or all but these. */
export function projection(keeps: "only" | "all but", names: readonly string[]): Projection {
  const key = JSON.stringify([keeps, names]);
  const known = projections.get(key);
  if (known !== undefined) return known;
  const results = new WeakMap<Labels, Labels>();
  const project: Projection = (labels) => {
    let result = results.get(labels);
    if (result === undefined) {
      const kept = Object.entries(labels).filter(([name]) => names.includes(name) === (keeps === "only"));
      result = kept.length === Object.keys(labels).length ? labels : Object.fromEntries(kept);
      results.set(labels, result);
    }
    return result;
  };
  projections.set(key, project);
  return project;
}

export const withoutName = projection("all but", metadata);

export interface Matcher {
  readonly name: string;
  readonly op: "=" | "!=" | "=~" | "!~";
  readonly value: string;
}

export function matches({ name, op, value }: Matcher, labels: Labels): boolean {
  const found = labelOf(labels, name);
  const isSame = op === "=" || op === "!=" ? found === value : anchored(value).test(found);
  return isSame === op.startsWith("=");
}

const posixClasses: Readonly<Record<string, string>> = {
  alnum: "0-9A-Za-z",
  alpha: "A-Za-z",
  ascii: "\\x00-\\x7f",
  blank: "\\t ",
  cntrl: "\\x00-\\x1f\\x7f",
  digit: "0-9",
  graph: "!-~",
  lower: "a-z",
  print: " -~",
  punct: "!-\\/:-@\\[-`{-~",
  space: "\\t-\\r ",
  upper: "A-Z",
  word: "\\w",
  xdigit: "0-9A-Fa-f",
};

const otherEscapes: Readonly<Record<string, string>> = { "\\A": "^", "\\z": "$", "\\a": "\\x07" };

/** A regular expression of Go in JavaScript's syntax. `(?i)` anywhere makes the whole of it ignore case. @throws SyntaxError */
export function goRegExp(pattern: string, wrap: (source: string) => string, flags: string): RegExp {
  let ignoresCase = false;
  const parts = /\\Q(.*?)(?:\\E|$)|\\[1-9]|\\.|\[:(\w+):\]|\(\?P<|\(\?<?[=!]|\(\?([imsU-]+)([:)])/gs;
  const source = pattern.replace(parts, (part, quoted?: string, posix?: string, modes?: string, end?: string) => {
    if (quoted !== undefined) return RegExp.escape(quoted);
    if (posix !== undefined) return posixClasses[posix] ?? part;
    if (/^\\[1-9]|^\(\?<?[=!]/.test(part)) throw new SyntaxError(`Go has no ${part}`);
    if (modes === undefined) return part === "(?P<" ? "(?<" : (otherEscapes[part] ?? part);
    if (/^[^-]*i/.test(modes)) ignoresCase = true;
    return end === ":" ? "(?:" : "";
  });
  const all = `${flags}${ignoresCase ? "i" : ""}${/\\[pP]\{/.test(source) ? "u" : ""}`;
  // Alone first, as a stray bracket could pair with one of the wrapping.
  return new RegExp(wrap(new RegExp(source, all).source), all);
}

const compiled = new Map<string, RegExp>();

/** As Prometheus matches: the whole value, and `.` matches a line break. @throws SyntaxError */
export function anchored(pattern: string): RegExp {
  const found = compiled.get(pattern) ?? goRegExp(pattern, (source) => `^(?:${source})$`, "s");
  compiled.set(pattern, found);
  return found;
}

/** Fills in `$1`, `${1}` and `$name` as Go does. */
export function expandGroups(template: string, match: RegExpMatchArray): string {
  return template.replace(/\$(?:\$|\{(\w+)\}|(\w+))/g, (_, braced?: string, bare?: string) => {
    const name = braced ?? bare;
    if (name === undefined) return "$";
    return (/^\d+$/.test(name) ? match[Number(name)] : match.groups?.[name]) ?? "";
  });
}
