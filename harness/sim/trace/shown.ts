/**
 * Copies any value as plain data for reports, as `inspect()` may return maps, instances, circular values and functions.
 *
 * A traced run copies a node's state after every handler, and a handler changes little of it. So a copy shares its unchanged
 * parts with the previous one. They then take no memory, cross to another thread once, and compare equal by identity.
 */

/** How many levels are copied, and how many items of one collection. */
const deepest = 8;
const max = 200;

/** Maps become objects, sets become lists, instances become their fields. Functions and undefined fields are left out. */
export function toDisplayValue(value: unknown): unknown {
  return new DisplayCopier().copy(value);
}

/** Copies the successive versions of one value, as `toDisplayValue` does. The copies share parts, so they must not be changed. */
export class DisplayCopier {
  private last: unknown;

  copy(value: unknown): unknown {
    this.last = partOf(value, this.last, []);
    return shownOf(this.last);
  }
}

/** What is copied of an object or a collection. */
interface Contents {
  /** Undefined for a list. */
  readonly names: readonly string[] | undefined;
  readonly items: unknown[];
  readonly omitted: number;
}

/** A copied object, with what is needed to compare it quickly. Each of its items is a `Copy` or a primitive. */
class Copy {
  /** The object that last had these contents. */
  source: object;
  readonly contents: Contents;
  readonly shown: object;

  constructor(source: object, contents: Contents) {
    this.source = source;
    this.contents = contents;
    this.shown = contents.names === undefined ? showList(contents) : showFields(contents.names, contents);
  }
}

const shownOf = (part: unknown): unknown => (part instanceof Copy ? part.shown : part);

/** A `Copy` or a primitive. It is `previous` if that has the same contents. `path` has the objects that contain the value. */
function partOf(value: unknown, previous: unknown, path: object[]): unknown {
  switch (typeof value) {
    case "number":
      return Number.isFinite(value) ? value : String(value);
    case "symbol":
    case "function":
      return `(${typeof value})`;
    case "object":
      break;
    default:
      return value;
  }
  if (value === null) return null;
  if (path.includes(value)) return "(again)";
  if (path.length === deepest) return "...";
  if (ArrayBuffer.isView(value)) return `(${value.byteLength} bytes)`;
  const before = previous instanceof Copy ? previous : undefined;
  path.push(value);
  const contents = contentsOf(value, path);
  copyItems(contents.items, before?.contents.items ?? [], path);
  path.pop();
  if (before === undefined || !isSame(before.contents, contents)) return new Copy(value, contents);
  before.source = value;
  return before;
}

/** Replaces each item by its copy. An object is compared with its own previous copy, or else with the one in its position. */
function copyItems(items: unknown[], before: readonly unknown[], path: object[]): void {
  let bySource: Map<unknown, Copy> | undefined;
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    if (item === undefined && !(i in items)) continue;
    let previous = before[i];
    // Removing an item moves all later ones.
    if (typeof item === "object" && item !== null && !(previous instanceof Copy && previous.source === item)) {
      bySource ??= new Map(before.filter((part) => part instanceof Copy).map((part) => [part.source, part]));
      previous = bySource.get(item) ?? previous;
    }
    items[i] = partOf(item, previous, path) ?? null;
  }
}

/** The items are not yet copied. */
function contentsOf(value: object, path: object[]): Contents {
  if (Array.isArray(value)) return { names: undefined, items: value.slice(0, max), omitted: Math.max(0, value.length - max) };
  if (value instanceof Set) {
    const items: unknown[] = [];
    for (const item of value) if (items.push(item) === max) break;
    return { names: undefined, items, omitted: Math.max(0, value.size - max) };
  }
  const fields = { names: [] as string[], items: [] as unknown[], omitted: 0 };
  if (value instanceof Map) for (const [key, item] of value) addField(fields, key, item, path);
  else for (const key of Object.keys(value)) addField(fields, key, (value as Record<string, unknown>)[key], path);
  return fields;
}

function addField(
  fields: { names: string[]; items: unknown[]; omitted: number },
  key: unknown,
  item: unknown,
  path: object[],
): void {
  if (item === undefined || typeof item === "function") return;
  if (fields.items.length === max) fields.omitted++;
  else {
    fields.names.push(nameOfKey(key, path));
    fields.items.push(item);
  }
}

/** The key of a Map can be any value. */
function nameOfKey(key: unknown, path: object[]): string {
  if (typeof key === "string" || typeof key === "bigint") return String(key);
  const shown = shownOf(partOf(key, undefined, path)) ?? null;
  return JSON.stringify(shown, (_, part: unknown) => (typeof part === "bigint" ? String(part) : part));
}

function isSame(a: Contents, b: Contents): boolean {
  if (a.omitted !== b.omitted || a.items.length !== b.items.length || (a.names === undefined) !== (b.names === undefined))
    return false;
  for (let i = 0; i < a.items.length; i++) if (!Object.is(a.items[i], b.items[i]) || a.names?.[i] !== b.names?.[i]) return false;
  return true;
}

function showList({ items, omitted }: Contents): unknown[] {
  const kept = items.map(shownOf);
  return omitted > 0 ? [...kept, `... ${omitted} more`] : kept;
}

function showFields(names: readonly string[], { items, omitted }: Contents): object {
  const fields: Record<string, unknown> = {};
  for (const [i, name] of names.entries()) {
    const value = shownOf(items[i]);
    // An assignment to that name would set the prototype.
    if (name === "__proto__") Object.defineProperty(fields, name, { value, enumerable: true, configurable: true });
    else fields[name] = value;
  }
  if (omitted > 0) fields["..."] = `${omitted} more`;
  return fields;
}
