/** Without isolation, suites that reach outside have exactly the effects of their plain tests, and their races are still found. */

import { createSocket } from "node:dgram";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { installSet, type PackageSet, packageSets } from "../../dev/testing/packages.ts";
import { lacks } from "../../hosts/live/databases/testing/servers.ts";
import type { SuiteOptions } from "./result.ts";

const root = join(import.meta.dirname, "../../..");
/** The developer's own files. Attempts get these ids. */
const ownFiles = {
  ...Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`${i + 1}.txt`, "mine"])),
  "stream.log": "mine\n",
};

async function raceIn(folder: string, command: string, more: Partial<SuiteOptions> = {}) {
  const { raceTests } = (await import(
    join(root, "dist/harness/web/test-suites/race-tests.js")
  )) as typeof import("./race-tests.ts");
  let output = "";
  const options = { folder, consent: "option" as const, hosts: [], settings: {}, saved: [], isReplay: false, variables: {} };
  const result = await raceTests(
    { ...options, command: command.split(" "), ...more },
    { output: (text) => (output += text), progress() {}, finding() {} },
  );
  for (const [kept] of result.notes.join("\n").matchAll(/\S+\/seedquake-kept-\w+/g)) rmSync(kept, { recursive: true });
  return { result, output };
}

async function race(fixture: string, set: PackageSet, command: string) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-outside-")));
  cpSync(join(root, "harness/dev/testing/fixtures", fixture), folder, { recursive: true });
  installSet(set, folder);
  mkdirSync(join(folder, "data"));
  for (const [name, text] of Object.entries(ownFiles)) writeFileSync(join(folder, "data", name), text);
  const calls: string[] = [];
  const server = createServer(({ url }, response) => {
    calls.push(url!);
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const datagrams = createSocket("udp4", (message) => calls.push(String(message))).bind(port, "127.0.0.1");
  onTestFinished(() => {
    server.close().closeAllConnections();
    datagrams.close();
    rmSync(folder, { recursive: true, force: true });
  });
  const { result, output } = await raceIn(folder, command, { variables: { STAND_IN: String(port) } });
  expect(result.tests, output).toEqual({ count: 3, disturbed: [], failing: [], failsByItself: false });
  const read = (name: string): string[] => [name, readFileSync(join(folder, "data", name), "utf8")];
  return {
    calls: calls.sort(),
    files: Object.fromEntries(readdirSync(join(folder, "data")).map(read)),
    racy: [...new Set(result.findings.filter(({ severity }) => severity === "wrong-data").map(({ race }) => race.route))].sort(),
    reasons: Object.fromEntries(result.coverage.operations.map(({ name, status, reason }) => [name, reason ?? status])),
  };
}

describe("tests that set a file of the user aside, and fail while a program is blocked", { tags: "gate" }, () => {
  const [setUp, tearDown] = ["cp .env .env.bak && cp .env.test .env", "mv .env.bak .env"];
  async function raceWith(command: string, scripts: object, more: Partial<SuiteOptions> = {}) {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-aside-")));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const files = {
      ".env": "real",
      ".env.test": "test",
      "package.json": JSON.stringify({ scripts: { ...scripts, test: "node test.js" } }),
      "test.js": 'require("node:test").test("a", () => void require("node:child_process").execSync("date"))',
      "test.sh": `set -e; ${setUp}; node test.js; ${tearDown}`,
      "exec.sh": `${setUp}; exec npm test`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const { result } = await raceIn(folder, command, more);
    const real = readdirSync(folder).filter((name) => readFileSync(join(folder, name), "utf8") === "real");
    return { real, problem: result.problem?.sentence };
  }

  it("keep it if shell commands of package.json do that", async () => {
    expect(await raceWith("npm test", { pretest: setUp, posttest: tearDown })).toEqual({
      real: [".env"],
      problem: expect.stringMatching(/^only 0 of 1 test ran while the program cp was blocked.*the test runner's own command$/),
    });
  });

  it("keep it if Node.js does that", async () => {
    const pretest = `node -e "fs.renameSync('.env', '.env.bak'); fs.copyFileSync('.env.test', '.env')"`;
    expect((await raceWith("npm test", { pretest, posttest: `node -e "fs.renameSync('.env.bak', '.env')"` })).real).toEqual([
      ".env",
    ]);
  });

  it("keep the backup of a shell that ends with exec, if the clean-up is a blocked program", async () => {
    expect(await raceWith("sh exec.sh", { posttest: tearDown })).toEqual({
      real: [".env.bak"],
      problem: expect.stringMatching(/was blocked, and was not run again/),
    });
  });

  it.skipIf(lacks("postgres"))("keep the backup of --setup, if the clean-up is a blocked program", async () => {
    const setup = `${setUp} && psql "$DATABASE_URL" -c "select 1"`;
    expect(await raceWith("npm test", { posttest: tearDown }, { setup })).toEqual({
      real: [".env.bak"],
      problem: expect.stringMatching(/was blocked, and was not run again/),
    });
  });

  it("keep the backup of a wrapper script that has ended halfway", async () => {
    expect(await raceWith("sh test.sh", {})).toEqual({
      real: [".env.bak"],
      problem: expect.stringMatching(/was not run again.*check that it has cleaned up/),
    });
  });
});

describe.skipIf(lacks("postgres"))("without isolation", () => {
  it.each([
    [
      "race-shop",
      packageSets.raceShop,
      "node --test test/outside/signal.spec.js",
      expect.stringContaining("(a signal) was blocked"),
    ],
    ["race-shop", packageSets.raceShop, "node --test test/outside/queued-signal.spec.js", undefined],
    [
      "python/outside",
      packageSets.python,
      "venv/bin/python -m pytest -p no:django test_signal.py",
      expect.stringContaining("(a signal) was blocked"),
    ],
  ])("an attempt in %s sends no signal to another process", async (fixture, set, command, reason) => {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-signal-")));
    let signals = 0;
    const count = () => signals++;
    process.on("SIGUSR2", count);
    onTestFinished(() => {
      process.off("SIGUSR2", count);
      rmSync(folder, { recursive: true, force: true });
    });
    cpSync(join(root, "harness/dev/testing/fixtures", fixture), folder, { recursive: true });
    installSet(set, folder);
    const { result, output } = await raceIn(folder, command, { variables: { PROXY: String(process.pid) } });
    expect([signals, result.coverage.operations[0]?.reason], output).toEqual([1, reason]);
  });

  it("nothing that a Node.js attempt has queued leaves the process", { tags: "gate" }, async () => {
    const logs = Object.fromEntries(["exit", "late", "pipe", "shell"].map((name) => [`${name}.log`, "line\n"]));
    expect(await race("race-shop", packageSets.raceShop, "node --test test/outside/outside.spec.js")).toEqual({
      calls: ["/charge", "/child", "/datagram", "/kept", "/queue", "/thread"],
      files: { ...ownFiles, ...logs, "1.txt": "new", "stream.log": "mine\nline\n" },
      racy: ["POST /deposit"],
      reasons: {
        "POST /deposit": "exercised",
        "POST /charge": expect.stringMatching(/^it may also use 127\.0\.0\.1:\d+/),
        "POST /after-charge": expect.stringMatching(/^the tests reach it only if they can use 127\.0\.0\.1:\d+/),
      },
    });
  });

  it.skipIf(lacks("python3"))(
    "Python's forks also race the routes of tests that need the outside, unless a worker runs",
    async () => {
      const changed = {
        "1.txt": "new",
        "2.txt": "new",
        "3.txt": "new",
        "shell.log": "line\n",
        "stream.log": "mine\nline\nline\nline\n",
      };
      expect(await race("python/outside", packageSets.python, "venv/bin/python -m pytest -p no:django test_outside.py")).toEqual({
        calls: ["/first", "/outbox", "/second", "/spool", "/spool"],
        files: { ...ownFiles, ...changed },
        racy: ["POST /after-call", "POST /deposit"],
        reasons: {
          "POST /deposit": "exercised",
          "POST /after-call": "exercised",
          "POST /beside-worker": expect.stringMatching(/^the tests reach it only if|^it may also use/),
        },
      });
    },
  );
});
