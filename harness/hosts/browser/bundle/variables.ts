/** Finds the variables that a build with Vite would write into a script. */

const namesIn = (code: string): string[] => [...new Set(code.match(/\bVITE_\w+/g))];

/**
 * `code`: the output of esbuild, which keeps an unused `const a = import.meta.env.VITE_A`, because reading a property may have an effect.
 * Vite drops that statement. So here each read becomes a call that has no effect, and whose value esbuild cannot know.
 */
export async function variablesReadBy(code: string): Promise<string[]> {
  if (namesIn(code).length === 0) return [];
  const { transform } = await import("esbuild");
  const withCalls = code.replace(/\bimport\.meta\.env\.(VITE_\w+)/g, "(/* @__PURE__ */ $1())");
  // The text is not valid if the script assigns to a variable.
  const shaken = await transform(withCalls, { format: "esm", treeShaking: true, logLevel: "silent" }).catch(() => ({ code }));
  return namesIn(shaken.code);
}
