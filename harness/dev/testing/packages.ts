/**
 * The packages that tests need from npm and PyPI. If SEEDQUAKE_PACKAGES names a folder, each set is installed there once, and tests get
 * hard links to its files. So a test may add and delete files of packages, but must not edit them.
 */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

/** Manifests are not compiled, so a script in dist/ takes them from the sources. */
const harness = join(import.meta.dirname.replace(/dist[\\/](?=harness[\\/]dev)/, ""), "../..");

/** Packages that are installed together. */
export interface PackageSet {
  /** The name and the text of the file that lists them. */
  readonly manifest: readonly [name: string, text: string];
  /** Run in the folder of the manifest. */
  readonly commands: readonly (readonly [program: string, ...args: string[]])[];
}

const manifestIn = (folder: string, name: string): PackageSet["manifest"] => [
  name,
  readFileSync(join(harness, folder, name), "utf8"),
];
const npmInstall = ["npm", "install", "--no-audit", "--no-fund", "--prefer-offline"] as const;
const requiredOnly = ["--omit=optional", "--legacy-peer-deps"];

function fromNpm(folder: string, ...flags: string[]): PackageSet {
  return { manifest: manifestIn(folder, "package.json"), commands: [[...npmInstall, "--ignore-scripts", ...flags]] };
}

function nodeOf(version: string): PackageSet {
  return { manifest: ["package.json", JSON.stringify({ dependencies: { node: version } })], commands: [npmInstall] };
}

/** The packages of one folder in fixtures/packages/sync-libraries. Only its test installs them. */
export const syncLibrarySet = (name: string): PackageSet => fromNpm(`dev/testing/fixtures/packages/sync-libraries/${name}`);

/** The sets stay apart because what an app bundles, and what `init` writes, depend on the packages that are installed. */
export const packageSets = {
  apps: fromNpm("dev/testing/fixtures/packages/apps", ...requiredOnly),
  buggyApps: fromNpm("dev/testing/fixtures/buggy-apps", ...requiredOnly),
  bundlers: fromNpm("dev/testing/fixtures/packages/bundlers"),
  databaseClients: fromNpm("hosts/simulated-databases/testing/clients", ...requiredOnly),
  faultyTabs: fromNpm("dev/testing/fixtures/packages/tabs/faulty", ...requiredOnly),
  fixedTabs: fromNpm("dev/testing/fixtures/packages/tabs/fixed", ...requiredOnly),
  fileTabs: fromNpm("dev/testing/fixtures/packages/tabs/files", ...requiredOnly),
  frameworks: fromNpm("dev/testing/fixtures/frameworks"),
  jsdom: fromNpm("dev/testing/fixtures/packages/jsdom"),
  latestTabs: fromNpm("dev/testing/fixtures/packages/tabs/latest", ...requiredOnly),
  workerTabs: fromNpm("dev/testing/fixtures/packages/tabs/workers", ...requiredOnly),
  learning: fromNpm("web/learner/testing", ...requiredOnly),
  libraries: fromNpm("dev/testing/fixtures/packages/libraries", ...requiredOnly),
  liveDrivers: fromNpm("hosts/live/databases/testing", "--omit=optional"),
  oldestDrivers: fromNpm("hosts/clients/testing/oldest-drivers", ...requiredOnly),
  promises: fromNpm("dev/testing/fixtures/packages/promises"),
  publishedBugs: fromNpm("dev/corpus/systems"),
  raceShop: fromNpm("dev/testing/fixtures/race-shop", "--legacy-peer-deps"),
  sqliteDrivers: fromNpm("hosts/simulated-databases/sqlite/testing", "--legacy-peer-deps"),
  // The server of Yjs has its version of `ws` as an optional dependency.
  sync: fromNpm("dev/testing/fixtures/packages/sync", "--legacy-peer-deps"),
  telemetry: fromNpm("dev/testing/fixtures/telemetry"),
  viteApps: fromNpm("dev/testing/fixtures/packages/vite-apps"),
  workflows: fromNpm("dev/testing/fixtures/packages/workflows", ...requiredOnly),
  // Start its tools with `venv/bin/python -m`: the other scripts there name the folder in which they were installed.
  python: {
    manifest: manifestIn("dev/testing/fixtures/python", "requirements.txt"),
    commands: [
      ["python3", "-m", "venv", "venv"],
      ["venv/bin/pip", "install", "--quiet", "--no-compile", "-r", "requirements.txt"],
    ],
  },
} satisfies Record<string, PackageSet>;

/** Puts the set's manifest and packages into `folder`. @throws Error with the installer's output if it fails */
export function installSet(set: PackageSet, folder: string): void {
  const store = process.env["SEEDQUAKE_PACKAGES"];
  mkdirSync(folder, { recursive: true });
  if (!store) {
    runInstaller(set, folder);
    return;
  }
  const stored = storeSet(set, store);
  // The manifest and the lock file are copied, because tests rewrite them.
  for (const entry of readdirSync(stored, { withFileTypes: true }))
    (entry.isDirectory() ? linkTree : copyFileSync)(join(stored, entry.name), join(folder, entry.name));
}

/** Installs the newest release of Node.js below `folder`, and returns its binary. Undefined unless its major version is above the running one. */
export function installNewerNode(folder: string): string | undefined {
  const newest = execFileSync("npm", ["view", "node", "version"], { encoding: "utf8" }).trim();
  if (Number.parseInt(newest, 10) <= Number.parseInt(process.versions.node, 10)) return undefined;
  installSet(nodeOf(newest), join(folder, newest));
  return join(folder, newest, "node_modules/node/bin/node");
}

/** Returns the set's folder in `store`, after installing it if it is missing. Several processes may do so at once. */
export function storeSet(set: PackageSet, store: string): string {
  const stored = join(store, createHash("sha256").update(JSON.stringify(set)).digest("hex").slice(0, 16));
  if (existsSync(stored)) return stored;
  mkdirSync(store, { recursive: true });
  const draft = mkdtempSync(`${stored}-`);
  try {
    runInstaller(set, draft);
    renameSync(draft, stored);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    // Another process may have finished first.
    if (!existsSync(stored)) throw error;
  }
  return stored;
}

function runInstaller({ manifest: [name, text], commands }: PackageSet, folder: string): void {
  writeFileSync(join(folder, name), text);
  for (const [program, ...args] of commands) execFileSync(program, args, { cwd: folder, stdio: "pipe" });
}

/** A symbolic link to the folder would not do: the real paths of packages would lie outside the project, and outside its sandbox. */
function linkTree(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const [source, target] = [join(from, entry.name), join(to, entry.name)];
    try {
      if (entry.isDirectory()) linkTree(source, target);
      else if (entry.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
      else linkSync(source, target);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EXDEV") copyFileSync(source, target);
      else if (code !== "EEXIST") throw error;
    }
  }
}
