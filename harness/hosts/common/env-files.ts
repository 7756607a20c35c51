/** Reads env files. Each thread reads their values itself, so that they are in no bundle. */

import { readFileSync } from "node:fs";
import { globSync } from "tinyglobby";
import type { Variables } from "../../text/credentials.ts";
import { orElse } from "../../text/or-else.ts";
import { decodeText, parseVariables } from "./variables.ts";

/** Whether a file is called as those are that hold a project's secrets: ".env", ".env.local", "prod.env". */
export function isEnvFile(path: string): boolean {
  return /(?:^|[\\/])\.env\.(?!(?:example|sample|template)$)[^\\/]+$|\.env$/.test(path);
}

export function readEnvFile(path: string): Variables {
  return parseVariables(decodeText(readFileSync(path)));
}

/** The env files that real processes in this project may read by themselves, also those of the packages in a monorepo. */
export function readProjectEnvFiles(folder: string): Variables[] {
  const ignore = ["**/{node_modules,.git,.venv,venv}/**"];
  const files = globSync(["**/.env.*", "**/*.env"], {
    cwd: folder,
    absolute: true,
    dot: true,
    deep: 3,
    ignore,
    followSymbolicLinks: false,
  });
  // The programs cannot read an unreadable file either.
  return files
    .filter(isEnvFile)
    .sort()
    .map((file) => orElse(() => readEnvFile(file), {}));
}
