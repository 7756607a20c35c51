/** A project in which tests of maintenance run real servers. */

import { cpSync, readFileSync, symlinkSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { project } from "../../live/testing/project.ts";

const root = join(import.meta.dirname, "../../../..");

/** `files` are copied into the project, from the repository's root. */
export function serverProject(...files: string[]) {
  const { folder, write, startWith } = project();
  for (const file of files) {
    if (!file.endsWith(".ts")) cpSync(join(root, file), join(folder, basename(file)));
    else write(basename(file), readFileSync(join(root, file), "utf8").replace("../../common/define.ts", "seedquake/app"));
  }
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));

  /** `app`: one of `files`, or a fixture. `connect` becomes the variable CONNECT. */
  function run(app: string, lines: readonly string[], connect = "", ...args: string[]) {
    const isCopied = files.some((file) => basename(file) === `${app}.app.ts`);
    const path = isCopied ? "." : relative(folder, join(root, "harness/dev/testing/fixtures/clients"));
    const file = write("s.yaml", `app: ${path}/${app}.app.ts`, ...lines);
    return startWith({ CONNECT: connect }, "run", file, "--workers", "1", "--shrink", "none", "--verbose", ...args).ended;
  }

  /** That run performs each operation once, then a switchover, and then lets a replica fall behind. */
  const runLastDisruptions = (app: string, lines: readonly string[], connect = "") =>
    run(app, ["supports: [persistence, maintenance]", "faults: [tolerated]", "runs: 1", ...lines], connect, "--seed", "3");

  return { folder, run, runLastDisruptions };
}

/** Both rows of that run have a result. */
export const bothRows =
  /planned switchover (?:no interruption|[\d.]+ s) 0 of \d+ 3 replica falls far behind (?:no interruption|[\d.]+ s) 0 of/;

/** The user may perform no operation, and that is the only reason for the inconclusive result. */
export const noMaintenance = /no maintenance operation is available;.* allow: \[\{ code: claim-not-tested, at: maintenance \}\]/;
