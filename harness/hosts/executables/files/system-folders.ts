/** The real files that every executable may read: programs, libraries and their settings, but nothing of a user and no key. */

import { lstatSync, readdirSync } from "node:fs";
import { RealVolume } from "../../syscalls/tree/real-volume.ts";

const folders = ["/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/nix/store"];
/** The loader's, and those to which packages in /usr have symbolic links. */
const settings =
  /^(?:ld\.so\.(?:cache|conf|conf\.d)|ld-musl-.*|alternatives|java.*|crypto-policies|protocols|services|mime\.types)$/;
const certificates = [
  "/etc/ssl/certs",
  "/etc/ssl/openssl.cnf",
  "/etc/pki/ca-trust",
  "/etc/pki/tls/openssl.cnf",
  "/etc/ca-certificates",
];

/** The paths that exist on this machine. */
export function systemFolders(): string[] {
  const inEtc = readdirSync("/etc").filter((name) => settings.test(name));
  const all = [...folders, ...inEtc.sort().map((name) => `/etc/${name}`), ...certificates];
  return all.filter((path) => lstatSync(path, { throwIfNoEntry: false }) !== undefined);
}

/** Each is at the path that it has on the real machine. */
export const systemVolumes = (): RealVolume[] => systemFolders().map((path) => new RealVolume(path, path));
