/** A fallback for work whose failure is no error, such as reading a file that may be gone. */

/** Returns `fallback` if `work` throws. */
export function orElse<Value, Fallback>(work: () => Value, fallback: Fallback): Value | Fallback {
  try {
    return work();
  } catch {
    return fallback;
  }
}
