/**
 * Removes from a route the values that differ between seeds, so that a baseline and `allow` know it in every run.
 *
 * A value need not look like an id. It is also a value if the operation has it as an argument, or if a server has issued it: after the
 * response `{"slug":"blue-fox"}`, the route of `GET /notes/blue-fox` is `GET /notes/*`.
 */

import { splitName } from "../../common/store.ts";

/** A response that issues an id is short. This limit is in bytes or characters. */
const maxBodyLength = 4096;
const maxBodies = 2000;

/** The whole of a plain body, and the strings among the values of a JSON body. */
function valuesIn(body: string): string[] {
  const values = [body.trim()];
  try {
    JSON.parse(body, (_key, value: unknown) => {
      if (typeof value === "string") values.push(value);
      return value;
    });
  } catch {
    // It is a plain body.
  }
  return values;
}

export class Routes {
  private readonly bodies: string[] = [];
  private readonly issued = new Set<string>();

  /** `body` is the last part of a response to a client. It is parsed only if a request hangs. */
  onResponse(body: unknown): void {
    if (typeof body !== "string" && !(body instanceof Uint8Array)) return;
    if (body.length > maxBodyLength || this.bodies.length >= maxBodies) return;
    this.bodies.push(typeof body === "string" ? body : Buffer.from(body).toString());
  }

  /** `input` is that of the operation that has sent the request. */
  withoutValues(route: string, input: unknown): string {
    for (const value of this.bodies.splice(0).flatMap(valuesIn)) this.issued.add(value);
    const { key, item, value } = Object(input);
    const given = [key, item, value].filter((one) => typeof one === "string").map(encodeURIComponent);
    const isGiven = (segment: string): boolean => [segment, ...segment.split(/[-_.:]/)].some((part) => given.includes(part));
    // The first segment names a collection, which responses mention too.
    const isIssued = (segment: string, at: number): boolean => at > route.indexOf("/") + 1 && this.issued.has(segment);
    const known = route.replace(/(?<=\/)[^/]+/g, (segment, at: number) =>
      isGiven(segment) || isIssued(segment, at) ? "*" : segment,
    );
    return splitName(known, "/").pattern;
  }
}
