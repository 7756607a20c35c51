/**
 * Loads the bundle, with the code that V8 compiled of it the last time: several megabytes would take longer to compile than most commands run.
 * `bundle.mjs` copies this file beside the bundle. It is CommonJS, so that a module can be loaded at once and needs no `await`.
 */

"use strict";

const fs = require("node:fs");
const { createRequire } = require("node:module");
const path = require("node:path");
const { pathToFileURL } = require("node:url");
const v8 = require("node:v8");
const vm = require("node:vm");
const { isMainThread } = require("node:worker_threads");

const file = path.join(__dirname, "seedquake.js");
const addressOf = (name) => pathToFileURL(path.join(__dirname, name)).href;
/** Modules that only a module can import, by their names. */
const given = new Map();
const nodeRequire = createRequire(file);
const requireOrGiven = (name) => given.get(name) ?? nodeRequire(name);

let rooms;

/** The exports of one of the bundle's entries, by the path of its source. */
exports.room = (name) => {
  rooms ??= load(name);
  return rooms[name]();
};

/** Hands the bundle a module that it cannot require. */
exports.give = (name, module) => void given.set(name, module);

function load(first) {
  const kept = `${file}.${v8.cachedDataVersionTag().toString(16)}-${usedFor(first)}.compiled`;
  const cachedData = readIfThere(kept);
  const script = new vm.Script(fs.readFileSync(file, "latin1"), { filename: file, ...(cachedData && { cachedData }) });
  const module = { exports: {} };
  const importModule = (address) => import(address);
  script.runInThisContext()(module, requireOrGiven, importModule, pathToFileURL(file).href, addressOf);
  if (cachedData === undefined || script.cachedDataRejected) {
    const keep = () => write(kept, script.createCachedData());
    // A worker is ended from outside, so it keeps what its first runs needed.
    if (isMainThread) process.once("exit", keep);
    else exports.keepCompiled = keep;
  }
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
  const temporary = `${name}.${process.pid}`;
  try {
    fs.writeFileSync(temporary, data);
    fs.renameSync(temporary, name);
  } catch {
    fs.rmSync(temporary, { force: true });
  }
}
