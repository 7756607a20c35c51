/** Finds out whether this machine can isolate a run, and what to install or permit if it cannot. */

import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { orElse } from "../../../text/or-else.ts";

/** Why runs cannot be isolated here. Both are sentences without a final stop. */
export interface Unavailable {
  readonly reason: string;
  readonly remedy: string;
}

/** Exists in every sandbox. Unlike a variable, it is not inherited or set by accident. */
export const sandboxMarker = "/.seedquake-sandbox";

/** Whether this process runs in one of seedquake's sandboxes, whose first process is bubblewrap. */
export function isInSandbox(): boolean {
  return existsSync(sandboxMarker) && orElse(() => readFileSync("/proc/1/comm", "utf8"), "") === "bwrap\n";
}

/** PostgreSQL refuses to run as root, and a user namespace has only one user. So root has this id inside. */
const idOfRoot = 1_000;
const timeoutMs = 20_000;

/**
 * The options of bubblewrap that every sandbox has. `--dev` is not among them: it nests a second user namespace, in which the capability to
 * listen on ports such as 53 and 25 has no effect.
 */
export function namespaceOptions(): string[] {
  return [
    ...["user", "net", "pid", "ipc", "uts"].map((name) => `--unshare-${name}`),
    ...["--uid", String(process.getuid!() || idOfRoot), "--gid", String(process.getgid!() || idOfRoot)],
    ...["--cap-drop", "ALL", "--cap-add", "CAP_NET_BIND_SERVICE"],
    "--die-with-parent",
    "--new-session",
  ];
}

/** Starts an empty sandbox with these further options. Returns bubblewrap's error, or undefined if it worked. */
export function trySandbox(options: readonly string[] = []): string | undefined {
  const args = [...namespaceOptions(), "--ro-bind", "/", "/", "--proc", "/proc", ...options, "--", "/bin/sh", "-c", ":"];
  const { status, stderr, error } = spawnSync("bwrap", args, { cwd: "/", encoding: "utf8", timeout: timeoutMs });
  return status === 0 ? undefined : (error?.message ?? (stderr.trim().split("\n")[0] || `bwrap exited with code ${status}`));
}

function settingOf(name: string): string | undefined {
  return orElse(() => readFileSync(`/proc/sys/${name.replaceAll(".", "/")}`, "utf8").trim(), undefined);
}

/** The kernel settings that forbid user namespaces: the name, the value that forbids them, and one that permits them. */
const switches = [
  ["kernel.apparmor_restrict_unprivileged_userns", "1", "0"],
  ["kernel.unprivileged_userns_clone", "0", "1"],
  ["user.max_user_namespaces", "0", "10000"],
] as const;

/** `error`: that of `trySandbox`. `setting` reads a kernel setting. */
function explainFailure(error: string, setting: (name: string) => string | undefined = settingOf): Unavailable {
  if (error.endsWith("bwrap ENOENT"))
    return { reason: "bubblewrap is not installed", remedy: "run: sudo apt-get install bubblewrap" };
  const found = switches.find(([name, forbids]) => setting(name) === forbids);
  return {
    reason: `bubblewrap cannot create its namespaces (${error})`,
    remedy:
      found === undefined
        ? "permit user namespaces; for a Docker container, add --security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined"
        : `permit user namespaces with: sudo sysctl -w ${found[0]}=${found[2]}`,
  };
}

let hasWorked = false;

/** Undefined if runs can be isolated. The first call starts an empty sandbox, which takes a few milliseconds. */
export function checkIsolation(): Unavailable | undefined {
  if (process.platform !== "linux")
    return { reason: "the sandbox needs Linux", remedy: "use a Linux machine, a virtual machine or WSL 2" };
  const error = hasWorked ? undefined : trySandbox();
  hasWorked = error === undefined;
  return error === undefined ? undefined : explainFailure(error);
}
