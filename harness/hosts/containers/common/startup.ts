/** Merges what a platform says about a container's process with the settings of its image, as container engines do. */

import { readFileSync } from "node:fs";
import type { ImageSettings, ListedImage } from "../../images/archive.ts";
import { ImageError, quoted } from "../../images/error.ts";
import type { FileTree } from "../../images/file-tree.ts";
import { realFileOf } from "../../images/store.ts";
import { signals } from "../../machine/linux-numbers.ts";
import { SIGRTMAX } from "../../syscalls/abi/signals.ts";
import { type Credentials, credentialsFor } from "../../syscalls/container.ts";
import type { Startup } from "./spec.ts";

/** What is absent or empty comes from the image. */
export interface ProcessSettings extends Pick<Startup, "hostname" | "hasInit" | "hasInput"> {
  /** For messages. */
  readonly name: string;
  readonly entrypoint?: readonly string[] | null | undefined;
  readonly command?: readonly string[] | null | undefined;
  /** Null removes a variable. */
  readonly environment: Readonly<Record<string, string | null>>;
  readonly directory?: string | undefined;
  /** Each is a name or a number. */
  readonly user?: string | undefined;
  readonly group?: string | undefined;
  readonly furtherGroups: readonly (string | number)[];
  readonly stopSignal?: string | undefined;
}

/** Engines give a soft limit from 1,024 to 1,048,576. This one satisfies servers, and programs that close every number up to it stay fast. */
const usualOpenFiles = [65_536, 524_288] as const;
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

function rowsOf(image: ListedImage, tree: FileTree, path: string): string[][] {
  const node = tree.get(tree.resolve(path));
  const file = node && realFileOf(image, node);
  const lines = file === undefined ? [] : readFileSync(file, "utf8").split("\n");
  return lines.map((line) => line.split(":")).filter((row) => row.length > 3);
}

/** @throws ImageError */
export function accountOf(own: ProcessSettings, image: ListedImage, tree: FileTree): { credentials: Credentials; home: string } {
  const [user, groupOfUser] = (own.user || image.settings.User || "").split(":");
  const group = own.group ?? groupOfUser;
  const users = rowsOf(image, tree, "/etc/passwd");
  const groups = rowsOf(image, tree, "/etc/group");
  function idOf(rows: readonly string[][], key: string): number {
    const id = /^\d+$/.test(key) ? key : rows.find((row) => row[0] === key)?.[2];
    if (id !== undefined || key === "root") return Number(id ?? 0) >>> 0;
    throw new ImageError(
      `${own.name} is to run as ${quoted(key)}, which its image lacks in /etc/${rows === users ? "passwd" : "group"}`,
    );
  }
  const uid = idOf(users, user || "0");
  const account = users.find((row) => Number(row[2]) === uid);
  const gid = idOf(groups, group || account?.[3] || "0");
  const memberships = group || account === undefined ? [] : groups.filter((row) => row[3]!.split(",").includes(account[0]!));
  const further = [...memberships.map((row) => row[0]!), ...own.furtherGroups].map((key) => idOf(groups, String(key)));
  return { credentials: credentialsFor(uid, gid, [...new Set([gid, ...further])]), home: account?.[5] || "/" };
}

function stopSignalOf({ name, stopSignal }: ProcessSettings, settings: ImageSettings): number {
  const written = (stopSignal || settings.StopSignal || "TERM").toUpperCase().replace(/^SIG/, "");
  const number = Number(Object(signals)[`SIG${written}`] ?? written);
  if (Number.isInteger(number) && number > 0 && number <= SIGRTMAX) return number;
  throw new ImageError(`expected a signal such as SIGINT or a number as the stop signal of ${name}, found ${quoted(written)}`);
}

/** Engines take an empty command for none. `keepsEmpty`: it discards that of the image instead. */
function argvOf(own: Pick<ProcessSettings, "entrypoint" | "command">, settings: ImageSettings, keepsEmpty: boolean): string[] {
  const given = keepsEmpty || own.command?.length ? own.command : undefined;
  // An entry point of its own also discards the command of the image.
  const command = given ?? (own.entrypoint?.length ? [] : settings.Cmd) ?? [];
  const entrypoint = own.entrypoint ?? settings.Entrypoint ?? [];
  return [...(entrypoint.join("") === "" ? [] : entrypoint), ...command];
}

/** `keepsEmpty`: see `argvOf`. @throws ImageError */
export function startupOf(own: ProcessSettings, image: ListedImage, tree: FileTree, keepsEmpty = false): Startup {
  const { name, hostname, hasInit, hasInput } = own;
  const { settings } = image;
  const argv = argvOf(own, settings, keepsEmpty);
  if (argv.length === 0) throw new ImageError(`neither ${name} nor its image has a command; give it one`);
  const { credentials, home } = accountOf(own, image, tree);
  const inherited: Record<string, string> = Object.fromEntries((settings.Env ?? []).map((line) => line.split(/=(.*)/s, 2)));
  const variables = Object.entries({ PATH: defaultPath, HOSTNAME: hostname, HOME: home, ...inherited, ...own.environment });
  return {
    argv,
    env: Object.fromEntries(variables.filter(([, value]) => typeof value === "string")),
    directory: own.directory || settings.WorkingDir || "/",
    hostname,
    credentials,
    hasInit,
    hasInput,
    stopSignal: stopSignalOf(own, settings),
    openFiles: usualOpenFiles,
  };
}

/** `added`: the scenario's `env`. */
export function withVariables(startup: Startup, added: Readonly<Record<string, unknown>>): Startup {
  const variables = Object.entries({ ...startup.env, ...added }).map(([name, value]) => [name, String(value)]);
  return { ...startup, env: Object.fromEntries(variables) };
}
