/** Chooses the source line that stands for a statement. */

export interface SentStatement {
  /** Equal for statements that do the same. */
  readonly shape: string;
  /** The lines of the project that sent it, the innermost first. */
  readonly stack: readonly string[];
}

/**
 * For each statement, its first line outside shared helpers. A line is in such a helper, as in a function `query`, if different callers
 * send different statements through it.
 */
export function sitesOutsideHelpers(statements: readonly SentStatement[]): (string | undefined)[] {
  const uses = new Map<string, { readonly shapes: Set<string>; readonly callers: Set<string> }>();
  for (const { shape, stack } of statements) {
    for (const [i, site] of stack.entries()) {
      const { shapes, callers } = uses.get(site) ?? { shapes: new Set<string>(), callers: new Set<string>() };
      uses.set(site, { shapes: shapes.add(shape), callers: callers.add(stack.slice(i + 1).join()) });
    }
  }
  const isShared = (site: string): boolean => uses.get(site)!.shapes.size > 1 && uses.get(site)!.callers.size > 1;
  return statements.map(({ stack }) => stack.find((site) => !isShared(site)) ?? stack[0]);
}
