/** Reads the files of manifests. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { reportPaths } from "../../../common/inputs.ts";
import { ImageError } from "../../../images/error.ts";
import type { Source } from "./documents.ts";

/** For messages. */
export const shownPath = (path: string): string => relative(process.cwd(), path) || ".";

/** `read`: uses the file system. @throws ImageError */
export function reading<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    const { code, path: failed = path } = Object(error);
    if (typeof code !== "string") throw error;
    const name = shownPath(failed);
    throw new ImageError(
      code === "ENOENT" ? `there is no file or folder ${name}; correct the path` : `${name} cannot be read (${code})`,
    );
  }
}

/** PowerShell redirects output as UTF-16, which kubectl accepts too. */
function decode(bytes: Buffer): string {
  const mark = bytes.toString("hex", 0, 2);
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[mark] ?? "utf-8";
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
}

const manifestName = /\.(?:ya?ml|json)$/;

/** As for `kubectl apply -f`, its subfolders do not count. */
function filesIn(folder: string): string[] {
  const names = readdirSync(folder).sort();
  const name = shownPath(folder);
  if (names.includes("Chart.yaml")) throw new ImageError(`${name} is a Helm chart; write \`kubernetes: { chart: ... }\``);
  if (names.some((one) => /^kustomization\.ya?ml$/.test(one)))
    throw new ImageError(`${name} is for Kustomize; name a file with the output of \`kubectl kustomize\` instead`);
  const files = names.filter((one) => manifestName.test(one)).map((one) => join(folder, one));
  if (files.length === 0) throw new ImageError(`expected .yaml, .yml or .json files in ${name}, found none`);
  reportPaths(files);
  return files;
}

/** `path`: that of a file or a folder. @throws ImageError */
export function sourcesAt(path: string): Source[] {
  reportPaths([path], { pattern: manifestName.source, isShallow: true });
  return reading(path, () =>
    (statSync(path).isDirectory() ? filesIn(path) : [path]).map((file) => ({
      name: shownPath(file),
      text: decode(readFileSync(file)),
      isRendered: false,
    })),
  );
}
