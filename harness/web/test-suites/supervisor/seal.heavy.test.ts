/** Whatever a process with an agent does to files in a sealed run, the supervisor restores them exactly, and leaves the changes of others. */

import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { helperFile } from "../../../hosts/live/helpers.ts";
import { abandonedJournals } from "../abandoned-journals.ts";
import { type AgentSettings, settingsVariable } from "../protocol.ts";
import { Seal } from "./seal.ts";

const projects = 40;

/** Random operations in each project, of which many fail. */
const inNode = `
import fs, { writeFileSync } from "node:fs";
import { promisify } from "node:util";
let state = 1;
const pick = (list) => list[(state = (state * 48271) % 2147483647) % list.length];
const write = (fd) => { fs.writeSync(fd, "descriptor"); if (pick([0, 1])) fs.ftruncateSync(fd, 1); fs.closeSync(fd); };
for (let i = 0; i < ${projects}; i++) for (let step = 0; step < 12; step++) {
  const [a, b] = [0, 1].map(() => process.cwd() + "/" + i + "/" + pick(["a", "b", "hard", "link", "dangling", "new", "d", "d/a", "d/e", "d/e/a", "to-d", "to-d/a", "x/y/z"]));
  const [name, ...args] = pick([["writeFile", a, "written"], ["appendFile", a, "appended"], ["truncate", a], ["chmod", a, 0o700], ["utimes", a, 5, 5],
    ["mkdir", a, { recursive: true }], ["mkdtemp", a], ["unlink", Buffer.from(a)], ["rmdir", a], ["rm", a, { recursive: true }], ["copyFile", a, b], ["symlink", a, b],
    ["link", a, b], ["rename", a, new URL("file://" + b)], ["cp", a, b, { recursive: true }], ["open"], ["imported"]]);
  try {
    if (name === "open") write(fs.openSync(a, pick(["a", "r+", "w", fs.constants.O_WRONLY])));
    else if (name === "imported") writeFileSync(a, "imported");
    else await pick([fs[name + "Sync"], promisify(fs[name]), fs.promises[name]])(...args);
  } catch {}
}`;

const inPython = `
import contextlib, os, pathlib, random, shutil, sqlite3, tempfile
pick = random.Random(1).choice
def through_descriptor(a, flags):
    folder = os.open(a.parent, os.O_RDONLY)
    fd = os.open(a.name, flags, dir_fd=folder)
    os.write(fd, b"descriptor")
    os.ftruncate(fd, pick([1, 100]))
def append(a):
    with open(a, "a") as file: file.write("appended")
for i in range(${projects}):
    for step in range(12):
        a, b = (pathlib.Path(str(i), pick(["a", "b", "hard", "link", "dangling", "new", "d", "d/a", "d/e", "d/e/a", "to-d", "to-d/a", "x/y/z"])).absolute() for _ in "ab")
        with contextlib.suppress(OSError, sqlite3.Error):
            pick([lambda: a.write_text("written"), lambda: append(a), lambda: os.truncate(a, 0), lambda: a.chmod(0o700), a.touch, lambda: a.mkdir(parents=True),
                lambda: tempfile.mkdtemp(dir=a), a.unlink, a.rmdir, lambda: shutil.rmtree(a), lambda: shutil.copy2(a, b), lambda: b.symlink_to(a), lambda: os.link(a, b),
                lambda: a.replace(b), lambda: shutil.move(a, b), lambda: through_descriptor(a, pick([os.O_WRONLY | os.O_APPEND, os.O_RDWR | os.O_CREAT])),
                lambda: sqlite3.connect(a).execute("create table t (a)")])()`;

function snapshotOf(path: string): unknown {
  const stat = fs.lstatSync(path);
  if (stat.isSymbolicLink()) return fs.readlinkSync(path);
  if (stat.isFile()) return [stat.mode, Math.round(stat.mtimeMs), fs.readFileSync(path, "latin1")];
  return [stat.mode, Object.fromEntries(fs.readdirSync(path).map((name) => [name, snapshotOf(join(path, name))]))];
}

function newFolder(): string {
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "seedquake-seal-")));
  onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function projectWith(files: Readonly<Record<string, string>>): string {
  const folder = newFolder();
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(join(folder, name), text);
  return folder;
}

