/** The cache for what is computed from an app's runs, keyed by everything that those runs read. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ResultCache } from "../../../worlds/servers/world.ts";
import { ourBuild, ourCacheFolder } from "../../common/cache.ts";
import { CacheCipher } from "../../common/disk-cache/cipher.ts";
import { readsOutside } from "../../common/inputs.ts";
import { filesLoadedMs } from "../../common/real-files.ts";
import type { LateLoad } from "../../nodejs/modules/late-loads.ts";
import type { BundledProgram } from "../../nodejs/program.ts";
import { isStillVisible, type SeenFiles, seenFiles } from "../executables/visible.ts";
import { areMountsUnchanged, type MountedFiles, openedMounts } from "./platform-inputs.ts";
import { resultCache } from "./store.ts";

export interface CachedApp {
  /** The URL of the bundle of the user's own files: documents, workloads, faults, invariants and the description of each app. */
  readonly ownBundle: string;
  /** This app's description. It names the files beside that bundle which belong to it. */
  readonly description: string;
  /** The programs that have been used so far, by their files. */
  readonly programs: ReadonlyMap<string, BundledProgram>;
  programOf(file: string): BundledProgram;
  /** What else its runs depend on, if that may include secrets. Results are encrypted with it. */
  readonly secrets?: string | undefined;
}

interface Late {
  readonly loads: readonly (readonly [program: string, loads: readonly LateLoad[]])[];
  readonly seen: readonly SeenFiles[];
  readonly mounts: MountedFiles;
}

/** Undefined where the inputs cannot be known: when seedquake runs from its sources, or the user's own files read others. */
export function cacheOfApp({ ownBundle, description, programs, programOf, secrets }: CachedApp): ResultCache | undefined {
  if (!existsSync(ourBuild)) return undefined;
  const own = readFileSync(new URL(ownBundle), "utf8");
  if (readsOutside.test(own)) return undefined;
  const hash = createHash("sha256").update(JSON.stringify([process.versions, process.platform, process.arch, description, own]));
  const files = readdirSync(new URL(".", ownBundle)).filter((name) => description.includes(name));
  hash.update(readFileSync(ourBuild));
  for (const name of files.sort()) hash.update(withoutTemporaryFolders(name, readFileSync(new URL(name, ownBundle))));
  const digest = hash.digest();
  return resultCache<Late>(join(ourCacheFolder(), "results"), {
    hash: digest.toString("hex"),
    cipher: secrets === undefined ? undefined : new CacheCipher(secrets, digest),
    command: () => (filesLoadedMs() === undefined ? undefined : `${process.pid} ${filesLoadedMs()}`),
    late: () => ({
      loads: [...programs].map(([file, program]) => [file, program.code().lateLoads]),
      seen: seenFiles(),
      mounts: secrets === undefined ? [] : openedMounts(),
    }),
    isUnchanged: (late) =>
      areMountsUnchanged(late.mounts) &&
      late.seen.every(isStillVisible) &&
      late.loads.every(([file, loads]) => loads.length === 0 || programOf(file).code().adopt(loads)),
  });
}

/** A scenario without an app file gets a generated one, in a folder with a random name. The bundled code records that, but no run sees it. */
function withoutTemporaryFolders(name: string, bytes: Buffer): Buffer | string {
  return name.endsWith(".code.json") ? bytes.toString().replaceAll(/seedquake-app-\w{6}/g, "") : bytes;
}
