/** Finds out which executables and folders an app names, before there is a cluster whose nodes could be asked. */

import type { App, CommandNode, ExecutableRole } from "./define.ts";
import { builtProgram, executableOf, isNative } from "./native-roles.ts";

/** What one role or the client needs on this computer. Paths count from the file that defines the app. */
export interface Needs {
  /** "the role db", or "the client". */
  readonly whose: string;
  /** The executables without which it cannot run in any scenario. */
  readonly certain: readonly string[];
  /** Those, and the ones that only some scenarios may use. */
  readonly possible: readonly string[];
  readonly readable: readonly string[];
  readonly commands?: string | undefined;
  readonly install?: string | undefined;
}

/** Stands for the first node of a role. `onEnv` is called when the scenario's variables are read. */
function firstNodeOf(role: string, version: CommandNode["version"], onEnv: () => void): CommandNode {
  const unknown = (): never => {
    throw new Error("there is no cluster yet");
  };
  return {
    role,
    index: 0,
    version,
    folder: "/data",
    nodes: unknown,
    port: unknown,
    address: unknown,
    get id() {
      return unknown();
    },
    get peers() {
      return unknown();
    },
    get host() {
      return unknown();
    },
    get env() {
      onEnv();
      return {};
    },
  };
}

function needsOfRole(whose: string, role: string, fields: ExecutableRole): Needs {
  const [certain, possible] = [new Set<string>(), new Set<string>()];
  for (const command of [fields, ...[fields.setup ?? []].flat()]) {
    for (const version of ["new", "old"] as const) {
      let isCertain = version === "new";
      const node = firstNodeOf(role, version, () => {
        isCertain = false;
      });
      try {
        const name = executableOf({ executable: command.executable ?? fields.executable }, node);
        if (name === builtProgram) continue;
        possible.add(name);
        if (isCertain) certain.add(name);
      } catch {
        // The start of a node finds the name, or reports the error.
      }
    }
  }
  return {
    whose,
    certain: [...certain],
    possible: [...possible],
    readable: fields.readable ?? [],
    commands: fields.commands,
    install: fields.install,
  };
}

export function needsOf({ roles = {}, client }: Partial<App>): Needs[] {
  const all = Object.entries(roles).map(([role, fields]): [string, string, unknown] => [`the role ${role}`, role, fields]);
  all.push(["the client", "client", client]);
  return all
    .filter(
      ([, , fields]) => isNative(Object(fields)) && ["executable", "setup", "readable"].some((field) => field in Object(fields)),
    )
    .map(([whose, role, fields]) => needsOfRole(whose, role, fields as ExecutableRole));
}
