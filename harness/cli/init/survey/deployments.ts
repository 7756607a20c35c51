/** Reads the services of a project's Compose, Kubernetes, PM2 and hosting files. */

import { parseAllDocuments } from "yaml";
import { isRecord } from "../../../web/races/call.ts";
import type { Codebase } from "./codebase.ts";

export interface DeployedService {
  readonly file: string;
  /** Empty where the file does not give them. */
  readonly name: string;
  readonly command: string;
  readonly isReplicated: boolean;
}

const isDeployment = /(?:\.ya?ml|\.toml|(?:^|\/)(?:app|pm2|ecosystem|process)[\w.]*\.(?:json|[cm]?js))$/;
const runsSeveral =
  /\b(?:replicas|replicaCount|minReplicas|scale|instances|numInstances|instance_count|min_machines_running)["']?\s*[:=]\s*["']?(?:[2-9]|[1-9]\d|max|-1)\b/;

/** Those of the files that replicate anything. A file whose structure is unknown counts as one service. */
export function deployedServices(base: Codebase): DeployedService[] {
  return base.files
    .filter((file) => isDeployment.test(file) && runsSeveral.test(base.text(file).replace(/^\s*#.*/gm, "")))
    .flatMap((file) => {
      const services = servicesIn(base.text(file));
      const all = services.some(({ isReplicated }) => isReplicated) ? services : [{ name: "", command: "", isReplicated: true }];
      return all.map((one) => ({ ...one, file }));
    });
}

function servicesIn(text: string): Omit<DeployedService, "file">[] {
  try {
    // The object literal of a PM2 file is usually valid YAML.
    const documents = parseAllDocuments(text.replace(/^\s*(?:module\.exports\s*=|export default)|;\s*$/g, ""), { merge: true });
    return documents
      .map((document) => Object(document.errors.length === 0 ? document.toJS() : undefined))
      .flatMap((data) => Object.entries(data.services ?? data.apps ?? { [data.metadata?.name ?? ""]: data.spec }))
      .flatMap(([key, service]) => {
        if (!isRecord(service)) return [];
        const { entrypoint, command, startCommand, script, args } = Object(service["template"]).spec?.containers?.[0] ?? service;
        return {
          name: String(service["name"] ?? key),
          command: [entrypoint, command, startCommand, script && `node ${script}`, args].flat().filter(Boolean).join(" "),
          isReplicated: runsSeveral.test(JSON.stringify(service)),
        };
      });
  } catch {
    // A template, or an alias that leads nowhere.
    return [];
  }
}
