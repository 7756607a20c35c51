/**
 * Makes a source read each name that it imports from another only once. vitest turns every use of such a name into a call of a getter, which V8
 * cannot inline, and a simulation makes millions of them. The value is the same, because our sources have no import cycles.
 */

import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import type { Plugin } from "vitest/config";

/** Only the imports at the top of a file count: further down, the same text may be part of a program in a string. */
const header = /^(?:\s|\/\/.*\n|\/\*[\s\S]*?\*\/|import [^;]*;)*/;
const namedImport = /^import \{([^}]+)\} from ("\.[^"]*\.ts");/gm;

/** Takes JavaScript. Lines keep their numbers, so the source map stays valid. An import of one of the `variables` is left alone. */
export function bindImports(code: string, variables: readonly string[]): string {
  const bind = (statement: string, names: string, path: string, offset: number): string =>
    names.split(/[\s,]+/).some((name) => variables.includes(name))
      ? statement
      : `import * as __module${offset} from ${path}; const {${names.replaceAll(" as ", ": ")}} = __module${offset};`;
  return code.replace(header, (imports) => imports.replace(namedImport, bind));
}

/** Applies `bindImports` to the sources below `root`. Not for tests that mock modules, since a mock may lack names that are never used. */
export function constantImports(root: string): Plugin {
  const variables = globSync("{harness,protocols}/**/*.ts", { cwd: root, absolute: true, ignore: ["**/node_modules/**"] })
    .flatMap((file) => [...readFileSync(file, "utf8").matchAll(/\nexport let (\w+)/g)].map(([, name]) => name!))
    .sort();
  return {
    // The name is part of the key of vitest's cache.
    name: `constant-imports except ${variables.join()}`,
    transform: (code, id) =>
      id.startsWith(root) && id.endsWith(".ts") ? { code: bindImports(code, variables), map: null } : undefined,
  };
}
