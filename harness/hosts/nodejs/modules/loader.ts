/**
 * The module system of one process. CommonJS goes through the same functions of `node:module` as in Node, because packages that trace or
 * mock others replace those. ES modules share its cache.
 */

import { builtinModules, isBuiltin, SourceMap } from "node:module";
import { posix } from "node:path";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { Files } from "../../machine/disk/files.ts";
import { refuseAddOn } from "../add-ons/refusal.ts";
import type { AppProcess } from "../app-process.ts";
import { evaluateModule } from "../builtins/refused.ts";
import { fileURLToPath } from "../builtins/url.ts";
import { coverageRecorder } from "../coverage/recorder.ts";
import { noteUnresolved } from "../diagnostics/missing-package.ts";
import { notice } from "../diagnostics/notices.ts";
import { isObserving, observe } from "../diagnostics/observations.ts";
import { callingFile } from "../places.ts";
import { ChangedPackageError, type Code, type Rebind } from "./code.ts";
import { watchDataFiles } from "./data-files.ts";
import { memoized } from "./memoized.ts";
import { laterWayOf, wayOf } from "./outline.ts";
import { isInPackage, isPath, type LoadKind, splitName } from "./resolve.ts";
import type { Source } from "./sources.ts";
import { statelessPackages } from "./stateless.ts";

/** What a loader needs of its process: see scope.ts. */
export interface Runtime {
  readonly proc: AppProcess;
  /** The program's global variables, as they are now. */
  readonly variables: object;
  builtin(name: string): unknown;
  /** Takes `node:module`, and what import() does in code that is made from a string. */
  offer(module: object, importLater: (name: unknown) => Promise<unknown>): void;
  /** Each module has its own copy of the global variables, which an assignment to `globalThis` must reach. */
  rebindWith(rebind: Rebind): void;
  /** Takes what the entry exports. */
  exports(module: object): void;
}

interface Module {
  id: string;
  path: string;
  filename: string | null;
  exports: unknown;
  loaded: boolean;
  parent: Module | null | undefined;
  children: Module[];
  paths: string[];
  require(name: string): unknown;
  load(path: string): void;
  _compile(text: string, path: string): void;
}

/** How far an ES module has come. */
interface Progress {
  /** Settles when its last statement has run. Undefined unless it has to wait. */
  pending?: Promise<void> | undefined;
}

/** What a module exports, in a list, because a promise would take an export named `then` for another promise. */
type Linked = readonly [unknown];
type Linking = Linked | Promise<Linked>;

const errorWith = (code: string, message: string, Type = Error): Error => Object.assign(new Type(message), { code });
const toPath = (name: unknown): string => (String(name).startsWith("file:") ? fileURLToPath(String(name)) : String(name));

const folderOf = memoized(posix.dirname);
const endingOf = memoized(posix.extname);
const mayBePackage = memoized((name) => !isPath(name) || name.includes("node_modules"));
/** A query makes no new instance of the module. */
const withoutQuery = memoized((name) => toPath(name).replace(/(?<=\.[cm]?[jt]s)\?.*$/, ""));

function isFileIn(files: Files, path: string): boolean {
  try {
    return files.find(files.split(path))?.kind === "file";
  } catch {
    return false;
  }
}

function initialize(module: Module, id: string, parent: Module["parent"], filename: string | null = null): Module {
  module.id = id;
  module.path = folderOf(id);
  module.exports = {};
  module.filename = filename;
  module.loaded = false;
  module.children = [];
  module.parent = parent;
  parent?.children?.push(module);
  return module;
}

const nodeModulePaths = (folder: string): string[] =>
  [...folder.matchAll(/\/|$/g)]
    .map(({ index }) => folder.slice(0, index))
    .filter((above) => !/\/(?:node_modules)?$/.test(above))
    .map((above) => `${above}/node_modules`)
    .reverse();

