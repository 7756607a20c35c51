/** Tells the redirect that acknowledges a write from one that reports its failure, such as "/items/new" or "/items?error". */

import type { Step } from "../target.ts";
import { isMove } from "./moves.ts";
import { classOf, type Response } from "./response.ts";

/** For each part of a target, it has the text, or how the part varies between writes. It is plain data. */
export type RedirectPattern = readonly (string | { readonly isNumber: boolean; readonly minLength: number })[];

/** Generated ids differ a little in their length. */
const minLengthShare = 3 / 4;

const isNumber = (part: string): boolean => /^\d+$/.test(part);
/** Two writes in one second may get the same time, and a later one another. */
const mayBeTime = (part: string): boolean => part.replace(/\D/g, "").length >= 6;

/** Returns the segments of a redirect's path, and then the name and value of each parameter. */
export function redirectPartsOf(response: Response, step: Step): string[] | undefined {
  const { location } = response.headers;
  if (classOf(response.status) !== 3 || isMove(response) || location === undefined) return undefined;
  const base = `http://host${step.path}`;
  if (!URL.canParse(location, base)) return [location];
  const { pathname, searchParams } = new URL(location, base);
  searchParams.sort();
  return [...pathname.split("/"), ...[...searchParams].flatMap(([name, value]) => [`?${name}`, value])];
}

/** Returns the path and the query to which a response redirects. */
export function redirectTargetOf({ headers: { location = "" } }: Response, { path }: Step): string {
  const base = `http://host${path}`;
  const { pathname, search } = new URL(URL.canParse(location, base) ? location : "", base);
  return pathname + search;
}

/** Returns whether each write has a path of its own, which a failed one cannot have. */
export function namesNewPath(pattern: RedirectPattern): boolean {
  const query = pattern.findIndex((part) => typeof part === "string" && part.startsWith("?"));
  return pattern.slice(0, query < 0 ? undefined : query).some((part) => typeof part !== "string");
}

/** Returns what the redirects of two successful writes have in common. */
export function patternOf(first: readonly string[], second: readonly string[]): RedirectPattern {
  return second.map((part, i) => {
    const other = first[i] ?? part;
    if (part === other && !mayBeTime(part)) return part;
    return { isNumber: isNumber(part) && isNumber(other), minLength: Math.min(part.length, other.length) * minLengthShare };
  });
}

export function fitsPattern(parts: readonly string[] | undefined, pattern: RedirectPattern): boolean {
  if (parts?.length !== pattern.length) return false;
  return pattern.every((expected, i) => {
    const part = parts[i]!;
    if (typeof expected === "string") return part === expected;
    return expected.isNumber ? isNumber(part) : part.length >= expected.minLength;
  });
}
