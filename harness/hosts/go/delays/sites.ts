/** The delay points of one Go process. Passes the questions of points.go to the faults that delay its goroutines. */

import { posix } from "node:path";
import type { CallStack } from "../../../sim/servers/activity.ts";
import type { DelaySite } from "../../../sim/servers/delays.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { SourceRoots } from "../../machine/go-panic.ts";
import { noDelay, operations } from "./edits.ts";

/** What says whose code a source file is. */
export interface GoSources {
  /** The import path of the main package. */
  readonly importPath: string;
  readonly sourceRoots: SourceRoots;
  /** The import paths of the packages that it uses from the modules of a go.work. */
  readonly workspacePackages?: readonly string[] | undefined;
}

/** The host and the owner in an import path, which the modules of one project share: "go.etcd.io/", "github.com/nats-io/". */
function ownerOf(path: string): string {
  const [host = "", owner = ""] = path.split("/");
  return /^(?:github\.com|gitlab\.com|bitbucket\.org|codeberg\.org)$/.test(host) ? `${host}/${owner}/` : `${host}/`;
}

/**
 * A source file as plans and stories name it: its path in the user's module, or else its import path without the module's version.
 * Undefined for the standard library. Outside a workspace, only its paths have neither a version nor a dot in their first element.
 */
export function sourceOf(file: string, sources: GoSources): { path: string; isOwn: boolean } | undefined {
  const { importPath, sourceRoots, workspacePackages = [] } = sources;
  const [prefix] = sourceRoots.find(([one]) => file.startsWith(one)) ?? [];
  if (prefix !== undefined) return { path: file.slice(prefix.length), isOwn: true };
  if (workspacePackages.includes(posix.dirname(file))) return { path: file, isOwn: true };
  if (!/^[^/]*\.[^/]*\/|@/.test(file)) return undefined;
  return { path: file.replace(/@[^/]*/, ""), isOwn: file.startsWith(ownerOf(importPath)) };
}

export class DelaySites {
  private readonly ctx: MachineContext;
  private readonly sources: GoSources;
  /** By the id that the process has given them, without those of the standard library. */
  private readonly sites = new Map<number, DelaySite>();

  constructor(ctx: MachineContext, sources: GoSources) {
    this.ctx = ctx;
    this.sources = sources;
  }

  /** See `seedquakeDelayEpoch` in points.go. */
  get epoch(): number {
    return this.ctx.delays.epoch;
  }

  /** A site runs for the first time. `operation`: an index of `operations`. Returns 1 if the site can be delayed, and otherwise 0. */
  add(id: number, file: string, line: number, operation: number): number {
    const source = sourceOf(file, this.sources);
    if (source === undefined) return 0;
    const site = { line: `${source.path}:${line}`, operation: operations[operation]!, isOwn: source.isOwn };
    this.sites.set(id, site);
    this.ctx.delays.ran(site);
    return 1;
  }

  /** How long the goroutine that has reached the site sleeps, in µs, or one of `noDelay`. `passes` includes this one. */
  delayAt(id: number, passes: number, stack?: () => CallStack): number {
    const site = this.sites.get(id);
    if (site === undefined) return noDelay.never;
    return this.ctx.delays.at({ ...site, passes, stack, siteCount: this.sites.size }) ?? noDelay.inThisEpoch;
  }
}
