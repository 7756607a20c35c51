/** What `seedquake init` writes and refuses; `npm run test:package` installs it and runs it. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { init } from "./init.ts";
import { planProject, projectName } from "./project.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-init-test-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const root = join(import.meta.dirname, "..", "..", "..");

const tarball = join(folder, "seedquake-9.9.9.tgz");
writeFileSync(tarball, gzipSync('{\n  "name": "seedquake",\n'));
const at = (name: string): string => join(folder, name);

const text = (name: string): string => readFileSync(at(name), "utf8");

/** Writes a project of these files; returns its name. */
function project(name: string, files: Readonly<Record<string, string>>): string {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(at(`${name}/${path}`)), { recursive: true });
    writeFileSync(at(`${name}/${path}`), content);
  }
  return name;
}

describe("seedquake init", () => {
  it("writes a project with its own copy of the package, and says what to type next", async () => {
    const printed = await init(at("My First"), tarball);
    expect(readdirSync(at("My First"), { recursive: true }).map(String).sort()).toEqual(
      [
        ...[
          ".github",
          ".github/workflows",
          ".github/workflows/ci.yml",
          ".github/workflows/seedquake.yml",
          ".gitignore",
          ".gitlab-ci.yml",
          "README.md",
          "package.json",
        ],
        ...["scenarios", "scenarios/mirror.test.ts", "scenarios/mirror.ts", "scenarios/mirror.yaml", "tsconfig.json"],
        ...["vendor", "vendor/seedquake-9.9.9.tgz"],
      ].sort(),
    );
    const { name, devDependencies } = JSON.parse(readFileSync(at("My First/package.json"), "utf8"));
    const ours = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).devDependencies;
    expect(name).toBe("my-first");
    expect(devDependencies).toEqual({
      "@types/node": ours["@types/node"],
      seedquake: "file:vendor/seedquake-9.9.9.tgz",
      typescript: ours.typescript,
      vitest: ours.vitest,
    });
    expect(readFileSync(at("My First/README.md"), "utf8")).toMatch(/^# my-first\n/);
    expect(printed.filter((line) => line.startsWith("wrote"))).toHaveLength(11);
    expect(printed).toContain("  npm install");
  });

  it("gives a live project a workflow that installs bubblewrap and its databases", () => {
    const existing = { has: (path: string) => path === "package.json", read: () => "{}", isInsideRepository: false };
    const workflow = planProject(existing, "shop", "", true, ["mysql", "redis"]).texts.get(".github/workflows/seedquake.yml")!;
    const commands = parse(workflow).jobs.scenarios.steps.map(({ run }: { readonly run?: string }) => run);
    expect(commands.join("\n")).toMatch(/bubblewrap\n.*userns=0\n.*mariadb-server\n.*redis-server\nnpx seedquake run --live/);
  });

  it("keeps files that are there already", async () => {
    mkdirSync(at("there/scenarios"), { recursive: true });
    writeFileSync(at("there/README.md"), "mine");
    writeFileSync(at("there/scenarios/mirror.yaml"), "mine");
    await init(at("there"), tarball);
    expect([text("there/README.md"), text("there/scenarios/mirror.yaml")]).toEqual(["mine", "mine"]);
    expect(existsSync(at("there/tsconfig.json"))).toBe(true);
  });

  it("rejects a file as the folder, and a package that is not seedquake", async () => {
    const refused = async (name: string, from = tarball): Promise<unknown> => {
      try {
        return await init(at(name), from);
      } catch (error) {
        return error;
      }
    };
    const refusal = (what: string): unknown => expect.objectContaining({ code: "init", message: expect.stringContaining(what) });
    expect(await refused("seedquake-9.9.9.tgz")).toEqual(refusal("found a file"));
    expect(await refused("a", at("nowhere.tgz"))).toEqual(refusal("found nothing"));
    writeFileSync(at("other.tgz"), gzipSync('"name": "other"'));
    expect(await refused("a", at("other.tgz"))).toEqual(refusal("another file"));
    writeFileSync(at("no.tgz"), "no archive at all");
    expect(await refused("a", at("no.tgz"))).toEqual(refusal("another file"));
    mkdirSync(at("empty"));
    expect(await refused("a", at("empty"))).toEqual(refusal("no package in it"));
    writeFileSync(at("empty/package.json"), '{ "name": "left-pad" }');
    expect(await refused("a", at("empty"))).toEqual(refusal("the package left-pad"));
    writeFileSync(at("empty/package.json"), '{ "name": "seedquake" }');
    expect(await refused("a", at("empty"))).toEqual(refusal("npm run build"));
    expect(existsSync(at("a"))).toBe(false);
  });

  it.each([
    ["mine", "mine"],
    ["My Étude", "my-tude"],
    ["..", "scenarios"],
    [".hidden", "hidden"],
    ["seedquake", "scenarios"],
    ["node_modules", "scenarios"],
  ])("calls a project in %s %s", (name, expected) => {
    expect(projectName(name)).toBe(expected);
  });

  it("writes code that its own tsconfig accepts", async () => {
    const tsc = join(root, "node_modules/typescript/bin/tsc");
    const printed = execFileSync(process.execPath, [tsc, "-p", join(import.meta.dirname, "template")], { encoding: "utf8" });
    expect(printed).toBe("");
  });
});

