/** Runs a bundle from build.ts with the globals of one load. A thread compiles it once, and loads share nothing that it has evaluated. */

import { evaluateModule, refuse } from "../../nodejs/builtins/refused.ts";
import type { Code } from "../../nodejs/modules/code.ts";
import type { Runtime } from "../../nodejs/modules/loader.ts";
import { memoized } from "../../nodejs/modules/memoized.ts";
import { noteFileUrl, pathBesideModule, publishedPath, urlPathOfModule } from "../network/site-files.ts";

/** What a bundle needs of the page in which it runs. */
export interface ScriptHost extends Pick<Runtime, "proc" | "variables" | "builtin" | "rebindWith"> {
  readonly origin: string;
  /** Reads and assigns any global variable, as a script's bare name does. */
  readonly globals: object;
  queueTask(work: () => void): void;
  /** Gives `process.env` where no bundler would replace it. */
  readonly ownEnv?: (() => object) | undefined;
}

/** An object whose only method is the code of a module. */
type Wrapper = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** What script.ts makes a bundle call. */
interface Helpers {
  /** Stands for the variables of live-globals.ts. */
  readonly globals: object;
  /** Stands for the variable `global` where only the page itself can define it. @throws ReferenceError if it has not */
  global: unknown;
  /** Stands for `process.env`. */
  readonly env: object;
  /** The `import.meta` of the module at this path. */
  meta(path: string): object;
  /** Stands for `URL` in `new URL(name, import.meta.url)`. */
  readonly FileUrl: unknown;
  /** The same if the name is neither a literal nor a template, so that no bundler follows it. */
  readonly ComposedUrl: unknown;
  /** The value of an import of a file's URL. */
  fileUrl(pathname: string): string;
  builtin(name: string): unknown;
  module(path: string, make: () => Wrapper): Wrapper;
  /** Marks the exports of an ES module as such. */
  namespace(exports: object): object;
  /** The result of every import() of one CommonJS module or asset. */
  imported(key: string, make: () => object): object;
  nextTask(): Promise<void>;
  /** An import() that the bundler could not follow. */
  importUrl(url: unknown): Promise<never>;
  /** Stands for a read of a size whose value is not used: see reflows.ts. */
  reflow(target: Readonly<Record<string, unknown>>, name: string): unknown;
  /** Stands for `Function("return this")`. */
  returnThis(): (this: unknown) => unknown;
}

function helpersFor({ proc, variables, globals, builtin, origin, queueTask, ownEnv }: ScriptHost): Helpers {
  const mode = proc.env["NODE_ENV"];
  const env = { MODE: mode, PROD: mode === "production", DEV: mode !== "production", SSR: false, BASE_URL: "/", ...proc.env };
  const processEnv = { ...proc.env };
  const imported = new Map<string, object>();
  const namespace = (exports: object): object => Object.defineProperty(exports, Symbol.toStringTag, { value: "Module" });
  const urlClass = (isWritten: boolean): unknown =>
    new Proxy(URL, {
      construct(_, [name, base]: string[]) {
        const url = new URL(name!, base);
        if (url.origin === origin) url.pathname = pathBesideModule(proc, url, new URL(base!), isWritten);
        noteFileUrl(proc, url);
        return url;
      },
    });
  return {
    globals,
    get global() {
      const value: unknown = Reflect.get(globals, "global");
      if (value === undefined) throw new ReferenceError("global is not defined");
      return value;
    },
    set global(value) {
      Reflect.set(globals, "global", value);
    },
    get env() {
      return ownEnv?.() ?? processEnv;
    },
    meta: memoized((path) => {
      const url = origin + urlPathOfModule(proc, path);
      return { url, env, resolve: (name: string) => new URL(name, url).href };
    }),
    FileUrl: urlClass(true),
    ComposedUrl: urlClass(false),
    fileUrl: (pathname) => publishedPath(proc, new URL(pathname, origin)),
    builtin,
    module: (path, make) => ({ run: (...args) => evaluateModule(proc, path, () => Object.values(make())[0]!(...args)) }),
    namespace,
    imported: (key, make) => imported.getOrInsertComputed(key, () => namespace(make())),
    nextTask: () => new Promise((done) => queueTask(done)),
    importUrl: async (url) =>
      refuse(
        `the page imports ${JSON.stringify(String(url))} by a computed name; write the name in the call of import(), or use import.meta.glob`,
      ),
    reflow: (target, name) => (target instanceof Object && "ownerDocument" in target ? 0 : target[name]),
    returnThis: () =>
      function () {
        return this ?? Reflect.get(variables, "globalThis");
      },
  };
}

/** Resolves when the last module has run. */
export function runBundle(code: Code, host: ScriptHost): unknown {
  host.proc.modules++;
  const [run, rebind] = code.compile(code.read(code.packed.entry)).bind(host.variables, {});
  if (rebind !== undefined) host.rebindWith(rebind);
  return (run.call(helpersFor(host)) as () => Promise<void>)();
}
