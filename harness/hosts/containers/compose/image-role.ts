/** A node of a role with `image`, as the service of a compose file that it amounts to. */

import { join } from "node:path/posix";
import { dataFolder } from "../../apps/native/node.ts";
import type { CommandNode, ImageRole } from "../../common/define.ts";
import { argumentsOf, configOf } from "../../common/native-roles.ts";
import type { ListedImage } from "../../images/archive.ts";
import type { Service } from "../../images/compose/model.ts";
import { plainDirectory, textFile } from "../../images/file-tree.ts";
import { treeOf } from "../../images/store.ts";
import { processOf, type ServiceSpec } from "./spec.ts";

/** Plain data. */
export interface ImageNode {
  readonly node: string;
  readonly name: string;
  readonly service: Service;
  readonly config: Readonly<Record<string, string>>;
}

/** `fromFile`: the variables of its `envFile`. @throws if a function of the role does */
export function imageNodeOf(role: ImageRole, node: CommandNode, fromFile: CommandNode["env"]): ImageNode {
  const { entrypoint, args, env, user } = role;
  const variables = Object.entries({ ...fromFile, ...(typeof env === "function" ? env(node) : env) });
  const service: Service = {
    entrypoint: entrypoint && [...entrypoint],
    command: args && argumentsOf(role, node),
    environment: Object.fromEntries(variables.map(([name, value]) => [name, value === undefined ? null : String(value)])),
    user,
    depends_on: {},
    networks: {},
    labels: {},
    volumes: [],
    secrets: [],
    configs: [],
  };
  return { node: node.id, name: node.role, service, config: configOf(role, node) };
}

/** @throws ImageError */
export function specOfImageNode({ config, ...rest }: ImageNode, image: ListedImage): ServiceSpec {
  const instance = { ...rest, number: 1 };
  const tree = treeOf(image);
  const process = processOf(instance, image, tree, true);
  const { uid, gid } = process.startup.credentials;
  const owner = { uid: uid[0], gid: gid[0] };
  tree.ensureDirectory(dataFolder, { ...plainDirectory, ...owner });
  for (const [path, text] of Object.entries(config)) tree.put(join(dataFolder, path), { ...textFile(text), ...owner });
  return {
    ...instance,
    image,
    tree,
    ...process,
    mounts: Object.keys(image.settings.Volumes ?? {}).map((path) => ({
      target: tree.resolve(path),
      isReadOnly: false,
      isVolume: true,
    })),
    dependsOn: [],
    awaitedAs: [],
    hasCommands: false,
    stamp: JSON.stringify(config),
  };
}
