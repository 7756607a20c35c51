/** Builds with the real `go`: what it leaves in the project, its errors, and versions to which the overlay does not apply. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { buildPackage } from "../../go/build.ts";
import { overlayFor } from "../../go/overlay.ts";
import { GoMissingError } from "../../go/toolchain.ts";
import { changes } from "./overlay.ts";
import { wasip1 } from "./target.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-go-"));
afterAll(() => rmSync(root, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const goMod = "module example.com/node\n\ngo 1.27\n";
const main = "package main\n\nfunc main() { println(1) }\n";
const goRoot = (): string => execFileSync("go", ["env", "GOROOT"], { encoding: "utf8" }).trim();

function folderWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(root, "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const moduleOf = async (folder: string) => readFileSync((await buildPackage(folder, wasip1)).file);

test("a module depends on the sources, and not on their folder", async () => {
  const [one, other] = [1, 2].map(() => folderWith({ "go.mod": goMod, "main.go": main })) as [string, string];
  const first = await moduleOf(one);
  expect((await moduleOf(other)).equals(first)).toBe(true);
  writeFileSync(join(one, "main.go"), main.replace("1", "2"));
  expect((await moduleOf(one)).equals(first)).toBe(false);
  expect(readdirSync(one).sort()).toEqual(["go.mod", "main.go"]);
});

test("a package builds in a workspace, and without a module", async () => {
  const files = {
    "go.work": "go 1.27\n\nuse ./node\nuse ./lib\n",
    "lib/go.mod": goMod.replace("node", "lib"),
    "lib/lib.go": "package lib\n",
    "node/go.mod": goMod,
    "node/main.go": main.replace("\n\n", '\n\nimport _ "example.com/lib"\n\n'),
  };
  expect((await buildPackage(join(folderWith(files), "node"), wasip1)).notes).toEqual([]);
  expect((await buildPackage(folderWith({ "main.go": main, "main_test.go": "broken" }), wasip1)).notes).toEqual([]);
});

test.for([
  ["go mod tidy", { "go.mod": goMod }],
  ["go mod init test && go mod tidy", {}],
] as const)("every unresolved import is named, with the advice to run %s", async ([command, files]) => {
  const imports = '\n\nimport _ "example.com/one"\nimport _ "example.com/two"\n\n';
  const building = buildPackage(folderWith({ ...files, "main.go": main.replace("\n\n", imports) }), wasip1);
  await expect(building).rejects.toThrow(/example\.com\/one.*example\.com\/two/s);
  await expect(building).rejects.toThrow(`Run \`${command}\` there first`);
});

test("go.mod is not updated, even where the user's flags ask for that", async () => {
  vi.stubEnv("GOFLAGS", "-mod=mod");
  const needsUpdate = `${goMod}\nreplace example.com/lib => ./lib\n`;
  const folder = folderWith({
    "go.mod": needsUpdate,
    "lib/go.mod": goMod.replace("node", "lib"),
    "lib/lib.go": "package lib\n",
    "main.go": main.replace("\n\n", '\n\nimport _ "example.com/lib"\n\n'),
  });
  await expect(buildPackage(folder, wasip1)).rejects.toThrow(/example\.com\/lib/);
  expect(readFileSync(join(folder, "go.mod"), "utf8")).toBe(needsUpdate);
});

const calling = 'package main\n\nimport "example.com/lib"\n\nfunc main() { println(lib.Text) }\n';
const libWith = (text: string) => `package lib\n\nconst Text = "${text}"\n`;

test("-mod=mod ignores the vendor folder, as it does for go build", async () => {
  const folder = folderWith({
    "go.mod": `${goMod}\nrequire example.com/lib v0.0.0\n\nreplace example.com/lib => ./lib\n`,
    "lib/go.mod": goMod.replace("node", "lib"),
    "lib/lib.go": libWith("vendored text"),
    "main.go": calling,
  });
  execFileSync("go", ["mod", "vendor"], { cwd: folder });
  writeFileSync(join(folder, "lib/lib.go"), libWith("edited text"));
  vi.stubEnv("GOFLAGS", "-mod=mod");
  expect((await moduleOf(folder)).includes("edited text")).toBe(true);
});

test("the user's overlay is applied together with seedquake's", async () => {
  const folder = folderWith({
    "go.mod": goMod,
    "main.go": main,
    "other.txt": main.replace("1", '"replaced text"'),
    "overlay.json": '{ "Replace": { "main.go": "other.txt" } }',
  });
  vi.stubEnv("GOFLAGS", "-overlay=overlay.json");
  const { file, notes } = await buildPackage(folder, wasip1);
  expect([readFileSync(file).includes("replaced text"), notes]).toEqual([true, []]);
  vi.stubEnv("GOFLAGS", "-overlay=none.json");
  await expect(buildPackage(folder, wasip1)).rejects.toThrow("none.json");
});

test("a note names the files that only a build for Linux compiles", async () => {
  const folder = folderWith({
    "go.mod": goMod,
    "main.go": main,
    "sync_linux.go": "package main\n",
    "sync_other.go": "//go:build !linux\n\npackage main\n",
    "hash_amd64.go": "package main\n",
  });
  expect((await buildPackage(folder, wasip1)).notes).toEqual([expect.stringContaining(": example.com/node/sync_linux.go. ")]);
});

test.each([
  [{ "main.go": main.replace("1", "missing") }, /main\.go:3:23: undefined: missing$/],
  [
    { "main.go": 'package main\n\nimport "syscall"\n\nfunc main() { syscall.Flock(0, 0) }\n' },
    /undefined: syscall\.Flock.*--live/s,
  ],
  [{ "lib.go": "package lib\n" }, /expected a main package, found the package lib/],
  [{}, /found a folder without \.go files/],
])("an error is shown as the compiler gives it, with the remedy if one is known: %#", async (files, message) => {
  await expect(buildPackage(folderWith({ "go.mod": goMod, ...files }), wasip1)).rejects.toThrow(message);
});

test("an old logrus is built with its fallback for systems without terminals", async () => {
  const folder = folderWith({
    "go.mod": `${goMod}\nrequire github.com/sirupsen/logrus v1.9.3\n`,
    "main.go": 'package main\n\nimport "github.com/sirupsen/logrus"\n\nfunc main() { logrus.Info(1) }\n',
  });
  execFileSync("go", ["mod", "tidy"], { cwd: folder, stdio: "ignore" });
  expect((await buildPackage(folder, wasip1)).notes).toEqual([
    expect.stringContaining("go get github.com/sirupsen/logrus@latest"),
    expect.stringContaining("logrus/terminal_check_unix.go"),
  ]);
});

test("a missing go command has an error of its own", async () => {
  vi.stubEnv("PATH", root);
  await expect(buildPackage(folderWith({ "main.go": main }), wasip1)).rejects.toThrow(GoMissingError);
});

test("a change to the standard library is left out if its text is not found", () => {
  expect(overlayFor(goRoot(), changes).losses).toEqual([]);
  const changed = folderWith({ "src/runtime/proc.go": "package runtime\n" });
  for (const name of ["os", "net", "syscall"]) symlinkSync(join(goRoot(), "src", name), join(changed, "src", name));
  const { files, losses } = overlayFor(changed, changes);
  expect(losses).toEqual([
    "goroutines run in the same order for every seed",
    expect.stringContaining("polls in a select"),
    expect.stringContaining("never delayed"),
  ]);
  expect(files.size).toBe(6);
});

test("a program is built without the overlay if that does not compile, and a note says so", async () => {
  const go = join(goRoot(), "bin/go");
  const wrapper = folderWith({});
  writeFileSync(join(wrapper, "go"), `#!/bin/sh\ncase "$*" in *-overlay*) exit 1 ;; esac\nexec "${go}" "$@"\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${wrapper}:${process.env["PATH"]}`);
  const { notes } = await buildPackage(folderWith({ "go.mod": goMod, "main.go": main }), wasip1);
  expect(notes).toEqual([expect.stringMatching(/do not all apply to go1.*goroutines run in the same order.*signal\.Notify/)]);
});

test("the other changes stay if only the delay points do not compile", async () => {
  const go = join(goRoot(), "bin/go");
  const wrapper = folderWith({});
  const script = `for one; do case "$one" in *overlay.json) grep -q seedquake_points "$one" && exit 1 ;; esac; done`;
  writeFileSync(join(wrapper, "go"), `#!/bin/sh\n${script}\nexec "${go}" "$@"\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${wrapper}:${process.env["PATH"]}`);
  const polling = "package main\n\nfunc main() {\n\tselect {\n\tcase <-make(chan int):\n\tdefault:\n\t}\n}\n";
  const { notes, hasDelayPoints, file } = await buildPackage(folderWith({ "go.mod": goMod, "main.go": polling }), wasip1);
  expect(notes).toEqual([
    expect.stringMatching(/do not all apply to go[\w.]+, so goroutines are never delayed.*`tolerated` has no/),
  ]);
  expect(hasDelayPoints).toBe(false);
  expect(readFileSync(file).includes("seedquakePolled")).toBe(true);
});
