/** The engine for tests is isolated, and leaves nothing behind. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { shellFiles, writeArchive } from "../../../hosts/images/testing/build.ts";
import { Engine, startEngine } from "./engine.ts";
import { cgroupOf, whyNoEngine } from "./namespaces.ts";
import { checkout } from "./tree.ts";

describe("a real Docker engine", () => {
  const obstacle = whyNoEngine();
  beforeEach(({ skip }) => skip(obstacle !== undefined, obstacle));

  async function start(): Promise<Engine> {
    const engine = await startEngine();
    onTestFinished(engine.stop);
    return engine;
  }

  it("has its own namespaces, and no link to another network", async () => {
    const engine = await start();
    for (const kind of ["net", "mnt", "pid", "cgroup"])
      expect(readlinkSync(`/proc/${engine.pid}/ns/${kind}`)).not.toBe(readlinkSync(`/proc/self/ns/${kind}`));
    expect((await engine.inside("ip", "-brief", "link", "show", "up")).match(/^\S+/gm)).toEqual(["lo", "docker0"]);
    expect(await engine.inside("ip", "route", "show", "default")).toBe("");
    expect(readFileSync("/proc/mounts", "utf8")).not.toContain(engine.folder);
  });

  it("is the one that its client uses, whatever the environment says", async () => {
    const [own, other] = [await start(), await start()];
    await own.docker("volume", "create", "own");
    await other.docker("context", "create", "other", "--docker", `host=${other.env.DOCKER_HOST}`);
    const env = { ...other.env, PATH: own.env.PATH, DOCKER_CONTEXT: "other", DOCKER_CONFIG: join(other.folder, "client") };
    expect(execFileSync("docker", ["volume", "ls", "--quiet"], { env, encoding: "utf8" })).toBe("own\n");
  });

  it.each(["SIGINT", "SIGKILL"])("leaves nothing behind after %s to the process group of its user", async (signal) => {
    const main = join(checkout, "dist/harness/dev/testing/docker/main.js");
    const user = spawn(process.execPath, [main, "sh", "-c", "echo $ENGINE_FOLDER; cat"], { detached: true });
    onTestFinished(() => void user.stdin.destroy());
    const failure = once(user.stderr, "data").then(([message]) => Promise.reject(new Error(message)));
    const engine = new Engine(String(await Promise.race([once(user.stdout, "data"), failure])).trim());
    const [archive, disk] = [join(engine.folder, "box.tar"), join(engine.folder, "disk")];
    await writeArchive(archive, [{ name: "box:1", layers: [shellFiles()] }]);
    await engine.docker("load", "--input", archive);
    await engine.docker("pause", await engine.docker("run", "--detach", "--pull", "never", "box:1", "sleep", "1000"));
    execFileSync("/sbin/mkfs.ext4", ["-q", disk, "8M"]);
    await engine.inside("mount", "-o", "loop", disk, "/mnt");
    const paths = [engine.folder, cgroupOf(engine.folder), `/proc/${engine.pid}`];
    const hasLoopDevice = (): boolean => execFileSync("/sbin/losetup", ["--all"], { encoding: "utf8" }).includes(disk);
    const traces = (): boolean[] => [...paths.map(existsSync), hasLoopDevice()];
    expect(traces()).toEqual([true, true, true, true]);

    process.kill(-user.pid!, signal);
    await expect.poll(traces).toEqual([false, false, false, false]);
  });
});
