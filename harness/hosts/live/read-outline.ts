/** Imports an app's file in a process of its own, as it may import drivers that the simulation cannot host. */

import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { text as readAll } from "node:stream/consumers";
import type { Consent } from "../../worlds/consent.ts";
import { type Bundle, BundleError } from "../nodejs/modules/bundle.ts";
import { helperFile } from "./helpers.ts";
import { projectOf } from "./isolation/app-sandbox.ts";
import { confinementOf, launch } from "./isolation/launch.ts";

const timeoutMs = 60_000;

/**
 * The import runs the user's code, so it needs the sandbox or consent before the file's fields are known. For this one process, the
 * consent of the file is therefore read from its text. Lines of comments do not count.
 */
const waiver = /^(?!\s*(?:\/\/|\/?\*)).*\bisolation"?: false\b/m;

/** Returns the result of `outlineText`. `name` and `path` are those of the app's file. @throws BundleError, NoSandboxError */
export async function readOutline(name: string, path: string, bundle: Bundle, consent: Consent | undefined): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-app-"));
  let timer: NodeJS.Timeout | undefined;
  try {
    writeFileSync(join(folder, bundle.name), bundle.text);
    const sandbox = { project: projectOf(path), writable: [folder], orphaned: folder };
    const confinement = confinementOf(consent ?? (waiver.test(bundle.text) ? "app-file" : undefined), sandbox);
    const child = launch(confinement, {
      args: [helperFile("supervisor"), join(folder, bundle.name)],
      stdio: ["ignore", "ignore", "pipe", "pipe"],
    });
    timer = setTimeout(() => process.kill(-child.pid!, confinement.kind === "sandbox" ? "SIGTERM" : "SIGKILL"), timeoutMs);
    const [problem, outline, [status]] = await Promise.all([
      readAll(child.stderr!),
      readAll(child.stdio[3] as Readable),
      once(child, "exit"),
    ]);
    if (status !== 0) throw new BundleError(`${name}: ${problem.trim() || "its import did not finish"}`);
    return outline;
  } finally {
    clearTimeout(timer);
    rmSync(folder, { recursive: true, force: true });
  }
}
