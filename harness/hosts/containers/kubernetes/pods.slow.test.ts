/** Pods whose containers are shell scripts. */

import { expect, it } from "vitest";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";
import { composeProject, report } from "../common/testing/compose-project.ts";
import { controller, object } from "./manifests/testing/samples.ts";

const { write, seedquake } = composeProject(() => [{ name: "perl", layers: [shellFiles(), installedFiles(["perl"])] }]);

/** `mounts`: the volumes by their paths. */
function container(name: string, lines: string, mounts: Readonly<Record<string, object>> = {}, more: object = {}): object {
  const volumeMounts = Object.entries(mounts).map(([mountPath, mount]) => ({ mountPath, ...mount }));
  return { name, image: "shell", command: ["sh", "-ec", lines.replaceAll("$", () => "$$")], volumeMounts, ...more };
}

/** The run lasts until it ends. */
const testPod = (spec: object): object => object("Pod", "a", { spec: { restartPolicy: "Never", ...spec } });

function run(objects: readonly object[], faults: readonly object[] = []) {
  write("m.yaml", objects.map((one) => JSON.stringify(one)).join("\n---\n"));
  const scenario = { kubernetes: "./m.yaml", images: ["./images.tar"], workload: { "exit-status": {} }, runs: 1, start: "warm" };
  write("s.yaml", JSON.stringify({ ...scenario, ...(faults.length > 0 && { faults }) }));
  return seedquake();
}

it("gives each container its own files and process 1, and shares the network and the volumes", async () => {
  const shared = { "/shared": { name: "shared" } };
  const prepare = container("prepare", "test ! -e /usr/bin/perl; mkdir /shared/part; echo prepared > /shared/part/f", shared);
  const address = 'socket(S, 1, 1, 0); $a = pack("SZ108", 1, "/shared/socket"); open(L, ">>/shared/lock");';
  const server = container(
    "server",
    `echo $$ > /shared/pid; touch /own; nc -ll -p 80 -e echo tcp &
    exec perl -e '${address} flock(L, 2); bind(S, $a); listen(S, 1); accept(C, S); print C "unix"; close C; sleep 999'`,
    shared,
    { image: "perl" },
  );
  const client = container(
    "client",
    `sleep 1; test ! -e /own; writes() { touch $1 2> /dev/null && echo writable || echo read-only; }
    unix=$(perl -e '${address} connect(S, $a); print <S>, flock(L, 6) ? " free" : " locked"')
    ${report("$$ $(cat /shared/pid) $(nc 127.0.0.1 80) $unix $(cat /part/f /etc/motd) $(writes /x) $(writes /etc/motd) $(writes /part/g)")}`,
    { ...shared, "/part": { name: "shared", subPath: "part" }, "/etc/motd": { name: "settings", subPath: "motd" } },
    { image: "perl", securityContext: { readOnlyRootFilesystem: true } },
  );
  const volumes = [
    { name: "shared", emptyDir: {} },
    { name: "settings", configMap: { name: "settings" } },
  ];
  const pod = testPod({ initContainers: [prepare], containers: [server, client], volumes });
  const { said } = await run([pod, object("ConfigMap", "settings", { data: { motd: "hello" } })]);
  expect(said).toContain('"1 1 tcp unix locked prepared hello read-only read-only writable"');
});

it("keeps all volumes after a kill, those on disk after a power cut, and the claim after a deletion", async () => {
  const mounts = { "/memory": { name: "memory" }, "/disk": { name: "disk" }, "/claim": { name: "claim" } };
  const count = `for f in /own /memory/n /disk/n /claim/n; do printf x >> $f; done; sync
    for f in /own /memory/n /disk/n /claim/n /claim/inits; do wc -c < $f; done | xargs | tr -d ' ' > /counts
    exec nc -ll -p 80 -e cat /counts`;
  const template = {
    terminationGracePeriodSeconds: 2,
    initContainers: [container("prepare", "printf x >> /claim/inits", mounts)],
    containers: [container("main", count, mounts, { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } })],
    volumes: [
      { name: "memory", emptyDir: { medium: "Memory" } },
      { name: "disk", emptyDir: {} },
    ],
  };
  const volumeClaimTemplates = [{ metadata: { name: "claim" }, spec: { accessModes: ["ReadWriteOnce"] } }];
  const observe = `for i in 1 2 3 4; do sleep 20; nc db 80 >> /seen; done; ${report("$(cat /seen)")}`;
  const { said } = await run(
    [
      testPod({ containers: [container("test", observe)] }),
      controller("StatefulSet", "db", { serviceName: "db", volumeClaimTemplates }, template),
      object("Service", "db", { spec: { selector: { app: "db" }, ports: [{ port: 80 }] } }),
    ],
    [
      { kill: "db-0", at: "22s", between: "handlers", for: "1s" },
      { "power-cut": "db-0", at: "42s", between: "handlers", for: "1s" },
      { recreate: "db-0", at: "62s", for: "1s" },
    ],
  );
  // Each digit counts starts: in the container's own files, the three volumes, and those of the init container.
  expect(said).toContain('"11111 12221 11332 11143"');
});

