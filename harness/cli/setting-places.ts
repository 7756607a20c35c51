/** Says where the settings of a remedy go: into a compose file, manifests, or a chart's values. */

import { join } from "node:path";
import { mainFileOf, type PlatformApp } from "../scenario/servers/platform.ts";
import { readYaml } from "../scenario/text/yaml.ts";
import { linesOf } from "./source-lines.ts";

/** Charts have no standard for this, but these are the usual names. */
const usualKey = /^(?:extra|custom|common|extended|additional)?(?:config|configuration|flags|args)$/i;
const sidecar = /metrics|exporter|sentinel|proxy|backup|init|permissions|sysctl/i;
const max = { depth: 3, keys: 3 } as const;

function pathsIn(values: unknown, depth: number): string[][] {
  if (depth === 0 || typeof values !== "object" || values === null || Array.isArray(values)) return [];
  return Object.entries(values).flatMap(([key, value]) => {
    if (usualKey.test(key)) return [[key]];
    return sidecar.test(key) ? [] : pathsIn(value, depth - 1).map((path) => [key, ...path]);
  });
}

/** The keys of a values.yaml that probably take a server's settings, the least nested first. */
export function settingKeysIn(text: string): string[] {
  const yaml = readYaml(text);
  const paths = "data" in yaml ? pathsIn(yaml.data, max.depth) : [];
  paths.sort((a, b) => a.length - b.length);
  return paths.slice(0, max.keys).map((path) => path.join("."));
}

/** A sentence. */
export function describeSettingPlace(app: PlatformApp): string {
  const start = "Server settings go into";
  if (app.compose !== undefined) return `${start} the service's \`command\`, or its configuration file.`;
  if (app.kubernetes?.chart === undefined) return `${start} the container's \`args\`, or its ConfigMap.`;
  const values = linesOf(join(mainFileOf(app), "values.yaml")) ?? [];
  const keys = settingKeysIn(values.join("\n")).map((key) => `\`${key}\``);
  if (keys.length === 0) return `${start} the chart's values; \`helm show values\` lists their keys.`;
  return `${start} the chart's values, probably under ${keys.join(" or ")}.`;
}
