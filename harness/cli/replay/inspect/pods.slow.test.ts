/** The tools of `replay` and the story, on a pod with several containers that is deleted, and on a recreated compose service. */

import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { composeProject } from "../../../hosts/containers/common/testing/compose-project.ts";
import { unsupportedPlatform } from "../../../hosts/executables/limits.ts";
import { hasPrograms } from "../../../hosts/executables/testing/id-servers.ts";
import { shellFiles } from "../../../hosts/images/testing/build.ts";
import { debug } from "./testing/debugging.ts";

const canRun = unsupportedPlatform() === undefined && hasPrograms("busybox");

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .flatMap((one) => (one.isFile() ? relative(folder, join(one.parentPath, one.name)) : []))
    .sort();

function container(name: string, lines: string): object {
  const volumeMounts = ["data", "scratch"].map((volume) => ({ name: volume, mountPath: `/${volume}` }));
  return { name, image: "shell", command: ["sh", "-c", `echo ${name} > /tmp/name; ${lines}`], volumeMounts };
}

function statefulSet(name: string, spec: object): object {
  const labels = { app: name };
  const claim = {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const template = {
    metadata: { labels },
    spec: { terminationGracePeriodSeconds: 2, volumes: [{ name: "scratch", emptyDir: {} }], ...spec },
  };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name },
    spec: { serviceName: name, selector: { matchLabels: labels }, template, volumeClaimTemplates: [claim] },
  };
}

describe.skipIf(!canRun)("a pod whose init container runs again", () => {
  const command = (name: string, line: string) => ({
    name: `opt/antithesis/test/v1/t/${name}`,
    mode: 0o755,
    body: `#!/bin/sh\n${line}\n`,
  });
  const commands = [command("parallel_driver_wait", "sleep 1"), command("finally_check", 'test "$(wc -l < /data/starts)" = 1')];
  const { folder, write, start, seedquake } = composeProject(() => [{ name: "tests", layers: [shellFiles(), commands] }]);
  let said = "";
  let until = "";
  const replay = (...args: string[]) => start("replay", "s.yaml", "--seed", "1", "--until", until, ...args);
  beforeAll(async () => {
    const db = statefulSet("db", {
      initContainers: [container("prepare", "echo no primary found; echo start >> /data/starts")],
      containers: [
        { ...container("web", "echo x > /scratch/cache; exec httpd -f -p 80 -h /tmp"), image: "tests" },
        container("side", "while sleep 1; do wget -qO- http://127.0.0.1/name > /dev/null; done"),
      ],
    });
    write("pods.yaml", JSON.stringify(db));
    const faults = [{ recreate: "db-0", at: "2s", for: "1s" }];
    write("s.yaml", JSON.stringify({ kubernetes: "./pods.yaml", images: ["./images.tar"], workload: { commands: {} }, faults }));
    ({ said } = await seedquake("run s.yaml --seed 1 --runs 1 --workers 1 --shrink none"));
    const atMs = /([\d.]+) ms assertions is violated/.exec(said)?.[1];
    if (atMs === undefined) throw new Error(said);
    until = `${Math.floor(Number(atMs)) - 1}ms`;
  }, 120_000);

  it("fails a test command of its main container, with a story that quotes the init container", () => {
    expect(said).toMatch(/db-0 is deleted.*the init container prepare runs, and prints: - no primary found/);
  });

  it("runs a command in the main container or in a named one, and lists them after a wrong name", async () => {
    const nameIn = async (target: string) => (await replay("--exec", target, "--", "cat", "/tmp/name").ended).said;
    expect(await nameIn("db-0")).toMatch(/ web $/);
    expect(await nameIn("db-0/side")).toMatch(/ side $/);
    expect(await nameIn("db-0/prepare")).toContain("does not run the container prepare, but only web, side");
    expect(await nameIn("db-0/sid")).toContain("expected a container of db-0, found sid; it has web, prepare, side");
  });

  it.skipIf(!hasPrograms("gdb"))("lets GDB debug a named container", async () => {
    const { said, shown } = await debug(replay("--gdb", "db-0/side:0"), ["info threads", "detach"]);
    expect(said).toMatch(/on db-0\/side; .*also has the containers web, prepare.*the same digest/);
    expect(shown).toMatch(/\bsleep\b/);
    expect(shown).not.toContain("httpd");
  });

  it("writes core files of each container", async () => {
    const { said } = await replay("--inspect-brk", "db-0").ended;
    expect(said).toMatch(/db-0\/web, process 1 .*db-0-web-1\.core.*db-0\/side, process 1 .*db-0-side-1\.core/);
  });

  it("saves its volumes and what each container has changed, and captures its new address", async () => {
    await replay("--save-disks", "disks", "--pcap", "run.pcapng").ended;
    expect(filesIn(join(folder, "disks/db-0"))).toEqual([
      "claim:data/starts",
      ...["prepare", "side", "web"].map((name) => `container:${name}/tmp/name`),
      "emptyDir:scratch/cache",
    ]);
    expect(readFileSync(join(folder, "run.pcapng"), "latin1")).toContain("db-0 has the new address 10.244.0.3");
  });
});

describe.skipIf(!canRun)("a compose service that has been recreated", () => {
  const { folder, describe: define, start } = composeProject();

  it("saves its volume and the changes of its new container, but none of the old one", async () => {
    const lines = "echo x >> /data/starts; echo x > /tmp/start-$$(wc -l < /data/starts); exec httpd -f -p 80";
    const db = { image: "shell", command: ["sh", "-c", lines], volumes: ["data:/data"], stop_grace_period: "1s" };
    const services = { test: { image: "shell", command: ["sleep", "15"] }, db };
    define({ services, volumes: { data: {} } }, { faults: [{ recreate: "db", at: "2s", for: "1s" }] });
    await start("replay", "s.yaml", "--seed", "1", "--until", "12s", "--save-disks", "disks").ended;
    expect(filesIn(join(folder, "disks/db"))).toEqual(["container:db/tmp/start-2", "data/starts"]);
  });
});
