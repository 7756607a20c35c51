/** Copies any value as plain data for reports, as `inspect()` may return maps, instances, circular values and functions. */

/** How many levels are copied, and how many items of one collection. */
const deepest = 8;
const max = 200;

/** Maps become objects, sets become lists, instances become their fields. Functions and undefined fields are left out. */
export function toDisplayValue(value: unknown): unknown {
  return copy(value, [], 0);
}

function copy(value: unknown, above: readonly object[], depth: number): unknown {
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
  if (above.includes(value)) return "(again)";
  if (depth === deepest) return "...";
  const path = [...above, value];
  const copyChild = (inner: unknown): unknown => copy(inner, path, depth + 1) ?? null;
  if (Array.isArray(value)) return copyList(value, copyChild);
  if (value instanceof Set) return copyList([...value], copyChild);
  if (ArrayBuffer.isView(value)) return `(${value.byteLength} bytes)`;
  const entries: [string, unknown][] =
    value instanceof Map
      ? [...value].map(([key, inner]) => [typeof key === "string" ? key : JSON.stringify(copyChild(key)), inner])
      : Object.entries(value);
  const kept = entries.filter(([, inner]) => inner !== undefined && typeof inner !== "function");
  const fields: Record<string, unknown> = {};
  for (const [key, inner] of kept.slice(0, max)) {
    // An assignment to that name would set the prototype.
    if (key === "__proto__")
      Object.defineProperty(fields, key, { value: copyChild(inner), enumerable: true, configurable: true });
    else fields[key] = copyChild(inner);
  }
  if (kept.length > max) fields["..."] = `${kept.length - max} more`;
  return fields;
}

function copyList(items: readonly unknown[], inside: (item: unknown) => unknown): unknown[] {
  const kept = items.slice(0, max).map(inside);
  return items.length > max ? [...kept, `... ${items.length - max} more`] : kept;
}
