/** `init` beside a compose file whose servers speak the protocol of a built-in client. */

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { variablesOfServices } from "../../../hosts/apps/compose/connectable.ts";
import { findDrivers } from "../../../hosts/apps/connect/drivers.ts";
import { builtInClients } from "../../../hosts/clients/index.ts";
import type { ImageSettings } from "../../../hosts/images/archive.ts";
import type { Project } from "../../../hosts/images/compose/model.ts";
import type { ComposeFile } from "../../../hosts/images/compose/read.ts";
import { groupIntoRoles, imageNameOf, instancesOf } from "../../../hosts/images/compose/topology.ts";
import { ImageError } from "../../../hosts/images/error.ts";
import { findImages } from "../../../hosts/images/find.ts";
import { type Recognized, recognize, type Surroundings } from "./recognize.ts";
import { describeServices } from "./services.ts";

export interface ConnectSetUp {
  /** The cluster that the scenario tests, and the others. */
  readonly chosen: Recognized;
  readonly others: readonly Recognized[];
  /** The archive with the images, if there is one beside the compose file. */
  readonly archive: string | undefined;
  /** Why the images cannot be used yet. */
  readonly imageProblem: string | undefined;
  /** The command that installs the missing drivers. */
  readonly install: string | undefined;
}

async function readImages(
  project: Project,
  archive: string | undefined,
): Promise<{ images: Record<string, ImageSettings>; problem?: string }> {
  const names = Object.keys(project.services);
  const wanted = names.map((name) => ({
    name: imageNameOf(project, name),
    whose: `the service ${name}`,
    remedy: "docker compose pull",
  }));
  try {
    const found = await findImages(wanted, archive === undefined ? [] : [archive]);
    return { images: Object.fromEntries(names.map((name, i) => [name, found[i]!.settings])) };
  } catch (error) {
    if (error instanceof ImageError) return { images: {}, problem: error.message };
    throw error;
  }
}

function rolesOf(project: Project): Surroundings["roles"] {
  const instances = instancesOf(project);
  const roles = groupIntoRoles(new Map(instances.map(({ node, service }) => [node, service.image ?? ""])), []);
  return roles.map(([name, nodes]) => {
    const services = new Set(instances.flatMap((instance) => (nodes.includes(instance.node) ? instance.name : [])));
    return { name, services: [...services], nodes: nodes.length };
  });
}

/** `path`: that of the compose file. Undefined if no client recognizes a service. */
export async function findConnectSetUp(
  path: string,
  { project, variables, secrets }: ComposeFile,
): Promise<ConnectSetUp | undefined> {
  const archive = [join(dirname(path), "images.tar")].find((file) => existsSync(file));
  const { images, problem } = await readImages(project, archive);
  const [chosen, ...others] = recognize(describeServices(project, images), {
    clients: builtInClients,
    roles: rolesOf(project),
    variables: [...Object.entries(variables), ...Object.entries(variablesOfServices(project))],
    secrets,
  });
  if (chosen === undefined) return undefined;
  const { install } = findDrivers(chosen.client, [dirname(path), process.cwd()]);
  return { chosen, others, archive, imageProblem: problem, install };
}
