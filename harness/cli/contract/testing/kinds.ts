/** A small key-value store as each kind of system, for the contract of the CI gate. */

import { execFileSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { writeArchive } from "../../../hosts/images/testing/build.ts";
import type { SystemKind } from "../../../scenario/inputs.ts";
import { goServer, httpClient, maelstromNode, nodeServer, protocol } from "./programs.ts";

/**
 * - forgets: the known bug. A restart loses all data.
 * - drops: a second bug of the same check. A process ignores all writes after its second.
 * - crashes: a second bug of another check. A process dies at its third write.
 * - harmless: a write logs a line, and takes 10% longer.
 *
 * service.c has its own meaning for each, and two more.
 */
export type Edit = "forgets" | "drops" | "crashes" | "harmless" | "slow" | "slower";

export interface Kind {
  /** Whether `.ci/run` tests it, and not only the full run. */
  readonly isInGate?: true;
  /** The keys of scenarios/store.yaml that name the system. */
  readonly system: object;
  /** These keys replace the workload and the faults. */
  readonly plan?: object;
  /** The known bug violates this check. Default: linearizable. */
  readonly check?: string;
  /** Default: key-value. */
  readonly workload?: string;
  /** Default: kill. */
  readonly fault?: string;
  /** The fewest runs of which each of two shards gets some. */
  readonly shardedRuns: number;
  /** An edit of any of these files must select the scenario. */
  readonly files: Readonly<Record<string, string>>;
  /** So must the creation of any of these. */
  readonly added?: Readonly<Record<string, string>>;
  /** So must the deletion of any of these `files`. */
  readonly deleted?: readonly string[];
  /** The file that edits change, and its contents for a list of them. */
  readonly edited: readonly [name: string, contents: (edits: string, folder: string) => string | Buffer];
  readonly needsImage?: true;
  /** What --changed says, if it must run the scenario after any edit. */
  readonly unknownSources?: string;
}

function compile(edits: string, folder: string, source = "store.c"): Buffer {
  const output = join(folder, "a.out");
  execFileSync("gcc", ["-static", `-DEDITS="${edits}"`, "-o", output, join(import.meta.dirname, source)]);
  const bytes = readFileSync(output);
  rmSync(output);
  return bytes;
}

/** Writes images.tar, with the image "store". */
export function writeImage(folder: string): Promise<void> {
  const layer = ["store", "service"].map((name) => ({ name, mode: 0o755, body: compile("", folder, `${name}.c`) }));
  return writeArchive(join(folder, "images.tar"), [{ name: "store", layers: [layer] }]);
}

const json = (value: object): string => `${JSON.stringify(value)}\n`;
const editsModule = (edits: string): string => `export const edits = "${edits}";\n`;

function app(role: object, client: string): string {
  return `import { defineApp } from "seedquake/app";
export default defineApp({ roles: { store: ${JSON.stringify(role)} }, ${client} });\n`;
}

const statefulSet = (edits: string): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: store }
spec:
  serviceName: store
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      containers:
        - { name: store, image: store, command: [/store, "${edits}"], volumeMounts: [{ name: data, mountPath: /data }] }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;

