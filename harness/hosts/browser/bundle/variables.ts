/** Finds the variables that a build with Vite would write into a script. */

import type { Mode } from "./project.ts";

const namesIn = (code: string): string[] => [...new Set(code.match(/\bVITE_\w+/g))];

/**
 * `code`: the output of esbuild, which keeps an unused `const a = import.meta.env.VITE_A`, because reading a property may have an effect.
 * Vite drops that statement. So here each read becomes a string that has no effect, and whose value esbuild cannot know.
 */
export async function variablesReadBy(code: string, mode: Mode): Promise<string[]> {
  if (namesIn(code).length === 0) return [];
  const { transform } = await import("esbuild");
  const withStrings = code.replace(/\bimport\.meta\.env\??\.(VITE_\w+)/g, (_, name: string) => `(\`\${typeof ${name}}\`)`);
  const constants = { MODE: mode, PROD: mode === "production", DEV: mode !== "production", SSR: false };
  const define = Object.fromEntries(
    Object.entries(constants).map(([name, value]) => [`import.meta.env.${name}`, JSON.stringify(value)]),
  );
  const options = { define, format: "esm", treeShaking: true, minifySyntax: true, logLevel: "silent" } as const;
  // The text is not valid if the script assigns to a variable.
  return namesIn((await transform(withStrings, options).catch(() => ({ code }))).code);
}
