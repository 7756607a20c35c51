/** Other versions of Node, whose binaries npm carries. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The path of Node's binary in this version. */
export function installNode(version: string, folder: string): string {
  const place = join(process.env["SEEDQUAKE_NODES"] ?? folder, version);
  const binary = join(place, "node_modules", "node", "bin", process.platform === "win32" ? "node.exe" : "node");
  if (existsSync(binary)) return binary;
  mkdirSync(place, { recursive: true });
  writeFileSync(join(place, "package.json"), "{}");
  const { status } = spawnSync(`npm install --no-audit --no-fund --silent node@${version}`, {
    cwd: place,
    shell: true,
    stdio: "inherit",
  });
  if (status !== 0 || !existsSync(binary)) throw new Error(`npm did not install node@${version}`);
  return binary;
}
