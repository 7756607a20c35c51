/** Finds the variables that a build with Vite would write into a script. */

const namesIn = (code: string): string[] => [...new Set(code.match(/\bVITE_\w+/g))];

/**
 * `code`: the output of esbuild, which keeps an unused `const a = import.meta.env.VITE_A`, because reading a property may have an effect.
 * Vite drops that statement once it has a constant. So here each variable becomes a constant too, which is its own name.
 */
export async function variablesReadBy(code: string): Promise<string[]> {
  const names = namesIn(code);
  if (names.length === 0) return [];
  const { transform } = await import("esbuild");
  const define = Object.fromEntries(names.map((name) => [`import.meta.env.${name}`, JSON.stringify(name)]));
  return namesIn((await transform(code, { define, format: "esm", treeShaking: true, minifySyntax: true })).code);
}
