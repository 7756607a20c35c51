/** The disk from which a Linux server starts: the role's files, the node's `config`, and what the role's `setup` makes of them. */

import { createHash } from "node:crypto";
import { posix } from "node:path";
import { CannotHostError, describeOwnError } from "../../../sim/contract/violation.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import { configOf } from "../../common/native-roles.ts";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import { hashOfContents } from "../../executables/files/hashes.ts";
import { usualFolders } from "../../machine/disk/folders.ts";
import { encodeFiles, type Image, makeImage, type StartFiles } from "../../machine/disk/image.ts";
import { addressOf } from "../../machine/network/addressing.ts";
import { contentsOf } from "../../syscalls/files/read-only-file.ts";
import type { BuiltGoProgram } from "../go/prepare.ts";
import { dataFolder, fromAppFile, type NodeHost, nativeNodeOf } from "../native/node.ts";
import { type FileHashes, noteFiles, withOpenedFiles } from "./inputs.ts";
import { commandsOf, type ExecutableLaunch } from "./launch.ts";
import { runSetup } from "./setup.ts";
import { cachedSetup, type SetupResult } from "./setup-cache.ts";

/** The disks of one role. They are kept, since every run asks for the same ones. */
export class FirstDisks {
  private readonly files: StartFiles;
  /** Whether `files` or the environment may hold secrets, which must not reach a cache. */
  private readonly hasSecrets: boolean;
  /** Without the files that hold secrets. */
  private readonly hashes: FileHashes;
  private readonly goProgram: BuiltGoProgram | undefined;
  private readonly images = new Map<string, SetupResult>();

  /** `goProgram`: that of a Go role, with its real path. */
  constructor(files: StartFiles, secretFiles: StartFiles, goProgram?: BuiltGoProgram) {
    this.goProgram = goProgram;
    this.files = [...files, ...secretFiles];
    this.hasSecrets = secretFiles.length > 0;
    // The counterexample of a Go role records the hash of its program instead.
    const regular = goProgram === undefined ? files.filter(([path]) => !path.endsWith("/")) : [];
    this.hashes = Object.fromEntries(regular.map(([path, bytes]) => [path, hashOfContents(contentsOf(bytes))]));
  }

  /** Without what the setup writes. @throws CannotHostError */
  configured(ctx: MachineContext, launch: ExecutableLaunch): Image {
    const config = this.configFiles(ctx, launch);
    return this.remember(launch, JSON.stringify(config), () => [makeImage(usualFolders, this.withConfig(config)), this.hashes]);
  }

  /** @throws CannotHostError if the setup fails */
  afterSetup(ctx: MachineContext, launch: ExecutableLaunch): Image {
    const image = this.configured(ctx, launch);
    const { goProgram } = this;
    if (goProgram !== undefined && launch.fields.setup === undefined) return image;
    const commands = commandsOf(hostOf(ctx, launch), launch);
    if (commands.setup.length === 0) return image;
    const { setup, env, cpus } = commands;
    const config = this.configFiles(ctx, launch);
    const nodes = ctx.servers;
    const place = [ctx.id, nodes, ctx.epochMs, launch.directory];
    const key = JSON.stringify([place, setup, env, cpus, config, goProgram?.hash]);
    return this.remember(launch, key, () => {
      const options = {
        id: ctx.id,
        role: ctx.role,
        nodes,
        epochMs: ctx.epochMs,
        directory: launch.directory,
        image,
        commands,
        goProgram,
        mask: launch.mask,
      };
      const run = (): SetupResult => withOpenedFiles(commands.volumes, () => runSetup(options));
      const cacheKey = (): string => createHash("sha256").update(key).update(encodeFiles(this.files)).digest("hex");
      const [result, inputs] = this.hasSecrets ? run() : cachedSetup(cacheKey(), commands.volumes, run);
      return [{ ...result, beforeSetup: image }, inputs];
    });
  }

  private configFiles(ctx: MachineContext, launch: ExecutableLaunch): [string, string][] {
    const host = hostOf(ctx, launch);
    return fromAppFile(host, () => Object.entries(withSecretsLearned(configOf(launch.fields, nativeNodeOf(host, launch)))));
  }

  private withConfig(config: readonly [string, string][]): StartFiles {
    return [...this.files, ...config.map(([path, text]) => [posix.join(dataFolder, path), Buffer.from(text)] as const)];
  }

  /** Every run that uses the disk depends on the files from which it was made. */
  private remember({ visible }: ExecutableLaunch, key: string, make: () => SetupResult): Image {
    try {
      if (!this.images.has(key)) this.images.set(key, make());
    } catch (error) {
      // The machine does not exist yet, so nothing else would say whose error this is.
      throw error instanceof CannotHostError ? error : new CannotHostError(describeOwnError("a setup", error));
    }
    const [image, inputs] = this.images.get(key)!;
    noteFiles(visible.project.root, inputs);
    return image;
  }
}

/** Stands for a machine that needs its disk before it can be created. It sees the members with which the cluster starts. */
export function hostOf(ctx: MachineContext, { onLine, addressing }: Pick<ExecutableLaunch, "onLine" | "addressing">): NodeHost {
  const { id, role, servers, spares } = ctx;
  const roleOf = (node: string): string => ctx.roleOf(node);
  const nodes = (wanted?: string): string[] =>
    servers.filter((node) => !spares.includes(node) && (wanted ?? roleOf(node)) === roleOf(node));
  return {
    id,
    ctx: { id, role, spares, nodes, roleOf, roster: ctx.roster && { members: nodes(role) } },
    isClient: onLine !== undefined,
    address: (node) => addressOf(ctx, node, addressing),
    resolve: (name) => (servers.includes(name) ? name : nodes(name)[0]),
  };
}
