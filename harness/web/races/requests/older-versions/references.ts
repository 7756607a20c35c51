/** Keeps the local references of a document valid while its parts are moved. */

import { isRecord } from "../../call.ts";
import { pointerTo, stepsOfPointer } from "../links.ts";

/** An object in a document that is being edited. */
export type Part = Record<string, unknown>;

/** The value if it is an object, and otherwise an empty object. */
export const asPart = (value: unknown): Part => (isRecord(value) ? value : {});

/** The objects in a list, or among the values of a map. */
export const partsIn = (value: unknown): Part[] => Object.values(Object(value)).filter(isRecord);

/** The object that a part's `$ref` names, or undefined if the document has none. */
export function targetOf(document: Part, { $ref }: Part): Part | undefined {
  if (typeof $ref !== "string" || !$ref.startsWith("#/")) return undefined;
  let target: unknown = document;
  for (const step of stepsOfPointer($ref)) {
    // Targets are edited, so an inherited one such as `__proto__` must not be found.
    if (!Object.hasOwn(Object(target), step)) return undefined;
    target = Object(target)[step];
  }
  return isRecord(target) ? target : undefined;
}

/** Every object and list in the document, with the shortest path to it. */
function locateParts(document: Part): Map<Part, readonly string[]> {
  const paths = new Map<Part, readonly string[]>([[document, []]]);
  for (const [part, path] of paths)
    for (const [key, value] of Object.entries(part))
      if (typeof value === "object" && value !== null && !paths.has(value as Part)) paths.set(value as Part, [...path, key]);
  return paths;
}

/** Calls `edit`, and then points each `$ref` at the new place of its target. So `edit` must move objects, and not copy them. */
export function editKeepingReferences(document: Part, edit: (document: Part) => void): void {
  const targets = new Map<unknown, Part | undefined>();
  for (const part of locateParts(document).keys()) targets.set(part["$ref"], targetOf(document, part));
  edit(document);
  const paths = locateParts(document);
  for (const part of paths.keys()) {
    const target = targets.get(part["$ref"]);
    const path = target && paths.get(target);
    if (path === undefined || targetOf(document, part) === target) continue;
    // The last step is the title of a response, so it keeps its spelling.
    const written = String(part["$ref"]);
    const lastStep = written.slice(written.lastIndexOf("/"));
    const hasSameName = stepsOfPointer(lastStep)[0] === path.at(-1);
    part["$ref"] = hasSameName ? pointerTo(path.slice(0, -1)) + lastStep : pointerTo(path);
  }
}