const configMap = (name: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name} }\n`;
const images = ["../images.tar"];
/** Git ignores the archive, so --changed cannot rule out a change. All other inputs of these kinds are known. */
export const unknownImages = "store.yaml runs because";

export const kinds: Readonly<Record<SystemKind | "http-service", Kind>> = {
  protocol: {
    isInGate: true,
    system: { protocol: "../src/store.js" },
    fault: "crash",
    shardedRuns: 51,
    files: { "src/store.js": protocol },
    added: { "tsconfig.json": "{}" },
    edited: ["src/edits.js", editsModule],
  },
  "node-app": {
    system: { app: "../store.app.js" },
    shardedRuns: 51,
    files: {
      "store.app.js": app({ entry: "./src/server.js", files: ["./assets"], envFile: "./settings" }, httpClient),
      "src/server.js": nodeServer,
      "assets/a.txt": "",
      settings: "LEVEL=debug\n",
    },
    added: { "assets/more/b.txt": "" },
    deleted: ["assets/a.txt"],
    edited: ["src/edits.js", editsModule],
  },
  maelstrom: {
    system: { program: "../src/node.js", nodes: 1 },
    workload: "lin-kv",
    shardedRuns: 51,
    files: { "src/node.js": maelstromNode, "src/settings.txt": "" },
    deleted: ["src/settings.txt"],
    edited: ["src/edits.js", editsModule],
  },
  go: {
    system: { app: "../store.app.js" },
    shardedRuns: 2,
    files: {
      "store.app.js": app({ go: "./", cover: false }, httpClient),
      "go.mod": "module store\ngo 1.27\nrequire example.com/edits v0.0.0\nreplace example.com/edits => ./edits\n",
      "main.go": goServer,
      "assets/banner.txt": "store",
      "edits/go.mod": "module example.com/edits\ngo 1.27\n",
      "edits/more.go": "package edits\n",
    },
    added: { "more.go": "package main\n" },
    deleted: ["edits/more.go"],
    edited: ["edits/edits.go", (edits) => `package edits\n\nconst List = "${edits}"\n`],
  },
  executable: {
    system: { app: "../store.app.js" },
    shardedRuns: 2,
    files: { "store.app.js": app({ executable: "./bin/store" }, 'connect: "etcd://store"') },
    edited: ["bin/store", compile],
    unknownSources: "the sources of ./bin/store are unknown",
  },
  compose: {
    system: { compose: "../compose.yaml", images, connect: "etcd://store" },
    unknownSources: unknownImages,
    shardedRuns: 2,
    needsImage: true,
    files: {
      "compose.yaml": json({ name: "test", include: ["deploy/store.yaml"] }),
      "deploy/store.yaml": json({
        services: {
          store: {
            extends: { file: "base.yaml", service: "base" },
            build: "../context",
            env_file: "settings",
            volumes: ["data:/data", "../conf:/conf:ro"],
            configs: ["motd"],
            secrets: ["token"],
          },
        },
        volumes: { data: {} },
        configs: { motd: { file: "motd" } },
        secrets: { token: { file: "token" } },
      }),
      "deploy/settings": "LEVEL=debug\n",
      "deploy/motd": "hello\n",
      "deploy/token": "made-up-token\n",
      "conf/a.conf": "",
      "context/Dockerfile": "FROM scratch\n",
    },
    added: { ".env": "A=1\n", "context/src/main.c": "" },
    deleted: ["conf/a.conf"],
    edited: ["deploy/base.yaml", (edits) => json({ services: { base: { image: "store", command: ["/store", edits] } } })],
  },
  "http-service": {
    system: { compose: "../compose.yaml", images, connect: "http://ann:made-up-password@web/items?token=made-up-token" },
    unknownSources: unknownImages,
    plan: { supports: ["persistence"], faults: ["tolerated"], limits: { "requests-resume": "3500ms" } },
    check: "liveness",
    shardedRuns: 2,
    needsImage: true,
    files: {},
    added: { ".env": "A=1\n" },
    edited: [
      "compose.yaml",
      (edits) => {
        const db = { image: "store", command: ["/service"], networks: { default: { ipv4_address: "10.5.0.9" } } };
        const web = { image: "store", command: ["/service", "10.5.0.9", edits], depends_on: ["db"] };
        const networks = { default: { ipam: { config: [{ subnet: "10.5.0.0/24" }] } } };
        return json({ name: "test", services: { db, web }, networks });
      },
    ],
  },
  manifests: {
    system: { kubernetes: "../deploy", images, connect: "etcd://store-0" },
    unknownSources: unknownImages,
    shardedRuns: 2,
    needsImage: true,
    files: { "deploy/settings.yaml": configMap("settings") },
    added: { "deploy/more.yaml": configMap("more") },
    deleted: ["deploy/settings.yaml"],
    edited: ["deploy/store.yaml", statefulSet],
  },
  chart: {
    system: { kubernetes: { chart: "../chart", values: ["../production.yaml"] }, images, connect: "etcd://store-0" },
    unknownSources: unknownImages,
    shardedRuns: 2,
    needsImage: true,
    files: {
      "chart/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n",
      "chart/values.yaml": "edits: none\n",
      "chart/templates/store.yaml": statefulSet("{{ .Values.edits }}"),
    },
    added: { "chart/files/a.conf": "" },
    deleted: ["chart/values.yaml"],
    edited: ["production.yaml", (edits) => json({ edits })],
  },
};
