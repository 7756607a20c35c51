/** Replaces the container of one node, as `docker compose up --force-recreate` does. Its volumes stay where the first container has them. */

import { isWithin } from "../../common/paths.ts";
import type { ContainerMount } from "../../linux/container.ts";
import type { StoredFiles } from "../../machine/disk/image.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { AddressTable } from "../containers/address-table.ts";
import { fileAt, type Placement } from "../containers/launch.ts";
import { describeWrittenFiles } from "../containers/lost-files.ts";
import type { NodeDisk } from "../containers/node-disk.ts";
import { hostLinesOf, hostsFile } from "./engine.ts";
import { hasFixedAddress, type ServiceSpec } from "./spec.ts";

export class Replacement {
  /** Whether the next start is that of a new container. */
  isDue = false;
  private readonly disk: NodeDisk;
  private readonly addresses: AddressTable;
  /** Undefined for the first container, whose root is the whole disk. */
  private root: { readonly path: string; readonly contents: StoredFiles } | undefined;

  constructor(disk: NodeDisk, addresses: AddressTable) {
    this.disk = disk;
    this.addresses = addresses;
  }

  afterStop(spec: ServiceSpec, host: ProcessHost): void {
    if (this.isDue && !hasFixedAddress(spec)) this.addresses.release(host);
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
    if (isDue && !hasFixedAddress(spec)) this.addresses.renew(host);
    this.isDue = false;
    return true;
  }

  /** `shared`: its mounts on other disks. */
  placementOf(spec: ServiceSpec, host: ProcessHost, shared: readonly ContainerMount[]): Placement {
    if (this.root === undefined) return { mounts: shared };
    const own = spec.mounts
      .filter(({ target, isTmpfs }) => isTmpfs !== true && !shared.some((one) => one.target === target))
      .map(({ target }) => ({ target, source: target, files: host.files, diskName: host.id }));
    const hasOwnHosts = spec.mounts.some(({ target }) => isWithin(hostsFile, target));
    const hosts = hasOwnHosts ? [] : [fileAt(hostsFile, hostLinesOf(spec, host.address(host.id), false), host)];
    return { root: this.root.path, mounts: [...shared, ...own, ...hosts] };
  }
}
