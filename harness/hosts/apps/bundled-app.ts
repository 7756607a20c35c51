/** The files of one bundled app, which all its roles and runs share. */

import { readFileSync } from "node:fs";
import { dirname, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Variables } from "../../text/secrets.ts";
import type { ResultCache } from "../../worlds/servers/world.ts";
import { type PlainTarget, targetVariable } from "../clients/attach.ts";
import type { App } from "../common/define.ts";
import { readEnvFile } from "../common/env-files.ts";
import { credentialsInAppFiles, RunMask } from "../common/run-secrets.ts";
import type { Platform } from "../containers/common/platform.ts";
import { home, usualFolders } from "../machine/disk/folders.ts";
import { decodeFiles, type Image, makeImage, type StartFiles } from "../machine/disk/image.ts";
import { readDefinition } from "../nodejs/describe.ts";
import type { NodeMachineOptions } from "../nodejs/node-process.ts";
import { type BundledProgram, loadProgram } from "../nodejs/program.ts";
import { Discovery } from "../nodejs/scraper/discovery.ts";
import { embeddedSqlite } from "../simulated-databases/sqlite/index.ts";
import { connectionOf } from "./connect/connection.ts";
import { tlsWithId } from "./connect/tls.ts";
import type { HostedApp, HostedNative, HostedRole } from "./hosted-app.ts";
import { platformOf } from "./platforms.ts";
import { cacheOfApp } from "./results/inputs.ts";
import { describePlatform } from "./results/platform-inputs.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

export class BundledApp {
  readonly hosted: HostedApp;
  /** The URL of the bundle of the user's own files, whose folder contains the bundled programs. */
  readonly folder: string;
  /** The real folders of the project and of its app file. */
  readonly root: string;
  readonly from: string;
  /** The roles and the client that are Go programs or executables. */
  readonly nativePrograms: readonly HostedNative[];
  readonly hasExecutables: boolean;
  readonly hasContainers: boolean;
  readonly platform: Platform | undefined;
  /** The secrets that are known before any run: the variables of each .env file, and the credentials of its platform and of `connect`. */
  readonly secrets: readonly Variables[];
  /** The same with the credentials in the app file. Those are in its bundle anyway, so they keep no result out of the cache. */
  readonly maskedSecrets: readonly Variables[];
  /** The names that reports show anyway. */
  readonly publicNames: readonly string[];
  readonly runMask: RunMask;
  private readonly target: PlainTarget | undefined;
  readonly discovery = new Discovery();
  /** The options that all its machines have. */
  readonly machineOptions: Pick<NodeMachineOptions, "discovery" | "hosts" | "roles" | "mask" | "addressing">;
  readonly emptyDisk: Image = makeImage(usualFolders);
  private readonly programs = new Map<string, BundledProgram>();
  private defined: App | undefined;
  private results: { readonly cache: ResultCache | undefined } | undefined;

  constructor(hosted: HostedApp, folder: string) {
    this.hosted = hosted;
    this.folder = folder;
    this.root = resolve(hosted.root);
    this.from = resolve(dirname(hosted.name));
    const { roles, nativeClient, hosts } = hosted;
    this.nativePrograms = [...roles.filter((role) => "directory" in role), ...(nativeClient ? [nativeClient] : [])];
    this.hasExecutables = this.nativePrograms.some(({ go }) => go === undefined);
    const secretFiles = roles.flatMap((role) => ("secretFiles" in role ? role.secretFiles : []));
    this.hasContainers = roles.some((role) => "isContainer" in role);
    this.platform = hosted.platform && platformOf(hosted.platform);
    const connection = hosted.connect && connectionOf(hosted.connect, hosted.connect.settings);
    const { target, tlsId } = hosted.connect ?? {};
    const { tls, secrets: keys = [] } = tlsId === undefined ? {} : tlsWithId(tlsId);
    const options = { ...connection?.options, ...connection?.secretOptions };
    const { user, password, requestTarget, steps } = connection ?? {};
    this.target = target && { ...target, user, password, requestTarget, steps, options, tls };
    this.secrets = [
      ...secretFiles.map((file) => readEnvFile(resolve(this.root, file))),
      ...(this.platform?.secrets ?? []),
      ...(connection?.secrets ?? []),
      ...keys,
    ];
    this.publicNames = [...roles.map(({ name }) => name), ...(this.platform?.publicNames ?? [])];
    this.maskedSecrets = [...this.secrets, ...credentialsInAppFiles([hosted.name, ...(hosted.imports ?? [])])];
    this.runMask = new RunMask(this.maskedSecrets, this.publicNames);
    this.machineOptions = {
      discovery: this.discovery,
      hosts,
      roles: roles.map(({ name }) => name),
      mask: this.runMask.mask,
      addressing: this.platform?.addressing,
    };
  }

  /** The variables that tell a built-in client where to connect. */
  clientVariables(): Environment {
    return this.target === undefined ? {} : { [targetVariable]: JSON.stringify(this.target) };
  }

  /** The role that clients use, unless the scenario names another. */
  get firstRole(): string {
    return this.hosted.roles[0]!.name;
  }

  /** What the app's file exports. `define` must have been called. */
  get definition(): App {
    return this.defined!;
  }

  /** Reads the app's file. It must be called before a run, outside of any process. */
  define(): void {
    this.defined ??= readDefinition(this.programOf(this.hosted.client));
  }

  readonly programOf = (file: string): BundledProgram => {
    const program = this.programs.get(file) ?? loadProgram(fileURLToPath(new URL(file, this.folder)), embeddedSqlite);
    this.programs.set(file, program);
    return program;
  };

  /** The initial contents of a disk, without .env files. */
  filesOf({ files }: Pick<HostedRole, "files">): StartFiles {
    return decodeFiles(readFileSync(new URL(files, this.folder)));
  }

  /** The .env files are read from the project, because no bundle may contain them. */
  secretFilesOf({ secretFiles }: Pick<HostedRole, "secretFiles">): StartFiles {
    return secretFiles.map((file) => [posix.join(home, file), readFileSync(resolve(this.root, file))]);
  }

  variablesOf({ envFile }: Pick<HostedRole, "envFile">): Environment {
    return envFile === undefined ? {} : readEnvFile(resolve(this.root, envFile));
  }

  /** A result may contain secrets, in any encoding. Those of Linux servers are therefore encrypted, and those of other apps are not kept. */
  resultCache(): ResultCache | undefined {
    this.results ??= { cache: this.openCache() };
    return this.results.cache;
  }

  private openCache(): ResultCache | undefined {
    const { hosted, programs, programOf, platform } = this;
    const hasNativePrograms = this.nativePrograms.length > 0;
    if (this.secrets.length > 0 && !hasNativePrograms) return undefined;
    const containers = platform === undefined ? "" : describePlatform(platform);
    if (containers === undefined) return undefined;
    const secretFiles = hosted.roles.flatMap((role) => ("secretFiles" in role ? this.secretFilesOf(role) : []));
    const hasSecrets = this.secrets.length > 0 || platform !== undefined || this.target?.password !== undefined;
    const secrets = hasSecrets ? JSON.stringify([this.secrets, secretFiles, this.target, containers]) : undefined;
    // Executables and `readable` files are not part of the description, so two projects with the same one may differ.
    const description = JSON.stringify(hasNativePrograms ? [hosted, this.root] : hosted);
    return cacheOfApp({ ownBundle: this.folder, description, programs, programOf, secrets });
  }
}
