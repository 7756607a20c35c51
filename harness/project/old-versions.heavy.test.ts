import { execFileSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { exportOldFile } from "./old-versions.ts";

let base: string;
const at = (path = ""): string => join(base, "my project", path);
const git = (...args: string[]) =>
  execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.com", ...args], { cwd: at(), stdio: "pipe" });
const lock = (versions: Record<string, string>): string =>
  JSON.stringify({
    packages: Object.fromEntries(Object.entries(versions).map(([name, version]) => [`node_modules/${name}`, { version }])),
  });

function write(files: Record<string, string>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text);
  }
}

const exported = (ref = "HEAD", build?: string, path = at("app.ts")) =>
  exportOldFile(path, { kind: "app", current: "", file: "", git: ref, build });
const read = (file: string, { path } = exported()): string => readFileSync(join(dirname(path), file), "utf8");
const snapshot = () =>
  readdirSync(at(), { recursive: true, encoding: "utf8" }).map((path) => [path, lstatSync(at(path)).mtimeMs]);

beforeEach(() => {
  base = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-git-")));
  vi.stubEnv("SEEDQUAKE_CACHE", join(base, "cache"));
  write({
    "package.json": "{}",
    "package-lock.json": lock({ a: "1" }),
    "app.ts": "old",
    "lib/index.js": "old",
    "schema.prisma": "old",
  });
  git("init");
  git("add", ".");
  git("commit", "-m", "old");
  write({ "node_modules/a/index.js": "installed" });
  symlinkSync("../lib", at("node_modules/lib"));
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(base, { recursive: true });
});

test("neither an export nor its build changes the working tree, .git or node_modules, even in a git hook or an npm script", () => {
  write({ "app.ts": "staged" });
  git("add", "app.ts");
  vi.stubEnv("GIT_INDEX_FILE", at(".git/index"));
  vi.stubEnv("INIT_CWD", at());
  const before = snapshot();
  expect(read("app.ts")).toBe("old");
  const build = 'mkdir -p node_modules/a && printf "built$INIT_CWD" >> node_modules/a/index.js';
  exported("HEAD", build);
  expect(read("node_modules/a/index.js", exported("HEAD", build))).toBe("built");
  expect(snapshot()).toEqual(before);
});

test("a build does not get the address of the user's database", () => {
  vi.stubEnv("DATABASE_URL", "postgres://dev@localhost:5432/shop");
  vi.stubEnv("DB_HOST", "127.0.0.1");
  const built = exported("HEAD", 'printf "$DATABASE_URL $PGHOST $DB_HOST" > address');
  expect(read("address", built)).toBe("postgres://no-database.invalid/none no-database.invalid no-database.invalid");
});

test("a build does not write through a committed link to the working tree", () => {
  symlinkSync(at("node_modules"), at("vendor"));
  git("add", "vendor");
  git("commit", "-m", "link");
  exported("HEAD", "rm -rf vendor/a");
  expect(existsSync(at("node_modules/a/index.js"))).toBe(true);
});

test("installed packages are shared although one was added, and a workspace's package is the old one", () => {
  expect(exported().isUnchanged).toBe(true);
  write({ "lib/index.js": "new", "package-lock.json": lock({ a: "1", b: "1" }) });
  expect([read("node_modules/a/index.js"), read("node_modules/lib/index.js"), exported().isUnchanged]).toEqual([
    "installed",
    "old",
    false,
  ]);
});

test.each([
  ["package-lock.json", lock({ a: "2" })],
  ["schema.prisma", "new"],
])("they are not shared when %s has changed", (file, text) => {
  write({ [file]: text });
  expect(() => exported()).toThrow(new RegExp(`${file}.*build: "npm ci && npx prisma generate"`));
});

test("a new app file is copied with what it imports, and without the migrations that it names", () => {
  write({ "new.app.ts": 'import "./flows.ts"; postgres({ sql: ["./2.sql"] })', "flows.ts": "flows", "2.sql": "" });
  const file = exported("HEAD", undefined, at("new.app.ts"));
  expect([read("flows.ts", file), existsSync(join(dirname(file.path), "2.sql"))]).toEqual(["flows", false]);
});

test("a missing ref, a shallow clone and a failed build each have their own error", () => {
  expect(() => exported("--output=x")).toThrow('git has no branch, tag or commit "--output=x"');
  expect(() => exported("HEAD", "echo oops; exit 3")).toThrow("failed with code 3: oops");
  expect(readdirSync(join(base, "cache/versions"))).toEqual([]);
  git("commit", "--allow-empty", "-m", "new");
  git("clone", "--no-local", "--depth=1", ".", "../shallow");
  expect(() => exported("HEAD~1", undefined, join(base, "shallow/app.ts"))).toThrow(/shallow clone.*fetch-depth: 0/);
});
