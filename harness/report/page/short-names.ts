/** Shortens the names of nodes so that they still differ. */

/** Names of pods differ at their ends, so those are kept. Names that would become equal stay whole. `max` is in characters. */
export function shortNames(names: readonly string[], max: number): string[] {
  const short = names.map((name) => (name.length <= max ? name : `…${name.slice(1 - max)}`));
  return short.map((one, i) => (short.indexOf(one) === short.lastIndexOf(one) ? one : names[i]!));
}
