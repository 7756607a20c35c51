/**
 * Asks a project's own Vite for its settings.
 *
 * Vite's configuration is a program: a setting may come from another file, a plugin or a condition, so its text does not tell the value.
 * It runs in a process of its own, as at the start of `vite build`, and nothing is built. Some configurations clear a folder or generate
 * code when they load, so Node.js denies that process the network, other programs, and all writes apart from Vite's temporary copy of the
 * configuration. That does not confine native code, such as an add-on or the esbuild that Vite has started.
 *
 * The values of `define` stay in that process. They may be secrets, or differ in each build, as a time does.
 */

import { execFile } from "node:child_process";
import { dirname, join, relative } from "node:path";
import { promisify } from "node:util";
import type { TsConfigJson } from "get-tsconfig";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import type { Mode } from "./project.ts";

export interface ViteSettings {
  /** The configuration file, and the files of the project that it imports. */
  readonly files: readonly string[];
  readonly root: string;
  /** Empty if there is no folder of public files. */
  readonly publicDir: string;
  /** The folder of the env files, or false if none are read. */
  readonly envDir: string | false;
  /** The beginnings of the names of those variables in env files that a page may see. */
  readonly envPrefixes: readonly string[];
  readonly base: string;
  /** In bytes. A smaller file becomes a data: URL. */
  readonly inlineLimit: number;
  /** The entries of the build, as they are written. */
  readonly inputs: readonly string[];
  /**
   * The keys of `define`. `"process.env": { A: 1 }` also has the key process.env.A, and process.env.* if its value is an expression.
   * A variable that the configuration sets in another way has a key such as import.meta.env.VITE_A.
   */
  readonly defined: readonly string[];
  /** What `define` gives for `global`, if that is a name of the global object. It is then not among `defined`. */
  readonly global?: string;
  /** `find` is a name, or with `flags` a regular expression. */
  readonly aliases: readonly { readonly find: string; readonly flags?: string; readonly replacement: string }[];
  /** The packages that are always taken from the root, so that a page has only one copy of each. */
  readonly dedupe: readonly string[];
  /** Conditions of the `exports` of packages. */
  readonly conditions: readonly string[];
  readonly compiler: {
    /** From version 8 on, Vite compiles with Oxc, whose defaults differ from those of earlier versions. */
    readonly isOxc: boolean;
    /** Whether `define` has the key `global`. */
    readonly definesGlobal: boolean;
    /** Options that override those of a tsconfig.json. */
    readonly overrides: TsConfigJson.CompilerOptions;
    /** Code that is added to each file with JSX. */
    readonly jsxInject?: string;
  };
  /** The names of the project's plugins that take part in the build, and do more than change settings. */
  readonly plugins: readonly string[];
}

export const defaultEnvPrefixes: readonly string[] = ["VITE_"];
export const testTheBuild = "run `vite build --sourcemap` and name its output in `page`";
const timeLimitS = 60;

