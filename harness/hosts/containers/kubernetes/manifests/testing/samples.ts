/** Small manifests for the tests of the reader. */

import type { Manifests, PodContainer, PodIdentity, PodSpec } from "../model.ts";
import type { Reading } from "../objects.ts";
import { manifestsIn } from "../read.ts";

export const identity: PodIdentity = { name: "web-x7k2p", uid: "uid-1", address: "10.244.0.5", hostAddress: "10.0.0.5" };

/** Each object is a document of one line, so the first is at m.yaml:1 and the second at m.yaml:3. */
export function read(documents: string | readonly object[], settings: Reading = {}): Manifests {
  const text = typeof documents === "string" ? documents : documents.map((one) => JSON.stringify(one)).join("\n---\n");
  return manifestsIn([{ name: "m.yaml", text, isRendered: false }], settings);
}

export const podsOf = ({ workloads }: Manifests): PodSpec[] => workloads.flatMap(({ pods }) => pods);
export const firstContainerOf = (manifests: Manifests): PodContainer => podsOf(manifests)[0]!.containers[0]!;

export const object = (kind: string, name: string, rest: object = {}, metadata: object = {}): object => ({
  apiVersion: "v1",
  kind,
  metadata: { name, ...metadata },
  ...rest,
});

export const podSpec = (container: object = {}, spec: object = {}): object => ({
  containers: [{ name: "main", image: "app:1", ...container }],
  ...spec,
});

export const pod = (container: object = {}, spec: object = {}): object => object("Pod", "p", { spec: podSpec(container, spec) });

export function controller(kind: string, name: string, spec: object = {}, template = podSpec(), metadata: object = {}): object {
  const labels = { app: name };
  const all = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: template }, ...spec };
  return object(kind, name, { apiVersion: kind === "Job" ? "batch/v1" : "apps/v1", spec: all }, metadata);
}

export const job = (name: string, annotations: object = {}, spec: object = {}): object =>
  controller("Job", name, spec, podSpec({}, { restartPolicy: "Never" }), { annotations });

/** It uses most of what the reader supports. */
export const store = `apiVersion: v1
kind: Secret
metadata: { name: db-auth }
stringData: { password: correct-horse }
data: { token: YmF0dGVyeS1zdGFwbGU= }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: scripts }
data:
  start.sh: |
    #!/bin/sh
    exec server
---
apiVersion: v1
kind: Service
metadata: { name: db }
spec:
  selector: { app: db }
  ports: [{ name: sql, port: 5432, targetPort: sql }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  replicas: 2
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      securityContext: { runAsUser: 999, fsGroup: 999 }
      dnsConfig: { options: [{ name: ndots, value: "2" }] }
      initContainers:
        - { name: prepare, image: "tools:1", command: [sh, -c, "true"] }
      containers:
        - name: server
          image: db:1
          args: [--name, $(NAME)]
          ports: [{ name: sql, containerPort: 6000 }]
          resources: { limits: { memory: 1Gi } }
          envFrom: [{ secretRef: { name: db-auth } }]
          env:
            - { name: NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: MEMORY, valueFrom: { resourceFieldRef: { resource: limits.memory, divisor: 1Mi } } }
            - { name: PASSWORD, valueFrom: { secretKeyRef: { name: db-auth, key: password } } }
          readinessProbe: { httpGet: { port: sql, path: /ready } }
          lifecycle: { preStop: { exec: { command: [drain] } } }
          volumeMounts:
            - { name: data, mountPath: /data, subPathExpr: $(NAME) }
            - { name: scripts, mountPath: /scripts }
      volumes:
        - name: scripts
          projected:
            defaultMode: 0755
            sources:
              - configMap: { name: scripts, items: [{ key: start.sh, path: bin/start }] }
              - downwardAPI: { items: [{ path: labels, fieldRef: { fieldPath: metadata.labels } }] }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`;
