/** The services and variables of a compose file, as a connection string refers to them. */

import { dirname, resolve } from "node:path";
import type { ComposeSettings } from "../../../scenario/values/compose.ts";
import type { Variables } from "../../../text/secrets.ts";
import type { Project } from "../../images/compose/model.ts";
import { namesByContainer } from "../../images/compose/names.ts";
import { pick, valuesOf } from "../../images/compose/values.ts";
import type { Connectable } from "../containers/platform.ts";
import { composeFileOf } from "./composition.ts";

/** The variables that have one value in all services that set them. They include those of `env_file`. */
export function variablesOfServices({ services }: Project): Variables {
  const all = Object.values(services).map(({ environment }) => environment);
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
