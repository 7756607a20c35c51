/**
 * Loads the bundle, with the code that V8 compiled of it the last time: several megabytes would take longer to compile than most commands run.
 * `bundle.mjs` copies this file beside the bundle. It is CommonJS, so that a module can be loaded at once and needs no `await`.
 */

"use strict";

const fs = require("node:fs");
const { createRequire } = require("node:module");
const path = require("node:path");
const { setTimeout } = require("node:timers");
const { pathToFileURL } = require("node:url");
const v8 = require("node:v8");
const vm = require("node:vm");
const { isMainThread, threadId } = require("node:worker_threads");

const file = path.join(__dirname, "seedquake.js");
const addressOf = (name) => pathToFileURL(path.join(__dirname, name)).href;
/** Modules that only a module can import, by their names. */
const given = new Map();
const nodeRequire = createRequire(file);
const requireOrGiven = (name) => given.get(name) ?? nodeRequire(name);

/** The exit status for a mistake in a file or on the command line. */
const mistakeStatus = 2;

/** V8 drops the compiled code of functions that have not run for a while. Code that is kept later than this lacks most of the start-up. */
const freshSeconds = 5;

let rooms;

/** The exports of one of the bundle's entries, by the path of its source. */
exports.room = (name) => {
  rooms ??= load(name);
  return rooms[name]();
};

/** Hands the bundle a module that it cannot require. */
exports.give = (name, module) => void given.set(name, module);

function load(first) {
  const stem = `${file}.${v8.cachedDataVersionTag().toString(16)}-${usedFor(first)}`;
  // Of a command that stops at a mistake, or runs for long, only the beginning is kept. That serves until a short one gets to its end.
  const [whole, partial] = [`${stem}.compiled`, `${stem}.partial.compiled`];
  const source = fs.existsSync(whole) ? whole : partial;
  const cachedData = readIfThere(source);
  const script = new vm.Script(fs.readFileSync(file, "latin1"), { filename: file, ...(cachedData && { cachedData }) });
  const module = { exports: {} };
  const importModule = (address) => import(address);
  script.runInThisContext()(module, requireOrGiven, importModule, pathToFileURL(file).href, addressOf);
  let kept = cachedData === undefined || script.cachedDataRejected ? undefined : source;
  const keepAs = (name) => {
    if (kept === whole || kept === name) return;
    kept = name;
    write(name, script.createCachedData());
  };
  const loadedAt = process.uptime();
  const isFresh = () => process.uptime() - loadedAt < freshSeconds;
  if (kept === undefined) setTimeout(() => keepAs(partial), (freshSeconds / 2) * 1_000).unref();
  if (isMainThread) process.once("exit", (status) => keepAs(status !== mistakeStatus && isFresh() ? whole : partial));
  else exports.keepCompiled = () => keepAs(isFresh() ? whole : partial);
  return module.exports;
}

/** Nothing to do, unless the compiled code of this worker is yet to be kept. */
exports.keepCompiled = () => {};

/** Commands need different parts of the bundle. */
function usedFor(first) {
  const command = first === "harness/cli.ts" && /^(?:[a-z]+|--help)$/.test(process.argv[2] ?? "") ? `-${process.argv[2]}` : "";
  return path.basename(first, ".ts") + command;
}

function readIfThere(name) {
  try {
    return fs.readFileSync(name);
  } catch {
    return undefined;
  }
}

/** Where the package cannot be written, every start compiles again. */
function write(name, data) {
  const temporary = `${name}.${process.pid}-${threadId}`;
  try {
    fs.writeFileSync(temporary, data);
    fs.renameSync(temporary, name);
  } catch {
    fs.rmSync(temporary, { force: true });
  }
}
