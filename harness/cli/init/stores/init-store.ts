/** `init` for containers among which a built-in client can test a store. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { findDrivers } from "../../../hosts/apps/connect/drivers.ts";
import { builtInClients } from "../../../hosts/clients/index.ts";
import { argument } from "../../../report/words/names.ts";
import { formatUs } from "../../../text/units.ts";
import { type Started, usersText, writeAndDescribe } from "../generated.ts";
import type { Search } from "../search.ts";
import { folder as scenarios } from "../server.ts";
import { connectOf } from "./entry.ts";
import { type FoundImages, lookForImages } from "./images.ts";
import { neededBy } from "./needed.ts";
import { observerFor } from "./observing.ts";
import { isFile, isFolder, pathFrom } from "./paths.ts";
import { type Recognized, recognize } from "./recognize.ts";
import { type Claim, scenarioTextOf } from "./scenario-text.ts";
import { type Draft, type Settled, settle } from "./settle.ts";
import type { DescribedService, Selection, Stack } from "./stack.ts";

export const scenarioNames = { compose: "services.yaml", kubernetes: "pods.yaml" } as const;

export interface StoreOptions {
  readonly project: string;
  /** How long the store may be observed, in ms. */
  readonly limitMs: number;
  progress(line: string): void;
}

const archiveNote = "`init` also reads an archive or an OCI layout named images.tar in the project's folder";
const noClaimNote =
  "`supports` lacks persistence, because the store has no claim, so a new pod has none of its data; if it should have one, set that in the values or manifests";

const nameOf = ({ entry, servers }: Recognized): string => `${entry.client.name} (${servers.join(", ")})`;

/** Whether this store runs as a part of the tested one, as etcd does for Patroni. */
const isAmong = ({ servers }: Recognized, { kept }: Draft): boolean => servers.every((name) => kept.includes(name));

/** The scenarios for one store. */
class StoreSetUp {
  readonly stack: Stack;
  readonly services: readonly DescribedService[];
  readonly store: Recognized;
  private readonly others: readonly Recognized[];
  private readonly folder: string;
  private readonly archive: string | undefined;
  /** Each takes a call of Compose. */
  private readonly selections = new Map<string, Selection>();

  constructor(
    stack: Stack,
    services: readonly DescribedService[],
    [store, ...others]: readonly Recognized[],
    paths: { readonly folder: string; readonly archive: string | undefined },
  ) {
    this.stack = stack;
    this.services = services;
    this.store = store!;
    this.others = others;
    this.folder = paths.folder;
    this.archive = paths.archive;
  }

  /** If the store's own images are there, no service is waited for that only might be a job. */
  guess({ problems }: FoundImages): Draft {
    const { stack, services, store } = this;
    const own = [...store.servers, ...store.proxies];
    const lacksImage = (name: string): boolean => stack.imagesOf(name).some((image) => problems.has(image));
    const canRun = !own.some(lacksImage);
    const kept = neededBy(
      own,
      services.map((one) => (canRun && one.isJob === undefined && lacksImage(one.name) ? { ...one, isJob: false } : one)),
    );
    return { entry: store.entry, kept, idle: [], date: undefined, hasFailover: false };
  }

  selectionOf({ kept, idle }: Pick<Draft, "kept" | "idle">): Selection {
    const key = `${kept} ${idle}`;
    if (!this.selections.has(key)) this.selections.set(key, this.stack.select(kept, this.folder, idle));
    return this.selections.get(key)!;
  }

  textOf(draft: Draft): string {
    return scenarioTextOf({
      settings: this.selectionOf(draft).settings,
      archive: this.archive && pathFrom(this.folder, this.archive),
      connect: connectOf(draft.entry, this.stack),
      others: this.others.map((other) => ({
        name: nameOf(other),
        connect: connectOf(other.entry, this.stack),
        settings: isAmong(other, draft)
          ? undefined
          : this.selectionOf({ kept: neededBy([...other.servers, ...other.proxies], this.services), idle: [] }).settings,
      })),
      supports: this.claimsOf(draft),
      date: draft.date,
    });
  }

  notesOf(draft: Draft): string[] {
    const left = [...new Set(this.services.map(({ name }) => name))].filter((name) => !draft.kept.includes(name));
    const remedy = this.stack.platform === "compose" ? "add it to `services`" : "remove it from `ignore`";
    return [
      ...(left.length === 0 ? [] : [`left out: ${left.join(", ")}; if the store needs one, ${remedy} in the scenario`]),
      ...draft.idle.map(
        (name) =>
          `${name} never listened, so it is not in \`connect\`, and gets no faults; if it should be a server, its start has failed`,
      ),
      ...this.others
        .filter((other) => !isAmong(other, draft))
        .map((other) => `${nameOf(other)} is not tested; to test it, copy the scenario, and follow the comment in it`),
      ...this.selectionOf(draft).notes,
      ...(this.claimsOf(draft).includes("persistence") ? [] : [noClaimNote]),
      ...(draft.date === undefined ? [] : [`\`date\` is ${draft.date}, since a certificate is not valid on the default date`]),
    ];
  }