const filesIn = (folder: string): Record<string, string> =>
  Object.fromEntries(
    fs
      .readdirSync(folder, { recursive: true, encoding: "utf8" })
      .flatMap((name) => (fs.statSync(join(folder, name)).isFile() ? [[name, fs.readFileSync(join(folder, name), "utf8")]] : [])),
  );

const node = (script: string): string[] => [process.execPath, "-e", script];
const python = (script: string): string[] => ["python3", "-c", script];

/** `close` returns the outcome, with the contents of the kept files. */
function runSealed(project: string, [program, ...args]: readonly string[]) {
  const own = newFolder();
  const seal = new Seal({ isWholeRun: true, project, supervisorFolder: own, ports: [4001] });
  onTestFinished(() => fs.rmSync(seal.settings.folder, { recursive: true, force: true }));
  const settings: AgentSettings = { socket: join(own, "absent"), ports: [], socketPaths: [], project, seal: seal.settings };
  const env = {
    PATH: process.env["PATH"],
    [settingsVariable]: JSON.stringify(settings),
    NODE_OPTIONS: `--require ${JSON.stringify(helperFile("race-agent"))}`,
    PYTHONPATH: join(import.meta.dirname, "../agents/python"),
    PYTHONDONTWRITEBYTECODE: "1",
    NODE: process.execPath,
    PGPORT: "4001",
    OURS: "postgres://user@127.0.0.1:4001/app",
    OTHER: "postgres://user@127.0.0.1:4002/app",
  };
  const { pid, status, stderr } = spawnSync(program!, args, { cwd: project, env, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  const close = (mustUndo = true) => {
    const { keptFolder, ...outcome } = seal.close({ mustUndo, pid, wasKilled: false })!;
    const kept = keptFolder === undefined ? [] : Object.values(filesIn(keptFolder)).sort();
    if (keptFolder !== undefined) fs.rmSync(keptFolder, { recursive: true });
    return { ...outcome, kept };
  };
  return { seal, close };
}

for (const [language, command, isMissing] of [
  ["Node.js", [process.execPath, "--input-type=module", "-e", inNode], false],
  ["Python", ["python3", "-c", inPython], lacks("python3")],
] as const)
  it.skipIf(isMissing)(`restores what random operations in ${language} have changed`, () => {
    const folder = newFolder();
    for (let i = 0; i < projects; i++) {
      const at = (name: string): string => join(folder, String(i), name);
      fs.mkdirSync(at("d/e"), { recursive: true });
      for (const name of ["a", "b", "d/a", "d/e/a"]) {
        fs.writeFileSync(at(name), `the content of ${name}`);
        fs.utimesSync(at(name), 1_000, 1_000);
      }
      fs.linkSync(at("b"), at("hard"));
      for (const [name, target] of Object.entries({ link: "a", dangling: "nowhere", "to-d": "d" }))
        fs.symlinkSync(target, at(name));
    }
    const before = snapshotOf(folder);
    const { seal, close } = runSealed(folder, command);
    expect(snapshotOf(folder)).not.toEqual(before);
    expect(close()).toMatchObject({
      blocked: expect.arrayContaining([expect.stringMatching(/^the hard link /)]),
      hasRestoredFiles: true,
      left: [],
      failures: [],
    });
    expect(snapshotOf(folder)).toEqual(before);
    expect(fs.existsSync(seal.settings.folder)).toBe(false);
  });

for (const [program, source] of [
  ["$NODE", "console.log(String(process.pid)); setTimeout(() => {}, 5000)"],
  ["python3", "import os, time; os.write(1, b'%d' % os.getpid()); time.sleep(5)"],
] as const)
  it.skipIf(program === "python3" && lacks("python3"))(
    `lets the tests stop a ${program} process that their shell has started`,
    () => {
      const script = `child_process.exec("${program} server; $NODE -e 0").stdout.on("data", (pid) => process.kill(Number(pid)))`;
      const project = projectWith({ server: source });
      expect(runSealed(project, node(script)).close().blocked).toEqual([]);
    },
  );

it("restores nothing unless a file has changed since the first attempt", () => {
  const after = (change: string) => {
    const folder = newFolder();
    const { seal, close } = runSealed(folder, node("fs.writeFileSync('built', 'built'); fs.writeFileSync('log', '')"));
    expect(seal.isStuck(0, 0, 0) || seal.isStuck(0, 0, 1e6)).toBe(false);
    seal.attemptBegins();
    if (change !== "") fs.appendFileSync(join(folder, "log"), change);
    return [close(false).hasRestoredFiles, filesIn(folder)];
  };
  expect(after("")).toEqual([false, { built: "built", log: "" }]);
  expect(after("queued by an attempt")).toEqual([true, {}]);
});

it("restores an SQLite file that the tests have replaced, but not one that they have written in place", () => {
  const [mine, fixture] = ["SQLite format 3\0mine", "SQLite format 3\0fixture"];
  const folder = projectWith({ replaced: mine, written: mine, fixture });
  const script = "fs.copyFileSync('fixture', 'new'); fs.renameSync('new', 'replaced'); fs.copyFileSync('fixture', 'written')";
  const { left, kept } = runSealed(folder, node(script)).close();
  expect([left, kept.includes(mine)]).toEqual([[join(folder, "written")], true]);
  expect(filesIn(folder)).toEqual({ replaced: mine, written: fixture, fixture });
});

it("takes tests for stuck if they are silent after a blocked call, and sooner if they retry it", () => {
  const connect = (count: number) =>
    runSealed(newFolder(), node(`for (let i = 0; i < ${count}; i++) net.connect(i + '.sock').on('error', () => {})`)).seal;
  const once = connect(1);
  const states = [
    [0, 0, 0],
    [0, 0, 100_000],
    [0, 1, 200_000],
    [0, 1, 400_000],
    [1, 1, 400_001],
  ] as const;
  expect(states.map(([steps, lines, ms]) => once.isStuck(steps, lines, ms))).toEqual([false, false, false, true, false]);
  const often = connect(0);
  often.isStuck(1, 0, 0);
  fs.appendFileSync(join(often.settings.folder, "journal"), '{"kind":"blocked","what":"a:1"}\n'.repeat(5));
  expect([often.isStuck(1, 1, 10_000), often.isStuck(1, 2, 30_000)]).toEqual([false, true]);
});

it("reports a file that cannot be restored, and keeps its copy for a later run to name", () => {
  const folder = newFolder();
  fs.mkdirSync(join(folder, "d"));
  fs.writeFileSync(join(folder, "d/a"), "mine");
  const { seal, close } = runSealed(folder, node("fs.writeFileSync('d/a', 'test')"));
  fs.renameSync(join(folder, "d"), join(folder, "e"));
  fs.symlinkSync("e", join(folder, "d"));
  expect(close().failures).toEqual([expect.stringMatching(/d\/a could not be restored .*its earlier content is in /)]);
  expect(abandonedJournals(folder)).toEqual([]);
  const abandoned = seal.settings.folder.replace(`-${process.pid}-`, `-${spawnSync("true").pid}-`);
  fs.renameSync(seal.settings.folder, abandoned);
  onTestFinished(() => fs.rmSync(abandoned, { recursive: true }));
  expect(abandonedJournals(folder).map((path) => fs.realpathSync(path))).toEqual([abandoned]);
});

const commands = {
  'psql "$OURS" -c "truncate orders; select 1"': true,
  "createdb app": true,
  "redis-cli -h 127.0.0.1 -p 4001 flushall": true,
  'psql "$OTHER" -c "select 1"': false,
  "dropdb -p 4002 app": false,
  "PGPORT=4002 dropdb app": false,
  "pg_restore -h localhost.test dump": false,
  "mysql app": false,
  "mysql -h 127.0.0.1 -P 4001 app": true,
  "mysql -P 4001 app": false,
  "mysql -h localhost -P 4001 app": false,
  "mysql -h 127.0.0.1 -P 4001 -S other.sock app": false,
  "find . -name": true,
  "find . -delete -name": false,
  "cp a b": false,
};

for (const { language, isMissing, run, write, harmless, database, start } of [
  {
    language: "Node.js",
    isMissing: false,
    run: node,
    write: `"$NODE" -e "fs.writeFileSync('data', 'test')"`,
    harmless: `try { fs.writeFileSync("lock", "", { flag: "wx" }) } catch {}
      fs.rmSync("notes", { force: true }); fs.openSync("rotated", "a"); fs.appendFileSync("shared", "test ")`,
    database: `const { Database, DatabaseSync } = require("node:sqlite");
      new DatabaseSync("dev.db", { readOnly: true }).close();
      for (const name of ["new.db", "new.db", "other.db"]) try { new Database(name).exec("create table if not exists u (x)") } catch {}`,
    start: (line: string) =>
      `try { child_process.execSync(${JSON.stringify(line)}, { env: { ...process.env, PATH: "." } }) } catch {}`,
  },
  {
    language: "Python",
    isMissing: lacks("python3"),
    run: python,
    write: `python3 -c "open('data', 'w').write('test')"`,
    harmless: `import contextlib, os
with contextlib.suppress(OSError): open("lock", "x")
with contextlib.suppress(OSError): os.remove("notes")
open("rotated", "a"); open("shared", "a").write("test ")`,
    database: `import contextlib, sqlite3
sqlite3.connect("file:dev.db?mode=ro", uri=True).close()
for name in ["new.db", "new.db", "other.db"]:
    with contextlib.suppress(OSError): sqlite3.connect(name).execute("create table if not exists u (x)")`,
    start: (line: string) => `import os, subprocess
try: subprocess.run(${JSON.stringify(line)}, shell=True, env={**os.environ, "PATH": "."})
except OSError: pass`,
  },
])
  describe.skipIf(isMissing)(`in ${language}`, () => {
    it.each([
      ["mv data backup", "mv backup data", []],
      ["cp data backup; echo fixture > data", "cp backup data; rm backup", ["fixture\n"]],
      ["mv data backup", 'mv backup data; "$NODE" -e 0', []],
    ])("leaves a file that a wrapper sets aside with `%s`, and puts back with `%s`", (before, after, kept) => {
      const folder = projectWith({ data: "precious" });
      const { close } = runSealed(folder, ["sh", "-c", `${before}; ${write}; ${after}; true`]);
      expect(close()).toMatchObject({ isWrapped: true, left: [join(folder, "data")], kept });
      expect(filesIn(folder)).toEqual({ data: "precious" });
    });

    it("restores a file that the wrapper has not touched", () => {
      const folder = projectWith({ data: "precious" });
      expect(runSealed(folder, ["sh", "-c", `${write}; true`]).close()).toMatchObject({ left: [], kept: ["test"] });
      expect(filesIn(folder)).toEqual({ data: "precious" });
    });

    it("leaves what another program does to paths that the tests have not changed, and keeps what it adds to a shared one", () => {
      const folder = projectWith({ lock: "held", rotated: "old", shared: "old " });
      const { close } = runSealed(folder, run(harmless));
      fs.rmSync(join(folder, "lock"));
      fs.renameSync(join(folder, "rotated"), join(folder, "rotated.1"));
      const added = { notes: "mine", rotated: "a new, longer line", shared: "server" };
      for (const [name, text] of Object.entries(added)) fs.appendFileSync(join(folder, name), text);
      expect(close()).toMatchObject({ isWrapped: false, kept: ["test server"] });
      expect(filesIn(folder)).toEqual({ ...added, "rotated.1": "old", shared: "old " });
    });

    it("never restores an SQLite database that it has not created", () => {
      const folder = projectWith({ "dev.db": "SQLite format 3\0", "other.db": "SQLite format 3\0" });
      const { close } = runSealed(folder, run(database));
      fs.appendFileSync(join(folder, "dev.db"), "rows");
      expect(close().blocked).toEqual([`the SQLite database ${join(folder, "other.db")}`]);
      expect(filesIn(folder)).toEqual({ "dev.db": "SQLite format 3\0rows", "other.db": "SQLite format 3\0" });
    });

    it("starts a database client only for seedquake's servers, and no other program", () => {
      // Stand-ins, which only record how they were started.
      const folder = newFolder();
      for (const name of ["psql", "createdb", "dropdb", "pg_restore", "redis-cli", "mysql", "find", "cp"])
        fs.writeFileSync(join(folder, name), '#!/bin/sh\necho "$*" >> started\n', { mode: 0o755 });
      runSealed(
        folder,
        run(
          Object.keys(commands)
            .map((line, i) => start(`${line} case${i}`))
            .join("\n"),
        ),
      );
      const started = fs.readFileSync(join(folder, "started"), "utf8");
      expect(Object.fromEntries(Object.keys(commands).map((line, i) => [line, started.includes(`case${i}\n`)]))).toEqual(
        commands,
      );
    });
  });
