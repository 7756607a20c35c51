/**
 * Vite's `import.meta.glob`. The bundle calls `globFunction` in its place. A module that uses it gets a function of that name, which has the
 * result for each of its calls, and tells the calls apart by their arguments. So the module's own text stays as it is.
 */

import { dirname, join, posix, relative } from "node:path";
import { type AnyNode, parse } from "acorn";
import { simple } from "acorn-walk";
import type { Loader } from "esbuild";
import { globSync } from "tinyglobby";
import { reportPaths } from "../../common/inputs.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";

export const globFunction = "__importMetaGlob";

interface Importer {
  /** Its real path. */
  readonly file: string;
  readonly loader: Loader;
  /** The project's folder. */
  readonly root: string;
}

interface GlobOptions {
  readonly eager?: boolean;
  readonly import?: string;
  readonly query?: string | Record<string, string>;
}

type Call = readonly [patterns: string | readonly string[], options?: GlobOptions];

/** The text of a module with what its calls of `import.meta.glob` need. Its lines stay where they are. @throws BundleError */
export async function withGlobs(text: string, importer: Importer): Promise<string> {
  if (!text.includes("import.meta.glob")) return text;
  const statements: string[] = [];
  const cases = (await callsIn(text, importer)).map((call) => {
    const [patterns, { eager, import: name, query = "" } = {}] = call;
    const suffix = typeof query === "string" ? query.replace(/^(?=[^?])/, "?") : `?${new URLSearchParams(query)}`;
    const member = name === undefined || name === "*" ? undefined : JSON.stringify(name);
    const members = matchesOf([patterns].flat(), importer).map((path) => {
      const [from, variable] = [JSON.stringify(path + suffix), `__globbed${statements.length}`];
      if (eager) statements.push(`import ${member ? `{ ${member} as ${variable} }` : `* as ${variable}`} from ${from};`);
      return `${JSON.stringify(path)}: ${eager ? variable : `() => import(${from})${member ? `.then((all) => all[${member}])` : ""}`}`;
    });
    return `case ${JSON.stringify(JSON.stringify(call))}: return { ${members} };`;
  });
  return `${statements.join("")}${text}\nfunction ${globFunction}(...args) { switch (JSON.stringify(args)) { ${cases.join(" ")} } }`;
}

/** Leaves a syntax error to the build. @throws BundleError */
async function callsIn(text: string, { file, loader }: Importer): Promise<Call[]> {
  const { transform } = await import("esbuild");
  const options = { loader, target: "node26", define: { "import.meta.glob": globFunction }, logLevel: "silent" } as const;
  const { code } = await transform(text, options).catch(() => ({ code: "" }));
  const calls: Call[] = [];
  simple(parse(code, { ecmaVersion: "latest", sourceType: "module" }), {
    CallExpression({ callee, arguments: given, start, end }) {
      if (callee.type !== "Identifier" || callee.name !== globFunction) return;
      const refuse = (expected: string): never => {
        const found = code.slice(start, end).replace(globFunction, "import.meta.glob").replace(/\s+/g, " ");
        throw new BundleError(`${relative(process.cwd(), file)}: this cannot be bundled: expected ${expected}, found ${found}`);
      };
      const call = given.map((one) => literalOf(one, () => refuse("literals as arguments"))) as unknown as Call;
      if (![call[0]].flat().every((one) => typeof one === "string" && /^(?:!?\.{0,2}\/|!?\*\*)/.test(one)))
        refuse("patterns that begin with ./, ../ or /");
      if (Object.keys(call[1] ?? {}).some((key) => !["eager", "import", "query"].includes(key)))
        refuse("only the options `eager`, `import` and `query`");
      calls.push(call);
    },
  });
  return calls;
}

function literalOf(node: AnyNode | null, refuse: () => never): unknown {
  if (node?.type === "Literal") return node.value;
  if (node?.type === "TemplateLiteral" && node.expressions.length === 0) return node.quasis[0]!.value.cooked;
  if (node?.type === "ArrayExpression") return node.elements.map((one) => literalOf(one, refuse));
  if (node?.type !== "ObjectExpression") return refuse();
  return Object.fromEntries(
    node.properties.map((one) =>
      one.type === "Property" && !one.computed
        ? [one.key.type === "Identifier" ? one.key.name : literalOf(one.key, refuse), literalOf(one.value, refuse)]
        : refuse(),
    ),
  );
}

/** The files that match, without the importer. They are named relative to it if all patterns are, and otherwise from the project's folder. */
function matchesOf(patterns: readonly string[], { file, root }: Importer): string[] {
  const pathFrom = (folder: string, to: string): string => relative(folder, to).replaceAll("\\", "/");
  const isRelative = patterns.every((one) => /^(?:!|\.)/.test(one));
  const cwd = isRelative ? dirname(file) : root;
  const fromCwd = (pattern: string): string =>
    pattern.startsWith("**")
      ? pattern
      : posix.join(pathFrom(cwd, pattern.startsWith("/") ? root : dirname(file)) || ".", pattern);
  const included = patterns.filter((one) => !one.startsWith("!")).map(fromCwd);
  const excluded = patterns.filter((one) => one.startsWith("!")).map((one) => fromCwd(one.slice(1)));
  // A new file in one of these folders changes the page.
  reportPaths(included.map((one) => join(cwd, one.replace(/[^/]*[*?[{(].*$/, ""))));
  return globSync(included, { cwd, ignore: ["**/node_modules/**", ...excluded], absolute: true, expandDirectories: false })
    .filter((one) => relative(one, file) !== "")
    .sort()
    .map((one) => (isRelative ? pathFrom(cwd, one).replace(/^(?!\.\.\/)/, "./") : `/${pathFrom(cwd, one)}`));
}
