/**
 * Converts and checks arguments as a browser does, before the library gets them.
 *
 * The library accepts some calls for which every browser throws, so a page that crashes would pass. An error from here is certain, and is
 * the page's fault. An error from the library may be a defect of the library: see limits.ts.
 */

import { holderOf, intercept, type Library, type Loose } from "./library.ts";

const identifier = String.raw`(?:--|-?[a-z_\0\x80-\uffff])[\w\0\x80-\uffff-]*`;
const invalidName = new RegExp(String.raw`[#.](?!${identifier})|=(?!\s*(?:""|${identifier}(?:\s+[is])?\s*(?:\]|$)))`, "i");

/** Whether an id, a class or an unquoted value in a selector is no identifier, as in `#1` and `[data-id=1]`. The library checks the rest. */
function hasInvalidName(selector: string): boolean {
  const text = selector.replace(/\\(?:[\da-f]{1,6}\s?|.|$)/gis, "x").replace(/"[^"]*(?:"|$)|'[^']*(?:'|$)/g, '""');
  // A browser ignores comments, and the invalid parts of these lists.
  return invalidName.test(text) && !/:(?:is|where)\(|\/\*/i.test(text);
}

const escaped = String.raw`\\(?:[\da-f]{1,6}\s?|.)`;
/** A string; an id, a class or an unquoted value; or an escape elsewhere. */
const selectorPart = new RegExp(
  String.raw`(["'])((?:${escaped}|(?!\1).)*)\1|([#.]|=\s*)((?:${escaped}|[\w\x80-\uffff-])+)|${escaped}`,
  "gis",
);

/** The library reads an escape correctly only as hexadecimal digits in a string. So `#\31 a`, from `CSS.escape`, becomes `[id="\31 a"]`. */
function withQuotedEscapes(selector: string): string {
  return selector.replace(selectorPart, (part: string, _?: string, text?: string, sign?: string, name?: string) => {
    if (!part.includes("\\") || (text ?? name) === undefined) return part;
    const value = (text ?? name)!.replace(/\\([^\da-f])|"/giu, (quote, char = quote) => `\\${char.codePointAt(0).toString(16)} `);
    return sign === "#" ? `[id="${value}"]` : sign === "." ? `[class~="${value}"]` : `${sign ?? ""}"${value}"`;
  });
}

function toSelector(value: unknown): string {
  const selector = String(value);
  if (selector.trim() === "" || hasInvalidName(selector))
    throw new DOMException(`'${selector}' is not a valid selector.`, "SyntaxError");
  return selector.includes("\\") ? withQuotedEscapes(selector) : selector;
}

function toToken(value: unknown): string {
  const token = String(value);
  if (token === "") throw new DOMException("The token provided must not be empty.", "SyntaxError");
  if (/[\t\n\f\r ]/.test(token))
    throw new DOMException(`The token provided ('${token}') contains HTML space characters.`, "InvalidCharacterError");
  return token;
}

function toTagName(value: unknown): string {
  const name = String(value);
  if (!/^(?:[a-z][^\0\t\n\f\r />]*|[:_\x80-\uffff][\w.:\x80-\uffff-]*)$/i.test(name))
    throw new DOMException(`The tag name provided ('${name}') is not a valid name.`, "InvalidCharacterError");
  return name;
}

function toPosition(value: unknown): string {
  const position = String(value).toLowerCase();
  if (!/^(?:before|after)(?:begin|end)$/.test(position))
    throw new DOMException(`'${value}' is not one of 'beforeBegin', 'afterBegin', 'beforeEnd', or 'afterEnd'.`, "SyntaxError");
  return position;
}

const toText = (value: unknown): string => (value === null ? "" : String(value));
const toOptionalText = (value: unknown): string => toText(value ?? null);

type Conversion = readonly [types: string, members: string, convert: (value: unknown) => unknown, argumentCount?: number];

/** Each member is a method or a setter. Only its first argument is converted, unless the row has a count. */
const conversions: readonly Conversion[] = [
  ["Document DocumentFragment Element", "querySelector querySelectorAll", toSelector],
  ["Element", "closest matches", toSelector],
  ["DOMTokenList", "add remove replace", toToken, Number.POSITIVE_INFINITY],
  ["DOMTokenList", "toggle", toToken],
  ["Document", "createElement", toTagName],
  ["Element", "insertAdjacentElement insertAdjacentHTML insertAdjacentText", toPosition],
  ["DocumentFragment Element", "textContent", toOptionalText],
  ["CharacterData", "nodeValue textContent", toOptionalText],
  ["CharacterData", "data", toText],
  ["Element", "innerHTML", toText],
  ["HTMLElement", "innerText", toText],
  ["HTMLTextAreaElement", "value", toText],
  ["Attr HTMLOutputElement HTMLSelectElement", "value", String],
  ["HTMLOutputElement HTMLTextAreaElement", "defaultValue", String],
  ["HTMLAnchorElement HTMLOptionElement HTMLTitleElement", "text", String],
  ["HTMLOptGroupElement", "label", String],
  ["HTMLInputElement", "type", String],
  ["HTMLInputElement", "checked", Boolean],
  ["Document", "title", String],
  ["Document Element", "getElementsByClassName", String],
  ["Element", "insertAdjacentText", String, 2],
  ["DOMTokenList", "contains", String],
];

/** user-event tries this after each key, also in a field for numbers, and catches the error. */
function checkSelection({ type }: Loose): void {
  if (!/^(?:text|search|url|tel|password)$/.test(type))
    throw new DOMException(`The input element's type ('${type}') does not support selection.`, "InvalidStateError");
}

export function convertArguments({ inner }: Library): void {
  intercept(inner.HTMLInputElement.prototype, "setSelectionRange", checkSelection);
  // The library's window lacks this class.
  const tokenList = Object.getPrototypeOf(inner.document.createElement("p").classList);
  for (const [types, members, convert, count = 1] of conversions)
    for (const type of types.split(" "))
      for (const member of members.split(" ")) {
        const holder = holderOf(type === "DOMTokenList" ? tokenList : inner[type].prototype, member);
        const descriptor: Loose = Object.getOwnPropertyDescriptor(holder, member);
        const kind = descriptor.set === undefined ? "value" : "set";
        const original = descriptor[kind];
        descriptor[kind] = function (this: unknown, ...args: unknown[]): unknown {
          return original.call(this, ...args.map((value, i) => (i < count ? convert(value) : value)));
        };
        Object.defineProperty(holder, member, descriptor);
      }
}
