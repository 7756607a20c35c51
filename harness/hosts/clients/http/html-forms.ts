/** Reads the forms of an HTML page, with the fields that a browser would send if nobody changed them. */

import { decodeEntities } from "./escapes.ts";

export type Field = readonly [name: string, value: string];
type Attributes = Readonly<Record<string, string | undefined>>;

interface Tag {
  /** It is in lower case, and begins with "/" in an end tag. */
  readonly name: string;
  readonly attributes: Attributes;
  /** This is the text up to the next tag. */
  readonly text: string;
}

export interface Form {
  readonly attributes: Attributes;
  /** These are the names of all its controls, including those that send nothing. */
  readonly names: Set<string>;
  readonly fields: Field[];
  /** These are the last values of its hidden inputs. */
  readonly hidden: Map<string, string>;
  /** It has an entry for each submit button, which is undefined if that has no name. */
  readonly buttons: (Field | undefined)[];
}

/** Markup inside these belongs to no form. */
const inert = /<!--.*?(?:-->|$)|<(script|style|template)(?=[\s>]).*?(?:<\/\1\s*>|$)/gis;
const tag = /<(\/?[a-z][\w-]*)(?=[\s/>])((?:"[^"]*"|'[^']*'|[^<>"'])*)>([^<]*)/gi;
const attribute = /([^\s=/]+)(?:\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+)))?/g;

function attributesIn(text: string): Attributes {
  const pairs = [...text.matchAll(attribute)].map(([, key, a, b, c]) => [key!.toLowerCase(), decodeEntities(a ?? b ?? c ?? "")]);
  return Object.fromEntries(pairs);
}

export function tagsIn(html: string): Tag[] {
  return [...html.replace(inert, "").matchAll(tag)].map(([, name, attributes, text]) => ({
    name: name!.toLowerCase(),
    attributes: attributesIn(attributes!),
    text: text!,
  }));
}

/** Returns the values of the `select` at this index. */
function selectedIn(tags: readonly Tag[], at: number): string[] {
  const options: Tag[] = [];
  for (let i = at + 1; i < tags.length && !/^\/?select$/.test(tags[i]!.name); i++)
    if (tags[i]!.name === "option") options.push(tags[i]!);
  const selected = options.filter(({ attributes }) => "selected" in attributes);
  const enabled = (some: readonly Tag[]): Tag[] => some.filter(({ attributes }) => !("disabled" in attributes));
  const isMultiple = "multiple" in tags[at]!.attributes;
  const chosen = isMultiple || selected.length > 0 ? enabled(selected) : enabled(options).slice(0, 1);
  return chosen.map(({ attributes, text }) => attributes["value"] ?? decodeEntities(text.trim()));
}

function typeOf({ name, attributes }: Tag): string {
  return attributes["type"]?.toLowerCase() ?? (name === "button" ? "submit" : "text");
}

/** An empty field that a person would fill in is left out, since a service may require it only if it is sent. */
function valuesOf(tags: readonly Tag[], at: number): string[] {
  const { name, attributes, text } = tags[at]!;
  const { value } = attributes;
  if (name === "select") return selectedIn(tags, at).filter(Boolean);
  if (name === "textarea") return [decodeEntities(text.replace(/^\r?\n/, ""))].filter(Boolean);
  if (name !== "input") return [];
  const type = typeOf(tags[at]!);
  if (type === "checkbox" || type === "radio") return "checked" in attributes ? [value ?? "on"] : [];
  if (type === "hidden") return [value ?? ""];
  return value && !["submit", "button", "reset", "image", "file"].includes(type) ? [value] : [];
}

function addControl(form: Form, tags: readonly Tag[], at: number, isInDisabledSet: boolean): void {
  const control = tags[at]!;
  const { name, value = "", disabled } = control.attributes;
  if (name) form.names.add(name);
  if (name && typeOf(control) === "hidden") form.hidden.set(name, value);
  if (disabled !== undefined || isInDisabledSet) return;
  if (["input", "button"].includes(control.name) && typeOf(control) === "submit")
    form.buttons.push(name ? [name, value] : undefined);
  if (name) for (const one of valuesOf(tags, at)) form.fields.push([name, one]);
}

/** A control belongs to the form that its attribute `form` names, or else to the one around it. */
export function formsIn(tags: readonly Tag[]): Form[] {
  const forms = new Map<Tag, Form>();
  const byId = new Map<string | undefined, Form>();
  for (const one of tags.filter(({ name }) => name === "form")) {
    forms.set(one, { attributes: one.attributes, names: new Set(), fields: [], hidden: new Map(), buttons: [] });
    byId.set(one.attributes["id"], forms.get(one)!);
  }
  let open: Form | undefined;
  /** For each `fieldset` around the current tag, it has whether that is disabled. */
  const sets: boolean[] = [];
  for (const [at, one] of tags.entries()) {
    const owner = "form" in one.attributes ? byId.get(one.attributes["form"]) : open;
    if (one.name === "form" || one.name === "/form") open = forms.get(one);
    else if (one.name === "fieldset") sets.push("disabled" in one.attributes);
    else if (one.name === "/fieldset") sets.pop();
    else if (owner !== undefined) addControl(owner, tags, at, sets.includes(true));
  }
  return [...forms.values()];
}
