/** In a sealed run, saves each path before a function of `node:fs` changes it. Streams and descriptors are covered when they are opened. */

import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { setImmediate, wrap } from "../hooks.ts";
import { exists, pathOf, saveAppendedFiles, saveAsAbsent, saveContent, saveName, saveTree } from "./journal.ts";

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants;

/** From before any test has mocked it. */
const { existsSync } = fs;

function bitsOf(flags: unknown): number {
  if (typeof flags !== "string") return typeof flags === "number" ? flags : 0;
  const bits = { w: O_WRONLY | O_CREAT | O_TRUNC, a: O_WRONLY | O_CREAT | O_APPEND, x: O_EXCL, "+": O_RDWR };
  return Object.entries(bits).reduce((all, [letter, bit]) => all | (flags.includes(letter) ? bit : 0), 0);
}

/** A call that can only fail saves nothing, because what another program does to the path later would be undone in its place. */
function saveOpened(path: string, flags: unknown): void {
  const bits = bitsOf(flags);
  const fails = (bits & O_CREAT) === 0 ? !existsSync(path) : (bits & O_EXCL) !== 0 && exists(path);
  if (!fails && (bits & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) !== 0)
    saveContent(path, (bits & (O_APPEND | O_TRUNC)) === O_APPEND);
}

function saveCreated(path: string): void {
  if (!exists(path)) saveName(path);
}

function saveRemoved(path: string): void {
  if (exists(path)) saveTree(path);
}

const flagIn = (options: unknown): unknown => (Object(options) as { readonly flag?: unknown }).flag;

/** By the name of the function with a callback: what to save, given the first argument as a path, and the others. */
const savers: Readonly<Record<string, (path: string, ...rest: unknown[]) => unknown>> = {
  open: saveOpened,
  writeFile: (path, _, options) => saveOpened(path, flagIn(options) || "w"),
  appendFile: (path, _, options) => saveOpened(path, flagIn(options) || "a"),
  truncate: (path) => saveOpened(path, "r+"),
  chmod: (path) => saveOpened(path, "r+"),
  utimes: (path) => saveOpened(path, "r+"),
  mkdir: saveCreated,
  unlink: saveRemoved,
  rmdir: saveRemoved,
  rm: saveRemoved,
  copyFile: (path, to, mode) =>
    existsSync(path) && saveOpened(pathOf(to)!, Number(mode) & fs.constants.COPYFILE_EXCL ? "wx" : "w"),
  symlink: (_, to) => saveCreated(pathOf(to)!),
  link: (_, to) => saveCreated(pathOf(to)!),
  rename(path, to) {
    saveRemoved(path);
    if (exists(path)) saveTree(path, pathOf(to)!);
  },
  cp(path, to) {
    if (!exists(path)) return;
    saveTree(path, pathOf(to)!);
    saveTree(path, pathOf(to)!, saveContent);
  },
};

/** Each form of a function, with the way in which it reports an error. */
function wrapForms(name: string, before: (args: unknown[]) => void): void {
  const forms: [holder: object, name: string, fail: (error: unknown, args: unknown[]) => unknown][] = [
    [fs, name, (error, args) => void setImmediate(args.at(-1) as (error: unknown) => void, error)],
    [fs.promises, name, (error) => Promise.reject(error)],
  ];
  for (const [holder, key, fail] of forms)
    if (key in holder)
      wrap(holder, key, (_, args, call) => {
        try {
          before(args);
        } catch (error) {
          return fail(error, args);
        }
        return call();
      });
  wrap(fs, `${name}Sync`, (_, args, call) => {
    before(args);
    return call();
  });
}

/** The name of a temporary folder is known only once it exists. */
function guardTemporaryFolders(): void {
  const created = (path: unknown): unknown => {
    if (pathOf(path) !== undefined) saveAsAbsent(pathOf(path)!);
    return path;
  };
  wrap(fs, "mkdtempSync", (_, __, call) => created(call()));
  wrap(fs.promises, "mkdtemp", (_, __, call) => (call() as Promise<unknown>).then(created));
  wrap(fs, "mkdtemp", (_, args, call) => {
    const done = args.at(-1) as (error: unknown, path: unknown) => void;
    return call([...args.slice(0, -1), (error: unknown, path: unknown) => done(error, created(path))]);
  });
}

/** sharp, with which many apps store uploaded images, writes them in native code. */
function guardSharp(): void {
  wrap<unknown, [{ readonly exports: object }, string]>(process, "dlopen", (_, [module, path], call) => {
    const result = call();
    if (/\/sharp[^/]*\.node$/.test(path) && "pipeline" in module.exports)
      wrap<unknown, [{ readonly fileOut?: string }]>(module.exports, "pipeline", (__, [{ fileOut }], run) => {
        if (fileOut) saveContent(fileOut);
        return run();
      });
    return result;
  });
}

export function guardFiles(): void {
  for (const [name, saver] of Object.entries(savers))
    wrapForms(name, ([first, ...rest]) => {
      const path = pathOf(first);
      if (path !== undefined) saver(path, ...rest);
    });
  for (const name of ["ftruncate", "fchmod"]) wrapForms(name, saveAppendedFiles);
  wrap<unknown, [unknown, unknown]>(fs.promises, "open", async (_, __, call) => {
    const handle = (await call()) as object;
    for (const name of ["truncate", "chmod"])
      wrap(handle, name, (___, ____, change) => {
        saveAppendedFiles();
        return change();
      });
    return handle;
  });
  guardTemporaryFolders();
  guardSharp();
  syncBuiltinESMExports();
}
