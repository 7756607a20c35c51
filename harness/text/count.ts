/** Formats a number with its noun, in the singular or the plural. */

/** "1 run", "12 runs". */
export function countOf(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}
