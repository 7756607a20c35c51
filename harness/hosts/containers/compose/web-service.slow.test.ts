/** The example in scenarios/compose/web-service, through the command line. */

import { cpSync, realpathSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, it } from "vitest";
import { installedFiles, shellFiles, type TarEntry, type TestImage } from "../../images/testing/build.ts";
import { composeProject } from "../common/testing/compose-project.ts";

/** Installed programs stand in for the published images. */
function images(): TestImage[] {
  const shell = shellFiles();
  const python = ["/usr/bin/python3", `/usr/lib/${basename(realpathSync("/usr/bin/python3"))}`];
  const folders = ["run", "var/log/nginx", "var/lib/nginx"].map((name): TarEntry => ({ name, type: "directory" }));
  return [
    { name: "nginx:1", layers: [shell, installedFiles(["nginx"]), folders], settings: { Cmd: ["nginx", "-g", "daemon off;"] } },
    { name: "python:3-slim", layers: [shell, installedFiles(python)] },
    { name: "redis:7", layers: [shell, installedFiles(["redis-server"])] },
  ];
}

describe("the example of an HTTP service", () => {
  const { folder, write, read, seedquake, textOf } = composeProject(images);

  it("has an nginx that keeps the address of a replaced container, unless it has a resolver", async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/compose/web-service"), folder, { recursive: true });
    write("stale-proxy.yaml", read("stale-proxy.yaml"), "images: [./images.tar]");
    const { status, said } = await seedquake("run stale-proxy.yaml --workers 1 --shrink none");
    expect(status, said).toBe(0);
    expect(said).toContain("2 as expected");
    expect(said).toMatch(/web: is recreated +[\d.]+ s after it returned +\d+ of \d+/);
    const reports = textOf("reports");
    expect(reports.includes("Requests kept failing after web was recreated")).toBe(true);
    expect(reports.includes("proxy last tried to reach web at its former address")).toBe(true);
  }, 600_000);

  it("has a worker that loses a job, unless that stays in the queue", async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/compose/web-service"), folder, { recursive: true });
    write("lost-job.yaml", read("lost-job.yaml"), "images: [./images.tar]");
    const { status, said } = await seedquake("run lost-job.yaml --workers 1 --shrink none");
    expect(status, said).toBe(0);
    expect(said).toContain("2 as expected");
    expect(said).toMatch(/worker: is killed and restarts +no interruption +0 of \d+ +0 of [1-9]/);
    expect(textOf("reports")).toMatch(/[1-9]\d* of \d+ acknowledged writes (?:was|were) lost after (?:worker|queue) /);
  }, 600_000);
});
