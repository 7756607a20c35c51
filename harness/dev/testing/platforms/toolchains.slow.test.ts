/** The package with other package managers, and with other versions of vitest. */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { writeTarball } from "../../../cli/init/pack.ts";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { environment } from "../command.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-toolchains-")));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const env: Record<string, string | undefined> = {
  ...Object.fromEntries(
    Object.entries(environment).filter(([name]) => !/^(?:npm_(?!config_)|npm_config_local_prefix$|SEEDQUAKE_)/.test(name)),
  ),
  PATH: [join(folder, "tools/node_modules/.bin"), process.env["PATH"]].join(delimiter),
  YARN_GLOBAL_FOLDER: join(folder, "yarn"),
  YARN_ENABLE_TELEMETRY: "0",
  YARN_ENABLE_IMMUTABLE_INSTALLS: "0",
  // By default Yarn waits a day before it installs a release, so the result would depend on when a dependency was upgraded.
  YARN_NPM_MINIMAL_AGE_GATE: "0",
};

/** Returns the output of a command that must succeed. */
function succeed(cwd: string, program: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8" });
  expect(status, `${program} ${args.join(" ")}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

const npmInstall = ["npm", "install", "--no-audit", "--no-fund", "--prefer-offline"] as const;
let tarball: string;
beforeAll(async () => {
  tarball = join(folder, await writeTarball(root, folder));
  writeFiles(folder, { "tools/package.json": "{}" });
  succeed(join(folder, "tools"), ...npmInstall, "npm@10.9.2", "pnpm@10", "@yarnpkg/cli-dist@4");
  env["YARN_NPM_REGISTRY_SERVER"] = succeed(folder, "npm", "config", "get", "registry").trim();
  const authorities = succeed(folder, "npm", "config", "get", "cafile").trim();
  if (authorities !== "null") env["YARN_HTTPS_CA_FILE_PATH"] = authorities;
});

it.each([
  { manager: "npm", add: npmInstall.slice(1), exec: ["exec", "--"] },
  { manager: "pnpm", add: ["add", "--store-dir", join(folder, "pnpm")], exec: ["exec"] },
  { manager: "yarn", add: ["add"], exec: [] },
])("runs an app that imports a package, and writes a new project, with $manager", ({ manager, add, exec }) => {
  const project = join(folder, `with ${manager}`);
  writeFiles(project, { "package.json": '{ "private": true }', ...(manager === "yarn" && { "yarn.lock": "" }) });
  cpSync(join(root, "scenarios/apps/counter"), join(project, "counter"), { recursive: true });
  cpSync(tarball, join(project, "seedquake.tgz"));
  const server = join(project, "counter/synced-server.ts");
  writeFileSync(server, `import ms from "ms";\nif (ms("1s") !== 1000) process.exit(1);\n${readFileSync(server, "utf8")}`);
  succeed(project, manager, ...add, "seedquake@file:./seedquake.tgz", "ms@2.1.3");
  const seedquake = (...args: string[]): string => succeed(project, manager, ...exec, "seedquake", ...args);
  expect(seedquake("run", "counter/counter.yaml", "--case", "synced", "--runs", "3", "--workers", "2")).toContain(
    "1 as expected",
  );
  expect(seedquake("init", `../from ${manager}`)).toMatch(/wrote .*vendor\/seedquake-.*\.tgz/);
});

it.each(["3.2", "4", "5"])("has types that fit vitest %s", (version) => {
  const project = join(folder, `vitest-${version}`);
  const compilerOptions = { strict: true, noEmit: true, module: "nodenext", types: ["node"], skipLibCheck: false };
  writeFiles(project, {
    "package.json": "{}",
    "tsconfig.json": JSON.stringify({ compilerOptions, files: ["a.mts"] }),
    "a.mts": `import "seedquake/vitest";
      import { expect } from "vitest";
      expect([]).toBeLinearizable("register");
      await expect(Promise.resolve([])).resolves.not.toBeLinearizable("register", { steps: 1 });
      // @ts-expect-error
      expect([]).toBeLinearizable(1);`,
  });
  succeed(project, ...npmInstall, "--ignore-scripts", "--legacy-peer-deps", tarball, `vitest@${version}`, "@types/node@22");
  const { stdout } = spawnSync(join(root, "node_modules/.bin/tsc"), ["--listFiles"], { cwd: project, encoding: "utf8" });
  expect(stdout).toContain("seedquake/dist/types/vitest.d.ts");
  // Errors in the declarations of other packages are not ours, except those that our additions to them cause.
  const errors = stdout.split("\n").filter((line) => /error TS/.test(line));
  expect(errors.filter((line) => /Matchers/.test(line) || !/^node_modules\/(?!seedquake\/)/.test(line))).toEqual([]);
});
