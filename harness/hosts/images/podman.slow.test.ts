/** Images from a real Podman, which gets a store of its own. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { ListedImage } from "./archive.ts";
import { findImages } from "./find.ts";
import { realFileOf, treeOf } from "./store.ts";
import { tarOf } from "./testing/build.ts";

describe.skipIf(spawnSync("podman", ["--version"]).status !== 0)("an image from Podman (needs podman)", () => {
  let folder: string;
  const at = (name: string): string => join(folder, name);
  const podman = (...args: string[]): string => execFileSync("podman", args, { encoding: "utf8", stdio: "pipe" }).trim();

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "seedquake-podman-"));
    for (const name of ["bin", "runtime"]) mkdirSync(at(name), { mode: 0o700 });
    writeFileSync(at("storage.conf"), `[storage]\ndriver="vfs"\ngraphroot="${at("graph")}"\nrunroot="${at("run")}"\n`);
    writeFileSync(at("containers.conf"), `[engine]\ntmp_dir="${at("tmp")}"\nevents_logger="none"\ncgroup_manager="cgroupfs"\n`);
    // A Docker without any image, which also keeps the test away from a real one.
    writeFileSync(at("bin/docker"), "#!/bin/sh\necho No such image >&2\nexit 1\n", { mode: 0o755 });
    vi.stubEnv("PATH", `${at("bin")}:${process.env["PATH"]}`);
    vi.stubEnv("CONTAINERS_STORAGE_CONF", at("storage.conf"));
    vi.stubEnv("CONTAINERS_CONF", at("containers.conf"));
    vi.stubEnv("XDG_RUNTIME_DIR", at("runtime"));
    for (const name of ["CONTAINER_HOST", "CONTAINER_CONNECTION"]) vi.stubEnv(name, undefined);
    writeFileSync(at("root.tar"), await tarOf([{ name: "greeting", body: "hello" }]));
    podman("import", "--quiet", "--change", "ENV=A=b", at("root.tar"), "box:1");
  });

  afterAll(() => {
    // Without root, Podman leaves a process behind that holds its namespace. This ends it.
    spawnSync("podman", ["system", "migrate"]);
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, force: true });
  });

  /** With an empty cache, so that the layer is read again. */
  async function expectImage(name: string, ...archives: string[]): Promise<ListedImage> {
    vi.stubEnv("SEEDQUAKE_CACHE", mkdtempSync(at("cache-")));
    const [image] = (await findImages([{ name, whose: "the service db", remedy: "pull it" }], archives.map(at))) as [ListedImage];
    expect(readFileSync(realFileOf(image, treeOf(image).get("/greeting")!)!, "utf8")).toBe("hello");
    expect(image.settings.Env).toContain("A=b");
    return image;
  }

  it("is taken from the engine, which names one that is missing", async () => {
    expect((await expectImage("box:1")).digest).toBe(`sha256:${podman("image", "inspect", "--format", "{{.Id}}", "box:1")}`);
    await expect(expectImage("box:2")).rejects.toThrow(/podman: .*box:2.*run `pull it`/);
  });

  it("is taken from its archives, also if it is pinned or the archive is unpacked", async () => {
    podman("save", "--quiet", "-o", at("classic.tar"), "box:1");
    podman("save", "--quiet", "--format", "oci-archive", "-o", at("oci.tar"), "box:1");
    mkdirSync(at("classic"));
    execFileSync("tar", ["-xf", at("classic.tar"), "-C", at("classic")]);
    const pinned = `box:1@${podman("image", "inspect", "--format", "{{.Digest}}", "box:1")}`;
    for (const archive of ["classic.tar", "oci.tar", "classic"]) await expectImage(pinned, archive);
  });
});
