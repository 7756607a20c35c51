/** Renders a chart so that the result is the same each time. */

import { createHash } from "node:crypto";
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { parseDocument } from "yaml";
import type { Observation } from "../../../../observations/observation.ts";
import { credentialsAmong } from "../../../../text/credentials.ts";
import { Secrets } from "../../../../text/secrets.ts";
import { cachedSetup } from "../../../apps/executables/setup-cache.ts";
import { reportPaths } from "../../../common/inputs.ts";
import { hashOfContents } from "../../../executables/files/hashes.ts";
import { ImageError } from "../../../images/error.ts";
import { encodeFiles, makeImage, type StartFiles } from "../../../machine/disk/image.ts";
import { readRange } from "../../../syscalls/tree/real-volume.ts";
import { reportChart } from "./chart-inputs.ts";
import { chartNotes } from "./chart-notes.ts";
import { variableNameOf } from "./environment.ts";
import { reading, shownPath } from "./files.ts";
import { type ChartRequest, Helm, valuesNameOf } from "./helm.ts";
import { withLookups } from "./lookups.ts";
import type { NamedValue } from "./passwords.ts";
import { withRevision } from "./revision.ts";
import { simulateHelm } from "./simulated-helm.ts";

export interface Rendered {
  readonly text: string;
  /** For an upgrade: another rendering, which differs in the values that the chart generates. */
  readonly other?: string | undefined;
  readonly notes: readonly string[];
  readonly observations: readonly Observation[];
  /** All values of the files of values, and the defaults of the chart. */
  readonly values: readonly NamedValue[];
}

function leavesOf(value: unknown, path: readonly string[]): [string, string][] {
  if (typeof value === "string" || typeof value === "number") return [[variableNameOf(path.join("_")), String(value)]];
  if (typeof value !== "object" || value === null || path.length > 20) return [];
  return Object.entries(value).flatMap(([key, one]) => leavesOf(one, [...path, key]));
}

/** Each value under the name of its path, such as AUTH_PASSWORD. Helm reports a malformed file. */
function valuesIn(file: Buffer): [string, string][] {
  try {
    return leavesOf(parseDocument(file.toString(), { uniqueKeys: false, logLevel: "silent" }).toJS(), []);
  } catch {
    return [];
  }
}

function defaultsOf(chart: string): NamedValue[] {
  const path = join(chart, "values.yaml");
  return existsSync(path) ? valuesIn(reading(path, () => readFileSync(path))) : [];
}

/** A chart at the top of a project has these beside it. */
const foreignFolders = [".git", "node_modules"];
/** Helm refuses a larger file in a folder, unless .helmignore lists it, as it might an archive of images. */
const maxFileBytes = 5 * 2 ** 20;

/** It follows symbolic links, as Helm does. `above`: the real paths of the folders that contain it. */
function filesAt(real: string, path: string, above: readonly string[] = []): StartFiles {
  const status = statSync(real, { throwIfNoEntry: false });
  // A link may lead out of the chart's folder, and --resume compares only single files.
  if (status && (/\/(?:templates\/|values\.yaml$)/.test(path) || lstatSync(real).isSymbolicLink())) reportPaths([real]);
  if (status?.isFile()) return path.endsWith(".tgz") || status.size <= maxFileBytes ? [[path, readFileSync(real)]] : [];
  if (!status?.isDirectory() || above.includes(realpathSync(real))) return [];
  const names = readdirSync(real).filter((name) => !foreignFolders.includes(name));
  return names.sort().flatMap((name) => filesAt(join(real, name), `${path}/${name}`, [...above, realpathSync(real)]));
}