it("starts the other pods only after the Job of a pre-install hook has succeeded", async () => {
  function objects(code: number): object[] {
    const template = { restartPolicy: "OnFailure", containers: [container("migrate", `sleep 9; exit ${code}`)] };
    const job = controller("Job", "migrate", {}, template, { annotations: { "helm.sh/hook": "pre-install" } });
    return [testPod({ containers: [container("test", report("the pod has started"))] }), job];
  }
  expect((await run(objects(0))).said).toContain('the assertion "the pod has started" failed');
  const { said } = await run(objects(3));
  expect(said).toContain("migrate exited with code 3");
  expect(said).not.toContain("the pod has started");
});

it("has no verdict after a connection to the API", { tags: "gate" }, async () => {
  const lines = `sleep 5; nc kubernetes.default $KUBERNETES_SERVICE_PORT || ${report("no peers")}`;
  const { status, said } = await run([testPod({ containers: [container("test", lines)] })]);
  expect(said).toContain("a has connected to the Kubernetes API");
  expect(status, said).toBe(3);
});

it("has mount points, and warns of a failed hook and of an ignored stop signal", async () => {
  const lines = `grep -q ' /data ' /proc/self/mountinfo; touch /etc/new; mv -f /etc/new /etc/motd 2>&1 | grep -q busy
    nc -ll -p 80 -e true; true`;
  const mounts = { "/data": { name: "data" }, "/etc/motd": { name: "settings", subPath: "motd" } };
  const db = container("db", lines, mounts, { lifecycle: { preStop: { exec: { command: ["false"] } } } });
  const volumes = [
    { name: "data", emptyDir: {} },
    { name: "settings", configMap: { name: "settings" } },
  ];
  const objects = [
    testPod({ containers: [container("test", "sleep 20")] }),
    object("Pod", "b", { spec: { terminationGracePeriodSeconds: 3, containers: [db], volumes } }),
    object("ConfigMap", "settings", { data: { motd: "hello" } }),
  ];
  const { said } = await run(objects, [{ recreate: "b", at: "3s", for: "1s" }]);
  expect(said).toContain("not tested: b ran the preStop hook of the container db, which failed");
  expect(said).toContain("in the container db, process 1 (sh) ignored SIGTERM, which never reached nc");
});

it.each([
  [5, "2 pods, no failure"],
  [0, "2 pods, failures"],
])("rolls out a single pod with a preStop delay of %i s: %s", async (seconds, expected) => {
  const serve = "test ! -e /disk/name; hostname > /disk/name; sleep 3; trap exit TERM; nc -ll -p 80 -e cat /disk/name & wait";
  const settings = {
    // Each pod must reach itself on the loopback interface.
    readinessProbe: {
      exec: { command: ["sh", "-c", '[ "`nc 127.0.0.1 80`" = `hostname` ]'] },
      periodSeconds: 1,
      failureThreshold: 1,
    },
    lifecycle: { preStop: { sleep: { seconds } } },
  };
  const template = {
    containers: [container("main", serve, { "/disk": { name: "disk" } }, settings)],
    volumes: [{ name: "disk" }],
  };
  const observe = `sleep 10; result='no failure'; for i in $(seq 130); do nc -w 1 web 80 >> /seen || result=failures; sleep 0.09; done
    ${report("$(sort -u /seen | wc -l) pods, $result")}`;
  const { said } = await run(
    [
      testPod({ containers: [container("test", observe)] }),
      controller("Deployment", "web", {}, template),
      object("Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
    ],
    [{ "rolling-restart": ["web-0"], pace: "controller", at: "12s", for: "30s" }],
  );
  expect(said).toContain(`"${expected}"`);
});
