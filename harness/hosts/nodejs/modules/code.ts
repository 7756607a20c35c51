/** The compiled modules of a program. A thread compiles each once, and all its processes call the same functions. */

import { existsSync, readFileSync } from "node:fs";
import inspector from "node:inspector";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { type AddedFiles, addedFiles } from "../../machine/disk/added.ts";
import { outsideProcess } from "../app-process.ts";
import { endOfWrapper, mapComment, noteSource } from "../places.ts";
import type { PackedProgram } from "./bundle.ts";
import { areUnchanged, type LateLoad, type Lookup, lateLoadOf } from "./late-loads.ts";
import { memoized } from "./memoized.ts";
import { hashOfCode } from "./outline.ts";
import { isInPackage, type LoadKind } from "./resolve.ts";
import { isProvided, type Source, Sources } from "./sources.ts";

/** Reassigns one of a module's global variables. Returns true if the module uses that variable. */
export type Rebind = (name: PropertyKey, value: unknown) => unknown;

export interface Compiled {
  /** Takes the globals of a process and what a module has of its own, and returns that module's function. */
  readonly bind: (globals: object, own: object) => readonly [run: (...args: unknown[]) => unknown, rebind?: Rebind];
  /** What its text may use. Most modules need none of these, and every start of a process would make them for each. */
  readonly usesMeta: boolean;
  readonly usesMembersOfRequire: boolean;
  /** Whether an ES module has exports. */
  readonly hasExports: boolean;
}

/** A file of a package is no longer what it was when the program was bundled. */
export class ChangedPackageError extends Error {}

const nodeRequire = createRequire(import.meta.url);

const heads: Readonly<Record<string, string>> = {
  script: "function (exports, require, module, __filename, __dirname) {",
  module: 'function* () { "use strict";',
  awaiting: 'async function () { "use strict";',
};

function wordsOf(files: readonly string[], textOf: (file: string) => string): Set<string> {
  const words = new Set<string>();
  for (const file of files) for (const [word] of textOf(file).matchAll(/[a-z]+/gi)) words.add(word);
  return words;
}

/** For "OrderItem", adds "orderitem", "order" and "item". */
function withLowerCaseParts(words: ReadonlySet<string>): Set<string> {
  const parts = [...words].flatMap((word) => [word, ...word.split(/(?<=[a-z])(?=[A-Z])/)]);
  return new Set([...words, ...parts.map((part) => part.toLowerCase())]);
}

export class Code {
  readonly packed: PackedProgram;
  private readonly sources: Sources;
  private readonly globals: RegExp;
  private readonly compiled = new Map<Source, Compiled>();
  private readonly late = new Map<string, LateLoad>();
  private readonly packages = new Map<string, string | undefined>();
  private readonly data = new Map<string, AddedFiles>();
  private readonly files = new Map<string, Buffer | undefined>();
  private readonly isProvided = memoized(isProvided);
  private readonly written = new Map<string, Source>();
  /** The project's own files in the bundle, without those that a run has loaded later. */
  private readonly ownPaths: readonly string[];
  private ownWords: ReadonlySet<string> | undefined;
  private packageWords: ReadonlySet<string> | undefined;
  /** What names lead to, by the importing file, including those that were computed. */
  private readonly links: Record<LoadKind, Map<string, Map<string, string | undefined>>> = {
    import: new Map(),
    require: new Map(),
  };

  /** `packed`: a bundle from bundle.ts. `globals`: the names that each process has values of its own for. */
  constructor(packed: PackedProgram, globals: readonly string[]) {
    this.packed = packed;
    this.sources = new Sources({ ...this.packed, links: {} });
    this.ownPaths = Object.keys(packed.sources).filter((path) => !isInPackage(path));
    this.globals = new RegExp(`\\b(?:${(packed.pageGlobals ?? globals).join("|")})\\b`, "g");
  }

  /** Whether the simulation makes the module of this name. */
  provides(name: string): boolean {
    return this.isProvided(name);
  }

  /** Whether the text or the path of one of the project's bundled files has this run of letters, also as part of a name in camel case. */
  hasOwnWord(word: string): boolean {
    this.ownWords ??= withLowerCaseParts(wordsOf(this.ownPaths, (path) => `${path} ${this.packed.sources[path]!.code}`));
    return this.ownWords.has(word);
  }

  /** Whether a file of a package has exactly this run of letters. It reads all of those files once. */
  hasPackageWord(word: string): boolean {
    const files = (): string[] => Object.values(this.packed.packageFiles).map(({ file }) => file);
    this.packageWords ??= outsideProcess(() => wordsOf(files().filter(existsSync), (file) => readFileSync(file, "latin1")));
    return this.packageWords.has(word);
  }

  /** Whether the name stands in the file's text. */
  isWritten(name: string, from: string, loadKind: LoadKind): boolean {
    return `${loadKind} ${name}` in (this.packed.links[from] ?? {});
  }

  find(name: string, from: string, loadKind: LoadKind): string | undefined {
    const all = this.links[loadKind];
    const links = all.get(from) ?? all.set(from, new Map()).get(from)!;
    if (!links.has(name)) links.set(name, this.lookUp(name, from, loadKind));
    return links.get(name);
  }

