/** Finds what a browser would send along with a form: its other fields, and the CSRF token of its page. */

import { withoutQuery } from "./cookies.ts";
import { type Field, type Form, formsIn, tagsIn } from "./html-forms.ts";

export interface Extras {
  readonly fields: readonly Field[];
  readonly headers: Readonly<Record<string, string>>;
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

function isSentTo(target: string, page: string, { attributes: { method, action = "" } }: Form): boolean {
  return method?.toLowerCase() === "post" && comparable(pathOf(action, page)) === comparable(target);
}

/** Several forms may share an action, as those that add and delete items do. The user's own has most of the given fields. */
function ownFormAmong(candidates: readonly Form[], given: readonly string[]): Form | undefined {
  const countOf = ({ names }: Form): number => given.filter((name) => names.has(name)).length;
  const [best] = candidates.toSorted((a, b) => countOf(b) - countOf(a));
  return best !== undefined && (countOf(best) > 0 || given.length === 0) ? best : undefined;
}

/** Of several buttons, the scenario must name the one that is pressed. */
function fieldsOf({ fields, buttons: [button, ...others] }: Form): Field[] {
  return button === undefined || others.length > 0 ? fields : [...fields, button];
}

/**
 * `body` is the response for the path `page`. The form is sent to `target`, and the scenario has `given` these of its fields.
 */
export function extrasIn(body: string, page: string, target: string, given: readonly string[] = []): Extras {
  const tags = tagsIn(body);
  const named = (name: string) => tags.filter((tag) => tag.name === name).map(({ attributes }) => attributes);
  const candidates = formsIn(tags).filter((form) => isSentTo(target, page, form));
  const own = ownFormAmong(candidates, given);
  // The other forms of a page may hide an id or a method, so only their token is used.
  const tokens = named("input").flatMap(({ type, name = "", value = "" }): Field[] =>
    type?.toLowerCase() === "hidden" && tokenName.test(name) ? [[name, value]] : [],
  );
  const fields = own === undefined ? [...new Map(tokens)] : fieldsOf(own);
  const meta = new Map(named("meta").map(({ name, content }) => [name, content]));
  const inJson = /^\s*\{/.test(body) ? /"_?[cx]srf[-_]?(?:token)?"\s*:\s*"([!#-[\]-~]+)"/i.exec(body)?.[1] : undefined;
  const inForm = fields.find(([name]) => tokenName.test(name))?.[1];
  const token = meta.get("csrf-token") ?? meta.get("_csrf") ?? inJson ?? inForm;
  return { fields, headers: token === undefined ? {} : { [meta.get("_csrf_header") ?? "X-CSRF-Token"]: token } };
}

/** Returns the headers in which scripts repeat a token that is in a cookie, as those of Django and Laravel do. */
export function tokenHeadersOf(cookies: readonly (readonly [name: string, value: string])[]): Record<string, string> {
  const byName = new Map(cookies);
  const [django, angular] = [byName.get("csrftoken"), byName.get("XSRF-TOKEN")];
  const decoded = angular?.replace(/%([2-7][\da-f])/gi, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));
  return { ...(django && { "X-CSRFToken": django }), ...(decoded && { "X-XSRF-TOKEN": decoded }) };
}
