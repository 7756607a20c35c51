/** The files that Docker adds to a container. */

import { hostnamesOf } from "../../images/compose/topology.ts";
import { type FileTree, plainDirectory, textFile } from "../../images/file-tree.ts";
import { dockerNameServer } from "./names.ts";
import type { ServiceSpec } from "./spec.ts";

export const hostsFile = "/etc/hosts";
export const hostnameFile = "/etc/hostname";

/** Other nodes are found through the name server. */
export function hostLinesOf(spec: ServiceSpec, address: string): string[] {
  const own = new Set(hostnamesOf(spec).reverse());
  own.add(spec.startup.hostname.split(".")[0]!);
  const extra = (spec.service.extra_hosts ?? []).map((line) => line.replace(/^([^=:]+)[=:](.*)/, "$2\t$1"));
  return ["127.0.0.1\tlocalhost", ...extra, `${address}\t${[...own].join(" ")}`];
}

/** A copy of the container's tree with those files. */
export function withEngineFiles(spec: ServiceSpec, address: string): FileTree {
  const tree = spec.tree.copy();
  const domains = (spec.service.dns_search ?? []).filter((domain) => domain !== ".");
  const search = domains.length === 0 ? [] : [`search ${domains.join(" ")}`];
  const files = {
    [hostsFile]: hostLinesOf(spec, address),
    [hostnameFile]: [spec.startup.hostname],
    "/etc/resolv.conf": [`nameserver ${dockerNameServer}`, ...search, "options ndots:0"],
  };
  for (const [path, lines] of Object.entries(files))
    if (tree.get(path)?.source === undefined) tree.put(path, textFile(`${lines.join("\n")}\n`));
  tree.put("/etc/mtab", { ...plainDirectory, kind: "link", mode: 0o777, to: "/proc/mounts" });
  tree.put("/.dockerenv", textFile(""));
  for (const path of [spec.startup.directory, ...Object.keys(spec.image.settings.Volumes ?? {})]) tree.ensureDirectory(path);
  return tree;
}
