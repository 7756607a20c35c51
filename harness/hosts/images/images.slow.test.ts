/** Unpacking: compared with umoci, on damaged archives, and through a stand-in for an engine. */
// @module-tag gate

import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type ListedImage, listImages } from "./archive.ts";
import { NotInstalledError } from "./error.ts";
import { findImages, isUnverified } from "./find.ts";
import { realFileOf, treeOf, unpack } from "./store.ts";
import { Budget } from "./tar.ts";
import { membersOf, type TarEntry, type TestImage, tarOf, writeArchive } from "./testing/build.ts";

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), "seedquake-images-"));
  vi.stubEnv("SEEDQUAKE_CACHE", join(folder, "cache"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  fs.rmSync(folder, { recursive: true });
});

const at = (name: string): string => join(folder, name);
const directory = (name: string, mode = 0o755): TarEntry => ({ name, type: "directory", mode });
const file = (name: string, body = name): TarEntry => ({ name, body });
const link = (name: string, linkname: string): TarEntry => ({ name, type: "symlink", linkname });

async function find(name: string, ...archives: string[]): Promise<ListedImage> {
  return (await findImages([{ name, whose: "the service db", remedy: "docker compose pull db" }], archives.map(at)))[0]!;
}

/** Only root can give real files their owners. */
const hasOwners = process.getuid?.() === 0;

function listOurs(image: ListedImage, path = "/", tree = treeOf(image)): string[] {
  return [...(tree.children(path) ?? [])].flatMap(([name, node]) => {
    const real = realFileOf(image, node);
    const contents = node.to ?? (real === undefined ? "" : `${fs.readFileSync(real)} ${node.ms}`);
    const line = [join(path, name), node.kind, node.mode & 0o7777, hasOwners && [node.uid, node.gid], contents].join(" ");
    return [line, ...listOurs(image, join(path, name), tree)];
  });
}

function listReal(root: string, path = "/"): string[] {
  return fs.readdirSync(join(root, path)).flatMap((name) => {
    const real = join(root, path, name);
    const status = fs.lstatSync(real);
    const kind = status.isDirectory() ? "directory" : status.isSymbolicLink() ? "link" : "file";
    const text = status.isFile() && status.size > 0 ? `${fs.readFileSync(real)} ${status.mtimeMs}` : "";
    const contents = kind === "link" ? fs.readlinkSync(real) : text;
    const line = [join(path, name), kind, status.mode & 0o7777, hasOwners && [status.uid, status.gid], contents].join(" ");
    return [line, ...(kind === "directory" ? listReal(root, join(path, name)) : [])];
  });
}

const layered: TestImage = {
  name: "db:1",
  layers: [
    [
      ...["usr", "usr/lib", "gone", "opaque", "opaque/inner", "becomes-file", "kept"].map((name) => directory(name)),
      ...[
        "gone/a",
        "opaque/a",
        "opaque/inner/b",
        "becomes-file/a",
        "becomes-folder",
        "kept/a",
        "kept/b",
        "usr/lib/z",
        "__proto__",
      ].map((name) => file(name)),
      link("lib", "usr/lib"),
      link("was-link", "/kept"),
      { ...file("owned"), uid: 999, gid: 34, mode: 0o4750 },
      { name: "twin", type: "link", linkname: "owned" },
      { name: "queue", type: "fifo" },
      file(`kept/${"long-ü-".repeat(25)}`),
    ],
    [
      file(".wh.gone", ""),
      file("opaque/new"),
      file("opaque/.wh..wh..opq", ""),
      file("becomes-file"),
      directory("becomes-folder"),
      directory("./kept", 0o700),
      file("lib/through-link"),
      file("owned", "replaced"),
      directory("was-link"),
      file("was-link/.wh..wh..opq", ""),
    ],
    [
      file("kept/.wh.a", ""),
      file("lib/.wh.z", ""),
      directory("gone"),
      file("empty", ""),
      { name: "third", type: "link", linkname: "lib/through-link" },
    ],
  ],
};

