/** The logic of `.ci/run` and `.ci/cases`, in a repository whose npm, node and vitest only log their arguments. */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";

const root = join(import.meta.dirname, "../../../..");
let checkout: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(checkout, path)), { recursive: true });
  writeFileSync(join(checkout, path), text, { mode: 0o755 });
}

/** The stand-in fails if its line in the log matches FAILS, and edits a source if that matches EDITS. */
function writeStandIn(path: string, rest = ""): void {
  write(
    path,
    `#!/usr/bin/env bash
    line="$(basename "$0") $* $SEEDQUAKE_AREA$SEEDQUAKE_PART"; echo "$line" >> ../log
    if [[ -n $EDITS && $line =~ $EDITS ]]; then echo edit >> source; fi
    if [[ -n $FAILS && $line =~ $FAILS ]]; then exit 1; fi
    ${rest}`,
  );
}

function commit(): void {
  const script = "git init; git add .; git -c user.name=t -c user.email=t@example.com commit -m next";
  execFileSync("sh", ["-ec", script], { cwd: checkout, env: { PATH: process.env["PATH"] }, stdio: "pipe" });
}

function run(args: readonly string[], variables: Record<string, string> = {}) {
  write("../log", "");
  const env = { PATH: `${checkout}/../bin:${process.env["PATH"]}`, ...variables };
  const { status, stdout, stderr } = spawnSync(join(checkout, ".ci/run"), args, { env, encoding: "utf8" });
  const log = readFileSync(join(checkout, "../log"), "utf8");
  return { result: `${status}: ${stdout.trim().split("\n").at(-1)}`, output: stdout + stderr, log };
}

beforeEach(() => {
  checkout = join(mkdtempSync(join(tmpdir(), "seedquake-ci-")), "checkout");
  for (const path of [".ci/run", ".ci/cases", ".gitignore"]) cpSync(join(root, path), join(checkout, path));
  write(".ci/parts.txt", "go-scenarios\nlive harness/live/\ncore\ncases\n");
  write("source", "");
  for (const path of ["../bin/npm", "../bin/node", ".ci/programs", ".ci/scenarios"]) writeStandIn(path);
  writeStandIn("node_modules/.bin/vitest", 'echo passed >> "$SEEDQUAKE_RESULTS.tsv"');
  commit();
  return () => rmSync(dirname(checkout), { recursive: true });
});

describe("the gate", () => {
  it("runs again on the same commit, and selects only slow tests by their tag", () => {
    run([]);
    const { result, log } = run([]);
    expect(result).toBe("0: 3 passed, 0 failed");
    expect(log).toContain("npm ci");
    expect(log).toMatch(/=slow .*--tags-filter gate/);
    expect(log).toMatch(/=heavy (?!.*--tags-filter)/);
  });

  it.each(["npm ci", "run types", "run lint", "programs", "=heavy", "=slow "])("fails with %s", (FAILS) => {
    expect(run([], { FAILS }).result).toMatch(/^1: \d passed, 1 failed/);
  });
});

describe("an area", () => {
  it.each(["protocols", "servers", "web"])("%s has the steps of the gate, with its own tests and programs", (area) => {
    const { result, log } = run(["--area", area]);
    expect(result).toBe("0: 3 passed, 0 failed");
    expect(log.match(/^vitest .*/gm)!.map((line) => line.split(" ").at(-1))).toEqual([area, area, area]);
    expect(log).toMatch(new RegExp(`^programs \\S+ ${area} $`, "m"));
    expect(log).toMatch(/=slow .*--tags-filter gate/);
    expect(log).toContain("run types");
    expect(log.includes("install-packages")).toBe(area === "web");
  });

  it("is not taken from the environment", () => {
    expect(run([], { SEEDQUAKE_AREA: "web" }).log).not.toMatch(/web$/m);
    expect(run(["--full", "core"], { SEEDQUAKE_AREA: "web" }).log).not.toMatch(/webcore$/m);
  });

  it.each([[[]], [["sever"]], [["servers", "web"]], [["servers web"]]])("refuses %j", (words) => {
    expect(run(["--area", ...words])).toMatchObject({ result: "2: ", log: "" });
  });
});

