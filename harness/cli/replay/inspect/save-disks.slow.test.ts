/** The tools of real servers read the disks that replay --save-disks writes. */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { composeProject, script } from "../../../hosts/containers/common/testing/compose-project.ts";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { project } from "../../../hosts/live/testing/project.ts";

const save = (until: string, to: string): string[] => ["replay", "s.yaml", "--seed", "1", "--until", until, "--save-disks", to];

describe.skipIf(lacks("redis-server"))("the saved disk of Redis", () => {
  const { folder, write, start, read } = project();
  const root = relative(folder, join(import.meta.dirname, "../../../.."));

  it("is valid for redis-check-aof, and its unsynced end is marked", async () => {
    write("s.yaml", `app: ${root}/scenarios/live/redis/redis.app.ts`, "workload: { counter: { operations: 40, within: 2s } }");
    const { status, said } = await start(...save("1500ms", "disks")).ended;
    expect([status, said]).toEqual([0, expect.stringContaining("the data is not masked")]);
    const files = join(folder, "disks/redis/data/appendonlydir");
    const checked = execFileSync("redis-check-aof", [join(files, "appendonly.aof.manifest")], { encoding: "utf8" });
    expect(checked).toContain("All AOF files and manifest are valid");
    const log = "/data/appendonlydir/appendonly.aof.1.incr.aof";
    const commands = read(`disks/redis${log}`);
    expect(commands).toContain("INCRBY");
    const { unsyncedFiles } = parse(read("disks/manifest.yaml")).nodes.redis;
    expect(unsyncedFiles[log]).toEqual([expect.stringMatching(`^bytes [1-9]\\d*\\.\\.${commands.length}$`)]);

    const again = await start(...save("1s", "disks")).ended;
    expect([again.status, again.said]).toEqual([2, expect.stringContaining("found a folder with files")]);
    expect(read(`disks/redis${log}`)).toBe(commands);
  });
});

describe("the saved disk of an executable", () => {
  const { folder, write, start, read } = project();

  it("has what only its setup has changed, also when that is cached", async () => {
    for (const name of ["kept", "edited", "removed"]) write(name, "first");
    write(
      "s.app.ts",
      'import { defineApp } from "seedquake/app";',
      'const setup = { executable: "sh", args: ["-c", "echo later >> /app/edited; rm /app/removed"] };',
      'const db = { executable: "sleep", args: ["1000"], files: ["kept", "edited", "removed"], setup };',
      "export default defineApp({ roles: { db }, ready: () => true, operate: () => null });",
    );
    write("s.yaml", "app: ./s.app.ts", "workload: { register: { operations: 2, within: 10ms, mix: { read: 1 } } }");
    for (const to of ["disks", "again"]) {
      const { status, said } = await start(...save("1ms", to)).ended;
      expect(status, said).toBe(0);
      expect(readdirSync(join(folder, to, "db/app"))).toEqual(["edited"]);
      expect(read(`${to}/db/app/edited`)).toMatch(/^first\s*later\n$/);
      expect(parse(read(`${to}/manifest.yaml`)).nodes.db.deleted).toEqual(["/app/removed"]);
    }
  });
});

describe("the saved disks of containers", () => {
  const { folder, describe: setUp, start, read } = composeProject();

  it("have their changes and shared volumes, and nothing else of their image", async () => {
    const shared = { volumes: ["shared:/shared", "shared:/scratch/inner"], tmpfs: ["/scratch"] };
    const first =
      "echo a > /shared/a; echo b >> /etc/hostname; rm /usr/bin/ls; ln -s /shared/a /near; ln -s /bin/sh /far; sleep 2";
    setUp({
      services: { test: script(first, shared), other: script("echo c > /shared/c; sleep 9", shared) },
      volumes: { shared: {} },
    });
    const { status, said } = await start(...save("1s", "disks")).ended;
    expect(status, said).toBe(0);
    const saved = readdirSync(join(folder, "disks/test"), { recursive: true });
    expect(saved.sort()).toEqual(["etc", "etc/hostname", "near", "shared", "shared/a", "shared/c"]);
    expect(read("disks/test/etc/hostname")).toMatch(/^\w+\nb\n$/);
    expect([readlinkSync(join(folder, "disks/test/near")), read("disks/other/shared/a")]).toEqual(["shared/a", "a\n"]);
    expect(existsSync(join(folder, "disks/other/etc"))).toBe(false);
    const { deleted, notSaved } = parse(read("disks/manifest.yaml")).nodes.test;
    expect([deleted, Object.keys(notSaved).sort()]).toEqual([["/usr/bin/ls"], ["/far", "/scratch"]]);
    expect(notSaved["/scratch"]).toContain("a tmpfs, with the mounts below it (/scratch/inner)");
  });
});
