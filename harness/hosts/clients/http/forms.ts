/** Finds what a browser would send along with a form: its other fields, and the CSRF token of its page. */

import { withoutQuery } from "./cookies.ts";
import { type Attributes, type Field, type Form, formsIn, tagsIn } from "./html-forms.ts";

export interface Extras {
  readonly fields: readonly Field[];
  readonly headers: Readonly<Record<string, string>>;
  /** It is present if the form is sent as multipart/form-data, and has the names of the file inputs. */
  readonly files?: ReadonlySet<string>;
}

/** One way to send a form. A button's attributes, such as `formaction`, replace those of its form. */
interface Submission {
  readonly form: Form;
  readonly button: Attributes;
}

const tokenName = /[cx]srf|authenticity_token|^_token$|verificationtoken/i;

/** Returns the path of a URL that may be relative to the path `base`. */
export function pathOf(url: string, base: string): string {
  try {
    return new URL(url, `http://host${base}`).pathname;
  } catch {
    return url;
  }
}

/** A service may redirect to the path with a final slash. */
const comparable = (target: string): string => withoutQuery(target).replace(/\/$/, "");

const queryOf = (url: string): string => /^[^#?]*\?([^#]*)/.exec(url)?.[1] ?? "";
const settingOf = ({ form, button }: Submission, name: string): string => button[`form${name}`] ?? form.attributes[name] ?? "";

/** A query may name the action, as `?/create` does in SvelteKit. Another one, such as `?next=/`, need not be the scenario's. */
function submissionsTo(target: string, page: string, forms: readonly Form[]): Submission[] {
  const ofPath = forms
    .flatMap((form) => (form.buttons.length === 0 ? [{}] : form.buttons).map((button): Submission => ({ form, button })))
    .filter((one) => settingOf(one, "method").toLowerCase() === "post")
    .filter((one) => comparable(pathOf(settingOf(one, "action"), page)) === comparable(target));
  const exact = ofPath.filter((one) => queryOf(settingOf(one, "action") || page) === queryOf(target));
  return exact.length > 0 ? exact : ofPath;
}

/**
 * Several forms may share an action, as those that add and delete items do. The user's own has most of the given fields. Its button is
 * the one that the scenario names, or else the first, which the Enter key presses.
 */
function ownAmong(candidates: readonly Submission[], given: readonly string[]): Submission | undefined {
  const countOf = ({ form }: Submission): number => given.filter((name) => form.names.has(name)).length;
  const isNamed = ({ button }: Submission): number => Number(given.includes(button["name"]!));
  const [best] = candidates.toSorted((a, b) => countOf(b) - countOf(a) || isNamed(b) - isNamed(a));
  return best !== undefined && (countOf(best) > 0 || given.length === 0) ? best : undefined;
}

function fieldsOf({ form: { fields }, button: { name, value = "" } }: Submission): Field[] {
  return name ? [...fields, [name, value]] : fields;
}

/**
 * `body` is the response for the path `page`. The form is sent to `target`, and the scenario has `given` these of its fields.
 */
export function extrasIn(body: string, page: string, target: string, given: readonly string[] = []): Extras {
  const tags = tagsIn(body);
  const named = (name: string) => tags.filter((tag) => tag.name === name).map(({ attributes }) => attributes);
  const own = ownAmong(submissionsTo(target, page, formsIn(tags)), given);
  // The other forms of a page may hide an id or a method, so only their token is used.
  const tokens = named("input").flatMap(({ type, name = "", value = "" }): Field[] =>
    type?.toLowerCase() === "hidden" && tokenName.test(name) ? [[name, value]] : [],
  );
  const fields = own === undefined ? [...new Map(tokens)] : fieldsOf(own);
  const meta = new Map(named("meta").map(({ name, content }) => [name, content]));
  const inJson = /^\s*\{/.test(body) ? /"_?[cx]srf[-_]?(?:token)?"\s*:\s*"([!#-[\]-~]+)"/i.exec(body)?.[1] : undefined;
  const inForm = fields.find(([name]) => tokenName.test(name))?.[1];
  const token = meta.get("csrf-token") ?? meta.get("_csrf") ?? inJson ?? inForm;
  const headers = token === undefined ? {} : { [meta.get("_csrf_header") ?? "X-CSRF-Token"]: token };
  const isMultipart = own !== undefined && settingOf(own, "enctype").toLowerCase() === "multipart/form-data";
  return { fields, headers, ...(isMultipart && { files: own.form.files }) };
}

/** Returns the body of a form with these fields, and its Content-Type. An empty file input is sent as a file without a name. */
export function encodeForm(fields: readonly Field[], files: Extras["files"]): { body: string; type: string } {
  if (files === undefined)
    return { body: new URLSearchParams(fields as [string, string][]).toString(), type: "application/x-www-form-urlencoded" };
  const boundary = "----SeedquakeFormBoundary7MA4YWxkTrZu0gW";
  const parts = fields.map(([name, value]) => {
    const file = files.has(name) && value === "" ? '; filename=""\r\nContent-Type: application/octet-stream' : "";
    const disposition = `form-data; name="${name.replace(/["\r\n]/g, encodeURIComponent)}"${file}`;
    return `--${boundary}\r\nContent-Disposition: ${disposition}\r\n\r\n${value}\r\n`;
  });
  return { body: `${parts.join("")}--${boundary}--\r\n`, type: `multipart/form-data; boundary=${boundary}` };
}

/** Returns the headers in which scripts repeat a token that is in a cookie, as those of Django and Laravel do. */
export function tokenHeadersOf(cookies: readonly (readonly [name: string, value: string])[]): Record<string, string> {
  const byName = new Map(cookies);
  const [django, angular] = [byName.get("csrftoken"), byName.get("XSRF-TOKEN")];
  const decoded = angular?.replace(/%([2-7][\da-f])/gi, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));
  return { ...(django && { "X-CSRFToken": django }), ...(decoded && { "X-XSRF-TOKEN": decoded }) };
}