describe("seedquake init in a project that exists", () => {
  const manifest =
    '{\n\t"name": "shop",\n\t"files": ["a", "b"],\n\t"scripts": { "test": "jest" },\n\t"devDependencies": {\n\t\t"jest": "^30"\n\t}\n}\n';

  it("adds what is missing, and changes nothing else", async () => {
    const files = { "package.json": manifest, "README.md": "# shop\n", ".gitignore": "node_modules", "src/index.js": "" };
    const said = await init(at(project("shop", files)), tarball);
    expect(text("shop/package.json")).toBe(
      manifest
        .replace('"test": "jest"', '"test": "jest", "scenarios": "seedquake run"')
        .replace('"jest": "^30"', '"jest": "^30",\n\t\t"seedquake": "file:vendor/seedquake-9.9.9.tgz"'),
    );
    expect(text("shop/README.md")).toBe("# shop\n");
    expect(text("shop/.gitignore")).toBe("node_modules\nreports/\n");
    const all = readdirSync(at("shop"), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    expect(all.map(({ name }) => name).sort()).toEqual(
      [
        ...Object.keys(files).map((path) => basename(path)),
        "seedquake.yml",
        "mirror.ts",
        "mirror.yaml",
        "seedquake-9.9.9.tgz",
      ].sort(),
    );
    expect(said.join("\n")).toContain("package.json: devDependencies.seedquake");
  });

  it("gives scenarios/ its own settings of TypeScript, which suit a CommonJS package", async () => {
    await init(at(project("typed", { "package.json": "{}", "tsconfig.json": "{}" })), tarball);
    expect(text("typed/tsconfig.json")).toBe("{}");
    expect(JSON.parse(text("typed/scenarios/tsconfig.json"))).toMatchObject({
      compilerOptions: { module: "preserve", strict: true },
      include: ["."],
    });
  });

  it.each([
    ["unstarted", { "package.json": '{ "dependencies": { "express": "5" } }' }, "uses express, but no file was found"],
    ["nested", { "package.json": "{}", "api/package.json": '{ "dependencies": { "koa": "2" } }' }, "api has a server"],
    ["unbuilt", { "package.json": '{ "scripts": { "start": "next start" }, "dependencies": { "next": "15" } }' }, "next build"],
  ])("writes no example protocol into the project %s, which has a server", async (name, files, advice) => {
    expect((await init(at(project(name, files)), tarball)).join(" ")).toContain(advice);
    expect(existsSync(at(`${name}/scenarios/mirror.ts`))).toBe(false);
  });

  it("finds nothing to add the second time", async () => {
    const before = text("shop/package.json");
    expect((await init(at("shop"), tarball))[0]).toContain("nothing to add");
    expect(text("shop/package.json")).toBe(before);
  });

  it("leaves its own scenarios, its reports, its dependency and the CI of its repository alone", async () => {
    const files = {
      "package.json": '{"dependencies":{"seedquake":"^0.1.0"},"scripts":{"scenarios":"mine"}}',
      "scenarios/mine.yaml": "protocol: raft\n",
      "reports/2026.md": "sales",
      ".gitlab-ci.yml": "mine",
    };
    const said = (await init(at(project("own", files)), tarball)).join("\n");
    expect(said).toContain("npx seedquake run        # runs your scenarios");
    expect(said).not.toContain("npm install");
    for (const [path, content] of Object.entries(files)) expect(text(`own/${path}`)).toBe(content);
    expect(readdirSync(at("own")).sort()).toEqual([".gitlab-ci.yml", "package.json", "reports", "scenarios"]);
  });

  it("writes CI files only where a server reads them", async () => {
    project("mono", { ".git/HEAD": "", "packages/app/package.json": "{}" });
    const said = await init(at("mono/packages/app"), tarball);
    expect(existsSync(at("mono/packages/app/.github"))).toBe(false);
    expect(said.join("\n")).toContain("docs/guides/ci.md");
    expect(JSON.parse(text("mono/packages/app/package.json"))).toEqual({
      scripts: { scenarios: "seedquake run" },
      devDependencies: { seedquake: "file:vendor/seedquake-9.9.9.tgz" },
    });
  });

  it.each(["mine", "[]", '{ "name": }'])("says so when its package.json is %s", async (content) => {
    const name = project("broken", { "package.json": content });
    await expect(init(at(name), tarball)).rejects.toThrow(
      expect.objectContaining({ code: "init", message: expect.stringContaining("package.json: expected") }),
    );
    expect(readdirSync(at(name))).toEqual(["package.json"]);
  });

  it("keeps the line ends, the indentation and the byte order mark of package.json", async () => {
    const written = async (content: string): Promise<string> => {
      const name = project(`form-${content.length}`, { "package.json": content });
      await init(at(name), tarball);
      return text(`${name}/package.json`);
    };
    expect(await written('\uFEFF{\r\n    "private": true\r\n}\r\n')).toBe(
      '\uFEFF{\r\n    "private": true,\r\n    "scripts": {\r\n        "scenarios": "seedquake run"\r\n    },\r\n    "devDependencies": {\r\n        "seedquake": "file:vendor/seedquake-9.9.9.tgz"\r\n    }\r\n}\r\n',
    );
    expect(JSON.parse(await written('{ "scripts": {}, "devDependencies": {} }'))).toEqual({
      scripts: { scenarios: "seedquake run" },
      devDependencies: { seedquake: "file:vendor/seedquake-9.9.9.tgz" },
    });
  });
});
