/** Replaces the container of one node, as `docker compose up --force-recreate` does. Its volumes stay where the first container has them. */

import { isWithin } from "../../common/paths.ts";
import type { StoredFiles } from "../../machine/disk/image.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { ContainerMount } from "../../syscalls/container.ts";
import type { AddressTable } from "../common/address-table.ts";
import { fileAt, type Placement } from "../common/launch.ts";
import { describeWrittenFiles } from "../common/lost-files.ts";
import type { NodeDisk } from "../common/node-disk.ts";
import { hostLinesOf, hostnameFile, hostsFile } from "./engine.ts";
import { withContainerId } from "./host-names.ts";
import { hasFixedAddress, type ServiceSpec } from "./spec.ts";

export class Replacement {
  /** Whether the next start is that of a new container. */
  isDue = false;
  /** Whether a restart has changed its address. */
  hasMoved = false;
  /** How often it has been recreated with another id. */
  private generation = 0;
  private readonly keepsAddress: boolean;
  private readonly disk: NodeDisk;
  private readonly addresses: AddressTable;
  /** Undefined for the first container, whose root is the whole disk. */
  private root: { readonly path: string; readonly contents: StoredFiles } | undefined;

  constructor(disk: NodeDisk, addresses: AddressTable, keepsAddress: boolean) {
    this.keepsAddress = keepsAddress;
    this.disk = disk;
    this.addresses = addresses;
  }

  /** The service with the host name of its present container. */
  named(spec: ServiceSpec): ServiceSpec {
    return this.generation === 0 ? spec : withContainerId(spec, this.generation);
  }

  afterStop(spec: ServiceSpec, host: ProcessHost): void {
    if (this.isDue && this.losesAddress(spec)) this.addresses.release(host);
  }

  /** `contents`: the files of the version that starts. Returns whether the container is a new one. */
  beforeStart(spec: ServiceSpec, contents: StoredFiles, host: ProcessHost): boolean {
    const { isDue, root } = this;
    if (!isDue && (root === undefined || root.contents === contents)) return false;
    const isKept = (path: string): boolean => spec.mounts.some(({ target }) => isWithin(path, target));
    const lost = describeWrittenFiles(host, root?.path ?? "/", { isKept });
    const loss = lost === undefined ? "" : `, without what the old one wrote outside its volumes: ${lost}`;
    host.ctx.logEvent(`gets a new container${loss}`, { kind: "platform", change: "recreated", losesFiles: lost !== undefined });
    this.root = { path: this.disk.attach(`container:${spec.name}`, contents), contents };
    if (isDue && this.losesAddress(spec)) this.addresses.renew(host);
    if (isDue) this.rename(spec, host);
    this.isDue = false;
    return true;
  }

  /** `shared`: its mounts on other disks. */
  placementOf(spec: ServiceSpec, host: ProcessHost, shared: readonly ContainerMount[]): Placement {
    if (this.root === undefined) return { mounts: [...shared, ...this.rewrittenFiles(spec, host)] };
    const own = spec.mounts
      .filter(({ target, isTmpfs }) => isTmpfs !== true && !shared.some((one) => one.target === target))
      .map(({ target }) => ({ target, source: target, files: host.files, diskName: host.id }));
    return { root: this.root.path, mounts: [...shared, ...own, ...this.rewrittenFiles(spec, host)] };
  }

  private losesAddress(spec: ServiceSpec): boolean {
    return !this.keepsAddress && !hasFixedAddress(spec);
  }

  private rename(spec: ServiceSpec, host: ProcessHost): void {
    const old = this.named(spec);
    this.generation++;
    const { containerId } = this.named(spec);
    if (containerId === undefined) return;
    this.addresses.rename(host.id, containerId, old.containerId);
    const sentence = `has the host name ${containerId} instead of ${old.startup.hostname}, as its service sets no \`hostname\``;
    host.ctx.logEvent(sentence, { kind: "platform", change: "renamed" });
  }

  /** The files of the engine that differ from those of the first start. */
  private rewrittenFiles(spec: ServiceSpec, host: ProcessHost): ContainerMount[] {
    if (this.root === undefined && !this.hasMoved) return [];
    const named = this.named(spec);
    const files = [fileAt(hostsFile, hostLinesOf(named, host.address(host.id)), host)];
    if (named !== spec) files.push(fileAt(hostnameFile, [named.startup.hostname], host));
    return files.filter((file) => !spec.mounts.some(({ target }) => isWithin(file.target, target)));
  }
}
