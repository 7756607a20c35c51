/** OCI layouts whose blobs are links. */

import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, expect, it } from "vitest";
import { listImages, visitMembers } from "./archive.ts";
import { membersOf, type TarEntry, tarOf } from "./testing/build.ts";

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), "seedquake-archive-"));
});
afterEach(() => fs.rmSync(folder, { recursive: true }));

/** On Windows, a symbolic link needs a privilege. */
const withLinks = it.skipIf(process.platform === "win32");

const at = (name: string): string => join(folder, name);
const link = (name: string, linkname: string): TarEntry => ({ name, type: "symlink", linkname });

/** Writes the folder "layout", in which `place` has replaced each blob, and returns its members. */
async function writeLayout(place: (blob: TarEntry, index: number) => TarEntry[]): Promise<TarEntry[]> {
  const all = await membersOf([{ name: "db:1", layers: [[{ name: "a", body: "in the layer" }]] }]);
  const members = all.flatMap((member, i) => {
    if (member.name === "manifest.json") return [];
    return member.name.startsWith("blobs/") ? place(member, i) : member;
  });
  for (const { name, body, linkname } of members) {
    const path = at(`layout/${name}`);
    fs.mkdirSync(join(path, ".."), { recursive: true });
    if (linkname) fs.symlinkSync(linkname, path);
    else fs.writeFileSync(path, body!);
  }
  return members;
}

/** What all members contain. */
async function contentsOf(name: string): Promise<Map<string, string>> {
  const contents = new Map<string, string>();
  await visitMembers({ path: at(name), name }, async (one) => void contents.set(one.name, String(await buffer(one.open()))));
  return contents;
}

async function layerOf(name: string): Promise<string | undefined> {
  const [image] = await listImages({ path: at(name), name });
  return (await contentsOf(name)).get(image!.layers[0]!.member);
}

withLinks("follows links within a layout, in a folder and in a tar file", async () => {
  const members = await writeLayout((blob, i) => [
    link(blob.name, `../../link-${i}`),
    link(`link-${i}`, `files/${i}`),
    { ...blob, name: `files/${i}` },
  ]);
  fs.writeFileSync(at("layout.tar"), await tarOf(members));
  fs.symlinkSync("layout", at("alias"));
  for (const name of ["layout", "layout.tar", "alias"]) expect(await layerOf(name), name).toContain("in the layer");
});

withLinks.each([
  ["to a folder beside it", (i: number) => `../../../layout-2/${i}`],
  ["by an absolute path", (i: number) => at(`layout-2/${i}`)],
  ["through a linked folder", (i: number) => `../../out/${i}`],
  ["in a circle", () => "../../circle"],
])("reads nothing through a link that leads %s", async (_how, targetOf) => {
  await writeLayout((blob, i) => [link(blob.name, targetOf(i)), { ...blob, name: `../layout-2/${i}` }]);
  fs.symlinkSync("../layout-2", at("layout/out"));
  fs.symlinkSync("circle", at("layout/circle"));
  await expect(layerOf("layout")).rejects.toThrow("is a link to no file within it");
  expect([...(await contentsOf("layout"))].flatMap(([name, text]) => (text === "" ? [] : name))).toEqual(["index.json"]);
});

withLinks("does not list a folder of blobs that is outside", async () => {
  await writeLayout((blob) => [{ ...blob, name: `../${blob.name}` }]);
  fs.symlinkSync("../blobs", at("layout/blobs"));
  expect([...(await contentsOf("layout")).keys()]).toEqual(["index.json"]);
});
