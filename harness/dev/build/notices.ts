/** The licences of the packages whose code is in our bundles. They require their notice in every copy. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** `bundled`: paths of the files in the bundles, as esbuild's metafile has them. `others`: finished notices. @throws Error when a package has no notice */
export function notices(bundled: readonly string[], others: readonly string[] = []): string {
  const folders = bundled.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  const parts = [...new Set(folders)].sort().map((folder) => {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Record<string, string>;
    return `${name} ${version} (${license})\n\n${noticeIn(folder).trim()}\n`;
  });
  return ["seedquake and its HTML reports contain code of these packages.\n", ...parts, ...others].join(
    `\n${"-".repeat(80)}\n\n`,
  );
}

/** The files of the licence, or else the last part of the README, if that has the licence. */
function noticeIn(folder: string): string {
  const read = (pattern: RegExp): string =>
    readdirSync(folder)
      .filter((name) => pattern.test(name))
      .sort()
      .map((name) => readFileSync(join(folder, name), "utf8"))
      .join("\n");
  const notice = read(/^(?:licen[cs]e|copying|notice)/i) || /^#* *licen[cs]e\b.*?(copyright.*)/ims.exec(read(/^readme/i))?.[1];
  if (notice === undefined)
    throw new Error(`${folder}: expected a licence in a file or in the README, found none; keep the package out of the bundle`);
  return notice;
}
