/** The chart in scenarios/kubernetes, through the command line. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";
import { composeProject } from "../common/testing/compose-project.ts";

describe("the example chart", () => {
  const layers = () => [shellFiles(), installedFiles(["redis-server", "getent"])];
  const { folder, write, read, seedquake } = composeProject(() => [{ name: "redis:7", layers: layers() }]);
  beforeAll(() => cpSync(join(import.meta.dirname, "../../../../scenarios/kubernetes"), folder, { recursive: true }));

  it("loses its replica when the primary is replaced, unless that follows a name", async () => {
    write("new-address.yaml", read("new-address.yaml"), "images: [./images.tar]");
    const { status, said } = await seedquake("run new-address.yaml --workers 1 --shrink none");
    expect(status, said).toBe(0);
    expect(said).toContain("2 as expected");
    expect(said).toMatch(/all servers are recreated +[\d.]+ s +0 of \d+/);
    expect(said).not.toContain("there is no host");
  }, 600_000);

  it("is upgraded from its old values, with the password that it has generated", async () => {
    const release = { chart: "./chart", release: "store" };
    const scenario = (values: string[], oldValues: string[]): object => ({
      kubernetes: { ...release, values },
      old: { kubernetes: { ...release, values: oldValues } },
      images: ["./images.tar"],
      connect: `redis://:\${PASSWORD}@store`,
      faults: [{ upgrade: ["store-1", "store-0"], at: "1s" }],
      runs: 1,
    });
    write("s.yaml", JSON.stringify(scenario(["fixed.yaml"], [])));
    const fixed = await seedquake();
    expect(fixed.status, fixed.said).toBe(0);

    write("s.yaml", JSON.stringify(scenario([], ["fixed.yaml"])));
    const broken = await seedquake();
    expect(broken.status, broken.said).toBe(1);
    expect(broken.said).toContain("store-1");
  }, 600_000);
});
