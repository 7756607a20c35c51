/** Reads Kubernetes manifests and Helm charts. Each thread builds the result itself, because it holds secrets and functions. */

import { createHash } from "node:crypto";
import { resolve } from "node:path";
import type { Observation } from "../../../../observations/observation.ts";
import { type KubernetesSettings, withKubernetesPaths } from "../../../../scenario/servers/kubernetes.ts";
import { defaultEpochMs } from "../../../../sim/node/clock.ts";
import { notTested } from "../../../../text/notes.ts";
import { threadData } from "../../../common/thread-data.ts";
import { ImageError } from "../../../images/error.ts";
import { renderChart } from "./chart.ts";
import { type Fields, parseSource, type Source } from "./documents.ts";
import type { PodDraft } from "./draft.ts";
import type { Surroundings } from "./environment.ts";
import { shownPath, sourcesAt } from "./files.ts";
import { settleGenerated } from "./generated.ts";
import type { ChartRequest } from "./helm.ts";
import { fixedFieldsOf } from "./immutable.ts";
import type { Manifests } from "./model.ts";
import { Objects, type Reading } from "./objects.ts";
import { type NamedValue, passwordsOf } from "./passwords.ts";
import { podOf } from "./pods.ts";
import { routesOf } from "./routes.ts";
import { type Kind, schemas } from "./schema.ts";
import { secretsOf, variablesOf } from "./secrets.ts";
import { servicesOf } from "./services.ts";
import { addStandIns, describeStandIn } from "./stand-ins/stand-ins.ts";
import { checkClaims } from "./volumes.ts";
import { workloadsOf } from "./workloads.ts";

/** Plain data, which workers get from the main thread. */
interface Loaded {
  readonly sources: readonly Source[];
  readonly notes: readonly string[];
  readonly observations: readonly Observation[];
  /** See Rendered. */
  readonly other?: string | undefined;
  readonly values: readonly NamedValue[];
}

type UpgradeRequest = Pick<ChartRequest, "installed" | "revision">;

const dataIn = (sources: readonly Source[]): Fields[] => sources.flatMap(parseSource).map(({ data }) => data);

function load(
  { file = [], chart, values = [], release = "release", namespace = "default" }: KubernetesSettings,
  epochMs: number,
  upgrade?: UpgradeRequest,
): Loaded {
  const files = file.flatMap(sourcesAt);
  if (chart === undefined) return { sources: files, notes: [], observations: [], values: [] };
  const { text, ...rest } = renderChart({ chart, values, release, namespace, ...upgrade }, epochMs);
  return { sources: [...files, { name: shownPath(chart), text, isRendered: true }], ...rest };
}

function loadOnce(settings: KubernetesSettings, epochMs: number, isFresh: boolean, upgrade?: UpgradeRequest): Loaded {
  const absolute = withKubernetesPaths(settings, resolve);
  const { file, chart, values, release, namespace } = absolute;
  const key = `seedquake kubernetes ${JSON.stringify([file, chart, values, release, namespace, chart && epochMs, upgrade])}`;
  if (isFresh || !threadData.has(key)) threadData.set(key, load(absolute, epochMs, upgrade));
  return threadData.get(key) as Loaded;
}

/** It leaves out the values of Secrets, and the annotations in which charts keep checksums of them. */
function hashOf(objects: Objects): string {
  const described = objects.all(...(Object.keys(schemas) as Kind[])).map(({ kind, namespace, fields }) => {
    if (kind !== "Secret") return [namespace, fields];
    return [namespace, fields.metadata.name, Object.keys({ ...fields.data, ...fields.stringData })];
  });
  const withoutChecksums = (key: string, value: unknown): unknown =>
    key === "annotations" ? Object.entries(Object(value)).filter(([, one]) => !/^[\da-f]{32,}$/.test(String(one))) : value;
  const text = JSON.stringify([objects.namespace, [...objects.ignore.used].sort(), described], withoutChecksums);
  return createHash("sha256").update(text).digest("hex");
}

/** @throws ImageError */
export function manifestsIn(
  sources: readonly Source[],
  reading: Reading = {},
  chart: Pick<Loaded, "values" | "other"> = { values: [] },
  installed: readonly Fields[] = [],
): Manifests {
  const written = sources.flatMap(parseSource);
  const other = dataIn([{ name: "the chart", text: chart.other ?? "", isRendered: true }]);
  settleGenerated(
    written.map(({ data }) => data),
    other,
    installed,
  );
  const objects = new Objects(written, reading);
  const workloads = workloadsOf(objects, reading.alignment);
  const drafts = workloads.flatMap(({ pods }) => pods);
  if (drafts.length === 0)
    throw new ImageError(
      `expected a StatefulSet, Deployment, Pod or Job with a pod to run in ${sources.map(({ name }) => name).join(", ")}, found none; pods that an operator creates cannot be tested`,
    );
  checkClaims(objects, drafts);
  const services = servicesOf(objects.all("Service"), drafts);
  const secrets = secretsOf(objects.all("Secret"));
  const standIns = addStandIns(objects, drafts, services);
  const early = services.filter((one) => objects.find("Service", one.namespace, one.name)!.phase === "pre-install");
  const around = (draft: PodDraft): Surroundings => ({
    objects,
    draft,
    services: draft.phase === "pre-install" && reading.hasUpgradeHooks !== true ? early : services,
  });
  return {
    namespace: objects.namespace,
    workloads: workloads.map((workload) => ({ ...workload, pods: workload.pods.map(around).map(podOf) })),
    services,
    routes: written.flatMap(({ data }) => routesOf(data, objects.namespace)),
    standIns,
    fixed: fixedFieldsOf(objects),
    leftOut: objects.leftOut,
    // The first name of a value is its mask, which baselines store.
    secrets: [...secrets, ...passwordsOf(objects, drafts, chart.values)],
    variables: variablesOf(objects.all("Secret"), drafts.map(around)),
    notes: [
      ...standIns.map((one) => notTested(`the real Secret ${one.name} (pods get ${describeStandIn(one)})`)),
      ...objects.notes,
    ],
    observations: objects.observations,
    hash: hashOf(objects),
  };
}

/**
 * Paths count from the working directory. `epochMs`: that of the runs' machines. `isFresh`: reads the files even if this command has done so.
 * @throws ImageError with a message that has the place, or NotInstalledError
 */
export function readManifests(
  settings: KubernetesSettings & Reading,
  epochMs: number = defaultEpochMs,
  isFresh = false,
): Manifests {
  const { sources, notes, observations, ...ofChart } = loadOnce(settings, epochMs, isFresh);
  const manifests = manifestsIn(sources, settings, ofChart);
  return { ...manifests, notes: [...notes, ...manifests.notes], observations: [...observations, ...manifests.observations] };
}

/** What `helm upgrade` applies where `old` is installed. @throws ImageError */
export function readUpgrade(settings: KubernetesSettings & Reading, old: KubernetesSettings, isFresh: boolean): Manifests {
  // The files beside a chart were not visible to its installation either.
  const own = loadOnce(old, defaultEpochMs, false).sources.filter(({ isRendered }) => isRendered || old.chart === undefined);
  const installed = dataIn(own);
  const upgrade = settings.chart === undefined ? undefined : { installed, revision: 2 };
  const { sources, ...ofChart } = loadOnce(settings, defaultEpochMs, isFresh, upgrade);
  return manifestsIn(sources, settings, ofChart, installed);
}
