/** Strings that arrive from another thread are not interned, so V8 compares them by their characters. Runs compare node names at every event. */

/** A deep copy of arrays and plain objects, in which equal strings are identical in memory. Other objects are shared with `value`. */
export function interned<Value>(value: Value): Value {
  // V8 interns property names.
  if (typeof value === "string") return Object.keys({ [value]: true })[0] as Value;
  if (Array.isArray(value)) return value.map(interned) as Value;
  if (typeof value !== "object" || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, interned(field)])) as Value;
}
