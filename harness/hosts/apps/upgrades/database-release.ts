/** Loads the migrations of a database from the files of its build. */

import { readFileSync } from "node:fs";
import { usualFolders } from "../../machine/disk/folders.ts";
import { decodeFiles, type Image, makeImage } from "../../machine/disk/image.ts";
import type { Program } from "../../nodejs/program.ts";
import type { BuiltMigrations } from "../../simulated-databases/service.ts";
import type { DatabaseRelease } from "./release.ts";

/** `folder`: a URL beside those files. */
export function loadMigrations(
  { port, scripts, setup }: BuiltMigrations,
  folder: string,
  programOf: (file: string) => Program,
): DatabaseRelease {
  let image: Image | undefined;
  return {
    port,
    scripts: JSON.parse(readFileSync(new URL(scripts, folder), "utf8")),
    setup: setup?.fingerprint,
    setupOptions() {
      const { program, files, secretFiles, entry, argv, env } = setup!;
      const secrets = secretFiles.map(([simulated, real]) => [simulated, readFileSync(real)] as const);
      image ??= makeImage(usualFolders, [...decodeFiles(readFileSync(new URL(files, folder))), ...secrets]);
      return { program: programOf(program), image, entry, argv, env: () => env };
    },
  };
}
