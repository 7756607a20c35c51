/** Where `helm install` on a cluster would differ from the rendering that is tested. */

import { notTested } from "../../../../text/notes.ts";
import { ImageError } from "../../../images/error.ts";
import type { StartFiles } from "../../../machine/disk/image.ts";
import type { Helm } from "./helm.ts";
import { isTemplate, unpacked } from "./lookups.ts";

/** Helm has these schemas built in. */
const draft = /^https?:\/\/json-schema\.org\/(?:draft-0[467]\/|draft\/20(?:19-09|20-12)\/)?schema#?$/;

/** Whether Helm can apply a schema without fetching anything. */
function isSelfContained(schema: Buffer): boolean {
  let isLocal = true;
  try {
    JSON.parse(schema.toString(), (key, value) => {
      if (typeof value === "string" && /^\$\w*ref$/i.test(key)) isLocal &&= value.startsWith("#");
      if (typeof value === "string" && key === "$schema") isLocal &&= draft.test(value);
      return value;
    });
  } catch {
    return false;
  }
  return isLocal;
}

function schemaNotes(helm: Helm, files: StartFiles): string[] {
  const schemas = files.filter(([path]) => path.endsWith("/values.schema.json"));
  if (schemas.length === 0) return [];
  if (!schemas.every(([, bytes]) => isSelfContained(bytes)))
    return [notTested("the values against values.schema.json, which refers to other files or is not JSON")];
  const problem = helm.validate();
  if (problem === undefined) return [];
  throw new ImageError(`\`helm install\` would refuse these values: ${problem}; correct them in a file under \`values\``);
}

/** Without a cluster, Helm knows no kinds, and has versions that Kubernetes no longer serves. */
function capabilityNotes(files: StartFiles): string[] {
  const text = files.flatMap(([path, bytes]) => (isTemplate(path) ? bytes.toString() : [])).join();
  const asked =
    /APIVersions\.Has\s+"((?:(?:apps|batch|policy|autoscaling|extensions|\w+\.k8s\.io)\/)?v\d+(?:\/\w+|(?:alpha|beta)\d+))"/g;
  const names = [...new Set([...text.matchAll(asked)].map(([, name]) => name))].sort();
  if (names.length === 0) return [];
  return [
    notTested(`a cluster's answer to .Capabilities.APIVersions.Has for ${names.join(", ")}, which may differ from Helm's own`),
  ];
}

/** `chart`: its files, below "chart". @throws ImageError */
export function chartNotes(helm: Helm, chart: StartFiles): string[] {
  const files = unpacked(chart);
  return [...schemaNotes(helm, files), ...capabilityNotes(files)];
}
