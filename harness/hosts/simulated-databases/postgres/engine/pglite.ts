/**
 * The npm package of PGlite: PostgreSQL compiled to WebAssembly. Its binary is not changed, but the engine relies on the layout of a few of
 * PostgreSQL's structures, so only one exact build will do.
 */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { webAssembly } from "../../../nodejs/builtins/webassembly.ts";
import { findEngine, moduleFolders } from "../../engine-package.ts";

export const pglite = {
  name: "@electric-sql/pglite",
  version: "0.6.4",
  alias: "seedquake-pglite",
  sha256: "c1a3ac5a4d29723133b4fdff6dc8ea7d0e2754dd3820992ca72a525a35cb7ad8",
} as const;

/** The folder with the package's files, from the first of these folders that has the right build. */
export function findPglite(folders: readonly string[]): string | undefined {
  const isRight = (binary: string): boolean =>
    existsSync(binary) && createHash("sha256").update(readFileSync(binary)).digest("hex") === pglite.sha256;
  return findEngine(pglite, folders)
    .map((folder) => join(folder, "dist"))
    .find((folder) => isRight(join(folder, "pglite.wasm")));
}

/** The functions of the binary that are used. Pointers are numbers. */
interface PgliteFunctions {
  __main_argc_argv(count: number, words: number): number;
  _emscripten_timeout(which: number, now: number): void;
  emscripten_get_sbrk_ptr(): number;
  malloc(bytes: number): number;
  free(at: number): void;
  dlopen(path: number, flags: number): number;
  dlsym(library: number, name: number): number;
  getpid(): number;
  pgl_getMyProcPort(): number;
  pgl_pq_flush(): void;
  pgl_run_atexit_funcs(): void;
  pgl_set_use_native_sockets(on: number): void;
  pgl_setPGliteActive(on: number): void;
  pgl_startPGlite(): void;
  CommitTransactionCommand(): void;
  errcode(code: number): number;
  errfinish(file: number, line: number, caller: number): void;
  errmsg_internal(format: number, values: number): number;
  errstart(level: number, domain: number): number;
  get_rel_name(oid: number): number;
  get_role_oid(name: number, mayBeMissing: number): number;
  OidFunctionCall1Coll(oid: number, collation: number, argument: bigint): bigint;
  on_shmem_exit(callback: number, argument: bigint): void;
  pgstat_bestart_initial(): void;
  PostgresMainLongJmp(): void;
  PostgresMainLoopOnce(): void;
  PostgresSendReadyForQueryIfNecessary(): void;
  pq_buffer_remaining_data(): number;
  ProcessInterrupts(): void;
  ProcessStartupPacket(port: number, isTlsDone: number, isGssDone: number): number;
  procsignal_sigusr1_handler(signal: number): void;
  SetConfigOption(name: number, value: number, context: number, source: number): void;
  StartTransactionCommand(): void;
}

/** Each holds the address of the variable of its name; the first two hold the addresses that they are named for. */
export type Variable =
  | "__stack_pointer"
  | "__heap_base"
  | "ClientAuthentication_hook"
  | "error_context_stack"
  | "ExecutorCheckPerms_hook"
  | "InterruptPending"
  | "MyBackendType"
  | "MyLatch"
  | "MyProc"
  | "MyProcPid"
  | "object_access_hook"
  | "ProcDiePending"
  | "QueryCancelPending"
  | "shmem_startup_hook";

export type Exports = PgliteFunctions & Readonly<Record<Variable, { value: number }>>;

/** A function that the binary imports. Its arguments of 64 bits arrive as bigint. */
export type Import = (...args: never[]) => unknown;

export interface Binary {
  readonly exports: Exports;
  /** Makes a function of ours callable by a pointer. `signature`: as emscripten writes it, such as "vii". */
  pointerTo(call: Import, signature: string): number;
  /** The files that come with PostgreSQL, by path: time zones, scripts of extensions, libraries. */
  readonly files: Map<string, Buffer>;
  /** Loads a library among `files`, and resolves its entry points, so that their pointers do not depend on the order of their use. */
  loadLibrary(path: string): void;
}

interface Emscripten {
  ENV: Record<string, string>;
  FS: {
    readdir(path: string): string[];
    stat(path: string): { readonly mode: number };
    isDir(mode: number): boolean;
    readFile(path: string): Uint8Array;
    writeFile(path: string, bytes: Uint8Array): void;
  };
  addFunction(call: Import, signature: string): number;
  stringToNewUTF8(text: string): number;
}

type Imports = Record<string, Record<string, unknown>>;

const environment = { HOME: "/home/postgres", USER: "postgres", LANG: "en_US.UTF-8", TZ: "UTC", ICU_DATA: "/pglite/icu" };
const [resolveNow, forAll] = [0x2, 0x100];