/** Runs the program's entry. Returns a promise if that has to wait. */
export function runProgram(code: Code, runtime: Runtime): unknown {
  const { proc } = runtime;
  const progress = new Map<Module, Progress>();
  /** The import that each ES module waits for. */
  const waits = new Map<Module, Module>();
  const namespaces = new Map<unknown, object>();
  /** Paths that are read from the simulated disk, and not from the project. */
  const onDisk = new Set<string>();
  let main: Module | undefined;
  const dataFiles = watchDataFiles(proc, code);

  // A function and no class, as packages call it without `new` and copy its members.
  function construct(this: Module, id = "", parent?: Module | null): void {
    initialize(this, id, parent);
  }
  const create = (path: string, parent?: Module | null): Module =>
    initialize(Object.create(construct.prototype) as Module, path, parent, path);
  const ofScript = (module: Module, path: string): void => {
    const source = sourceAt(path);
    if (module._compile === compile) evaluate(module, source);
    else module._compile(source.code, path);
  };
  const api = Object.assign(construct, {
    Module: construct,
    _cache: Object.create(null) as Record<string, Module>,
    _pathCache: {},
    _extensions: { __proto__: null, ".js": ofScript, ".json": ofScript, ".node": ofScript } as unknown as Record<
      string,
      typeof ofScript
    >,
    _load(name: string, parent?: Module | null, isMain = false): unknown {
      const path = api._resolveFilename(name, parent, isMain);
      if (code.provides(path)) return runtime.builtin(path.replace(/^node:/, ""));
      if (code.packed.shares && statelessPackages.has(name) && isInPackage(path) && sourceAt(path).kind === "script")
        return code.shared(sourceAt(path));
      const module = start(path, parent);
      if (progress.get(module)?.pending !== undefined)
        throw errorWith(
          "ERR_REQUIRE_ASYNC_MODULE",
          `require() cannot be used on ${path}, which has top-level await; use import()`,
        );
      const { exports } = module;
      return progress.has(module) && "module.exports" in (exports as object)
        ? Reflect.get(exports as object, "module.exports")
        : exports;
    },
    _resolveFilename(
      name: string,
      parent?: Module | null,
      _isMain?: boolean,
      options?: { readonly paths?: readonly string[] },
    ): string {
      const from = parent?.filename ?? `${proc.host.files.home}/index.js`;
      const places = options?.paths?.map((folder) => posix.resolve(proc.host.files.home, folder, "index.js")) ?? [from];
      for (const place of places) {
        const path = find(name, place, "require");
        if (path !== undefined) return path;
      }
      noteUnresolved(proc, name, from);
      const stack: string[] = [];
      for (let at = parent; at?.filename; at = at.parent) stack.push(at.filename);
      const message = `Cannot find module '${name}'${stack.length === 0 ? "" : `\nRequire stack:\n- ${stack.join("\n- ")}`}`;
      throw Object.assign(errorWith("MODULE_NOT_FOUND", message), { requireStack: stack });
    },
    _findPath: (name: string, folders: readonly string[] = []): string | false =>
      folders.map((folder) => find(name, `${folder}/index.js`, "require")).find(Boolean) ?? false,
    _nodeModulePaths: nodeModulePaths,
    _resolveLookupPaths: (name: string, parent?: Module) => (isBuiltin(name) ? null : (parent?.paths ?? [])),
    _initPaths() {},
    createRequire: (place: unknown) => requireOf(create(toPath(place).replace(/\/$/, "/index.js"))),
    wrap: (text: string) => `(function (exports, require, module, __filename, __dirname) { ${text}\n});`,
    builtinModules,
    isBuiltin,
    SourceMap,
    globalPaths: [],
    findSourceMap() {},
    syncBuiltinESMExports() {},
    register: () =>
      notice("module-hooks", "module.register has no effect in a simulated process, so hooks for ES modules are not called"),
  });
  Object.defineProperty(construct, "name", { value: "Module" });
  function compile(this: Module, text: string, path: string): void {
    const known = code.packed.sources[path];
    this.filename ??= path;
    evaluate(this, known?.code === text ? known : code.ofText(path, text));
  }
  Object.assign(construct.prototype, {
    require(this: Module, name: unknown): unknown {
      if (typeof name === "string") return api._load(name, this, false);
      throw errorWith("ERR_INVALID_ARG_TYPE", `The "id" argument must be of type string. Received ${String(name)}`, TypeError);
    },
    load(this: Module, path: string): void {
      this.filename = path;
      (api._extensions[endingOf(path)] ?? api._extensions[".js"]!)(this, path);
      this.loaded = true;
    },
    _compile: compile,
  });
  // Few modules ask for their paths, so these are made on demand.
  Object.defineProperty(construct.prototype, "paths", {
    get(this: Module) {
      this.paths = api._nodeModulePaths(this.path);
      return this.paths;
    },
    set(this: Module, value: unknown) {
      Object.defineProperty(this, "paths", { value, writable: true, enumerable: true, configurable: true });
    },
  });

  function find(name: string, from: string, loadKind: LoadKind): string | undefined {
    if (code.provides(name)) return name;
    const path = code.find(name, from, loadKind);
    if (path !== undefined && mayBePackage(name)) dataFiles.onResolved(path);
    // A JSON file with a computed name is often data, which the program may have changed.
    const mayBeData = path?.endsWith(".json") === true && !code.isWritten(name, from, loadKind);
    if ((path !== undefined && !mayBeData) || !isPath(name)) return path;
    const { files } = proc.host;
    const stem = posix.resolve(posix.dirname(from), name);
    const written = (path === undefined ? [stem, `${stem}.js`, `${stem}.json`, `${stem}/index.js`] : [path]).find((one) =>
      isFileIn(files, one),
    );
    if (written !== undefined) onDisk.add(written);
    return written ?? path;
  }

  function sourceAt(path: string): Source {
    if (!onDisk.has(path)) return readCode(path);
    const { files } = proc.host;
    const text = files.read(files.must(path)).toString();
    return path.endsWith(".json") ? { file: path, kind: "json", code: text } : code.ofText(path, text);
  }

  function readCode(path: string): Source {
    try {
      return code.read(path);
    } catch (error) {
      if (error instanceof ChangedPackageError) proc.host.escaped(new CannotHostError(error.message));
      throw error;
    }
  }

  /** The module at a path, which is run if it has not been. An ES module may still be waiting afterwards. */
  function start(path: string, parent: Module | null | undefined, module = api._cache[path]): Module {
    if (module !== undefined && module === api._cache[path]) return module;
    const fresh = module ?? create(path, parent);
    api._cache[path] = fresh;
    if (isObserving() && isInPackage(path))
      observe(() => ({ kind: "package", name: splitName(path.split("/node_modules/").at(-1)!)[0] }));
    try {
      evaluateModule(proc, path, () => fresh.load(path));
    } catch (error) {
      delete api._cache[path];
      throw error;
    }
    return fresh;
  }

  function requireOf(module: Module, hasMembers = true): unknown {
    const require = (name: string): unknown => module.require(name);
    if (!hasMembers) return require;
    const resolve = (name: string, options?: object): string => api._resolveFilename(name, module, false, options);
    resolve.paths = (name: string) => api._resolveLookupPaths(name, module);
    require.resolve = resolve;
    require.main = main;
    require.cache = api._cache;
    require.extensions = api._extensions;
    return require;
  }

  function evaluate(module: Module, source: Source): void {
    const path = module.filename!;
    if (source.kind === "add-on") refuseAddOn(path.replace(/^\/app\//, ""));
    if (source.kind === "broken") throw new SyntaxError(path + source.syntaxError);
    if (source.kind === "json") {
      module.exports = JSON.parse(source.code);
      return;
    }
    runtime.proc.modules++;
    const measured = proc.host.instruments && coverageRecorder?.load(source, code.packed.root);
    const { bind, usesMeta, usesMembersOfRequire, hasExports } = code.compile(measured?.source ?? source);
    const [folder, require] = [folderOf(path), requireOf(module, usesMembersOfRequire)];
    const [run, rebind] = bind(runtime.variables, {
      __mark: measured?.mark,
      __import: (name: unknown) => importLater(name, module, laterWayOf(source)),
      __importMeta: usesMeta ? metaOf(path) : undefined,
      __link: (name: string, isWhole: boolean) => link(name, module, wayOf(source), isWhole),
      __module: module,
      __filename: path,
      __dirname: folder,
      require,
      module,
      exports: module.exports,
    });
    if (rebind !== undefined) runtime.rebindWith(rebind);
    if (source.kind === "script") return void run.call(module.exports, module.exports, require, module, path, folder);
    const own: Progress = {};
    // A module with import statements may still assign to `module.exports`, if a compiler would make CommonJS of it.
    if (source.isNative === true || hasExports) progress.set(module, own);
    const rest = source.kind === "awaiting" ? (run() as Promise<void>) : advance(run() as Steps, module, wayOf(source));
    if (rest === undefined) return;
    progress.set(module, own);
    own.pending = rest.then(() => {
      own.pending = undefined;
    });
  }

  type Steps = Generator<readonly [name: string, isWhole: boolean], void, Linked | undefined>;

  /** Runs an ES module without waiting, for as long as its imports do not. */
  function advance(steps: Steps, module: Module, loadKind: LoadKind, given?: Linked): Promise<void> | undefined {
    for (let step = steps.next(given); step.done !== true;) {
      const linked = link(step.value[0], module, loadKind, step.value[1]);
      if (linked instanceof Promise) return linked.then((later) => advance(steps, module, loadKind, later));
      step = steps.next(linked);
    }
    return undefined;
  }

  /** `isWhole`: the importer wants the default export or all of them, and not only named ones. */
  function link(name: string, parent: Module, loadKind: LoadKind, isWhole: boolean, isStatement = true): Linking {
    const path = findImport(name, parent.filename!, loadKind);
    const isOurs = code.provides(path) || statelessPackages.has(name);
    if (isOurs || (loadKind === "require" && !path.endsWith(".json") && sourceAt(path).kind === "script")) {
      const exports = loadKind === "require" ? parent.require(name) : api._load(code.provides(path) ? path : name, parent);
      return [isWhole ? namespaceOf(exports, loadKind) : exports];
    }
    const module = start(path, parent);
    const result = (): Linked => [isWhole && !progress.has(module) ? namespaceOf(module.exports, loadKind) : module.exports];
    const pending = progress.get(module)?.pending;
    if (pending === undefined) return result();
    if (!isStatement) return pending.then(result);
    // Modules that import each other must not wait for each other.
    for (let at: Module | undefined = module; at !== undefined; at = waits.get(at)) if (at === parent) return result();
    waits.set(parent, module);
    return pending.finally(() => waits.delete(parent)).then(result);
  }

  function findImport(given: string, from: string, loadKind: LoadKind): string {
    const name = withoutQuery(given);
    const path = find(name, from, loadKind);
    if (path !== undefined) return path;
    noteUnresolved(proc, name, from);
    const what = isPath(name) ? `module '${posix.resolve(posix.dirname(from), name)}'` : `package '${name}'`;
    throw errorWith(
      loadKind === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND",
      `Cannot find ${what} imported from ${from}`,
    );
  }

  async function importLater(given: unknown, parent: Module, loadKind: LoadKind): Promise<unknown> {
    const name = String(given);
    await undefined;
    return (await link(name, parent, loadKind, true, false))[0];
  }

  /** What an import sees of CommonJS. Compilers take `default` from a module that is marked `__esModule`; Node does not. */
  function namespaceOf(exports: unknown, loadKind: LoadKind): object {
    const object = Object(exports) as Record<string, unknown>;
    if (loadKind === "require" && object["__esModule"]) return object;
    const known = namespaces.get(exports);
    if (known !== undefined) return known;
    const namespace = { __proto__: Object.getPrototypeOf(object) as object, default: exports };
    for (const name of object === exports ? Object.getOwnPropertyNames(object) : []) {
      const enumerable = Object.prototype.propertyIsEnumerable.call(object, name);
      if (name !== "default") Object.defineProperty(namespace, name, { get: () => object[name], enumerable });
    }
    // A module in a circle of imports may not have all its exports yet.
    if (Object.keys(object).length > 0) namespaces.set(exports, namespace);
    return namespace;
  }

  function metaOf(path: string): object {
    const url = `file://${path}`;
    const resolve = (name: string, from = url): string => {
      const found = isPath(name) || /^\w+:/.test(name) ? name : findImport(name, toPath(from), "import");
      return isBuiltin(found) ? found.replace(/^(?:node:)?/, "node:") : new URL(found, from).href;
    };
    return { url, dirname: posix.dirname(path), filename: path, main: path === code.packed.entry, resolve };
  }

  const { entry } = code.packed;
  const first = Object.assign(create(entry, null), { id: "." });
  if (readCode(entry).isNative !== true) main = first;
  Object.assign(proc.globals["process"] as object, { mainModule: main });
  // Packages such as @fastify/autoload load TypeScript files only if they see one of the signs that ts-node leaves.
  if (/\.[cm]?ts$/.test(entry) && !proc.host.isClient) {
    api._extensions[".ts"] = (module, path) => api._extensions[".js"]!(module, path);
    Object.assign(proc.globals["process"] as object, { [Symbol.for("ts-node.register.instance")]: {} });
  }
  runtime.offer(api, (name) => {
    const file = callingFile();
    return importLater(name, file === undefined ? first : create(code.pathOf(file)), "import");
  });
  start(entry, null, first);
  const done = (): void =>
    runtime.exports(progress.has(first) ? (first.exports as object) : namespaceOf(first.exports, "require"));
  return progress.get(first)?.pending?.then(done) ?? done();
}
