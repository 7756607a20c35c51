/** Reads the forms of an HTML page, with the fields that a browser would send if nobody changed them. */

import { type DefaultTreeAdapterMap, type DefaultTreeAdapterTypes, defaultTreeAdapter, Parser } from "parse5";

export type Field = readonly [name: string, value: string];
export type Attributes = Readonly<Record<string, string | undefined>>;

type Element = DefaultTreeAdapterTypes.Element;

interface Tag {
  /** It is in lower case. */
  readonly name: string;
  readonly attributes: Attributes;
  readonly element: Element;
  /** This is the form whose end tag was still to come. In a table, that form is not around its controls. */
  readonly openForm: Element | null;
}

export interface Form {
  readonly attributes: Attributes;
  /** These are the names of all its controls, including those that send nothing. */
  readonly names: Set<string>;
  readonly fields: Field[];
  /** These are the names of its file inputs. Each has an empty field. */
  readonly files: Set<string>;
  /** These are the attributes of its submit buttons. */
  readonly buttons: Attributes[];
}

function ancestorsOf(element: Element): object[] {
  const ancestors: object[] = [];
  for (let node = element.parentNode; node; node = defaultTreeAdapter.getParentNode(node as Element)) ancestors.push(node);
  return ancestors;
}

const textOf = ({ element }: Tag): string => element.childNodes.map((node) => ("value" in node ? node.value : "")).join("");

/** Returns the elements of a page in the order of its text, without the contents of templates. */
export function tagsIn(html: string): Tag[] {
  const tags: Tag[] = [];
  const createElement: typeof defaultTreeAdapter.createElement = (name, namespace, list) => {
    const element = defaultTreeAdapter.createElement(name, namespace, list);
    const attributes = Object.fromEntries(list.map((one) => [one.name, one.value]));
    tags.push({ name, attributes, element, openForm: parser.formElement });
    return element;
  };
  const treeAdapter = { ...defaultTreeAdapter, createElement };
  const parser: Parser<DefaultTreeAdapterMap> = new Parser({ scriptingEnabled: false, treeAdapter });
  parser.tokenizer.write(html, true);
  return tags.filter(({ element }) => ancestorsOf(element).at(-1) === parser.document);
}

function selectedIn(select: Tag, tags: readonly Tag[]): string[] {
  const options = tags.filter(({ name, element }) => name === "option" && ancestorsOf(element).includes(select.element));
  const selected = options.filter(({ attributes }) => "selected" in attributes);
  const enabled = (some: readonly Tag[]): Tag[] => some.filter(({ attributes }) => !("disabled" in attributes));
  const isMultiple = "multiple" in select.attributes;
  const chosen = isMultiple || selected.length > 0 ? enabled(selected) : enabled(options).slice(0, 1);
  return chosen.map((option) => option.attributes["value"] ?? textOf(option).trim());
}

function typeOf({ name, attributes }: Tag): string {
  return attributes["type"]?.toLowerCase() ?? (name === "button" ? "submit" : "text");
}

function valuesOf(control: Tag, tags: readonly Tag[]): string[] {
  const { name, attributes } = control;
  const { value } = attributes;
  if (name === "select") return selectedIn(control, tags);
  if (name === "textarea") return [textOf(control).replaceAll("\n", "\r\n")];
  if (name !== "input") return [];
  const type = typeOf(control);
  if (type === "checkbox" || type === "radio") return "checked" in attributes ? [value ?? "on"] : [];
  if (type === "file") return [""];
  return ["submit", "button", "reset", "image"].includes(type) ? [] : [value ?? ""];
}

function addControl(form: Form, control: Tag, tags: readonly Tag[], isInDisabledSet: boolean): void {
  const { name, disabled, required } = control.attributes;
  if (name) form.names.add(name);
  if (disabled !== undefined || isInDisabledSet) return;
  if (["input", "button"].includes(control.name) && typeOf(control) === "submit") form.buttons.push(control.attributes);
  if (!name) return;
  if (typeOf(control) === "file") form.files.add(name);
  // A browser sends no form with an empty `required` field. A service may check such a field only if it is sent, so it is left out.
  for (const one of valuesOf(control, tags)) if (one !== "" || required === undefined) form.fields.push([name, one]);
}

/** A control belongs to the form that its attribute `form` names, or else to the one around it. */
export function formsIn(tags: readonly Tag[]): Form[] {
  const disabledSets = tags.filter(({ name, attributes }) => name === "fieldset" && "disabled" in attributes);
  return tags
    .filter(({ name }) => name === "form")
    .map(({ attributes, element }) => {
      const form: Form = { attributes, names: new Set(), fields: [], files: new Set(), buttons: [] };
      const isOwn = (one: Tag): boolean =>
        "form" in one.attributes ? one.attributes["form"] === attributes["id"] : one.openForm === element;
      for (const control of tags.filter(isOwn)) {
        const isInDisabledSet = disabledSets.some((set) => ancestorsOf(control.element).includes(set.element));
        addControl(form, control, tags, isInDisabledSet);
      }
      return form;
    });
}
