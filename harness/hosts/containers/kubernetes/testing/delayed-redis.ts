/** A StatefulSet of the installed Redis, whose readiness probe has an initial delay of 20 s. */

import { installedFiles, shellFiles } from "../../../images/testing/build.ts";
import { composeProject } from "../../common/testing/compose-project.ts";

const options = "--protected-mode no --hz 1 --repl-diskless-sync-delay 0 --dir /data";
export const primary = `exec redis-server ${options} --appendonly yes --appendfsync always`;
export const replica = `${primary} --replicaof db-0.db 6379`;

/** `scripts`: what each pod runs. */
function manifestsOf(scripts: readonly string[]): object[] {
  const [metadata, labels] = [{ name: "db" }, { app: "db" }];
  const cases = scripts.map((script, i) => `db-${i}) ${script};;`).join("\n");
  const container = {
    name: "redis",
    image: "redis:7",
    command: ["sh", "-c", `case $HOSTNAME in ${cases} esac`],
    readinessProbe: { exec: { command: ["redis-cli", "ping"] }, initialDelaySeconds: 20 },
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const service = { clusterIP: "None", selector: labels, ports: [{ port: 6379 }] };
  const set = {
    serviceName: "db",
    replicas: scripts.length,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container] } },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
  };
  return [
    { apiVersion: "v1", kind: "Service", metadata, spec: service },
    { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec: set },
  ];
}

export function delayedRedis() {
  const layers = () => [shellFiles(), installedFiles(["redis-server", "redis-cli"])];
  const project = composeProject(() => [{ name: "redis:7", layers: layers() }]);
  function describe(scripts: readonly string[], scenario: object = {}): void {
    const documents = manifestsOf(scripts).map((one) => JSON.stringify(one));
    const system = { kubernetes: "./db.yaml", images: ["./images.tar"], connect: "redis://db" };
    const workload = { "set-full": { operations: 10, within: "1s" } };
    project.write("db.yaml", documents.join("\n---\n"));
    project.write("s.yaml", JSON.stringify({ ...system, workload, faults: [], runs: 1, ...scenario }));
  }
  return { ...project, describe };
}
