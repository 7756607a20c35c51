/** Tells a chart, its values and manifests apart by their contents. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { KubernetesSettings } from "../../../scenario/servers/kubernetes.ts";
import { UsageError } from "../../usage.ts";
import { isFile, isFolder } from "../stores/paths.ts";

const isData = (path: string): boolean => /\.(?:ya?ml|json)$/i.test(path) && isFile(path);

export const isChart = (path: string): boolean =>
  isFile(join(path, "Chart.yaml")) || (/\.(?:tgz|tar\.gz)$/.test(path) && isFile(path));

/** It goes by the text, so that the reader can say what is wrong with a malformed file. */
function hasObjects(file: string): boolean {
  // Without the zeros, UTF-16 reads as ASCII.
  const text = readFileSync(file, "latin1").replace(/^[\x80-\xff]+|\0/g, "");
  const start = /^\s*(?:---\s*)?[{[]/.test(text.replace(/^#.*/gm, "")) ? "[\\s{,]" : "^";
  return ["apiVersion", "kind"].every((key) => new RegExp(`${start}["']?${key}["']? *:`, "m").test(text));
}

/** The path itself, or the manifests of a folder that has other files too. Empty if it has none, or is a Go package. */
function manifestsAt(path: string): string[] {
  if (!isFolder(path)) return isData(path) && hasObjects(path) ? [path] : [];
  const names = readdirSync(path).sort();
  if (names.some((name) => name.endsWith(".go"))) return [];
  // The reader says what to do.
  if (names.some((name) => /^kustomization\.ya?ml$/.test(name))) return [path];
  const files = names.map((name) => join(path, name)).filter(isData);
  const own = files.filter(hasObjects);
  return own.length > 0 && own.length === files.length ? [path] : own;
}

/** Those beside a subchart belong to its parent. */
function valuesBeside(chart: string, project: string): string[] {
  const file = join(dirname(chart), "values.yaml");
  return chart !== resolve(project) && isFile(file) && !isChart(dirname(chart)) ? [file] : [];
}

/** `named`: the arguments of `--app`. The result has absolute paths, and is undefined without a chart or manifests. @throws UsageError */
export function kubernetesInputsOf(project: string, named: readonly string[]): KubernetesSettings | undefined {
  const paths = named.map((one) => resolve(project, one));
  const [chart, second] = paths.filter(isChart);
  const others = paths.filter((path) => !isChart(path));
  const file = others.flatMap(manifestsAt);
  if (chart === undefined && file.length === 0) return undefined;
  const values = others.filter((path) => manifestsAt(path).length === 0);
  const wrong = second ?? values.find((path) => chart === undefined || !isData(path));
  if (wrong !== undefined) {
    const found = wrong === second ? "a second chart" : existsSync(wrong) ? "something else" : "no such file";
    const expected = chart === undefined ? "further manifests" : "a file of values, or manifests";
    throw new UsageError(`--app ${named[paths.indexOf(wrong)]}: expected ${expected}, found ${found}`, "init");
  }
  if (chart === undefined) return { file };
  const all = values.length > 0 ? values : valuesBeside(chart, project);
  return { chart, ...(all.length > 0 && { values: all }), ...(file.length > 0 && { file }) };
}
