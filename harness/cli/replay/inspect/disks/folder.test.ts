/** Saved disks stay inside their folder, whatever their names and links. */

import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { scratchFolder } from "../testing/scratch.ts";
import { OutputFolder, type Written } from "./folder.ts";
import { manifestName } from "./manifest.ts";
import type { Saved, SavedFolder } from "./tree.ts";

const folder = (children: Readonly<Record<string, Saved>>): SavedFolder => ({
  kind: "folder",
  children: new Map(Object.entries(children)),
});
const link = (to: string): Saved => ({ kind: "link", to });
const file = (text: string, size = text.length): Saved => ({
  kind: "file",
  size,
  isExecutable: false,
  pieces: () => [[size - text.length, Buffer.from(text)]],
});

function save(path: string, tree: SavedFolder, node = "n1"): Written {
  const output = new OutputFolder(path);
  output.create();
  return output.writeTree(node, tree);
}

/** In latin1, as names need not be UTF-8. */
function pathsBelow(path: string): string[] {
  const bytes = Buffer.from(path, "latin1");
  if (!lstatSync(bytes).isDirectory()) return [];
  return readdirSync(bytes, "latin1").flatMap((name) => [`${path}/${name}`, ...pathsBelow(`${path}/${name}`)]);
}

// Only Linux servers have this feature.
describe.runIf(process.platform === "linux")("the folder for saved disks", () => {
  it("must be new or empty, and is checked without being created", () => {
    const at = join.bind(undefined, scratchFolder());
    for (const name of ["full", "empty", "shared"]) mkdirSync(at(name));
    chmodSync(at("shared"), 0o1777);
    writeFileSync(at("full/.hidden"), "");
    symlinkSync(at("empty"), at("link"));
    symlinkSync(at("nothing"), at("dangling"));
    const before = pathsBelow(at());
    const refusals = {
      full: "a folder with files",
      "full/.hidden": "a file",
      shared: "a folder that belongs to other users",
      link: "a symbolic link",
      "link/": "a symbolic link",
      "link/./": "a symbolic link",
      dangling: "a symbolic link",
      "missing/disks": "ENOENT",
      "full/.hidden/disks": "ENOTDIR",
    };
    for (const [name, found] of Object.entries(refusals))
      expect(() => new OutputFolder(`${at()}/${name}`), name).toThrow(`found ${found}`);
    expect(() => new OutputFolder("")).toThrow("found no name");
    new OutputFolder(at("new"));
    expect(pathsBelow(at())).toEqual(before);
  });

  it("is refused if it has got files during the run", () => {
    const path = scratchFolder();
    const output = new OutputFolder(path);
    writeFileSync(join(path, "notes"), "");
    expect(() => output.create()).toThrow("found a folder with files");
  });

  it("is private, and so are its files", () => {
    const path = scratchFolder();
    chmodSync(path, 0o755);
    save(path, folder({ log: file("x") }));
    expect(["", "n1", "n1/log"].map((name) => statSync(join(path, name)).mode & 0o7777)).toEqual([0o700, 0o700, 0o600]);
  });

  it("keeps holes, and names that are not UTF-8", () => {
    const path = scratchFolder();
    save(path, folder({ sparse: file("end", 2 ** 36), "a\udcff": file("bytes") }));
    const { size, blocks } = statSync(join(path, "n1/sparse"));
    expect([size, blocks < 10_000]).toEqual([2 ** 36, true]);
    expect(readFileSync(Buffer.from(`${path}/n1/a\xff`, "latin1"), "utf8")).toBe("bytes");
  });

  it("rewrites links to saved files, and lists what it leaves out", () => {
    const path = scratchFolder();
    const long = "x".repeat(300);
    const data = folder({
      same: link("../wal/1"),
      absolute: link("/wal"),
      through: link("absolute/../../../wal/1"),
      out: link("/etc"),
    });
    const others = { [long]: folder({ inner: file("") }), loop: link("loop"), s: { kind: "omitted", what: "a socket" } } as const;
    const { links, notSaved } = save(path, folder({ data, wal: folder({ 1: file("record") }), ...others }));
    const targets = ["same", "absolute", "through"].map((name) => readlinkSync(join(path, "n1/data", name)));
    expect(targets).toEqual(["../wal/1", "../wal", "../wal/1"]);
    expect([...links.keys()]).toEqual(["/data/absolute", "/data/through"]);
    expect(Object.fromEntries(notSaved)).toEqual({
      [`/${long}`]: "its path is too long",
      "/s": "it is a socket",
      "/data/out": "it is a link to /etc, which is not among the saved files",
      "/loop": "it is a link to loop, which is not among the saved files",
    });
  });

  it("gives the manifest a name that no node has", () => {
    expect(manifestName(["db", "Manifest.yaml", "_manifest.yaml"])).toBe("__manifest.yaml");
  });

  it("lets no name or link lead out of a node's folder, and accounts for every entry", () => {
    const scratch = scratchFolder();
    // The folder is so deep that a writer without its guards would still stay within `scratch`.
    const depth = "d/d/d";
    const escapes = ["..", ".", "", "../victim", "a/b", "\udc2e\udc2e", "..\udc2fvictim", "\udc61", "a\0", "x".repeat(256)];
    const name = fc.oneof({ weight: 2, arbitrary: fc.constantFrom("a", "b", "victim", "\udcff") }, fc.constantFrom(...escapes));
    const steps = fc.array(fc.constantFrom("..", "a", "b", "victim", ".", ""), { maxLength: 4 }).map((names) => names.join("/"));
    const target = fc.oneof(
      steps,
      steps.map((path) => `${scratch}/${path}`),
      fc.constantFrom("/", "/a", "/b/a"),
    );
    const leaf = fc.oneof(fc.constant(file("saved")), target.map(link));
    const folderOf = (entry: fc.Arbitrary<Saved>): fc.Arbitrary<SavedFolder> =>
      fc.array(fc.tuple(name, entry), { maxLength: 5 }).map((children) => ({ kind: "folder", children: new Map(children) }));
    const trees = folderOf(fc.oneof(leaf, folderOf(fc.oneof(leaf, folderOf(leaf)))));
    let runs = 0;
    let links = 0;
    const property = fc.property(trees, fc.oneof({ weight: 5, arbitrary: fc.constant("n1") }, name), (tree, node) => {
      const top = join(scratch, String(++runs));
      const parent = join(top, depth);
      mkdirSync(parent, { recursive: true });
      writeFileSync(join(parent, "victim"), "untouched");
      const before = pathsBelow(top);
      const { notSaved } = save(join(parent, "out"), tree, node);
      const [root] = pathsBelow(join(parent, "out"));
      const saved = root === undefined ? [] : [root, ...pathsBelow(root)];
      expect(pathsBelow(top).sort()).toEqual([...before, join(parent, "out"), ...saved].sort());
      expect(readFileSync(join(parent, "victim"), "utf8")).toBe("untouched");
      for (const path of saved.map((one) => Buffer.from(one, "latin1"))) {
        if (lstatSync(path).isSymbolicLink()) links++;
        expect(`${realpathSync.native(path, "latin1")}/`.startsWith(`${root}/`)).toBe(true);
      }
      const unlisted = (entry: Saved, path: string): number => {
        if (notSaved.has(path || "/")) return 0;
        const children = entry.kind === "folder" ? [...entry.children] : [];
        return children.reduce((sum, [inner, child]) => sum + unlisted(child, `${path}/${inner}`), 1);
      };
      expect(saved.length).toBeGreaterThanOrEqual(unlisted(tree, ""));
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
    expect(links).toBeGreaterThan(10);
  });
});
