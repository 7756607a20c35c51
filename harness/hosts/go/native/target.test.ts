/** What is refused before Go builds anything. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import type { GoSettings } from "../toolchain.ts";
import { simulatedLinux } from "./target.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-goroot-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("a release of Go to which the overlay does not apply builds nothing", async () => {
  const [build, list] = [vi.fn(), vi.fn()];
  await expect(simulatedLinux.compile(build, { GOROOT: folder, GOVERSION: "go1.99" } as GoSettings, list)).rejects.toThrow(
    /do not apply to go1.99: .*; use Go 1.26 or 1.27, .*--live/,
  );
  expect(build).not.toHaveBeenCalled();
});
