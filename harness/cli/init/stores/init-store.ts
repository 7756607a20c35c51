/** `init` for containers among which a built-in client can test a store. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { findDrivers } from "../../../hosts/apps/connect/drivers.ts";
import { builtInClients } from "../../../hosts/clients/index.ts";
import { argument } from "../../../report/words/names.ts";
import { type Started, writeAndDescribe } from "../generated.ts";
import { folder as scenarios } from "../server.ts";
import { lookForImages } from "./images.ts";
import { neededBy } from "./needed.ts";
import { isFile, isFolder, pathFrom } from "./paths.ts";
import { type Recognized, recognize } from "./recognize.ts";
import { type Claim, scenarioTextOf } from "./scenario-text.ts";
import type { DescribedService, Stack } from "./stack.ts";

export const scenarioNames = { compose: "services.yaml", kubernetes: "pods.yaml" } as const;

const archiveNote = "`init` also reads an archive or an OCI layout named images.tar in the project's folder";
const noClaimNote =
  "`supports` lacks persistence, because the store has no claim, so a new pod has none of its data; if it should have one, set that in the values or manifests";

function claimsOf({ platform }: Stack, store: Recognized, kept: readonly DescribedService[]): Claim[] {
  const hasVolume = kept.some((one) => one.hasVolume && !one.isJob && !store.proxies.includes(one.name));
  return [
    ...(platform === "compose" || hasVolume ? (["persistence"] as const) : []),
    ...(platform === "compose" && hasVolume ? (["recreation"] as const) : []),
    ...(store.hasPeers ? (["failover"] as const) : []),
  ];
}

function leftOutNotes({ platform }: Stack, services: readonly DescribedService[], kept: readonly string[]): string[] {
  const names = [...new Set(services.map(({ name }) => name))].filter((name) => !kept.includes(name));
  const remedy = platform === "compose" ? "add it to `services`" : "remove it from `ignore`";
  return names.length === 0 ? [] : [`left out: ${names.join(", ")}; if the store needs one, ${remedy} in the scenario`];
}

/** Undefined if no client recognizes a service. The scenario is tried unless something is missing. */
export async function initStore(project: string, stack: Stack): Promise<Started | undefined> {
  const archive = [...stack.folders, project].map((one) => join(one, "images.tar")).find((one) => isFile(one) || isFolder(one));
  const images = await lookForImages(stack.images, archive);
  const services = stack.describe(images.settings);
  const [store, ...others] = recognize(services, stack, builtInClients);
  if (store === undefined) return undefined;
  const kept = neededBy([...store.servers, ...store.proxies], services);
  const folder = join(project, scenarios);
  const selection = stack.select(kept, folder);
  const supports = claimsOf(
    stack,
    store,
    services.filter(({ name }) => kept.includes(name)),
  );
  const name = scenarioNames[stack.platform];
  const text = scenarioTextOf({
    settings: selection.settings,
    archive: archive && pathFrom(folder, archive),
    connect: store.connect,
    others: others.map(({ connect }) => connect),
    supports,
  });
  const [imageProblem] = selection.images.flatMap((image) => images.problems.get(image.name) ?? []);
  const { install } = findDrivers(store.client, [...stack.folders, process.cwd()]);
  const missing = [
    ...(imageProblem === undefined ? [] : selection.pull),
    ...(install === undefined ? [] : [install]),
    ...(store.unset === undefined ? [] : [`set ${store.unset} to the password, in the environment`]),
  ];
  const problems = [selection.problem ?? [], imageProblem ?? []].flat();
  const notes = [
    ...leftOutNotes(stack, services, kept),
    ...selection.notes,
    ...(supports.includes("persistence") ? [] : [noClaimNote]),
    ...(imageProblem !== undefined && archive === undefined ? [archiveNote] : []),
  ];
  mkdirSync(folder, { recursive: true });
  return {
    lines: [
      `recognized ${store.client.name}`,
      writeAndDescribe(join(folder, name), text),
      ...problems.map((problem) => `still needed: ${problem}`),
      ...notes.map((note) => `note: ${note}`),
    ],
    next: ["next", ...[...missing, `npx seedquake run ${argument(join(folder, name))}`].map((step) => `  ${step}`)],
    search: missing.length + problems.length > 0 ? undefined : [join(scenarios, name), "--runs", "3"],
    hasFailed: selection.problem !== undefined,
  };
}
