/** Finds what a browser would send along with a form: its hidden fields, and the CSRF token of its page. */

import { withoutQuery } from "./cookies.ts";

export interface Extras {
  readonly fields: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, string>>;
}

type Attributes = Readonly<Record<string, string | undefined>>;

const tokenName = /[cx]srf|authenticity_token|^_token$|verificationtoken/i;
const entities: Attributes = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

function decodeEntities(text: string): string {
  return text.replace(/&(?:#(x[\da-f]{1,5}|\d{1,6})|(\w+));/gi, (found, code?: string, name = "") =>
    code === undefined ? (entities[name] ?? found) : String.fromCodePoint(Number(code.replace(/^x/i, "0x"))),
  );
}

/** Returns the attributes of each start tag with this name. */
function tagsIn(html: string, name: string): Attributes[] {
  return [...html.matchAll(new RegExp(`<${name}(?=[\\s>])((?:"[^"]*"|'[^']*'|[^>"'])*)>`, "gi"))].map(([, text]) => {
    const pairs = [...text!.matchAll(/([^\s=/]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+))/g)];
    return Object.fromEntries(pairs.map(([, key, a, b, c]) => [key!.toLowerCase(), decodeEntities(a ?? b ?? c!)]));
  });
}

function hiddenFieldsIn(html: string): [name: string, value: string][] {
  const hidden = tagsIn(html, "input").filter(({ type, name }) => type?.toLowerCase() === "hidden" && name);
  return hidden.map(({ name, value = "" }) => [name!, value]);
}

/** Returns the path of a URL that may be relative to the path `base`. */
export function pathOf(url: string, base: string): string {
  try {
    return new URL(url, `http://host${base}`).pathname;
  } catch {
    return url;
  }
}

/** The other forms of a page may hide an id or a method, so only their token is used. */
function fieldsFor(html: string, page: string, target: string): Extras["fields"] {
  const own = html.split(/(?=<form[\s>])/i).find((form) => {
    const [tag] = tagsIn(form, "form");
    return tag?.["method"]?.toLowerCase() === "post" && pathOf(tag["action"] ?? "", page) === withoutQuery(target);
  });
  if (own !== undefined) return Object.fromEntries(hiddenFieldsIn(own.split(/<\/form/i)[0]!));
  return Object.fromEntries(hiddenFieldsIn(html).filter(([name]) => tokenName.test(name)));
}

/** `body` is the response for the path `page`, and the form is sent to `target`. */
export function extrasIn(body: string, page: string, target: string): Extras {
  const meta = new Map(tagsIn(body, "meta").map(({ name, content }) => [name, content]));
  const inJson = /^\s*\{/.test(body) ? /"_?[cx]srf[-_]?(?:token)?"\s*:\s*"([!#-[\]-~]+)"/i.exec(body)?.[1] : undefined;
  const fields = fieldsFor(body, page, target);
  const inForm = Object.entries(fields).find(([name]) => tokenName.test(name))?.[1];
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
