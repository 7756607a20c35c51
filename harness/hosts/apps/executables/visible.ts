/** Decides which real files the executables of one role see, and under which paths. */

import { createHash } from "node:crypto";
import { existsSync, lstatSync, realpathSync } from "node:fs";
import { join, posix, relative, resolve } from "node:path";
import { orElse } from "../../../text/or-else.ts";
import { needsProgram } from "../../common/missing-programs.ts";
import { isWithin } from "../../common/paths.ts";
import { filesLoadedMs } from "../../common/real-files.ts";
import { hashOfContents } from "../../executables/files/hashes.ts";
import { findExecutable, installationOf } from "../../executables/files/locate.ts";
import { systemFolders } from "../../executables/files/system-folders.ts";
import { home } from "../../machine/disk/folders.ts";
import { RealVolume, type Visits } from "../../syscalls/tree/real-volume.ts";
import { systemPath } from "../native/node.ts";
import { openWatcherOf } from "./inputs.ts";

/** The real folders of the project and of its app file. */
export interface Project {
  readonly root: string;
  readonly from: string;
}

export interface Visible {
  /** The path of each executable as the program sees it, by its name in the app file. */
  readonly executables: ReadonlyMap<string, string>;
  readonly volumes: readonly RealVolume[];
  /** The folders of its PATH. */
  readonly path: readonly string[];
}

/** All that the runs of this thread have seen of the real machine through one project. Plain data. */
export interface SeenFiles {
  readonly project: Project;
  /** The arguments of each call of `of`. */
  readonly requests: readonly (readonly [names: readonly string[], readable: readonly string[]])[];
  readonly visits: readonly (readonly [at: string, visits: Visits])[];
  /** Of all that these have shown. */
  readonly hash: string;
}

/** It keeps what it has found out about the real machine, so one instance should serve all runs of a campaign. */
export class VisibleFiles {
  readonly project: Project;
  private readonly volumes = new Map<string, RealVolume>();
  private readonly known = new Map<string, Visible>();
  /** The keys of `known`, and those for which a program was missing. */
  private readonly requested = new Set<string>();
  private system: readonly string[] | undefined;

  constructor(project: Project) {
    this.project = project;
  }

  /** `names`: the executables of a role and of its setup. `readable`: that field of the role. @throws if one is missing */
  of(names: readonly string[], readable: readonly string[]): Visible {
    const key = JSON.stringify([names, readable]);
    this.requested.add(key);
    if (!this.known.has(key)) this.known.set(key, this.find(names, readable));
    return this.known.get(key)!;
  }

  /** For a path that a failed program has looked for: how to make it visible. Undefined if the real machine lacks it too. */
  explainAbsent(path: string): string | undefined {
    const { root, from } = this.project;
    const isOwn = isWithin(path, home);
    const real = isOwn ? join(root, path.slice(home.length)) : path;
    const isSimulated = ["/data", "/tmp", "/dev", "/proc", "/sys", "/run", "/var"].some((folder) => isWithin(path, folder));
    if (isSimulated || lstatSync(real, { throwIfNoEntry: false }) === undefined) return undefined;
    const field = isOwn ? `"${relative(from, real)}" to \`files\` or \`readable\`` : `"${real}" or its folder to \`readable\``;
    return `it has looked for ${path}, which is on this computer but not on the simulated one; add ${field} of its role`;
  }

  seen(): SeenFiles {
    const requests = [...this.requested].map((key) => JSON.parse(key));
    const visits = [...this.volumes].map(([at, volume]) => [at, volume.visits()] as const);
    return { project: this.project, requests, visits, hash: this.hashOf({ requests, visits }) };
  }

  /** A hash of what these requests and visits show now. @throws if a file cannot be read */
  hashOf({ requests, visits }: Pick<SeenFiles, "requests" | "visits">): string {
    const found = requests.map(([names, readable]) => {
      try {
        const { executables, volumes, path } = this.of(names, readable);
        return [[...executables], volumes.map(({ at }) => at), path];
      } catch {
        return "missing";
      }
    });
    const shown = visits.map(([at, paths]) => this.volumes.get(at)?.revisit(paths, hashOfContents));
    return createHash("sha256")
      .update(JSON.stringify([found, shown]))
      .digest("hex");
  }

  private find(names: readonly string[], readable: readonly string[]): Visible {
    const { root, from } = this.project;
    this.system ??= systemFolders();
    const found = new Map(names.map((name) => [name, findExecutable(name, from) ?? missing(name, from)]));
    const installations = [...found.values()].map((path) => installationOf(path, root));
    const named = readable.map((path) => resolve(from, path));
    const wanted = [...new Set([...installations.flatMap(({ paths }) => paths), ...named])].filter(
      (path) => !this.isSystem(path),
    );
    const outermost = wanted.filter((path) => !wanted.some((other) => other !== path && isWithin(path, other)));
    const volumes = this.system.map((path) => this.volumeAt(path, path));
    for (const path of outermost) {
      // Scripts and libraries name each other by their real paths, so those work too.
      for (const at of new Set([this.simulatedPathOf(path), path])) volumes.push(this.volumeAt(at, realpathSync(path)));
    }
    const programFolders = [
      ...installations.flatMap((one) => one.programFolders),
      ...named.map((path) => join(path, "bin")).filter(existsSync),
    ];
    const path = programFolders.map((folder) => this.simulatedPathOf(folder)).filter((folder) => !systemPath.includes(folder));
    return {
      executables: new Map([...found].map(([name, real]) => [name, this.simulatedPathOf(real)])),
      volumes,
      path: [
        ...new Set([...path.filter((folder) => !/^\/(?:usr\/)?lib(?:64)?$/.test(folder)), ...systemPath, "/usr/sbin", "/sbin"]),
      ],
    };
  }

  /** A project inside a system folder, such as /usr/src/app, is no part of the system. */
  private isSystem(path: string): boolean {
    const { root } = this.project;
    const isOwn = (folder: string): boolean => isWithin(path, root) && !isWithin(folder, root);
    this.system ??= systemFolders();
    return this.system.some((folder) => isWithin(path, folder) && !isOwn(folder));
  }

  /** What is in the project is under /app, so that a run does not depend on where the project is. */
  simulatedPathOf(real: string): string {
    const { root } = this.project;
    return isWithin(real, root) && !this.isSystem(real) ? posix.join(home, relative(root, real)) : real;
  }

  private volumeAt(at: string, real: string): RealVolume {
    if (!this.volumes.has(at)) {
      const volume = new RealVolume(at, real);
      volume.openWatchers.add(openWatcherOf(this.project.root));
      this.volumes.set(at, volume);
    }
    return this.volumes.get(at)!;
  }
}

/** A run with `old` has two projects. */
const projects = new Map<string, VisibleFiles>();

export function visibleFilesOf({ root, from }: Project): VisibleFiles {
  // A process may run several commands, with a build between them.
  const key = JSON.stringify([root, from, filesLoadedMs()]);
  if (!projects.has(key)) projects.set(key, new VisibleFiles({ root, from }));
  return projects.get(key)!;
}

/** What a result that is kept on disk depends on. */
export function seenFiles(): SeenFiles[] {
  return [...projects.values()].map((files) => files.seen()).filter(({ requests }) => requests.length > 0);
}

/** Whether a run would see the same now. If so, later calls of `seenFiles` include it. */
export function isStillVisible(seen: SeenFiles): boolean {
  return orElse(() => visibleFilesOf(seen.project).hashOf(seen) === seen.hash, false);
}

function missing(name: string, from: string): never {
  throw new Error(`it ${needsProgram(name, from)}`);
}
