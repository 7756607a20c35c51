/** A compose file and a chart on two checkouts: in shards, and on a queue. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { shellFiles, writeArchive } from "../../hosts/images/testing/build.ts";
import { project } from "../../hosts/live/testing/project.ts";

const secret = "hunter2-hunter2";
const [here, there] = [project(), project()];
const timeout = 300_000;
let redis: ReturnType<typeof spawn>;
let port: number;

const pod = `apiVersion: v1
kind: Secret
metadata: { name: db }
stringData: { password: {{ randAlphaNum 16 | quote }} }
---
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  restartPolicy: Never
  containers: [{ name: db, image: shell, command: [sh, -c, "sleep 3"], envFrom: [{ secretRef: { name: db } }] }]`;

const seedquake = ({ folder, startWith }: typeof here, line: string) =>
  startWith({ SEEDQUAKE_CACHE: join(folder, ".cache") }, ...line.split(" "), "--workers", "1");
const archiveOf = ({ folder }: typeof here): string => join(folder, "images.tar");
const useSameImage = (): void => copyFileSync(archiveOf(here), archiveOf(there));
const useOtherImage = () => writeArchive(archiveOf(there), [{ name: "shell", layers: [shellFiles(), [{ name: "patch" }]] }]);

beforeAll(async () => {
  const common = [
    "images: [./images.tar]",
    "workload: { exit-status: {} }",
    "faults: [{ pause: db, at: 200ms, for: 4s }]",
    "start: warm",
    "runs: 4",
  ];
  for (const { write } of [here, there]) {
    write(
      "compose.yaml",
      `services: { db: { image: shell, command: [sh, -c, "sleep 3"], environment: { PASSWORD: $PASSWORD } } }`,
    );
    write(".env", `PASSWORD=${secret}`);
    write("chart/Chart.yaml", "{ apiVersion: v2, name: db, version: 1.0.0 }");
    write("chart/templates/pod.yaml", pod);
    write("s/compose.yaml", "compose: ../compose.yaml", ...common.map((line) => line.replace("./", "../")));
    write("s/chart.yaml", "kubernetes: { chart: ../chart }", ...common.map((line) => line.replace("./", "../")));
  }
  await writeArchive(archiveOf(here), [{ name: "shell", layers: [shellFiles()] }]);
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  ({ port } = probe.address() as AddressInfo);
  await once(probe.close(), "close");
  redis = spawn("redis-server", ["--bind", "127.0.0.1", "--port", `${port}`, "--save", ""], {
    cwd: here.folder,
    stdio: "ignore",
  });
}, timeout);
afterAll(() => void redis?.kill("SIGKILL"));

const digests = (): string[] =>
  JSON.parse(here.read("reports/summary.json")).campaigns.map(({ digest }: { digest: string }) => digest);
let ofShards: string[];

it("merges shards that have the same images, and names the image otherwise", { timeout }, async () => {
  const merge = () => seedquake(here, `merge part ${join(there.folder, "part")}`).ended;
  const second = () => seedquake(there, "run s --shard 2/2 --out part").ended;
  const first = await seedquake(here, "run s --shard 1/2 --out part").ended;
  expect(first.status, first.said).toBe(0);
  await useOtherImage();
  await second();
  const refused = await merge();
  expect(refused.said).toMatch(/the image shell differs: .* shard 1 has \w{12}, .* shard 2 has \w{12}; copy .*images.tar from/);
  expect(refused.status).toBe(2);

  useSameImage();
  await second();
  const merged = await merge();
  expect(merged.said).toContain("2 as expected; 8 runs");
  expect(here.read("part/journal.jsonl")).not.toContain(secret);
  ofShards = digests();
});

it("runs on a worker that has the same images, and tells the others how to get them", { timeout }, async () => {
  const queue = `--queue redis://127.0.0.1:${port}`;
  const coordinator = seedquake(here, `run s ${queue}`);
  let heard = "";
  coordinator.child.stderr.on("data", (text) => (heard += text));
  const withWorker = async (until: () => Promise<unknown>): Promise<string> => {
    const worker = seedquake(there, `worker ${queue}`);
    await until().finally(() => worker.child.kill("SIGTERM"));
    return (await worker.ended).said;
  };
  const refusal = (pattern: RegExp) => withWorker(() => expect.poll(() => heard, { timeout }).toMatch(pattern));
  try {
    rmSync(archiveOf(there), { force: true });
    const missing = await refusal(/no such file.* needs exactly shell \(\w{12}\); copy .*images.tar from the coordinator/);
    await useOtherImage();
    const other = await refusal(
      /the image shell differs: the coordinator has \w{12}, and the worker has \w{12}; copy .*images.tar/,
    );
    useSameImage();
    const served = await withWorker(() => coordinator.ended);
    const { status, said } = await coordinator.ended;
    expect(status, said).toBe(0);
    expect(served).toContain("left after 2 runs");
    expect(digests()).toEqual(ofShards);
    expect([missing, other, served, said].join()).not.toContain(secret);
  } finally {
    coordinator.child.kill("SIGKILL");
  }
});