/** Makes an instance of the binary. `replace` may return a function in place of each one that it imports. */
export async function instantiate(
  folder: string,
  memory: object,
  replace: (name: string, own: Import) => Import | undefined,
): Promise<Binary> {
  const { default: create } = createRequire(join(folder, "any.js"))("./pglite.cjs") as {
    default(options: object): Promise<Emscripten>;
  };
  let instance: { readonly exports: object } | undefined;
  const runtime = await create({
    thisProgram: "/pglite/bin/postgres",
    noExitRuntime: true,
    wasmMemory: memory,
    getPreloadedPackage: () => new Uint8Array(readFileSync(join(folder, "pglite.data"))).buffer,
    preRun: [({ ENV }: Emscripten) => Object.assign(ENV, environment)],
    instantiateWasm(imports: Imports, done: (instance: object, module: object) => void) {
      for (const space of new Set([imports["env"]!, imports["wasi_snapshot_preview1"]!])) {
        for (const [name, own] of Object.entries(space)) {
          const ours = typeof own === "function" ? replace(name, own as Import) : undefined;
          // Emscripten keeps a function's signature as its property.
          if (ours !== undefined) space[name] = Object.assign(ours, own);
        }
      }
      const module = new webAssembly.Module(readFileSync(join(folder, "pglite.wasm")));
      instance = new webAssembly.Instance(module, imports);
      done(instance, module);
    },
  });
  const exports = instance!.exports as unknown as Exports;
  const files = new Map(filesBelow(runtime, "/pglite"));
  return {
    exports,
    files,
    pointerTo: (call, signature) => runtime.addFunction(call, signature),
    loadLibrary(path) {
      const bytes = files.get(path)!;
      runtime.FS.writeFile(path, bytes);
      const library = exports.dlopen(runtime.stringToNewUTF8(path), resolveNow | forAll);
      if (library === 0) throw new Error(`PostgreSQL cannot load ${path}`);
      // Each lookup takes time in proportion to the number of exports, and pgcrypto exports 8,000 functions of OpenSSL.
      const names = new Set(webAssembly.Module.exports(new webAssembly.Module(bytes)).map(({ name }) => name));
      for (const name of names) {
        if (!/^(?:pg_finfo_|_PG_|Pg_magic_func$)/.test(name) && !names.has(`pg_finfo_${name}`)) continue;
        const text = runtime.stringToNewUTF8(name);
        exports.dlsym(library, text);
        exports.free(text);
      }
    },
  };
}

function filesBelow(runtime: Emscripten, path: string): [string, Buffer][] {
  const { FS } = runtime;
  if (!FS.isDir(FS.stat(path).mode)) return [[path, Buffer.from(FS.readFile(path))]];
  return FS.readdir(path).flatMap((name) => (name.startsWith(".") ? [] : filesBelow(runtime, `${path}/${name}`)));
}

export function hasExtension(folder: string, name: string): boolean {
  return /^[\w-]+$/.test(name) && archiveOf(folder, name) !== undefined;
}

/** The trigger functions of PostgreSQL's contrib/spi share one archive. */
const spi: ReadonlySet<string> = new Set(["autoinc", "insert_username", "moddatetime", "refint"]);

/** PGlite includes PostgreSQL's contrib. Its makers publish other extensions as packages named `@electric-sql/pglite-*`. */
function archiveOf(folder: string, name: string): string | undefined {
  const scopes = moduleFolders(folder).map((modules) => join(modules, dirname(pglite.name)));
  const packages = scopes.filter(existsSync).flatMap((scope) =>
    readdirSync(scope)
      .filter((one) => one.startsWith("pglite-"))
      .sort()
      .map((one) => join(scope, one, "dist")),
  );
  return [folder, ...packages].map((one) => join(one, `${spi.has(name) ? "spi" : name}.tar.gz`)).find((path) => existsSync(path));
}

/**
 * The available extensions that a CREATE EXTENSION in these texts names, and those that they require. The SQL may be inside string
 * literals, so white space and quotes may be escaped.
 */
export function extensionsCreatedIn(folder: string, texts: readonly (string | Buffer)[]): string[] {
  const statement = /create_extension_(?:if_not_exists_)?[\\"]*([\w-]+)/.source.replaceAll("_", String.raw`(?:\s|\\+[nrt])+`);
  const names = new Set<string>();
  const add = (name: string): void => {
    if (names.has(name) || !hasExtension(folder, name)) return;
    const control = filesOfExtension(folder, name).find(([path]) => path.endsWith(`/${name}.control`))?.[1];
    if (control === undefined) return;
    for (const required of /^requires\s*=\s*'(.*)'/m.exec(control.toString())?.[1]?.split(",") ?? []) add(required.trim());
    names.add(name);
  };
  for (const text of texts)
    for (const [, name] of text.toString("latin1").matchAll(new RegExp(statement, "gi"))) add(name!.toLowerCase());
  return [...names];
}

/** What to do about an extension that `hasExtension` does not find. */
export function adviceOnExtension(name: string): string {
  const live = "run with --live on an installed PostgreSQL that has it";
  if (name === "pgvector") return 'the extension of pgvector is named "vector"';
  if (name !== "vector")
    return `the simulation has PostgreSQL's contrib extensions and those of installed ${pglite.name}-* packages; remove the statements that need ${name} from a copy of the schema, or ${live}`;
  // The package names PGlite 0.6.3 as its peer, which npm refuses without the override.
  const override = `"overrides": { "${pglite.name}": "${pglite.version}" }`;
  return `for pgvector, add ${override} to package.json and run: npm install --save-dev --save-exact ${pglite.name}-pgvector@0.1.3; or ${live}`;
}

/** The files of an extension that `hasExtension` finds, by their paths among those of `Binary`. */
export function filesOfExtension(folder: string, name: string): [string, Buffer][] {
  return untar(gunzipSync(readFileSync(archiveOf(folder, name)!))).map(([path, bytes]) => [`/pglite/${path}`, bytes]);
}

/** The files of a tar archive whose names are short. The name of a folder ends with a slash. */
function untar(archive: Buffer): [string, Buffer][] {
  const found: [string, Buffer][] = [];
  for (let at = 0; at < archive.length && archive[at] !== 0;) {
    const name = archive.toString("utf8", at, at + 100).replace(/\0.*/s, "");
    const size = Number.parseInt(archive.toString("latin1", at + 124, at + 136), 8);
    const isFolder = archive[at + 156] === "5".charCodeAt(0);
    found.push([isFolder ? name.replace(/\/?$/, "/") : name, archive.subarray(at + 512, at + 512 + size)]);
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return found;
}
