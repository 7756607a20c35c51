/** The services and variables of a compose file, as a connection string refers to them. */

import { readFileSync } from "node:fs";
import { dirname, posix, resolve } from "node:path";
import type { ComposeSettings } from "../../../scenario/servers/compose.ts";
import type { Variables } from "../../../text/secrets.ts";
import type { Project, Service } from "../../images/compose/model.ts";
import { namesByContainer } from "../../images/compose/names.ts";
import { pick, valuesOf } from "../../images/compose/values.ts";
import type { Connectable } from "../common/platform.ts";
import { composeFileOf } from "./composition.ts";

/** By a convention of many images, NAME_FILE names a secret with the value of NAME. */
function variablesInSecrets({ environment, secrets }: Service, project: Project): Variables {
  const found: Record<string, string> = {};
  for (const { source, target = source } of secrets) {
    const file = project.secrets[source]?.file;
    for (const [name, path] of Object.entries(environment)) {
      if (file === undefined || !name.endsWith("_FILE") || path !== posix.resolve("/run/secrets", target)) continue;
      try {
        found[name.slice(0, -"_FILE".length)] = readFileSync(file, "utf8").trim();
      } catch {
        // A run reports a secret that is missing or unreadable.
      }
    }
  }
  return found;
}

/** The variables that have one value in all services that set them. They include those of `env_file`. */
export function variablesOfServices(project: Project): Variables {
  const services = Object.values(project.services);
  return {
    ...unambiguous(services.map((service) => variablesInSecrets(service, project))),
    ...unambiguous(services.map(({ environment }) => environment)),
  };
}

function unambiguous(all: readonly Service["environment"][]): Variables {
  const isUnique = (name: string): boolean => new Set(all.flatMap((environment) => environment[name] ?? [])).size === 1;
  return pick(Object.assign({}, ...all.map((environment) => pick(environment, isUnique))), (name) => /^[A-Za-z_]\w*$/.test(name));
}

/** A name leads to its nodes from any network. */
export function hostsOfProject(project: Project): Omit<Connectable, "valuesOf"> {
  return {
    kinds: "a service or a role",
    names: Object.keys(project.services),
    nodesNamed: (name) => [
      ...new Set([...namesByContainer(project).values()].flatMap((names) => names.get(name.toLowerCase()) ?? [])),
    ],
    publisherOf(port) {
      for (const [name, service] of Object.entries(project.services)) {
        const { ports = [] } = service as { readonly ports?: readonly { target: number; published?: string }[] };
        const found = ports.find(({ published }) => Number(published) === port);
        if (found !== undefined) return `${name}:${found.target}`;
      }
      return undefined;
    },
  };
}

/** @throws ImageError */
export function connectableServices(settings: ComposeSettings): Connectable {
  const { project } = composeFileOf(settings);
  const scope = { folder: dirname(resolve(settings.file[0]!)), envFiles: [] };
  return {
    ...hostsOfProject(project),
    valuesOf: (names) => ({
      ...pick(variablesOfServices(project), (name) => names.includes(name)),
      ...valuesOf(scope, names, settings.variables),
    }),
  };
}
