/** The strips of a real Redis in a pod, from a worker through a shard's journal to the merged page. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { composeProject } from "../../hosts/containers/common/testing/compose-project.ts";
import { installedFiles, shellFiles } from "../../hosts/images/testing/build.ts";
import { pageIn } from "../html/document.ts";
import type { SuitePage } from "../html/model.ts";
import { secondsOf } from "../servers/words/strips.ts";

const { folder, write, seedquake } = composeProject(() => [
  { name: "redis:7", layers: [shellFiles(), installedFiles(["redis-server"])] },
]);

const manifests = `
apiVersion: v1
kind: Service
metadata: { name: kv }
spec: { selector: { app: db }, ports: [{ port: 6379 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: kv
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - name: redis
          image: redis:7
          command: [redis-server, --protected-mode, "no", --hz, "1"]
          readinessProbe: { tcpSocket: { port: 6379 }, initialDelaySeconds: 4, periodSeconds: 1 }
`;

const scenario = `
kubernetes: ./db.yaml
images: [./images.tar]
connect: redis://kv?wait=off
supports: [persistence]
check: [replicas-agree]
faults: [tolerated]
runs: 1
`;

it("a pass has strips that agree with its rows, and follow the readiness probe", async () => {
  write("db.yaml", manifests);
  write("s.yaml", scenario);
  expect(await seedquake("run s.yaml --workers 1 --shrink none --shard 1/1 --out shard")).toMatchObject({ status: 0 });
  expect(await seedquake("merge shard --out merged")).toMatchObject({ status: 0 });
  const read = (name: string): string => readFileSync(join(folder, "merged", name), "utf8");
  const { rows } = (pageIn(read("index.html")) as SuitePage).scenarios[0]!.disruptions!;
  const kill = rows.find(({ name }) => name === "kill")!;
  const { servers, lost, outage } = kill.strip!;
  expect(servers.map(({ node, faults }) => [node, faults])).toEqual([["db-0", [[0, "kill"]]]]);
  const { phases } = servers[0]!;
  expect(phases.map(({ state }) => state)).toEqual(["ready", "down", "unready", "ready"]);
  expect(phases[3]!.fromMs - phases[2]!.fromMs).toBeGreaterThan(3_000);
  expect(secondsOf(outage![1] - outage![0])).toBe(kill.resumption);
  expect(lost.length).toBeGreaterThan(0);
  expect(lost.reduce((sum, [, , count]) => sum + count, 0)).toBe(Number.parseInt(kill.lost, 10));
  expect(read("summary.json")).not.toContain('"strip"');
});
