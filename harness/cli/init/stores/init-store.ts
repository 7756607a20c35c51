/** Writes the scenarios for the stores of a stack. */

import { join } from "node:path";
import { findDrivers } from "../../../hosts/apps/connect/drivers.ts";
import { unsupportedPlatform } from "../../../hosts/executables/limits.ts";
import { usersText, writeAndDescribe } from "../generated.ts";
import { applicationsAmong } from "../http/applications.ts";
import { connectOf } from "./entry.ts";
import type { FoundImages } from "./images.ts";
import { neededBy } from "./needed.ts";
import { observerFor } from "./observing.ts";
import { announceStart, type Part, type StoreOptions, type Survey } from "./part.ts";
import { pathFrom } from "./paths.ts";
import type { Recognized } from "./recognize.ts";
import { type Claim, scenarioTextOf } from "./scenario-text.ts";
import { type Draft, type Settled, settle } from "./settle.ts";
import { type DescribedService, mentions, type Selection, type Stack } from "./stack.ts";

export const scenarioNames = { compose: "services.yaml", kubernetes: "pods.yaml" } as const;

const noClaimNote =
  "`supports` lacks persistence, because the store has no claim, so a new pod has none of its data; if it should have one, set that in the values or manifests";

const nameOf = ({ entry, servers }: Recognized): string => `${entry.client.name} (${servers.join(", ")})`;

/** Whether a store is a part of another, as etcd is of Patroni. */
function isPartOf(part: Recognized, whole: Recognized): boolean {
  const isUsed = part.containers.some((one) => whole.containers.some((user) => user === one || mentions(user, one)));
  return part !== whole && isUsed;
}

/** The scenarios for one store. */
class StoreSetUp {
  readonly stack: Stack;
  readonly services: readonly DescribedService[];
  readonly store: Recognized;
  private readonly others: readonly Recognized[];
  private readonly applications: readonly DescribedService[];
  private readonly folder: string;
  private readonly archive: string | undefined;
  /** Each takes a call of Compose. */
  private readonly selections = new Map<string, Selection>();

  constructor({ stack, services, stores, folder, archive }: Survey, store: Recognized) {
    this.stack = stack;
    this.services = services;
    this.store = store;
    this.others = stores.filter((other) => isPartOf(other, store));
    this.applications = applicationsAmong(services, stores);
    this.folder = folder;
    this.archive = archive;
  }

  /** If the store's own images are there, it does not wait for that of the application's job, or of what only might be a job. */
  guess({ problems }: FoundImages): Draft {
    const { stack, services, store } = this;
    const own = [...store.servers, ...store.proxies];
    const lacksImage = (name: string): boolean => stack.imagesOf(name).some((image) => problems.has(image));
    const canRun = !own.some(lacksImage);
    const marked = services.map((one): DescribedService => {
      if (!canRun || !lacksImage(one.name)) return one;
      if (!one.isJob) return { ...one, isJob: false };
      const isApplication = this.applications.some(({ image, needs }) => image === one.image || needs.includes(one.name));
      return { ...one, isApplication };
    });
    const kept = neededBy(own, marked);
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
      others: this.others.map((other) => ({ name: nameOf(other), connect: connectOf(other.entry, this.stack) })),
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
function obstaclesOf(
  setUp: StoreSetUp,
  draft: Draft,
  images: FoundImages,
): Pick<Part, "steps" | "toPull"> & { problems: string[]; lacksDriver: boolean } {
  const { stack, store } = setUp;
  const selection = setUp.selectionOf(draft);
  const imageProblem = images.explain(selection.images);
  const { install } = findDrivers(store.entry.client, [...stack.folders, process.cwd()]);
  const isUnset = store.unset !== undefined && !process.env[store.unset];
  return {
    toPull: imageProblem === undefined ? [] : draft.kept,
    steps: [
      ...(install === undefined ? [] : [install]),
      ...(isUnset ? [`set ${store.unset} to the password of ${store.servers[0]}, in the environment`] : []),
    ],
    lacksDriver: install !== undefined,
    problems: [selection.problem ?? [], imageProblem ?? []].flat(),
  };
}

function uncheckedNote({ stack, store }: StoreSetUp, why: string): string {
  const hasSeveral = store.servers.flatMap((name) => stack.nodesOf(name)).length > 1;
  const failover = hasSeveral ? ". If another server takes over from one that stays down, add failover to `supports`" : "";
  return `note: \`connect\` and \`supports\` are a guess, and are not checked, ${why}${failover}`;
}

function observeStore(setUp: StoreSetUp, guess: Draft, file: string, options: StoreOptions): Promise<Settled> {
  announceStart(guess.kept, options);
  return settle(setUp, guess, observerFor(file, options.limitMs));
}

async function initStore(survey: Survey, store: Recognized, file: string, options: StoreOptions): Promise<Part> {
  const { images } = survey;
  const setUp = new StoreSetUp(survey, store);
  const guess = setUp.guess(images);
  const { toPull, steps, problems, lacksDriver } = obstaclesOf(setUp, guess, images);
  const isBlocked = steps.length + problems.length > 0 || unsupportedPlatform() !== undefined;
  const lacksOnlyDriver = lacksDriver && steps.length + problems.length === 1 && unsupportedPlatform() === undefined;
  const obstacle = lacksOnlyDriver ? "the driver of its client is not installed" : "the store cannot start yet";
  const isUsers = usersText(file) !== undefined;
  const settled = isBlocked || isUsers ? undefined : await observeStore(setUp, guess, file, options);
  const { draft = guess, outcome } = settled ?? {};
  const lines = [
    ...(settled?.lines ?? []),
    ...(isBlocked ? [uncheckedNote(setUp, `since ${obstacle}; run \`init\` again after the steps below`)] : []),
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
    ],
    file,
    toPull,
    steps,
    outcome: setUp.selectionOf(draft).problem !== undefined ? "fails" : (outcome ?? (isBlocked ? "blocked" : "works")),
    // The primary stays down only in the fourth run of the standard disruptions.
    tableRuns: draft.hasFailover ? 4 : 3,
  };
}

/** Writes a scenario for each store that is no part of an earlier one. Each but the first has its server in its name. */
export async function initStores(survey: Survey, options: StoreOptions): Promise<Part[]> {
  const { stack, stores, folder } = survey;
  const parts: Part[] = [];
  for (const [i, store] of stores.entries()) {
    if (stores.slice(0, i).some((earlier) => isPartOf(store, earlier))) continue;
    const fileWith = (suffix: string): string => join(folder, scenarioNames[stack.platform].replace(".", `${suffix}.`));
    const files = ["", `-${store.servers[0]}`, `-${store.servers[0]}-${i}`].map(fileWith);
    const file = files.find((one) => !parts.some((part) => part.file === one))!;
    parts.push(await initStore(survey, store, file, options));
  }
  return parts;
}
