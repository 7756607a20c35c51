/** Finds the passwords, tokens and keys that the requests of a HAR file carry. */

import { namesCredential } from "../../../text/credential-names.ts";
import { credentialsInData, hasCredentialShape, type Variables } from "../../../text/credentials.ts";
import { isIdempotencyKey } from "../call.ts";
import type { Exchange } from "./har.ts";

/** One variable for each distinct value, named after its header or field: HAR_AUTHORIZATION, HAR_PASSWORD. */
export function credentialsOf(exchanges: readonly Exchange[]): Variables[] {
  const names = new Map<string, string>();
  const visit = (value: unknown, name: string): void => {
    if (Array.isArray(value)) for (const item of value) visit(item, name);
    else if (typeof value === "object" && value !== null) for (const [key, field] of Object.entries(value)) visit(field, key);
    else if (typeof value === "string" && (namesCredential(name) || hasCredentialShape(value)) && !isIdempotencyKey(name)) {
      const secret = /authorization/i.test(name) ? value.replace(/^\w+ +/, "") : value;
      if (!names.has(secret)) names.set(secret, `HAR_${name.toUpperCase().replace(/\W/g, "_")}`);
    }
  };
  for (const { request } of exchanges) {
    const { headers = {}, url, text = "" } = request;
    visit(headers, "");
    const [, basic] = /^Basic +(\S+)/i.exec(headers["authorization"] ?? "") ?? [];
    if (basic !== undefined)
      visit(
        Buffer.from(basic, "base64")
          .toString()
          .replace(/^[^:]*:/, ""),
        "password",
      );
    for (const [name, value] of new URLSearchParams(url.split(/\?(.*)/s)[1])) visit(value, name);
    for (const [name, value] of fieldsOf(text)) visit(value, name);
  }
  // A token that the app has issued may come back under any name, or in a path.
  const requests = exchanges.map(({ request }) => JSON.stringify(request)).join();
  const before = new Set(names.keys());
  for (const { response } of exchanges) {
    visit([response.headers, response.body], "");
    for (const cookie of response.cookies ?? []) visit(/=([^;]*)/.exec(cookie)?.[1], "cookie");
  }
  for (const value of names.keys()) if (!before.has(value) && !requests.includes(value)) names.delete(value);
  // A field may have a credential inside it, as a GraphQL query does.
  const fields = exchanges.flatMap(({ request }) => [...fieldsOf(request.text ?? "")]);
  for (const [name, value] of fields.flatMap(([, field]) => credentialsInData(field)).flatMap((one) => Object.entries(one)))
    if (!names.has(value)) names.set(value, `HAR_${name.toUpperCase()}`);
  return [...names].map(([value, name]) => ({ [name]: value }));
}

/** The fields of a body in JSON, in multipart/form-data or URL-encoded. */
export function fieldsOf(text: string): Iterable<readonly [string, unknown]> {
  try {
    return [["", JSON.parse(text)]];
  } catch {
    const parts = [...text.matchAll(/; name="([^"]*)"\r\n\r\n(.*)\r\n--/g)];
    return parts.length > 0 ? parts.map(([, name, value]) => [name!, value] as const) : new URLSearchParams(text);
  }
}