describe("an image", () => {
  it("has the files that umoci unpacks, in every form of archive", async () => {
    await writeArchive(at("layout"), [{ ...layered, compression: "gzip" }]);
    execFileSync("umoci", ["unpack", ...(hasOwners ? [] : ["--rootless"]), "--image", `${at("layout")}:db:1`, at("bundle")]);
    const expected = listReal(at("bundle/rootfs")).sort();
    expect(expected.length).toBeGreaterThan(15);
    await writeArchive(at("zstd.tar"), [{ ...layered, compression: "zstd" }]);
    const members = await membersOf([layered]);
    fs.writeFileSync(at("saved.tgz"), gzipSync(await tarOf(members.filter(({ name }) => name !== "index.json"))));
    execFileSync("tar", ["-cf", at("oci.tar"), "--exclude=manifest.json", "-C", at("layout"), "."]);
    for (const archive of ["layout", "zstd.tar", "saved.tgz", "oci.tar"]) {
      fs.rmSync(at("cache"), { recursive: true, force: true });
      expect(listOurs(await find("docker.io/library/db:1", archive)).sort(), archive).toEqual(expected);
    }
  });

  it("keeps names and links that lead outside within its own tree", async () => {
    fs.writeFileSync(at("mine"), "untouched");
    const layers = [
      [file("../../../mine"), link("out", folder), file("out/mine", "theirs"), link("up", "../../.."), file("up/new")],
      [file("out/.wh...", "")],
    ];
    await writeArchive(at("a.tar"), [{ name: "db", layers }]);
    const tree = treeOf(await find("db:latest", "a.tar"));
    expect(["/mine", at("mine"), "/new"].map((path) => tree.get(path)?.kind)).toEqual(["file", "file", "file"]);
    expect(fs.readFileSync(at("mine"), "utf8")).toBe("untouched");
    expect(fs.readdirSync(folder).sort()).toEqual(["a.tar", "cache", "mine"]);
    expect(listReal(at("cache")).filter((line) => /^\S*(mine|new|out)|^\S+ link/.test(line))).toEqual([]);

    await writeArchive(at("b.tar"), [{ name: "db", layers: [[{ name: "x", type: "link", linkname: at("mine") }]] }]);
    await expect(find("db", "b.tar").then(treeOf)).rejects.toThrow("which is not a file of the image");
  });

  it("may have a layer without padding, as `umoci insert` writes it", async () => {
    await writeArchive(at("layout"), [layered]);
    fs.writeFileSync(at("added"), "short");
    execFileSync("umoci", ["insert", "--rootless", "--image", `${at("layout")}:db:1`, at("added"), "/added"]);
    expect(listOurs(await find("db:1", "layout"))).toContainEqual(expect.stringMatching(/^\/added file .* short/));
  });

  it("is refused for another processor, and named if it is missing", async () => {
    await writeArchive(at("a.tar"), [{ ...layered, architecture: "arm64" }]);
    await expect(find("db:1", "a.tar")).rejects.toThrow('the image db:1 of the service db is for "linux/arm64"');
    await expect(find("db:2", "a.tar")).rejects.toThrow('expected the image db:2 of the service db in `images`, found "db:1"');
  });
});

