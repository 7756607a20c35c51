/** Every start of a process asks the same questions about the same names and paths. */

/** A program may compute new names in every run. */
const maxKeys = 100_000;

/** `compute` must be pure, and must not return undefined. */
export function memoized<Result>(compute: (key: string) => Result): (key: string) => Result {
  const known = new Map<string, Result>();
  return (key) => {
    let result = known.get(key);
    if (result !== undefined) return result;
    result = compute(key);
    if (known.size < maxKeys) known.set(key, result);
    return result;
  };
}
