/** Builds a module that exports a program as a system under test. Bundles JavaScript, and compiles a Go package. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { shortened } from "../../text/data.ts";
import { bundleRole } from "../apps/bundle-role.ts";
import type { PreparedApp } from "../apps/prepare.ts";
import { reportInputs, reportPaths } from "../common/inputs.ts";
import { type BuiltPackage, buildPackage, thisComputer } from "../go/build.ts";
import { GoBuildError, GoMissingError } from "../go/toolchain.ts";
import { encodeFiles, type StartFiles } from "../machine/disk/image.ts";
import { BundleError, bundleProgram, rootOf } from "../nodejs/modules/bundle.ts";
import { nodeUseOf } from "../nodejs/modules/node-use.ts";
import { type ModuleDetails, wasip1 } from "../wasi/go/target.ts";
import { findModuleProblem } from "../wasi/module.ts";
import { filesBeside, filesOfPackage } from "./files-beside.ts";
import type { HostedProgram } from "./host.ts";

export interface ProgramMode {
  /** Whether JavaScript and Go run as real processes too. */
  readonly isLive: boolean;
  /** False if the program will not run, so that it need not be compiled. */
  readonly compiles: boolean;
}

/** `name`: its path from the working directory. @throws BundleError */
export async function prepareProgram(name: string, path: string, mode: ProgramMode): Promise<PreparedApp> {
  reportInputs({ kinds: ["maelstrom"] });
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return preparePackage(name, path, mode);
  reportPaths([path]);
  if (mode.isLive || !/\.[cm]?[jt]s$/.test(path)) reportInputs({ unknown: [`the sources of ${name} are unknown`] });
  if (path.endsWith(".go"))
    throw new BundleError(`${name}: expected the folder of a Go main package, found a file; name the folder that contains it`);
  if (mode.isLive && /\.[cm]?ts$/.test(path))
    throw new BundleError(`${name}: a program in TypeScript runs only in the simulation; compile it, or run without --live`);
  if (path.endsWith(".wasm")) {
    if (mode.isLive)
      throw new BundleError(
        `${name}: a WebAssembly module runs only in the simulation; name a native build, or run without --live`,
      );
    if (existsSync(path))
      return prepareModule(name, {
        file: path,
        importPath: "",
        sourceRoots: [],
        isRestartable: false,
        hasDelayPoints: false,
        notes: [],
      });
    return unbuilt(name, "there is no such file; build it, or correct the path");
  }
  const isJavaScript = /\.[cm]?[jt]s$/.test(path);
  if (isJavaScript && !mode.isLive) return prepareJavaScript(name, path);
  const module = isJavaScript ? await findModuleUse(path) : undefined;
  return prepared({ name, form: { kind: "executable", path: name }, module });
}

/** A real process may use what cannot be bundled. */
async function findModuleUse(path: string): Promise<HostedProgram["module"]> {
  try {
    return nodeUseOf(await bundleProgram(path, { root: rootOf(path), from: dirname(path) }));
  } catch (error) {
    if (error instanceof BundleError) return undefined;
    throw error;
  }
}

async function prepareJavaScript(name: string, path: string): Promise<PreparedApp> {
  const bundle = (files: readonly string[]) => bundleRole(name, path, "node", { entry: path, files });
  const bare = await bundle([]);
  // A program that cannot read files does not change when the files beside it do.
  const { program, disk, entry } = bare.program.usesFiles ? await bundle(filesBeside(path, bare.program.text)) : bare;
  if (bare.program.usesFiles) reportPaths([dirname(path)], { mayBeUntracked: true });
  const form = {
    kind: "javascript",
    program: program.name,
    files: disk.name,
    entry,
    root: relative(process.cwd(), rootOf(path)),
  } as const;
  return prepared({ name, form, module: nodeUseOf(bare.program) }, [program, disk]);
}

async function preparePackage(name: string, directory: string, { isLive, compiles }: ProgramMode): Promise<PreparedApp> {
  if (!compiles) return unbuilt(name, "it was not built");
  try {
    const paths = filesOfPackage(directory);
    reportPaths(paths.map((path) => join(directory, path.split("/")[0]!)));
    if (!isLive)
      return prepareModule(
        name,
        await buildPackage(directory, wasip1),
        paths.map((path) => [path, readFileSync(join(directory, path))]),
      );
    const { file } = await buildPackage(directory, thisComputer);
    return prepared({ name, form: { kind: "executable", path: file, files: { from: directory, paths } } });
  } catch (error) {
    // The other scenarios of a suite can run without Go.
    if (error instanceof GoMissingError) return unbuilt(name, error.message);
    throw error instanceof GoBuildError ? new BundleError(`${name}: ${error.message}`) : error;
  }
}

/** The module is copied beside the bundle, so that building the program again does not change a campaign that is running. */
function prepareModule(
  name: string,
  { file, notes, ...rest }: BuiltPackage & ModuleDetails,
  files: StartFiles = [],
): PreparedApp {
  const bytes = readFileSync(file);
  const problem = findModuleProblem(bytes);
  if (problem !== undefined) throw new BundleError(`${name}: ${problem}`);
  const digest = createHash("sha256").update(bytes).digest("hex").slice(0, 16);
  const packed = encodeFiles(files);
  const disk = { name: `${createHash("sha256").update(packed).digest("hex").slice(0, 16)}.files`, text: packed };
  const form = { kind: "wasi", file: `${digest}.wasm`, files: disk.name, hash: `sha256:${digest}`, ...rest } as const;
  const copied = shortened(files.map(([path]) => path).join(", "), 200);
  const filesNote = files.length === 0 ? [] : [`each node starts with a copy of the files that the program names: ${copied}`];
  return prepared({ name, form, notes: [...notes, ...filesNote] }, [{ name: form.file, text: bytes }, disk]);
}

function unbuilt(name: string, reason: string): PreparedApp {
  reportInputs({ unknown: [`${name} was not built`] });
  return prepared({ name, form: { kind: "unbuilt", sentence: `${name}: ${reason}` } });
}

function prepared(hosted: HostedProgram, programs: PreparedApp["programs"] = []): PreparedApp {
  const module = `import { hostProgram } from "seedquake:program";\nexport const protocol = hostProgram(${JSON.stringify(hosted)}, import.meta.url);\n`;
  return { module, programs };
}