describe("an archive", () => {
  const small: TestImage = { name: "db:1", layers: [[file("a")]] };

  it("may be a classic one in a folder, whose links are never followed", async () => {
    const [layer, config] = await membersOf([small]);
    fs.mkdirSync(at("saved/id"), { recursive: true });
    fs.writeFileSync(at("saved/config.json"), config!.body!);
    fs.writeFileSync(at("saved/manifest.json"), '[{"Config":"config.json","RepoTags":["db:1"],"Layers":["id/layer.tar"]}]');
    fs.writeFileSync(at("layer.tar"), layer!.body!);
    fs.symlinkSync("../../layer.tar", at("saved/id/layer.tar"));
    await expect(find("db:1", "saved")).rejects.toThrow("truncated");
    fs.renameSync(at("layer.tar"), at("saved/layer.tar"));
    expect(treeOf(await find("db:1", "saved")).get("/a")?.kind).toBe("file");
  });

  it("may lack the parts of another platform, but not those of its own", async () => {
    async function writeWithout(lacking: string): Promise<void> {
      const architectures = ["amd64", "arm64"];
      const members = await membersOf(architectures.map((architecture) => ({ ...small, architecture })));
      const index = JSON.parse(String(members.find(({ name }) => name === "index.json")!.body));
      for (const [i, architecture] of architectures.entries()) index.manifests[i].platform = { os: "linux", architecture };
      const blobs = members.filter(({ name, body }) => name.startsWith("blobs") && !String(body).includes(lacking));
      fs.writeFileSync(at(`${lacking}.tar`), await tarOf([...blobs, file("index.json", JSON.stringify(index))]));
    }
    await writeWithout("arm64");
    expect((await find("db:1", "arm64.tar")).platform).toBe("linux/amd64");
    await writeWithout("amd64");
    await expect(find("db:1", "amd64.tar")).rejects.toThrow("is truncated");
  });

  it("has a pinned image by its digest, or else by its tag", async () => {
    await writeArchive(at("a.tar"), [small, { name: "db:2", layers: [[file("b")]] }]);
    const [first, second] = [await find("db:1", "a.tar"), await find("db:2", "a.tar")];
    const unknown = `sha256:${"1".repeat(64)}`;
    expect((await find(`db:1@${second.digest}`, "a.tar")).digest).toBe(second.digest);
    expect(await find(`db:1@${unknown}`, "a.tar")).toEqual(first);
    expect([isUnverified(first, `db:1@${unknown}`), isUnverified(second, `db:1@${second.digest}`)]).toEqual([true, false]);
    await expect(find(`db@${unknown}`, "a.tar")).rejects.toThrow("pin it as name:tag@digest");
  });

  it("is named as truncated wherever it is cut", async () => {
    const whole = await tarOf((await membersOf([layered])).reverse());
    for (const bytes of [whole.subarray(0, -1_024), gzipSync(whole)]) {
      for (let end = 0; end < bytes.length; end += 768) {
        fs.writeFileSync(at("cut.tar"), bytes.subarray(0, end));
        await expect(find("db:1", "cut.tar"), `at ${end}`).rejects.toThrow(/cut\.tar.* truncated/);
      }
    }
  });

  it("leaves nothing in the cache if a layer does not match its digest", async () => {
    const bytes = await tarOf(await membersOf([{ name: "db", layers: [[file("a", "contents")]] }]));
    bytes.write("C", bytes.indexOf("contents"));
    fs.writeFileSync(at("a.tar"), bytes);
    await expect(find("db", "a.tar")).rejects.toThrow("do not match its digest");
    expect(fs.readdirSync(at("cache/images-1"))).toEqual(["indexes"]);
  });

  it.each(["gzip", "zstd"] as const)("is held to the limits after %s has expanded it", async (compression) => {
    const layers = [[file("a"), file("b"), { name: "c", body: Buffer.alloc(2 ** 22) }]];
    await writeArchive(at("a.tar"), [{ name: "db", layers, compression }]);
    const archive = { path: at("a.tar"), name: "a.tar" };
    const images = await listImages(archive);
    await expect(unpack(archive, images, new Budget(2 ** 21))).rejects.toThrow(/a\.tar: .* exceeds the limit of .* GiB/);
    await expect(unpack(archive, images, new Budget(2 ** 30, 2))).rejects.toThrow("exceeds the limit of 2 entries");
  });
});

it("saves an image from the engine once", async () => {
  await writeArchive(at("a.tar"), [layered]);
  vi.stubEnv("PATH", folder);
  await expect(find("db:1")).rejects.toThrow("neither Docker nor Podman is installed");
  const script = `#!/bin/sh
echo "$1" >> ${at("calls")}
[ "$1" = save ] && exec /bin/cp ${at("a.tar")} "$3"
[ "$5" = db:1 ] && echo ${"a".repeat(64)} || { echo "no such image" >&2; exit 1; }`;
  fs.writeFileSync(at("podman"), script, { mode: 0o755 });
  expect(await find("db:1")).toEqual(await find("db:1"));
  expect(fs.readFileSync(at("calls"), "utf8")).toBe("image\nsave\nimage\n");
  await expect(find("db:2")).rejects.toThrow("(podman: no such image); run `docker compose pull db`");
});

it.each([
  ["Error response from daemon: No such image: db:2", true, "run `docker compose pull db`"],
  ["Error: inspecting object: db:2: image not known", true, "run `docker compose pull db`"],
  ["Cannot connect to the Docker daemon. Is the docker daemon running?", true, "start the engine"],
  ["permission denied while trying to connect to the Docker daemon socket", false, "get access to the engine"],
  ["Error: database is locked", false, "check that `podman info` works"],
])("tells a missing image or engine from a failure: %s", async (message, isMissing, advice) => {
  vi.stubEnv("PATH", folder);
  fs.writeFileSync(at("podman"), `#!/bin/sh\necho "${message}" >&2; exit 1`, { mode: 0o755 });
  const error: Error = await find("db:2").catch((thrown) => thrown);
  expect(error.message).toContain(`${message}); ${advice}`);
  expect(error instanceof NotInstalledError).toBe(isMissing);
});
