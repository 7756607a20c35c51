/** Tells scenarios from the other YAML files that lie beside them. */

import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readYaml } from "../scenario/text/yaml.ts";

/** Compose files, manifests, rule files, the configuration of Alertmanager and OpenAPI documents. */
const isOfOtherFormat = (text: string): boolean =>
  /^"?(?:groups|services|route|apiVersion|openapi|swagger)"?:|^kind: *"?(?:PrometheusRule|List)/m.test(text) &&
  !/^workload:/m.test(text);

/** Whether Helm gives this file a meaning. A scenario may lie elsewhere in a chart's folder. `path`: absolute. */
function isPartOfChart(path: string): boolean {
  for (let folder = dirname(path); folder !== dirname(folder); folder = dirname(folder)) {
    const isHelms = /^[/\\](?:values\.yaml$|ci[/\\].*values\.yaml$|(?:templates|charts|crds)[/\\])/.test(
      path.slice(folder.length),
    );
    if (isHelms && existsSync(join(folder, "Chart.yaml"))) return true;
  }
  return false;
}

/** The absolute paths of the files of values that a scenario names, also in its cases and for its old version. */
function valuesNamedBy(file: string, text: string): string[] {
  const within = (value: unknown): unknown[] => {
    if (typeof value !== "object" || value === null) return [];
    return Object.entries(value).flatMap(([key, field]) =>
      key === "kubernetes" ? [field].flat().flatMap((settings) => Object(settings).values ?? []) : within(field),
    );
  };
  const yaml = /\bkubernetes\b/.test(text) ? readYaml(text) : {};
  const named = "data" in yaml ? within(yaml.data) : [];
  return named.flatMap((path) => (typeof path === "string" ? resolve(dirname(file), path) : []));
}

/** `textOf`: undefined for a file that cannot be read. That one stays, so that loading it reports the error. */
export function withoutSupportingFiles(files: readonly string[], textOf: (file: string) => string | undefined): string[] {
  const candidates = files.filter((file) => !isPartOfChart(resolve(file))).map((file) => ({ file, text: textOf(file) ?? "" }));
  const values = new Set(candidates.flatMap(({ file, text }) => valuesNamedBy(file, text)));
  return candidates.flatMap(({ file, text }) => (isOfOtherFormat(text) || values.has(resolve(file)) ? [] : file));
}
