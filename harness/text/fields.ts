/** Builds the plain objects of results and journals. */

type Defined<T> = { [K in keyof T as undefined extends T[K] ? never : K]: T[K] } & {
  [K in keyof T as undefined extends T[K] ? K : never]?: Exclude<T[K], undefined>;
};

/** A copy without the fields that are undefined. The others keep their order. */
export function definedFields<T extends object>(fields: T): Defined<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Defined<T>;
}

/** The list, or undefined if it is empty. */
export const unlessEmpty = <T>(list: readonly T[]): readonly T[] | undefined => (list.length === 0 ? undefined : list);

export function toSortedRecord<Value>(map: ReadonlyMap<string, Value>): Readonly<Record<string, Value>> {
  return Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Adds to each count of `sum`, and returns it. */
export function addCounts<Sum extends Record<string, number>>(sum: Sum, more: Record<keyof Sum, number> | undefined): Sum {
  if (more !== undefined) for (const key in sum) (sum[key] as number) += more[key];
  return sum;
}