  private among(names: readonly string[]): DescribedService[] {
    return this.services.filter(({ name }) => names.includes(name));
  }

  private claimsOf({ entry, kept, hasFailover }: Draft): Claim[] {
    const { store, stack } = this;
    const hasVolume = this.among(kept).some(({ name, hasVolume, isJob }) => hasVolume && !isJob && !store.proxies.includes(name));
    return [
      ...(stack.platform === "compose" || hasVolume ? (["persistence"] as const) : []),
      ...(stack.platform === "compose" && hasVolume ? (["recreation"] as const) : []),
      ...(hasFailover ? (["failover"] as const) : []),
      ...(entry.client.maintenance === undefined ? [] : (["maintenance"] as const)),
    ];
  }
}

/** The steps without which the store cannot start, and the problems that need an explanation. */
function obstaclesOf(setUp: StoreSetUp, draft: Draft, images: FoundImages): { steps: string[]; problems: string[] } {
  const { stack, store } = setUp;
  const selection = setUp.selectionOf(draft);
  const [imageProblem] = selection.images.flatMap((image) => images.problems.get(image.name) ?? []);
  const { install } = findDrivers(store.entry.client, [...stack.folders, process.cwd()]);
  const isUnset = store.unset !== undefined && !process.env[store.unset];
  return {
    steps: [
      ...(imageProblem === undefined ? [] : selection.pull),
      ...(install === undefined ? [] : [install]),
      ...(isUnset ? [`set ${store.unset} to the password, in the environment`] : []),
    ],
    problems: [selection.problem ?? [], imageProblem ?? []].flat(),
  };
}

function uncheckedNote({ stack, store }: StoreSetUp, why: string): string {
  const hasSeveral = store.servers.flatMap((name) => stack.nodesOf(name)).length > 1;
  const failover = hasSeveral ? ". If another server takes over from one that stays down, add failover to `supports`" : "";
  return `note: \`connect\` and \`supports\` are a guess, and are not checked, ${why}${failover}`;
}

function observeStore(setUp: StoreSetUp, guess: Draft, file: string, { limitMs, progress }: StoreOptions): Promise<Settled> {
  progress(`starting ${guess.kept.join(", ")} in the simulation to see how they behave, for up to ${formatUs(limitMs * 1_000)}`);
  return settle(setUp, guess, observerFor(file, limitMs));
}

/** The primary stays down only in the fourth run of the standard disruptions. */
function searchOf(name: string, { hasFailover }: Draft): Search {
  return { args: [join(scenarios, name), "--runs", hasFailover ? "4" : "3"], hasLongRuns: true };
}

/** Undefined if no client recognizes a service. */
export async function initStore(stack: Stack, options: StoreOptions): Promise<Started | undefined> {
  const { project } = options;
  const archive = [...stack.folders, project].map((one) => join(one, "images.tar")).find((one) => isFile(one) || isFolder(one));
  const images = await lookForImages(stack.images, archive);
  const services = stack.describe(images.settings);
  const stores = recognize(services, stack, builtInClients);
  if (stores.length === 0) return undefined;
  const [folder, name] = [join(project, scenarios), scenarioNames[stack.platform]];
  const file = join(folder, name);
  mkdirSync(folder, { recursive: true });
  const setUp = new StoreSetUp(stack, services, stores, { folder, archive });
  const guess = setUp.guess(images);
  const { steps, problems } = obstaclesOf(setUp, guess, images);
  const [isBlocked, isUsers] = [steps.length + problems.length > 0, usersText(file) !== undefined];
  const settled = isBlocked || isUsers ? undefined : await observeStore(setUp, guess, file, options);
  const { draft = guess, outcome } = settled ?? {};
  const lines = [
    ...(settled?.lines ?? []),
    ...(isBlocked ? [uncheckedNote(setUp, "since the store cannot start yet; run `init` again after the steps below")] : []),
    ...(outcome === "late"
      ? [uncheckedNote(setUp, "since the time was up during the start; run `init` again with --time 10m")]
      : []),
    ...setUp.notesOf(draft).map((note) => `note: ${note}`),
  ];
  return {
    lines: [
      `recognized ${draft.entry.client.name}`,
      writeAndDescribe(file, setUp.textOf(draft)),
      ...problems.map((problem) => `still needed: ${problem}`),
      ...(isUsers ? [] : lines),
      ...(images.settings.size === 0 && archive === undefined ? [`note: ${archiveNote}`] : []),
    ],
    next: ["next", ...[...steps, `npx seedquake run ${argument(file)}`].map((step) => `  ${step}`)],
    search: outcome === "works" || (isUsers && !isBlocked) ? searchOf(name, draft) : undefined,
    hasFailed: outcome === "fails" || setUp.selectionOf(draft).problem !== undefined,
  };
}
