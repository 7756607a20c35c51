/** Shortens the names of nodes so that they still differ. */

/** Names of pods differ at their ends, so their last words are kept. Names that would become equal stay whole. `max` is in characters. */
export function shortNames(names: readonly string[], max: number): string[] {
  const short = names.map((name) => (name.length <= max ? name : `…${name.slice(1 - max).replace(/^[^-]*-(?=.*[a-z])/, "")}`));
  return short.map((one, i) => (short.indexOf(one) === short.lastIndexOf(one) ? one : names[i]!));
}
