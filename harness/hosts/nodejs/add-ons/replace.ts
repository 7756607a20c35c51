/** Checks a role's `replace`, and finds the files that it names. */

import { isBuiltin } from "node:module";
import { BundleError } from "../modules/bundle.ts";
import { isPath, Resolver, splitName } from "../modules/resolve.ts";

/** `whose` begins each message. `path`: the app's file. The result is what the bundler takes. @throws BundleError */
export function findReplacements(whose: string, replace: unknown, path: string, isPage = false): Record<string, string> {
  if (replace === undefined) return {};
  const isObject = typeof replace === "object" && replace !== null && !Array.isArray(replace);
  if (!isObject || Object.values(replace).some((one) => typeof one !== "string")) {
    throw new BundleError(
      `${whose}: expected names of modules with a path for each as \`replace\`, found ${JSON.stringify(replace)}; write it as in { sharp: "./fake-sharp.ts" }`,
    );
  }
  const resolver = new Resolver();
  const find = (name: string): string => {
    const file = resolver.find(name, path, "import");
    // A package may have another file for browsers, which the bundler finds.
    if (isPage && !isPath(name) && (file ?? resolver.findEntry(`${splitName(name)[0]}/package.json`, path, "import")))
      return name;
    if (file !== undefined) return file;
    throw new BundleError(
      `${whose}: \`replace\` names "${name}", and there is no such file or package; write its path relative to this file, beginning with ./ or ../`,
    );
  };
  return Object.fromEntries(
    Object.entries(replace as Record<string, string>).map(([name, other]) => {
      if (!isPage && (isBuiltin(name) || name.startsWith("node:")))
        throw new BundleError(
          `${whose}: \`replace\` names "${name}", which is a Node built-in module; replace the file or package that uses it`,
        );
      return [isPath(name) ? find(name) : name, find(other)];
    }),
  );
}
