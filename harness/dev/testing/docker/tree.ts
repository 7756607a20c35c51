/** The Debian 13 file tree in which the Docker engine for tests runs. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, renameSync } from "node:fs";
import { dirname, join, resolve } from "node:path";

/** This is the checkout's root, both for the sources and for their modules in dist/. */
export const checkout: string = join(import.meta.dirname.replace(/dist\/(?=harness\/dev)/, ""), "../../../..");

const packages = ["docker.io", "docker-cli", "docker-compose", "iptables", "iproute2", "tini"];

/** Returns the tree's folder, which need not exist yet. */
export function treeFolder(): string {
  return resolve(process.env["SEEDQUAKE_DOCKER_TREE"] || join(checkout, "node_modules/.cache/docker-tree"));
}

/**
 * Returns the tree's folder. The first call installs it, which takes a minute or two.
 * @throws Error with the output of mmdebstrap, or if the folder has something else
 */
export function installTree(): string {
  const tree = treeFolder();
  if (!existsSync(tree)) {
    const draft = `${tree}-${process.pid}`;
    mkdirSync(dirname(tree), { recursive: true });
    // The namespace takes the installer's mounts with it, even if that is killed.
    const install = ["mmdebstrap", "--variant=minbase", `--include=${packages}`, "trixie", draft];
    execFileSync("unshare", ["--mount", ...install], { stdio: "pipe" });
    renameSync(draft, tree);
  }
  if (!existsSync(join(tree, "usr/sbin/dockerd")))
    throw new Error(`${tree} has no usr/sbin/dockerd; set SEEDQUAKE_DOCKER_TREE to a path that does not exist yet`);
  return tree;
}
