/** Prepares the roles and the client of an app that are Go programs or executables: builds the former, and lists the files that each gets. */

import { existsSync } from "node:fs";
import { dirname, posix, relative, resolve } from "node:path";
import { findMissing } from "../apps/executables/availability.ts";
import { prepareGoProgram } from "../apps/go/prepare.ts";
import type { App, ExecutableRole, GoRole } from "../common/define.ts";
import { findNativeProblem, isNative } from "../common/native-roles.ts";
import type { Needs } from "../common/needs.ts";
import { isWithin } from "../common/paths.ts";
import { findExecutable, installationOf } from "../executables/files/locate.ts";
import { thisComputer } from "../go/build.ts";
import { type Bundle, BundleError, rootOf, toSimulatedPath } from "../nodejs/modules/bundle.ts";
import { listRoleFiles } from "../nodejs/modules/role-files.ts";
import type { AppFiles, NativeEntry } from "./orders.ts";
import type { Outline } from "./outline.ts";
import { isMoved } from "./supervisor/app/node-paths.ts";

export interface LiveNativePrograms extends Pick<AppFiles, "nativeRoles" | "nativeClient"> {
  /** The real paths that its executables read, which a sandbox must show. */
  readonly needed: readonly string[];
  /** Why these programs would write to the files of this computer without a sandbox. */
  readonly needsSandbox: string | undefined;
  readonly built: readonly Bundle<Buffer>[];
  /** See `System.unavailable`. */
  readonly unavailable: ReturnType<typeof findMissing>;
}

/** `name` and `path` are those of the app's file. Without `compiles`, the programs will not run. @throws BundleError */
export async function prepareNativePrograms(
  name: string,
  path: string,
  outline: Outline,
  compiles: boolean,
): Promise<LiveNativePrograms> {
  const [from, root] = [dirname(path), rootOf(path)];
  const app = withFunctions(outline);
  const problem = findNativeProblem(app);
  if (problem !== undefined) throw new BundleError(`${name}: ${problem}`);
  const roles = Object.entries(app.roles).flatMap(([role, fields]) => (isNative(fields) ? [[role, fields] as const] : []));
  const portless = roles.find(([, { ports }]) => ports === undefined)?.[0];
  if (portless !== undefined)
    throw new BundleError(
      `${name}: the role ${portless} has no \`ports\`, which a live run needs because all nodes share this computer; write for example ports: { http: 8080 } and args: (node) => [\`--listen=\${node.host}:\${node.port()}\`], or ports: {} if it does not listen`,
    );
  const unavailable = findMissing(name, outline.needs, from);
  const built: Bundle<Buffer>[] = [];
  let needsSandbox: string | undefined;
  async function build(whose: string, go: string): Promise<NonNullable<NativeEntry["program"]>> {
    const { hosted, executable } = await prepareGoProgram(`${name}: ${whose}`, go, from, compiles, thisComputer);
    if (executable !== undefined) built.push(executable);
    return "file" in hosted ? { file: hosted.file } : hosted;
  }
  async function prepare(whose: string, fields: GoRole | ExecutableRole): Promise<NativeEntry> {
    const { files = [], empty = [], envFile, readable = [] } = fields as ExecutableRole;
    const { plain, secret } = listRoleFiles([...files, ...(envFile === undefined ? [] : [envFile])], from);
    const placeOf = (one: string): string => posix.resolve(one.startsWith("/") ? one : toSimulatedPath(resolve(from, one), root));
    // The program would be given that path as it is, and write to the files of this computer.
    const outside = empty.find((one) => !isMoved(placeOf(one)));
    if (outside !== undefined && "executable" in fields)
      needsSandbox ??= `${name}: ${whose} lists ${outside} under \`empty\`, which without isolation is a path of this computer; use one under /data, or run with isolation`;
    const copies = readable
      .map((one) => resolve(from, one))
      .map((real) => [isWithin(real, root) ? posix.resolve(toSimulatedPath(real, root)) : real, relative(root, real)] as const);
    return {
      ...("go" in fields && { program: await build(whose, fields.go) }),
      directory: placeOf("."),
      files: Object.fromEntries([...plain, ...secret].map((file) => [toSimulatedPath(file, root), relative(root, file)])),
      empty: empty.map((one) => placeOf(one) + (one.endsWith("/") ? "/" : "")),
      readable: Object.fromEntries(copies.filter(([place]) => isMoved(place))),
    };
  }
  const nativeRoles: Record<string, NativeEntry> = {};
  for (const [role, fields] of roles) nativeRoles[role] = await prepare(`the role ${role}`, fields);
  const nativeClient = app.client && (await prepare("the client", app.client));
  const needed = outline.needs.flatMap((needs) => pathsOf(needs, from, root));
  return { nativeRoles, nativeClient, needed, needsSandbox, built, unavailable };
}

/** The real files and folders that an executable reads. */
function pathsOf({ possible, readable }: Needs, from: string, root: string): string[] {
  const programs = possible.flatMap((name) => findExecutable(name, from) ?? []);
  const installed = programs.flatMap((program) => installationOf(program, root).paths);
  return [...installed, ...readable.map((one) => resolve(from, one)).filter(existsSync)];
}

/** An outline has `true` in the place of each function, which the checks of an app would take for a wrong value. */
function withFunctions({ roles = {}, client, ...rest }: Outline): App {
  function restore(fields: unknown): unknown {
    if (Array.isArray(fields)) return fields.map(restore);
    if (typeof fields !== "object" || fields === null) return fields;
    const entries = Object.entries(fields).map(([field, value]) => {
      if (field === "setup") return [field, restore(value)];
      return [field, value === true && ["args", "executable", "config"].includes(field) ? () => {} : value];
    });
    return Object.fromEntries(entries);
  }
  const restored = Object.entries(roles).map(([role, fields]) => [role, restore(fields)]);
  return {
    ...rest,
    roles: Object.fromEntries(restored),
    ...(client !== undefined && { client: restore(client) }),
  } as unknown as App;
}
