/**
 * Removes from a route the values that differ between seeds, so that a baseline and `allow` know it in every run.
 *
 * A value need not look like an id. It is also a value if the operation has it as an argument, or if a server has issued it: after the
 * response `{"slug":"blue-fox"}`, the route of `GET /notes/blue-fox` is `GET /notes/*`. An id that a client has made is known by its letters,
 * which occur in the code of no program. Unlike a comparison with other requests, that gives the same route after shrinking.
 * A program may also compute a route from its settings, or from a name such as `OrderItem`, so those words are no ids either.
 */

import { splitName } from "../../common/store.ts";
import type { Code } from "../modules/code.ts";

type Words = Pick<Code, "hasOwnWord" | "hasPackageWord">;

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
  private readonly programs = new Set<Words>();

  private readonly settings: unknown;

  /** `settings`: the parts of the scenario that may name a route. */
  constructor(settings?: unknown) {
    this.settings = settings;
  }

  /** A server or a client has started with this code. */
  onProgram(code: Words): void {
    this.programs.add(code);
  }

  private isInCode(word: string): boolean {
    const programs = [...this.programs];
    const forms = [word, word.replace(/s$/, ""), word.replace(/es$/, ""), word.replace(/ies$/, "y")];
    return (
      (JSON.stringify(this.settings ?? []).match(/[a-z]+/gi) ?? ([] as string[])).includes(word) ||
      programs.some((code) => forms.some((form) => code.hasOwnWord(form))) ||
      programs.some((code) => code.hasPackageWord(word))
    );
  }

  /** `body` is the last part of a response to a client. It is parsed only if a request hangs. */
  onResponse(body: unknown): void {
    if (typeof body !== "string" && !(body instanceof Uint8Array)) return;
    if (body.length > maxBodyLength || this.bodies.length >= maxBodies) return;
    this.bodies.push(typeof body === "string" ? body : Buffer.from(body).toString());
  }

  /** `input` is that of the operation that has sent the request. */
  withoutValues(route: string, input: unknown): string {
    for (const value of this.bodies.splice(0).flatMap(valuesIn)) this.issued.add(value);
    const { f, key, item, value } = Object(input);
    const given = [key, item, value].filter((one) => typeof one === "string").map(encodeURIComponent);
    const isGiven = (segment: string): boolean => [segment, ...segment.split(/[-_.:]/)].some((part) => given.includes(part));
    // The first segment names a collection, which responses mention too.
    const isIssued = (segment: string, at: number): boolean => at > route.indexOf("/") + 1 && this.issued.has(segment);
    const isMade = (segment: string): boolean =>
      segment !== f && (segment.match(/[a-z]+/gi) ?? []).some((word) => !this.isInCode(word));
    const known = route.replace(/(?<=\/)[^/]+/g, (segment, at: number) =>
      isGiven(segment) || isIssued(segment, at) || isMade(segment) ? "*" : segment,
    );
    return splitName(known, "/").pattern;
  }
}
