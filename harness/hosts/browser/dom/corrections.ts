/** Small differences between the library and a browser that would change what an app does. */

import { holderOf, intercept, type Library, type Loose } from "./library.ts";
import { ariaMembers } from "./member-names.ts";

/** The members that the code in an attribute does not see, so that `onclick="remove(1)"` calls the page's own function. */
const unscopables = {
  Element: ["after", "append", "before", "prepend", "remove", "replaceChildren", "replaceWith", "slot"],
  Document: ["append", "fullscreen", "prepend", "replaceChildren"],
};

/** A loop over a live list sees the changes that it makes. */
function iterateLive({ inner }: Library): void {
  inner.HTMLCollection.prototype[Symbol.iterator] = function* (this: Loose): Generator<unknown> {
    for (let i = 0; i < this.length; i++) yield this.item(i);
  };
  inner.NodeList.prototype.forEach = function (this: Loose, visit: Loose, receiver: unknown): void {
    for (let i = 0, { length } = this; i < Math.min(length, this.length); i++) visit.call(receiver, this.item(i), i, this);
  };
}

/** The bundler has renamed some classes, as in `Text2`. Testing Library needs their names to print a node. */
function restoreNames({ inner }: Library): void {
  for (const name of ["Comment", "DocumentFragment", "HTMLFormElement", "HTMLSelectElement", "Text"])
    for (let type = inner[name]; type.name.includes(name); type = Object.getPrototypeOf(type))
      Object.defineProperty(type, "name", { value: name });
}

function addRowsOfSections({ inner, keys }: Library): void {
  Object.defineProperty(inner.HTMLTableSectionElement.prototype, "rows", {
    configurable: true,
    get(this: Loose) {
      return new inner.HTMLCollection(keys.illegalConstructor, () => [...this.children].filter((row) => row.localName === "tr"));
    },
  });
}

const insertions: Readonly<Record<string, string>> = {
  beforebegin: "before",
  afterbegin: "prepend",
  beforeend: "append",
  afterend: "after",
};

const htmlNamespace = "http://www.w3.org/1999/xhtml";

/** The nodes that `html` means inside `parent`. */
function parseInside(parent: Loose, html: string): Loose[] {
  const { localName, namespaceURI = htmlNamespace, ownerDocument } = parent;
  const isHtml = namespaceURI === htmlNamespace;
  if (isHtml && /^(?:script|style)$/.test(localName)) return [html];
  // These have entities, but no tags.
  const innerHTML = isHtml && /^(?:textarea|title)$/.test(localName) ? html.replaceAll("<", "&lt;") : html;
  const isSpecial = isHtml ? /^(?:table|thead|tbody|tfoot|tr|colgroup)$/.test(localName) : localName !== "foreignObject";
  const context = isSpecial ? ownerDocument.createElementNS(namespaceURI, localName) : ownerDocument.createElement("div");
  return [...Object.assign(context, { innerHTML }).childNodes];
}

/** The library drops inserted rows and cells, because it parses them without their parent. It also reverses nodes that it inserts after something. */
function correctInsertedHtml({ inner }: Library): void {
  inner.Element.prototype.insertAdjacentHTML = function (this: Loose, position: string, html: unknown): void {
    const parent = /^(?:beforebegin|afterend)$/.test(position) ? this.parentNode : this;
    if (parent === null || parent === this.ownerDocument)
      throw new DOMException("The element has no parent.", "NoModificationAllowedError");
    this[insertions[position]!](...parseInside(parent, String(html)));
  };
  Object.defineProperty(inner.Element.prototype, "outerHTML", {
    set(this: Loose, html: unknown) {
      if (this.parentNode !== null) this.replaceWith(...parseInside(this.parentNode, String(html ?? "")));
    },
  });
}

export function correctLibrary(library: Library): void {
  const { inner } = library;
  iterateLive(library);
  restoreNames(library);
  addRowsOfSections(library);
  correctInsertedHtml(library);
  // The library converts an element to its HTML.
  inner.Element.prototype.toString = Object.prototype.toString;
  for (const [type, names] of Object.entries(unscopables))
    Object.defineProperty(holderOf(inner[type].prototype, "append"), Symbol.unscopables, {
      value: Object.setPrototypeOf(Object.fromEntries(names.map((name) => [name, true])), null),
    });
  // user-event keeps a copy of a field's value, which only the field's own setter updates. It would type after the text from before a reset.
  intercept(inner.HTMLFormElement.prototype, "reset", (form) => {
    for (const field of form.elements) if (Object.hasOwn(field, "value") && isTyped(field)) field.value = field.defaultValue;
  });
  // That a cancelled animation rejects its promise is no unhandled rejection.
  intercept(inner.Animation.prototype, "cancel", (animation) => void animation.finished.catch(() => {}));
  for (const member of ariaMembers) {
    const name = `aria-${member.slice("aria".length).toLowerCase()}`;
    Object.defineProperty(inner.Element.prototype, member, {
      configurable: true,
      get(this: Loose) {
        return this.getAttribute(name);
      },
      set(this: Loose, value: unknown) {
        if (value === null || value === undefined) this.removeAttribute(name);
        else this.setAttribute(name, String(value));
      },
    });
  }
}

/** The other fields keep their value in an attribute, or have none that could be typed. */
const isTyped = ({ localName, type }: Loose): boolean =>
  localName === "textarea" || (localName === "input" && !/^(?:checkbox|radio|file|hidden|submit|reset|button|image)$/.test(type));
