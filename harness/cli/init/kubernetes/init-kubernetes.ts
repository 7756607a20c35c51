/** `init` for a Helm chart or manifests: writes scenarios for the service and the stores among their workloads. */

import { dirname, relative } from "node:path";
import { storeClients } from "../../../hosts/clients/index.ts";
import type { Manifests, PodSpec, StandIn } from "../../../hosts/containers/kubernetes/manifests/model.ts";
import { readManifests } from "../../../hosts/containers/kubernetes/manifests/read.ts";
import { describeStandIn } from "../../../hosts/containers/kubernetes/manifests/stand-ins/stand-ins.ts";
import { wantedImagesOf } from "../../../hosts/containers/kubernetes/prepare.ts";
import { argument } from "../../../report/words/names.ts";
import { type KubernetesSettings, mainPathOf, withKubernetesPaths } from "../../../scenario/servers/kubernetes.ts";
import type { Started } from "../generated.ts";
import { initStack } from "../init-stack.ts";
import { ignoredNotes, readIgnoring } from "../stores/ignoring.ts";
import type { StoreOptions } from "../stores/part.ts";
import { isFolder, pathFrom } from "../stores/paths.ts";
import type { Selection, Stack } from "../stores/stack.ts";
import { inletsIn } from "./inlets.ts";
import { describeWorkloads, hostsIn } from "./workloads.ts";

const pullCommandsOf = (manifests: Manifests): string[] =>
  wantedImagesOf(manifests).map(({ name }) => `docker pull ${argument(name)}`);
const shown = (path: string): string => argument(relative(".", path) || ".");

/** The sidecars that only publish metrics or reload a changed configuration. Their images need not be pulled, so nothing but the name can tell. */
function helpersIn({ workloads }: Manifests, kept: readonly string[]): string[] {
  const containers = workloads.flatMap(({ name, pods }) =>
    kept.includes(name) ? pods[0]!.containers.map((one) => ({ ...one, isDefault: one.name === pods[0]!.defaultContainer })) : [],
  );
  const isHelper = (name: string): boolean =>
    containers.every((one) => one.name !== name || (!one.isDefault && /(?:exporter|reloader)[^/]*$/.test(one.image)));
  return [...new Set(containers.map(({ name }) => name))].filter(isHelper);
}

/** Returns the entries of `ignore` that leave only these workloads. */
function unneededIn(all: Manifests, kept: readonly string[]): string[] {
  return [
    ...all.workloads.flatMap(({ kind, name }) => (kept.includes(name) ? [] : `${kind}/${name}`)),
    ...helpersIn(all, kept).map((name) => `Container/${name}`),
  ];
}

const isSecret = (entry: string): boolean => entry.startsWith("Secret/");

function standInNote(standIn: StandIn): string {
  const remedy = `for other values, remove Secret/${standIn.name} from \`ignore\`, and add a manifest under \`file\``;
  return `the Secret ${standIn.name} is missing, so each run makes ${describeStandIn(standIn)}; ${remedy}`;
}

function valuesNotes({ chart, values }: KubernetesSettings): string[] {
  if (chart === undefined) return [];
  if (values !== undefined) return [`the chart has the values of ${values.map(shown).join(", ")}`];
  return [`the chart has its default values; to use yours: npx seedquake init --app ${shown(chart)} --app my-values.yaml`];
}

function select(
  inputs: KubernetesSettings,
  all: Manifests,
  kept: readonly string[],
  folder: string,
  unharmed: readonly string[],
): Selection {
  const helpers = helpersIn(all, kept);
  const unneeded = unneededIn(all, kept);
  const { result = all, added, problem } = readIgnoring((more) => readManifests({ ...inputs, ignore: [...unneeded, ...more] }));
  const ignore = [...unneeded, ...added];
  const settings = {
    ...withKubernetesPaths(inputs, (path) => pathFrom(folder, path)),
    ...(unharmed.length > 0 && { unharmed }),
    ...(ignore.length > 0 && { ignore }),
  };
  const isShort = Object.keys(settings).length === 1 && settings.file?.length === 1;
  return {
    settings: { kubernetes: isShort ? settings.file![0] : settings },
    images: wantedImagesOf(result),
    pull: pullCommandsOf(result),
    notes: [
      ...(helpers.length === 0 ? [] : [`left out, as exporters or reloaders: the containers ${helpers.join(", ")}`]),
      ...ignoredNotes(added.filter((entry) => !isSecret(entry))),
      ...result.standIns.map(standInNote),
      ...valuesNotes(inputs),
    ],
    problem,
  };
}

function stackOf(inputs: KubernetesSettings, manifests: Manifests): Stack {
  const main = mainPathOf(inputs);
  const podsOf = (service: string): readonly PodSpec[] => manifests.workloads.find(({ name }) => name === service)!.pods;
  const variables = Object.entries(manifests.variables).filter(([name]) => /^[A-Za-z_]\w*$/.test(name));
  const settings = describeWorkloads(manifests, new Map()).map(({ command, env, files }) => ({
    ...env,
    ...files,
    command: command.join(" "),
  }));
  return {
    platform: "kubernetes",
    folders: [...(isFolder(main) ? [main] : []), dirname(main)],
    images: wantedImagesOf(manifests),
    variables,
    variablesFor(names) {
      const unneeded = unneededIn(manifests, names);
      const { result = manifests } = readIgnoring((more) => readManifests({ ...inputs, ignore: [...unneeded, ...more] }));
      return variables.filter(([name, value]) => result.variables[name] === value);
    },
    secrets: manifests.secrets,
    // A chart may put a password from its values anywhere.
    privateSettings: settings,
    roles: manifests.workloads.map(({ name, pods }) => ({ name, services: [name], nodes: pods.map(({ node }) => node) })),
    nodesOf: (service) => podsOf(service).map(({ node }) => node),
    imagesOf: (service) => podsOf(service)[0]!.containers.map(({ image }) => image),
    describe: (images) => describeWorkloads(manifests, images),
    inletsOf: (services) => inletsIn(manifests, services),
    hostsOf: (servers) => hostsIn(manifests, servers),
    select: (kept, folder, unharmed) => select(inputs, manifests, kept, folder, unharmed),
  };
}

/** `inputs`: with absolute paths. */
export async function initKubernetes(inputs: KubernetesSettings, options: StoreOptions): Promise<Started> {
  const reading = readIgnoring((more) => readManifests({ ...inputs, ignore: [...more] }));
  const { result: manifests, problem } = reading;
  const refusal = reading.added.every(isSecret) ? undefined : reading.refusal;
  const started = manifests && (await initStack(stackOf(inputs, manifests), options));
  if (started !== undefined) return started;
  const stores = storeClients.map(({ name }) => name).join(", ");
  const unknown = `no workload was recognized as an application that serves HTTP, or as one of ${stores}; write a scenario with \`kubernetes\` and \`connect\`, or an app file with a client of your own`;
  const problems = new Set([refusal ?? [], problem ?? unknown].flat());
  return {
    lines: [
      "nothing was written",
      ...[...problems].map((one) => `still needed: ${one}`),
      ...valuesNotes(inputs).map((note) => `note: ${note}`),
      ...(problem === undefined ? [] : ["note: repeat --app to add values, or manifests such as a ConfigMap"]),
    ],
    next:
      manifests === undefined || refusal !== undefined
        ? []
        : ["the images", ...pullCommandsOf(manifests).map((one) => `  ${one}`)],
    hasFailed: true,
  };
}
