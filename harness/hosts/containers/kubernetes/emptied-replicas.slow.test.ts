/** The chart in scenarios/kubernetes/emptied-replicas, through the command line. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";
import { composeProject } from "../common/testing/compose-project.ts";

describe("a Redis primary with a volume and a replica", () => {
  const layers = () => [shellFiles(), installedFiles(["redis-server"])];
  const { folder, write, read, seedquake } = composeProject(() => [{ name: "redis:7", layers: layers() }]);

  it("loses acknowledged writes to a kill, unless it has an append-only file", async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/kubernetes/emptied-replicas"), folder, { recursive: true });
    write("emptied-replicas.yaml", read("emptied-replicas.yaml"), "images: [./images.tar]");
    const { status, said } = await seedquake("run emptied-replicas.yaml --workers 1 --shrink none");
    expect(status, said).toBe(0);
    expect(said).toContain("2 as expected");
  }, 600_000);
});
