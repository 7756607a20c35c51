/** A compose file of three services with a bug and its fix, through the command line. */

import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { processOf } from "../../../dev/testing/command.ts";
import { installedFiles, shellFiles, writeArchive } from "../../images/testing/build.ts";
import { project } from "../../live/testing/project.ts";

describe("Redis behind a proxy, with a job that prepares its volume", () => {
  const { folder, write, read } = project();
  beforeAll(async () => {
    cpSync(join(import.meta.dirname, "testing/example"), folder, { recursive: true });
    const layers = [shellFiles(), installedFiles(["redis-server", "redis-cli", "setpriv"])];
    await writeArchive(join(folder, "images.tar"), [{ name: "example:1", layers }]);
  });

  it("loses an increment in a power cut, and passes the same plan once it syncs", () => {
    const found = processOf(folder, ["run", "counter.yaml", "--workers", "1", "--shrink", "none", "--runs", "1"]);
    expect(found.out).toMatch(/linearizable is violated.*store +loses power/s);
    const counterexample = "reports/counter-1/counterexample.yaml";
    expect(read(counterexample)).toMatch(/the image of store"?: "?sha256:[0-9a-f]{64}/);
    expect(read(counterexample)).toContain("store:/start-store.sh");
    expect(read(counterexample)).not.toMatch(/\.so\b/);

    write(".env", "SYNC=always");
    const fixed = processOf(folder, ["run", "counter.yaml", "--workers", "1", "--runs", "1"]);
    expect(fixed.status, fixed.out + fixed.err).toBe(0);
  });
});