/** The functions whose result is often the same twice in a row, although it varies. `keys` and `values` follow the random order of Go's maps. */
const varyingCall = /\{\{(?!-? ?\/\*)[^{}]*(?<![\w.$])(?:now|rand[A-Z]\w+|shuffle|(?:keys|values)(?= +[.$(]| *[-|)}]))\b/;
const remoteReference = /"\$ref"\s*:\s*"https?:/;

/** Searches archives of charts too. */
function hasMatch(files: StartFiles, pattern: RegExp): boolean {
  return files.some(([path, bytes]) => {
    try {
      return pattern.test((path.endsWith(".tgz") ? gunzipSync(bytes) : bytes).toString("latin1"));
    } catch {
      return false;
    }
  });
}

function hashOfProgram(executable: string): string {
  const realPath = realpathSync(executable);
  return hashOfContents({ realPath, size: statSync(realPath).size, readAt: (at, length) => readRange(realPath, at, length) });
}

interface Repeatable extends Pick<Rendered, "text" | "other"> {
  /** Otherwise, it is the same only while the cache has it. */
  readonly isPortable: boolean;
}

/** `files`: the chart under the name `chart`, and the values. @throws ImageError */
function renderRepeatably(helm: Helm, chart: string, files: StartFiles, epochMs: number): Repeatable {
  const hasRemoteSchema = hasMatch(files, remoteReference);
  const first = helm.render(hasRemoteSchema);
  if (!hasMatch(files, varyingCall) && helm.render(hasRemoteSchema) === first) return { text: first, isPortable: true };
  const text = simulateHelm({ executable: helm.executable, args: helm.argumentsFor(`./${chart}`), files, epochMs });
  if (text === undefined) return { text: first, other: helm.render(hasRemoteSchema), isPortable: false };
  return { text, other: first, isPortable: true };
}

/** The cache has the result encrypted with the files that it was made from. `values`: the contents of those files. @throws ImageError */
function renderCached(
  helm: Helm,
  request: ChartRequest,
  values: readonly Buffer[],
  epochMs: number,
): Repeatable & Pick<Rendered, "notes"> {
  const { installed, namespace, revision } = request;
  const name = statSync(request.chart).isDirectory() ? "chart" : "chart.tgz";
  const own = reading(request.chart, () => filesAt(request.chart, name));
  helm.copy = installed && withLookups(own, installed, namespace);
  if (revision !== undefined) helm.copy = withRevision(helm.copy ?? own, values, revision) ?? helm.copy;
  const chart = helm.copy === undefined ? name : "chart";
  const files = [...(helm.copy ?? own), ...values.map((bytes, i) => [valuesNameOf(i), bytes] as const)];
  const key = JSON.stringify([helm.argumentsFor(chart), epochMs, hashOfProgram(helm.executable)]);
  const inputs = createHash("sha256").update(encodeFiles(files)).digest("hex");
  const render = () => ({ ...renderRepeatably(helm, chart, files, epochMs), notes: installed ? [] : chartNotes(helm, own) });
  return cachedSetup(key, [], () => [makeImage([]), render()], inputs)[1];
}

/** `epochMs`: that of the runs' machines. @throws ImageError */
export function renderChart(request: ChartRequest, epochMs: number): Rendered {
  const { chart } = request;
  reading(chart, () => reportChart(chart));
  reportPaths(request.values);
  if (!existsSync(chart))
    throw new ImageError(
      `there is no chart ${shownPath(chart)}; seedquake downloads nothing, so get it with \`helm pull\` and name the folder or the .tgz file`,
    );
  const values = request.values.map((file) => reading(file, () => readFileSync(file)));
  const settings = [...values.flatMap(valuesIn), ...defaultsOf(chart)];
  const helm = new Helm(request, (text) => new Secrets(credentialsAmong(settings)).mask(text));
  const { text, other, isPortable, notes } = renderCached(helm, request, values, epochMs);
  const note = `${shownPath(chart)} may generate values such as passwords, and ${helm.executable} does not run in the simulation, so seeds and counterexamples may give other runs on another computer or without the cache; set those values, or put Helm's own executable on the PATH`;
  return {
    text,
    other: request.installed && other,
    notes,
    observations: isPortable ? [] : [{ code: "platform-advice", text: note }],
    values: settings,
  };
}
