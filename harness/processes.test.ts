/** Rules for starting processes: the user's real processes start in `hosts/live/isolation/launch.ts`, and nowhere else. */

import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { expect, it } from "vitest";

const launcher = "hosts/live/isolation/launch.ts";

/** The files that start programs of seedquake's own choice, or the simulator's stubs. */
const tools: Readonly<Record<string, string>> = {
  "cli/init/clean-up.ts": "our own script that removes temporary files",
  "cli/init/executables/builds.ts": "cargo metadata",
  "cli/init/survey/codebase.ts": "git",
  "cli/run/git.ts": "git",
  "cli/run/watch.ts": "seedquake itself, with the same flags",
  "hosts/browser/bundle/vite-settings.ts": "the project's Vite, under the permissions of Node.js, to load its configuration",
  "hosts/common/named-pipes.ts": "mkfifo",
  "hosts/containers/kubernetes/manifests/helm.ts": "helm",
  "hosts/executables/debug/binutils.ts": "binutils",
  "hosts/executables/stub/compile.ts": "the C compiler, for the stub",
  "hosts/executables/stub/zygote.ts": "the stub, whose system calls all go to the simulator",
  "hosts/go/native/channel.ts": "a Go program whose system calls all go to the simulator",
  "hosts/go/toolchain.ts": "go",
  "hosts/images/compose/command.ts": "docker compose config",
  "hosts/images/find.ts": "docker and podman, to export images",
  "hosts/live/isolation/availability.ts": "an empty sandbox",
  "hosts/live/isolation/visible.ts": "find",
  "hosts/live/supervisor/connections.ts": "ss",
  "hosts/machine/tls/compile.ts": "the compilers of the TLS client",
  "project/git-export.ts":
    "git, and the `build` command of an old version, which needs the network and runs in a copy of that commit",
  "web/test-suites/setup/held-servers.ts": "lsof",
};

/** The files that start the user's processes from within a process that `launch` has started, and so share its sandbox. */
const supervised: Readonly<Record<string, string>> = {
  "hosts/live/supervisor/child.ts": "nodes, databases, set-ups and tests",
  "hosts/live/supervisor/app/unprivileged.ts": "tries whether executables can run as another user",
  "web/test-suites/agents/node/guards/programs.ts": "guards the programs that the user's tests start",
};
const supervisedEntries = [
  "hosts/live/supervisor/main.ts",
  "web/test-suites/supervisor/main.ts",
  "web/test-suites/agents/node/main.ts",
];
/** What runs in seedquake's own process. */
const ownEntries = [
  "cli.ts",
  "index.ts",
  "vitest.ts",
  "worker.ts",
  ...["apps", "live", "maelstrom"].map((host) => `hosts/${host}/host.ts`),
];

const texts = new Map(
  readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" })
    .map((path) => path.replaceAll("\\", "/"))
    .filter((path) => /\.[cm]?[jt]sx?$/.test(path) && !/^dev\/|\/testing\/|\.test\.ts$/.test(path))
    .map((path) => [path, readFileSync(join(import.meta.dirname, path), "utf8")]),
);

/** What a file loads at run time, which excludes `import type`. */
function importsOf(path: string): string[] {
  const text = texts.get(path) ?? "";
  return [
    ...text.matchAll(/^(?:import|export)\b(?! type\b)(?:[^;]*?\bfrom)? "([^"]+)";/gm),
    ...text.matchAll(/\b(?:import|require|getBuiltinModule)\("([^"]+)"\)/g),
  ].map(([, name]) => (name!.startsWith(".") ? posix.join(posix.dirname(path), name!) : name!));
}

function reachableFrom(entries: readonly string[]): Set<string> {
  // The loop also visits the files that it adds.
  const reached = new Set(entries);
  for (const path of reached) for (const other of importsOf(path)) reached.add(other);
  return reached;
}

it("only the listed files can start a process", () => {
  const starting = [...texts.keys()].filter((path) =>
    importsOf(path).some((name) => /^(?:node:)?(?:child_process|cluster)$/.test(name)),
  );
  expect(starting.sort()).toEqual([launcher, ...Object.keys(tools), ...Object.keys(supervised)].sort());
});

it("the files that start the user's processes are loaded only under a supervisor", () => {
  expect([...ownEntries, ...supervisedEntries].filter((path) => !texts.has(path))).toEqual([]);
  const [own, inside] = [reachableFrom(ownEntries), reachableFrom(supervisedEntries)];
  expect(own.has(launcher)).toBe(true);
  expect(Object.keys(supervised).filter((path) => own.has(path))).toEqual([]);
  expect(Object.keys(supervised).filter((path) => !inside.has(path))).toEqual([]);
});

it("no file that starts tools can start a supervisor, or build a sandbox of its own", () => {
  const bypass = /\bhelperFile\("(?:race-)?supervisor"\)\s*[\],]|\bsandboxCommand\b/;
  expect(Object.keys(tools).filter((path) => bypass.test(texts.get(path)!))).toEqual([]);
});
