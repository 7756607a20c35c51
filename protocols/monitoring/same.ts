/** Whether two pieces of plain data are equal, whatever the order of their fields. */
export function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const agrees = (key: string): boolean => isSame(Reflect.get(a, key), Reflect.get(b, key));
  return Object.keys(a).every(agrees) && Object.keys(b).every((key) => Object.hasOwn(a, key) || agrees(key));
}
