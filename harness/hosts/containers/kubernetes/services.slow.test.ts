/** The pods of an HTTP service: their volumes, and how long their starts take. */

import { expect, it } from "vitest";
import { composeProject } from "../common/testing/compose-project.ts";
import { controller, object } from "./manifests/testing/samples.ts";

const { read, write, seedquake } = composeProject();

const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 5 };

/** Rolls out a web server that runs `lines` before it listens. */
async function rollOut(lines: string, container: object, pod: object = {}, scenario: object = {}, options = "") {
  const script = `set -e; trap exit TERM; ${lines}; echo ok >/tmp/index.html; busybox httpd -f -p 80 -h /tmp & wait`;
  const main = {
    name: "main",
    image: "shell",
    command: ["sh", "-c", script.replaceAll("$", () => "$$")],
    lifecycle: { preStop: { sleep: { seconds: 5 } } },
    ...container,
  };
  const items = [
    controller("Deployment", "web", { replicas: 1 }, { containers: [main], ...pod }),
    object("Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } }),
    object("PersistentVolumeClaim", "data", { spec: {} }),
  ];
  write("web.json", JSON.stringify({ kind: "List", items }));
  const system = { kubernetes: "web.json", images: ["images.tar"], connect: "http://web/" };
  write("s.yaml", JSON.stringify({ ...system, supports: ["recreation"], faults: ["tolerated"], runs: 1, ...scenario }));
  const { status, said } = await seedquake(`run s.yaml --workers 1 --shrink none${options}`);
  return { status, said: said.replace(/\s+/g, " ") };
}

it("changes the owner and the mode of a volume, and applies fsGroup again in the next pod", async () => {
  const lines = `is() { test "$(stat -c %u:%g:%a $1)" = $2 || { stat -c '%n is %u:%g:%a' $1; exit 1; }; }
    is /empty 0:7:2777
    if test -e /claim/seen; then is /claim 5:7:2770; is /part 5:6:700; else is /claim 0:7:2777; fi
    for d in /empty /claim /part /memory; do chown 5:6 $d; chmod 700 $d; is $d 5:6:700; done
    touch /claim/seen`;
  const volumes = [
    { name: "empty", emptyDir: {} },
    { name: "memory", emptyDir: { medium: "Memory" } },
    { name: "claim", persistentVolumeClaim: { claimName: "data" } },
  ];
  const whole = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const volumeMounts = [...whole, { name: "claim", mountPath: "/part", subPath: "part" }];
  const { status, said } = await rollOut(lines, { volumeMounts, readinessProbe }, { volumes, securityContext: { fsGroup: 7 } });
  expect(said).toMatch(/web: (rolling restart|is recreated)/);
  expect(status, said).toBe(0);
});

it.each([
  [3, {}, []],
  [0, { fsGroup: 5 }, []],
  [0, {}, [{ code: "unowned-claim", at: "web" }]],
])("exits with %i for a claim of a user other than root, with %j and allow: %j", async (expected, group, allow) => {
  const volumes = [
    { name: "claim", persistentVolumeClaim: { claimName: "data" } },
    { name: "tmp", emptyDir: {} },
  ];
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const pod = { volumes, securityContext: { runAsUser: 5, ...group } };
  const scenario = { supports: undefined, faults: [], runs: 2, ...(allow.length > 0 && { allow }) };
  const { status, said } = await rollOut("true", { volumeMounts, readinessProbe }, pod, scenario);
  expect(status, said).toBe(expected);
  expect(said.includes("allow: [{ code: unowned-claim, at: web }]")).toBe(expected === 3);
});

it("does not blame the only pod for a surge that its claim prevents, in the table or in a plan", async () => {
  // A pod without a preStop delay drops requests also in a surge.
  await rollOut(":", { readinessProbe, lifecycle: {} }, {}, {}, " --out hasty");
  // Without `inputs`, a change of the manifests starts no search of variations.
  const saved = read("hasty/s-1/counterexample.yaml");
  write("plan.yaml", saved.replace(/^inputs:.*/ms, "").replaceAll("../../", ""));
  const replay = "replay plan.yaml";
  expect((await seedquake(replay)).said).toContain("dropped-request is violated");

  const volumes = [{ name: "claim", persistentVolumeClaim: { claimName: "data" } }];
  const volumeMounts = [{ name: "claim", mountPath: "/claim" }];
  const gap = "the test stopped the old one first, because it has a claim";
  const { status, said } = await rollOut(":", { readinessProbe, volumeMounts }, { volumes }, {}, " --verbose");
  expect(said).toContain("web: is recreated");
  expect([status, said]).toEqual([0, expect.stringContaining(gap)]);
  const replayed = await seedquake(replay);
  expect([replayed.status, replayed.said]).toEqual([0, expect.stringContaining(gap)]);

  for (const limits of [{ "no-failures-in": ["web:restart"] }, { "failed-requests": 0 }]) {
    const limited = await rollOut(":", { readinessProbe, volumeMounts }, { volumes }, { limits });
    expect([limited.status, limited.said]).toEqual([3, expect.stringContaining("cannot start the new pod beside the old one")]);
  }
});

it("syncs an unchanged file quickly", async () => {
  const lines = `echo >/tmp/a; began=$(date +%s); busybox sync $(busybox yes /tmp/a | busybox head -n 1500)
    test $(date +%s) -le $((began + 1)) || { echo slow syncs; exit 1; }`;
  const { status, said } = await rollOut(lines, { readinessProbe }, {}, { faults: [] });
  expect(status, said).toBe(0);
});

const busyStart = "busybox dd if=/dev/zero of=/dev/null bs=1 count=13000";
const strict = { limits: { "failed-requests": 0 } };
const warning = "web-0 became ready before listening on port 80";

it("drops requests while a pod without a probe is busy with its start", async () => {
  const { status, said } = await rollOut(busyStart, {}, {}, strict);
  expect(said).toContain(warning);
  expect(said).toMatch(/web: rolling restart \S+ m?s ([5-9]|\d\d) of \d+ \[over limit\]/);
  expect(status, said).toBe(1);
});

it("only warns if the start is brief", async () => {
  const { status, said } = await rollOut(":", {}, {}, strict, " --verbose");
  expect(said).toContain(warning);
  expect(status, said).toBe(0);
});

it("does not blame a busy start behind a probe", async () => {
  const { status, said } = await rollOut(busyStart, { readinessProbe }, {}, strict, " --verbose");
  expect(said).not.toContain(warning);
  expect(status, said).toBe(0);
});
