/**
 * The only place where seedquake starts real processes that run the user's code or commands.
 *
 * Problem: such a process can change the user's files and databases. So it runs in a sandbox, unless the user has consented to a run
 * without one, and no caller may be able to forget that choice.
 *
 * Terms: a **supervisor** is a Node.js process of ours that starts all other processes of a run, which therefore share its sandbox. A
 * **confinement** says whether that is a sandbox, and if it is not, who has allowed that.
 *
 * Example: `run` loads an app with a `command` role. Its world calls `confinementOf` with the user's consent, of which there is none,
 * and gets a sandbox. While the scenarios are loaded, `whyRefused` finds that bubblewrap is missing, and the command ends with its
 * message. If a command skipped that check, `launch` would throw the same message.
 *
 * `harness/processes.test.ts` lists the other files that may start a process, and why.
 */

import { type ChildProcess, type IOType, spawn } from "node:child_process";
import { type Consent, NoSandboxError } from "../../../worlds/consent.ts";
import { isTooWide, realPathOf } from "../../common/paths.ts";
import { checkIsolation, isInSandbox, type Unavailable } from "./availability.ts";
import { type Sandbox, sandboxCommand } from "./sandbox.ts";

export type Confinement =
  | { readonly kind: "sandbox"; readonly sandbox: Sandbox }
  | { readonly kind: "unsandboxed"; readonly consent: Consent }
  /** seedquake itself runs in one of its sandboxes, as when a test under `race` runs scenarios. That sandbox cannot contain another. */
  | { readonly kind: "inherited" };

export function confinementOf(consent: Consent | undefined, sandbox: Sandbox): Confinement {
  if (consent !== undefined) return { kind: "unsandboxed", consent };
  return isInSandbox() ? { kind: "inherited" } : { kind: "sandbox", sandbox };
}

function findWideFolder({ project, otherProjects = [], readable = [] }: Sandbox): Unavailable | undefined {
  const isWide = (path: string): boolean => isTooWide(realPathOf(path) ?? path);
  const [wideProject, wideReadable] = [[project, ...otherProjects].find(isWide), readable.find(isWide)];
  if (wideProject !== undefined)
    return { reason: `${wideProject} holds far more than one project`, remedy: "move the project into a folder of its own" };
  if (wideReadable === undefined) return undefined;
  return { reason: `it cannot be given all of ${wideReadable}`, remedy: "name only the folders in it that the app needs" };
}

/** The message for the user if `launch` would refuse this confinement. */
export function whyRefused(confinement: Confinement): string | undefined {
  const unavailable = confinement.kind === "sandbox" ? (checkIsolation() ?? findWideFolder(confinement.sandbox)) : undefined;
  if (unavailable === undefined) return undefined;
  const lines = [
    `nothing was started: real processes run in a sandbox, which protects your files and databases, but ${unavailable.reason}`,
    `To get a sandbox, ${unavailable.remedy}`,
    // Windows cannot run real processes at all.
    ...(process.platform === "win32"
      ? []
      : [
          "On a machine that holds nothing of value, such as a CI job, add --no-isolation to run without one (in the library: isolation: false)",
        ]),
  ];
  return lines.join("\n");
}

/** @throws NoSandboxError if `launch` would refuse this confinement */
export function requireConfinement(confinement: Confinement): void {
  const refusal = whyRefused(confinement);
  if (refusal !== undefined) throw new NoSandboxError(refusal);
}

export interface SupervisorLaunch {
  /** The arguments of `node`. */
  readonly args: readonly string[];
  /** Up to 9 descriptors, as for `spawn`. The process must exit when its channel to the caller closes. */
  readonly stdio: readonly (IOType | number)[];
  /** Default: the working directory, or the project if a sandbox does not contain the working directory. */
  readonly cwd?: string;
  /** Default: our own. */
  readonly env?: NodeJS.ProcessEnv;
}

/**
 * Starts `node ...args`. The returned process leads a process group that Ctrl-C does not reach. In a sandbox, all other processes are
 * killed when Node.js exits, and a SIGTERM to the group ends the sandbox. If bubblewrap fails, it prints why, and nothing is started.
 * @throws NoSandboxError
 */
export function launch(confinement: Confinement, { args, stdio, cwd, env = process.env }: SupervisorLaunch): ChildProcess {
  requireConfinement(confinement);
  const options = { env, stdio: [...stdio], detached: true };
  if (confinement.kind !== "sandbox") return spawn(process.execPath, args, { ...options, cwd });
  let command: readonly string[];
  try {
    command = sandboxCommand(confinement.sandbox, [process.execPath, ...args], cwd, env);
  } catch (error) {
    throw new NoSandboxError(`the sandbox could not be prepared: ${(error as Error).message}`);
  }
  return spawn(command[0]!, command.slice(1), { ...options, cwd: "/" });
}
