/** A compose file, as `init` needs it to find its service and its stores. */

import { dirname, relative } from "node:path";
import { variablesOfServices } from "../../../hosts/containers/compose/connectable.ts";
import type { Project } from "../../../hosts/images/compose/model.ts";
import { type ComposeFile, readCompose } from "../../../hosts/images/compose/read.ts";
import { groupIntoRoles, imageNameOf, instancesOf } from "../../../hosts/images/compose/topology.ts";
import type { WantedImage } from "../../../hosts/images/find.ts";
import { argument } from "../../../report/words/names.ts";
import { ignoredNotes, readIgnoring } from "../stores/ignoring.ts";
import { pathFrom } from "../stores/paths.ts";
import type { Address, Selection, Stack } from "../stores/stack.ts";
import { inletsIn } from "./inlets.ts";
import { describeServices, secretFilesOf, socketsOf } from "./services.ts";

/** Without `services`, it gets the images of all. */
export function pullCommand(files: readonly string[], services: readonly string[] = []): string {
  const compose = ["docker compose", ...files.map((file) => `-f ${argument(relative(".", file))}`)].join(" ");
  const names = services.map((name) => ` ${argument(name)}`).join("");
  return `${compose} pull --ignore-buildable${names} && ${compose} build${names}`;
}

function imagesOf(project: Project, names: readonly string[]): WantedImage[] {
  return names.map((name) => ({
    name: imageNameOf(project, name),
    whose: `the service ${name}`,
    remedy: `docker compose ${"build" in project.services[name]! ? "build" : "pull"}`,
  }));
}

function rolesOf(project: Project): Stack["roles"] {
  const instances = instancesOf(project);
  const roles = groupIntoRoles(new Map(instances.map(({ node, service }) => [node, service.image ?? ""])), []);
  return roles.map(([name, nodes]) => {
    const services = new Set(instances.flatMap((instance) => (nodes.includes(instance.node) ? instance.name : [])));
    return { name, services: [...services], nodes };
  });
}

/** A role stands for all its services, unless one of them has its name. */
export function hostsAmong(roles: Stack["roles"], servers: readonly Address[]): Address[] {
  const names = servers.map(({ name }) => name);
  const role = roles.find(({ services }) => services.toSorted().join() === names.toSorted().join());
  const { port } = servers[0]!;
  const isWhole = role !== undefined && !names.includes(role.name) && servers.every((server) => server.port === port);
  return isWhole ? [{ name: role.name, port }] : [...servers];
}

function select(
  files: readonly string[],
  { project }: ComposeFile,
  kept: readonly string[],
  folder: string,
  unharmed: readonly string[],
): Selection {
  const services = kept.length < Object.keys(project.services).length ? kept : undefined;
  const { added, problem } = readIgnoring((ignore) => readCompose({ files, services, ignore }));
  const sockets = [...new Set(kept.flatMap((name) => socketsOf(project.services[name]!)))];
  const ignore = [...added, ...sockets];
  const paths = files.map((file) => pathFrom(folder, file));
  const file = paths.length === 1 ? paths[0] : paths;
  const more = { ...(services && { services }), ...(unharmed.length > 0 && { unharmed }), ...(ignore.length > 0 && { ignore }) };
  return {
    settings: { compose: Object.keys(more).length === 0 ? file : { file, ...more } },
    images: imagesOf(project, kept),
    pull: [pullCommand(files, services)],
    notes: ignoredNotes(ignore),
    problem,
  };
}

/** `file`: all services, without the keys that are refused. @throws ImageError */
export function composeStackOf(files: readonly string[], file: ComposeFile): Stack {
  const { project, variables, secrets } = file;
  const roles = rolesOf(project);
  return {
    platform: "compose",
    folders: [dirname(files[0]!)],
    images: imagesOf(project, Object.keys(project.services)),
    variables: [...Object.entries(variables), ...Object.entries(variablesOfServices(project))],
    variablesFor(names) {
      const services = Object.fromEntries(names.map((name) => [name, project.services[name]!]));
      const own = variablesOfServices({ ...project, services });
      return [...Object.entries(variables), ...Object.entries(variablesOfServices(project)).filter(([name]) => name in own)];
    },
    secrets: [...secrets, secretFilesOf(project)],
    roles,
    nodesOf: (service) => instancesOf(project).flatMap(({ name, node }) => (name === service ? node : [])),
    imagesOf: (service) => [imageNameOf(project, service)],
    describe: (images) => describeServices(project, images),
    inletsOf: (services) => inletsIn(project, services),
    hostsOf: (servers) => hostsAmong(roles, servers),
    select: (kept, folder, unharmed) => select(files, file, kept, folder, unharmed),
  };
}