/** Prints `ViteSettings`, or `{ problem }`, as its last line. It is text because its import must be resolved in the project. */
const program = `
const [file, mode] = process.argv.splice(1);
const configFile = !file.endsWith("package.json") && file;
const flatten = async (list) => (Array.isArray((list = await list)) ? (await Promise.all(list.map(flatten))).flat() : list || []);
const outsideBuild = /^(?:apply$|api$|config|options$|hotUpdate$|handleHotUpdate$|watchChange$)/;
const isBuildHook = ([key, value]) => typeof (value?.handler ?? value) === "function" && !outsideBuild.test(key);

function membersOf(value) {
  try {
    return Object.keys(typeof value === "string" ? JSON.parse(value) : value);
  } catch {
    return ["*"];
  }
}

// Vite starts esbuild before version 8, and a program that lists the drives of Windows. Both must be running before programs are denied.
async function importVite() {
  const vite = await import("vite");
  if (vite.rolldownVersion === undefined) await vite.transformWithEsbuild("", "a.js", { tsconfigRaw: "{}" });
  if (process.platform === "win32")
    await (await vite.resolveConfig({ configFile: false, envFile: false, logLevel: "silent" }, "build")).createResolver()(file);
  process.permission.drop("child");
  return vite;
}

function compilerOf({ oxc, esbuild }) {
  const { jsx, jsxImportSource, jsxFactory, jsxFragment, jsxInject, tsconfigRaw, decorator } = oxc || esbuild || {};
  const raw = tsconfigRaw?.compilerOptions ?? {};
  const overrides = {
    ...raw,
    experimentalDecorators: decorator?.legacy ?? raw.experimentalDecorators,
    emitDecoratorMetadata: decorator?.emitDecoratorMetadata,
    jsx: { automatic: "react-jsx", transform: "react", classic: "react" }[jsx?.runtime ?? jsx] ?? raw.jsx,
    jsxImportSource: jsx?.importSource ?? jsxImportSource ?? raw.jsxImportSource,
    jsxFactory: jsx?.pragma ?? jsxFactory ?? raw.jsxFactory,
    jsxFragmentFactory: jsx?.pragmaFrag ?? jsxFragment ?? raw.jsxFragmentFactory,
  };
  return { isOxc: Boolean(oxc), overrides, jsxInject };
}

async function readSettings() {
  const { loadEnv, resolveConfig } = await importVite();
  const ownEnv = { ...process.env };
  let given;
  const observer = { name: "seedquake", config: (config) => void (given = config) };
  const config = await resolveConfig({ configFile, mode, logLevel: "silent", plugins: [observer] }, "build", mode, mode);
  const client = config.environments?.client ?? config;
  const { input, plugins: ofBundler, transform } = client.build.rollupOptions;
  const listed = await flatten([given.plugins]);
  const ofWorkers = typeof given.worker?.plugins === "function" ? given.worker.plugins() : given.worker?.plugins;
  const plugins = await flatten([config.plugins.filter((one) => listed.includes(one)), ofBundler, ofWorkers]);
  // Vite's plugin for aliases also accepts functions.
  if (config.resolve.alias.some(({ replacement, customResolver }) => customResolver || typeof replacement !== "string"))
    plugins.push({ name: "alias", resolveId() {} });
  if (transform?.inject || config.oxc?.inject) plugins.push({ name: "inject", transform() {} });
  const envPrefixes = [config.envPrefix ?? ${JSON.stringify(defaultEnvPrefixes)}].flat();
  process.env = ownEnv;
  const plainEnv = config.envDir === false ? ownEnv : loadEnv(config.mode, config.envDir, envPrefixes);
  const variables = Object.keys(config.env).filter((name) => name !== "BASE_URL" && config.env[name] !== plainEnv[name]);
  const define = { ...config.define, ...client.define, ...transform?.define };
  for (const name of variables) define["import.meta.env." + name] = true;
  const ofGlobal = typeof define.global === "string" ? define.global : JSON.stringify(define.global);
  const global = ["globalThis", "window", "self"].find((one) => one === ofGlobal);
  if (global !== undefined) delete define.global;
  return {
    global,
    files: config.configFileDependencies,
    root: config.root,
    publicDir: config.publicDir,
    envDir: config.envDir,
    envPrefixes,
    base: config.base,
    inlineLimit: typeof config.build.assetsInlineLimit === "function" ? 2 ** 32 : Number(config.build.assetsInlineLimit),
    inputs: [input, client.input].flatMap((one) => (typeof one === "string" ? one : Object.values(one ?? {}))),
    defined: Object.entries(define).flatMap(([key, value]) => [
      key,
      ...(key.endsWith(".env") ? membersOf(value).map((member) => key + "." + member) : []),
    ]),
    aliases: config.resolve.alias
      .filter(({ find }) => !String(find).includes("@vite\\\\/"))
      .map(({ find, replacement }) => ({ find: find.source ?? find, flags: find.flags, replacement })),
    dedupe: client.resolve.dedupe ?? [],
    conditions: (client.resolve.conditions ?? []).filter((one) => one !== "development|production"),
    compiler: { ...compilerOf(config), definesGlobal: ofGlobal !== undefined },
    plugins: plugins.filter((one) => Object.entries(one).some(isBuildHook)).map(({ name }) => name ?? "without a name"),
  };
}

// The message of an error may quote a secret.
function describe(error) {
  if (process.permission.drop === undefined) return "that needs Node.js 26.3 or later";
  if (error?.permission === "FileSystemWrite") return "it may not change " + error.resource;
  if (error?.permission === "ChildProcess") return "it may not start a program";
  return error?.code === "ERR_MODULE_NOT_FOUND" ? "a package is missing, so install the project's dependencies" : "it throws an error";
}
const result = await readSettings().catch((error) => ({ problem: describe(error) }));
process.stdout.write("\\n" + JSON.stringify(result), () => process.exit());
`;

/** Where Vite may write its copy: beside the file, or in the nearest node_modules. */
function temporaryPathsOf(file: string): string[] {
  const paths = [`${file}.timestamp-*`];
  for (let path = file; path !== dirname(path); path = dirname(path)) paths.push(join(dirname(path), "node_modules/.vite-temp*"));
  return paths;
}

/** `file`: the real path of the configuration, or of package.json if there is none. @throws BundleError if Vite is not installed, or the configuration fails */
export async function resolveViteSettings(file: string, mode: Mode): Promise<ViteSettings> {
  const allowed = ["fs-read=*", "addons", "worker", "child-process", ...temporaryPathsOf(file).map((path) => `fs-write=${path}`)];
  const args = ["--permission", ...allowed.map((one) => `--allow-${one}`), "--input-type=module", "--eval", program, file, mode];
  // Under vitest, many configurations would give the settings of their tests.
  const env = { ...process.env, NODE_ENV: mode, VITEST: undefined };
  const options = { cwd: dirname(file), env, timeout: timeLimitS * 1_000, killSignal: "SIGKILL", maxBuffer: Infinity } as const;
  const result = await promisify(execFile)(process.execPath, args, options)
    .then(({ stdout }): ViteSettings | { problem: string } => JSON.parse(stdout.slice(stdout.lastIndexOf("\n"))))
    .catch(({ killed }) => ({ problem: killed ? `it took more than ${timeLimitS} s` : "it ended its process" }));
  if (!("problem" in result)) return result;
  throw new BundleError(
    `${relative(process.cwd(), file)}: seedquake could not get Vite's settings: ${result.problem}; ${testTheBuild}`,
  );
}
