/** Merges objects where that is done for every fault of a plan. */

/**
 * The same as `{ ...base, ...more }`. In Node 20, a literal that begins with a spread and adds fields gets a new hidden class
 * each time. Every later read of its fields then misses V8's inline caches, and evicts other entries from them.
 */
export function merge<Base extends object, More extends object>(base: Base, more: More): Base & More {
  return Object.assign({}, base, more);
}