  private lookUp(name: string, from: string, loadKind: LoadKind): string | undefined {
    const { links, listed } = this.packed;
    const linked = links[from]?.[`${loadKind} ${name}`];
    if (typeof linked === "string") return linked;
    const found =
      linked === null ? undefined : this.noted(["find", name, from, loadKind], this.sources.find(name, from, loadKind));
    if (found !== undefined && this.sources.isInReach(found, name, from)) return found;
    return Object.hasOwn(listed, name) ? listed[name] : undefined;
  }

  /** @throws ChangedPackageError */
  read(path: string): Source {
    return (
      this.packed.sources[path] ??
      outsideProcess(() =>
        path in this.packed.packageFiles ? this.readOfPackage(path) : this.noted(["read", path], this.sources.read(path)),
      )
    );
  }

  /** The name of the bundle covers the contents of its package files, as long as they are what they were. */
  private readOfPackage(path: string): Source {
    const { file, hash } = this.packed.packageFiles[path]!;
    const source = existsSync(file) ? this.sources.read(path) : undefined;
    if (source !== undefined && hashOfCode(source.code) === hash) return source;
    delete this.packed.sources[path];
    // A result that comes of this must not be taken from the cache.
    this.noted(["read", path], undefined);
    throw new ChangedPackageError(`${file} has changed since this command began; run the command again`);
  }

  /** Code that the program has made itself. */
  ofText(path: string, text: string): Source {
    const key = `${path}\0${text}`;
    const source = this.written.get(key) ?? outsideProcess(() => this.sources.translate(path, text));
    // A program may write new code in every run.
    if (this.written.size < 1_000) this.written.set(key, source);
    return source;
  }

  /** The path at which the program sees a file of a stack trace. */
  pathOf(file: string): string {
    return this.noted(["pathOf", file], this.sources.pathOf(file));
  }

  /** The folder of the package that has this module. Undefined for the project's own. */
  packageOf(path: string): string | undefined {
    if (!this.packages.has(path))
      this.packages.set(
        path,
        outsideProcess(() => this.noted(["packageOf", path], this.sources.packageOf(path))),
      );
    return this.packages.get(path);
  }

  /** The data files of a folder from `packageOf`. Each is read when a program first opens it. */
  dataOf(folder: string): AddedFiles {
    const known = this.data.get(folder);
    if (known !== undefined) return known;
    const paths = outsideProcess(() => this.noted(["listData", folder], this.sources.listData(folder)));
    const added = addedFiles(paths, (path) => outsideProcess(() => this.noted(["readData", path], this.sources.readData(path))));
    this.data.set(folder, added);
    return added;
  }

  /** The bytes of a file that a page fetches from its own site. Undefined if the project has no such file. */
  fileAt(path: string): Buffer | undefined {
    if (!this.files.has(path))
      this.files.set(
        path,
        outsideProcess(() => this.noted(["readFile", path], this.sources.readFile(path))),
      );
    return this.files.get(path);
  }

  /** What the program has looked up on the real disk so far, in order. */
  get lateLoads(): readonly LateLoad[] {
    return [...this.late.values()];
  }

  /** Whether the late loads of an earlier command would have the same results now. If so, they count as this program's own from now on. */
  adopt(loads: readonly LateLoad[]): boolean {
    if (!areUnchanged(loads, new Sources({ ...this.packed, sources: { ...this.packed.sources }, links: {} }))) return false;
    for (const load of loads) if (!this.late.has(load[0].join("\0"))) this.late.set(load[0].join("\0"), load);
    return true;
  }

  private noted<Result>(lookup: Lookup, result: Result): Result {
    const key = lookup.join("\0");
    if (!this.late.has(key)) this.late.set(key, lateLoadOf(lookup, result));
    return result;
  }

  /** The exports of a stateless package, which Node loads once for all processes. */
  shared({ file }: Source): unknown {
    return outsideProcess(() => nodeRequire(file));
  }

  /** @throws SyntaxError */
  compile(source: Source): Compiled {
    const known = this.compiled.get(source);
    if (known !== undefined) return known;
    const { file, kind, isNative, code, map } = source;
    const names = [...new Set(code.match(this.globals))];
    const own = ["__import", "__importMeta", "__link", "__mark", "__module", "require", "__filename", "__dirname"];
    if (isNative !== true) own.push("module", "exports");
    const rebind = names.map((name) => `if (name === "${name}") return (${name} = value), true;`).join(" ");
    const head = `var { ${names} } = __globals, { ${own} } = __own; return [${heads[kind]}`;
    const body = `${code}\n}${names.length === 0 ? "" : `, (name, value) => { ${rebind} }`}];`;
    outsideProcess(() => noteSource(file, code, map, source.isBundle));
    // Debuggers show the wrong line in a script with a line offset, and find a source map only in the script's text.
    const [text, lineOffset] =
      inspector.url() === undefined
        ? [`${head}\n${body}`, -1]
        : [`${head}${endOfWrapper}${body}\n${map === undefined ? "" : mapComment(map)}`, 0];
    // An import() that was not translated throws in such a function, where it would otherwise load a real module.
    const compiled: Compiled = {
      bind: compileFunction(text, ["__globals", "__own"], { filename: file, lineOffset }) as Compiled["bind"],
      usesMeta: map !== undefined && code.includes("__importMeta"),
      usesMembersOfRequire: /\brequire\b(?!\()|\beval\b|\barguments\[1\]\./.test(code),
      hasExports: code.includes("__module.exports = "),
    };
    if (this.compiled.size < 100_000) this.compiled.set(source, compiled);
    return compiled;
  }
}