describe("the full run", () => {
  it("installs once, and then repeats only the part that has failed", () => {
    const first = run(["--full"], { FAILS: "=browser.* live$" });
    expect(first.result).toBe("1: 6 passed, 1 failed");
    expect(first.log.match(/npm (ci|run build)/g)).toEqual(["npm ci"]);
    const second = run(["--full"]);
    expect(second.result).toBe("0: 7 passed, 0 failed");
    expect(second.log).not.toMatch(/npm ci|scenarios|core$/m);
    expect(second.output).toContain("1 skipped: need outside data");
  });

  it("repeats a part after an edit, and on another commit", () => {
    run(["--full", "core"]);
    write("source", "edit");
    for (let i = 0; i < 2; i++) expect(run(["--full", "core"]).log).toContain("vitest");
    commit();
    expect(run(["--full", "core"]).log).toContain("vitest");
  });

  it.each<Record<string, string>>([{ EDITS: "vitest" }, { FAILS: "programs" }, { FAILS: "run types" }])(
    "keeps no pass with %j",
    (env) => {
      run(["--full", "core"], env);
      write("source", "");
      expect(run(["--full", "core"]).log).toContain("vitest");
    },
  );

  it("refuses an unknown part", () => {
    expect(run(["--full", "cor"])).toMatchObject({ result: "2: ", log: "" });
  });
});

describe("the cases", () => {
  beforeEach(() => {
    const lines = {
      "a/good": "right  good (1 s)",
      "a/bad": "SHORT  bad (1 s): exit 0, wanted 1",
      "b/mute": "cannot install",
    };
    for (const [name, line] of Object.entries(lines)) {
      write(`../shared/cases/${name}/check.sh`, `echo "${line}"`);
      writeStandIn(`../shared/cases/${dirname(name)}/run.sh`, 'for name; do sh "$(dirname "$0")/$name/check.sh"; done');
    }
  });

  it("count as one test each, and fail without a result", () => {
    const { result, output, log } = run(["--full", "cases/a", "cases/b"]);
    expect(result).toBe("1: 1 passed, 2 failed");
    expect(output).toContain("failed: a/bad (1 s): exit 0, wanted 1");
    expect(log.match(/npm pack/g)).toHaveLength(1);
  });

  it.each([
    { a: 0.3, b: 1.5 },
    { a: 1.5, b: 0.3 },
  ])("all count, whichever set ends last: %j", (seconds) => {
    for (const [set, duration] of Object.entries(seconds))
      write(`../shared/cases/${set}/late/check.sh`, `sleep ${duration}; echo "SHORT late"`);
    expect(run(["--full", "cases/a/late", "cases/b/late"]).result).toBe("1: 0 passed, 2 failed");
  });

  it("are selected and resumed one by one", () => {
    expect(run(["--full", "cases/a/good"]).result).toBe("0: 1 passed, 0 failed");
    const { result, log } = run(["--full", "cases/a"]);
    expect(result).toBe("1: 1 passed, 1 failed");
    expect(log).toMatch(/^run.sh bad $/m);
  });

  it.runIf(existsSync("/etc/debian_version"))("find the libraries for their images in the standard folders", () => {
    const libc = execFileSync("ldd", ["/bin/sh"], { encoding: "utf8" }).match(/\/\S+\/libc\.so\.6/)![0];
    const toolchain = join(checkout, "../toolchain");
    cpSync(libc, join(toolchain, "libc.so.6"), { dereference: true });
    write("../shared/cases/a/image/check.sh", `LD_LIBRARY_PATH=${toolchain} ldd /bin/sh >> ../log; echo "right image"`);
    const { result, log } = run(["--full", "cases/a/image"]);
    expect(result).toBe("0: 1 passed, 0 failed");
    expect(log).toContain("libc.so.6 => /lib/");
  });

  it("fail if a name is unknown", () => {
    expect(run(["--full", "cases/a/god"]).result).toBe("1: 0 passed, 1 failed");
  });
});
