/** Divides seeds among weighted choices. A search of servers has too few runs to leave that to chance. */

/** One cycle in which each name occurs as often as its weight, evenly spread: the smooth weighted round robin of nginx. */
export function rotationOf<Name>(weights: ReadonlyMap<Name, number>): Name[] {
  const entries = [...weights].map(([name, weight]) => ({ name, weight, credit: 0 }));
  const total = entries.reduce((sum, { weight }) => sum + weight, 0);
  return Array.from({ length: total }, () => {
    for (const entry of entries) entry.credit += entry.weight;
    const next = entries.reduce((best, entry) => (entry.credit > best.credit ? entry : best));
    next.credit -= total;
    return next.name;
  });
}

/** The choice of a seed, and how many seeds from 1 on have had it before. */
export function turnOf<Name>(rotation: readonly Name[], seed: number): { readonly name: Name; readonly turn: number } {
  const index = Math.abs(seed - 1);
  const position = index % rotation.length;
  const name = rotation[position]!;
  const countIn = (names: readonly Name[]): number => names.filter((one) => one === name).length;
  return { name, turn: Math.floor(index / rotation.length) * countIn(rotation) + countIn(rotation.slice(0, position)) };
}
