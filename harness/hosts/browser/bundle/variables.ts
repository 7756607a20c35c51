/** Finds the variables whose values a build may write into a script. */

import escapeRegExp from "escape-string-regexp";

/**
 * The names that `code` reads from an `env`, and all words that begin with one of the `prefixes`. A word that may be the beginning of a computed
 * name gets the wildcard * at its end: it is a whole string, begins a regular expression, ends with an underscore, or goes on in a template.
 */
export function variablesIn(code: string, prefixes: readonly string[]): string[] {
  const words = prefixes.flatMap((prefix) => {
    const pattern = new RegExp(`(["'\`^])?\\b(${escapeRegExp(prefix)}\\w*)(["'\`]|\\$\\{)?`, "g");
    return [...code.matchAll(pattern)].map(([, before, name, after]) => {
      const isWhole = before !== undefined && after === before;
      return before === "^" || after === "${" || isWhole || (name !== prefix && name!.endsWith("_")) ? `${name}*` : name!;
    });
  });
  return [...words, ...[...code.matchAll(/\.env\??\.(\w+)/g)].map(([, name]) => name!)];
}
