/** What a new user gets: the package, packed, installed in an empty folder by `seedquake init`, and used. `npm run test:package`. */

import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, posix } from "node:path";
import { afterAll, beforeAll, describe, expect, it, type TestOptions } from "vitest";
import { packedFiles } from "../../cli/init/pack.ts";
import { lacks } from "../../hosts/live/databases/testing/servers.ts";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { domLibraryFile } from "../build/dom-library.ts";
import { entries } from "../build/entries.ts";
import { fileOfLibrary, onDemandLibraries } from "../build/libraries.ts";
import { protocolExample } from "./examples-in-docs.ts";

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-package-"));
const project = join(folder, "first steps");
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const env: Record<string, string | undefined> = { ...process.env, NO_COLOR: "1" };
// Nothing of the test run that this one is started from; what leads to the registry stays.
const ours = /^(?:npm_(?!config_)|npm_config_local_prefix$|INIT_CWD$|VITEST|TEST$|NODE_ENV$|FORCE_COLOR$|SEEDQUAKE_)/;
for (const name of Object.keys(env)) if (ours.test(name)) delete env[name];

function type(cwd: string, command: string, ...args: string[]): { status: number | null; out: string } {
  const shell = process.platform === "win32";
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, encoding: "utf8", env, shell });
  return { status, out: `${stdout}${stderr}` };
}

/** Why nothing could be fetched; undefined when it could. */
const unreachable = /\b(?:ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|ENOTCACHED|ERR_SOCKET_TIMEOUT)\b/;

const gate = { tags: ["gate"] };

describe("the package", () => {
  const { out } = type(root, "npm", "pack", "--ignore-scripts", "--json", "--pack-destination", folder);
  const [packed] = JSON.parse(out.slice(out.indexOf("["), out.lastIndexOf("]") + 1)) as {
    readonly filename: string;
    readonly size: number;
    readonly files: readonly { readonly path: string }[];
  }[];
  const files = packed!.files.map(({ path }) => path);

  it("holds what it needs, and neither tests nor tools", gate, () => {
    for (const path of [
      "README.md",
      "LICENSE",
      "schema.json",
      "scenarios/README.md",
      "CHANGELOG.md",
      ...entries.map(({ file }) => file),
      "dist/types/index.d.ts",
      "dist/summary.schema.json",
      "dist/harness/web/test-suites/agents/python/sitecustomize.py",
    ])
      expect(files).toContain(path);
    const template = files.filter((path) => path.startsWith("dist/harness/cli/init/template/"));
    expect(template).toContain("dist/harness/cli/init/template/scenarios/mirror.test.ts");
    const rest = files.filter((path) => !template.includes(path));
    expect(rest.filter((path) => /\.test\.|\/testing\/|\/bench\/|vitest\.config|tsbuildinfo|^harness\//.test(path))).toEqual([]);
  });

  it("has the same files when init packs it", gate, () => {
    expect(packedFiles(root)).toEqual(files.toSorted());
  });

  it("is smaller than 8 MB, and has its code once and no source maps", gate, () => {
    expect(packed!.size).toBeLessThan(8_000_000);
    const code = files.filter((path) => /^dist\/.*\.(?:[cm]?js|map|compiled)$/.test(path) && !path.includes("/template/"));
    const others = ["bundle/load.cjs", "bundle/seedquake.js", "harness/hosts/common/define.js", "harness/report/page/page.js"];
    others.push(
      "harness/workloads/servers/large-values.js",
      "harness/hosts/common/sql-lists.js",
      "harness/hosts/common/maelstrom/node.js",
      "harness/protocol/calls.js",
      "harness/protocol/edits.js",
      "harness/text/credential-names.js",
      "harness/text/encodings.js",
      "harness/text/issued-secrets.js",
      "harness/text/ordinary-values.js",
      "harness/text/route.js",
      "harness/text/suggest.js",
      "harness/check/servers/requests.js",
      "bundle/wasi-guest.cjs",
      "bundle/wasi-stack-reader.cjs",
      ...["client", "observer", "preload", "race-agent", "race-setup", "race-supervisor", "stub", "supervisor"].map(
        (name) => `bundle/live-${name}.cjs`,
      ),
    );
    // The built-in clients are bundled with the user's drivers.
    const clients = readdirSync(join(root, "harness/hosts/clients"), { recursive: true, encoding: "utf8" }).filter((name) =>
      /^(?!testing\/)[^.]+\.ts$/.test(name),
    );
    others.push(...clients.map((name) => `harness/hosts/clients/${name.replace(/ts$/, "js")}`));
    const libraries = [...onDemandLibraries.map(fileOfLibrary), domLibraryFile];
    expect(code.sort()).toEqual(
      [...entries.map(({ file }) => file), ...libraries, ...others.map((path) => `dist/${path}`)].sort(),
    );
  });

  it("has one declaration file for each entry point, and at most as many that they share", gate, () => {
    const declarations = files.filter((path) => path.endsWith(".d.ts"));
    const shared = declarations.filter((path) => !/^dist\/types\/(?:index|protocol|app|vitest)\.d\.ts$/.test(path));
    expect(declarations.length - shared.length).toBe(4);
    expect(shared.length, shared.slice(0, 10).join(" ")).toBeLessThanOrEqual(4);
  });

  it("has the licence of every package in its bundles", gate, () => {
    expect(files).toContain("dist/THIRD-PARTY-NOTICES.txt");
    const notices = readFileSync(join(root, "dist/THIRD-PARTY-NOTICES.txt"), "utf8").split(/\n-{80}\n\n/);
    // Found without the build's help: esbuild names each file in a comment. The page's script has no comments.
    const named = readFileSync(join(root, "dist/bundle/seedquake.js"), "utf8").matchAll(
      /^\/\/ .*node_modules\/((?:@[^/]+\/)?[^/]+)\//gm,
    );
    const bundled = new Set(["preact", ...[...named].map(([, name]) => name!)]);
    expect(bundled).toContain("zod");
    for (const name of bundled)
      expect(
        notices.find((notice) => notice.startsWith(`${name} `)),
        name,
      ).toMatch(/copyright/i);
  });

  it("has every file that its pages link to", gate, () => {
    const dead = files
      .filter((path) => path.endsWith(".md") && !path.includes("/template/"))
      .flatMap((page) => {
        const prose = readFileSync(join(root, page), "utf8")
          .replaceAll(/^```.*?^```/gms, "")
          .replaceAll(/`[^`\n]*`/g, "");
        return [...prose.matchAll(/(?:\]\(|<img[^>]* src=")(?![a-z]+:|#)([^)#"\s]+)/g)]
          .map(([, link]) => posix.join(posix.dirname(page), link!).replace(/\/$/, ""))
          .filter((target) => !files.some((path) => path === target || path.startsWith(`${target}/`)))
          .map((target) => `${page} links to ${target}`);
      });
    expect(dead).toEqual([]);
  });

  it("installed globally, sets up a Python project without a package.json", (test) => {
    const [prefix, shop] = [join(folder, "global"), join(folder, "shop")];
    const flags = ["--global", "--prefix", prefix, "--prefer-offline", "--no-audit", "--no-fund"];
    const install = type(folder, "npm", "install", ...flags, join(folder, packed!.filename));
    if (unreachable.test(install.out)) test.skip("npm could not reach its registry"); // Nothing was installed.
    if (lacks("python3") || lacks("redis-server")) test.skip("python3 or redis-server is not installed"); // `lacks` has said how to install it.
    writeFiles(shop, {
      "requirements.txt": "redis",
      "public/api/v1/openapi.json": '{ "openapi": "3.1.0", "paths": {} }',
      "serve.py": `import os, runpy\nassert os.environ["REDIS_URL"].startswith("redis://127.0.0.1:")\nrunpy.run_module("http.server", run_name="__main__")`,
    });
    const command = "python3 serve.py {port} --bind 127.0.0.1 --directory public";
    const init = (text: string): ReturnType<typeof type> =>
      type(shop, join(prefix, "bin/seedquake"), "init", "--command", text, "--no-search", "--time", "10m");
    expect(init("python3 mistyped.py {port}")).toMatchObject({ status: 3, out: expect.stringMatching(/No\s+such\s+file/) });
    const { status, out } = init(command);
    expect([status, out]).toEqual([0, expect.stringMatching(/the server starts.*starting the server/s)]);
    // Under isolation no call reaches an outside service, so there is no warning about those.
    expect(readFileSync(join(shop, "scenarios/shop.app.ts"), "utf8")).toContain("isolation: true");
    expect(readFileSync(join(shop, "scenarios/shop.yaml"), "utf8")).toContain("openapi: /api/v1/openapi.json");
    expect(readdirSync(shop).sort()).toEqual(["public", "requirements.txt", "scenarios", "serve.py"]);
  });

  describe("installed by init in an empty folder", () => {
    let missing: string | undefined;

    beforeAll(() => {
      const tarball = join(folder, packed!.filename);
      const init = type(folder, process.execPath, join(root, "dist/harness/cli.js"), "init", "first steps", "--package", tarball);
      expect(init).toMatchObject({ status: 0 });
      const install = type(project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund");
      missing = install.status === 0 ? undefined : unreachable.exec(install.out)?.[0];
      if (missing !== undefined) console.warn(`skipped: ${why()}`);
      else expect(install).toMatchObject({ status: 0 });
    });

    const why = (): string => `npm could not reach its registry (${missing}), so nothing was installed`;

    const testWith =
      (options: TestOptions) =>
      (name: string, check: () => void): void =>
        it(name, options, (test) => {
          if (missing !== undefined) test.skip(why()); // And says why.
          check();
        });
    const inGate = testWith(gate);
    const inFullRun = testWith({});

    inGate("runs its scenario: the right protocol holds, the wrong ones are found", () => {
      const { status, out } = type(project, "npx", "seedquake", "run");
      expect([status, out]).toEqual([0, expect.stringContaining("3 scenarios: 3 as expected")]);
    });

    inFullRun("repeats what its README says", () => {
      const [, command] = /(npx seedquake replay .*)/.exec(readFileSync(join(project, "README.md"), "utf8"))!;
      const [first, ...args] = command!.split(" ");
      const { status, out } = type(project, first!, ...args);
      expect([status, out]).toEqual([0, expect.stringContaining("acknowledged is everywhere is violated")]);
      expect(out).toContain("the digest matches");
    });

    inFullRun("passes its tests and its types", () => {
      expect(type(project, "npm", "test")).toMatchObject({ status: 0 });
      expect(type(project, "npm", "run", "types")).toMatchObject({ status: 0 });
    });

    inGate("has every entry point, with types that are complete", () => {
      const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as { readonly exports: object };
      const names = Object.keys(exports).map((path) => posix.join("seedquake", path));
      const modules = names.filter((name) => !name.endsWith(".json"));
      // The template's own tests import seedquake/vitest, which loads only inside vitest.
      const loads = names
        .filter((name) => name !== "seedquake/vitest")
        .map((name) => (modules.includes(name) ? `await import("${name}");` : `require("${name}");`));
      writeFileSync(
        join(project, "loads.mjs"),
        `import { createRequire } from "node:module";\nconst require = createRequire(import.meta.url);\n${loads.join("\n")}`,
      );
      expect(type(project, process.execPath, "loads.mjs")).toMatchObject({ status: 0 });

      writeFileSync(join(project, "entries.mts"), modules.map((name, i) => `export * as entry${i} from "${name}";`).join("\n"));
      const compilerOptions = { strict: true, noEmit: true, module: "nodenext", types: ["node"], skipLibCheck: false };
      writeFileSync(join(project, "entries.json"), JSON.stringify({ compilerOptions, files: ["entries.mts"] }));
      const { out } = type(project, "npx", "tsc", "-p", "entries.json", "--listFiles");
      expect(out).toContain("seedquake/dist/types/protocol.d.ts");
      // Mistakes in the declarations of other packages are not ours.
      expect(out.split("\n").filter((line) => /error TS/.test(line) && !/^node_modules\/(?!seedquake\/)/.test(line))).toEqual([]);
      for (const file of ["loads.mjs", "entries.mts", "entries.json"]) rmSync(join(project, file));
    });

    inGate("has the types of the manual of 0.13.0 in its bundled declarations", () => {
      const entryOf: Record<string, string> = {
        index: "",
        protocol: "/protocol",
        vitest: "/vitest",
        define: "/app",
        node: "/node",
      };
      const program = readFileSync(join(import.meta.dirname, "released/manual/program.ts"), "utf8").replaceAll(
        /from "\.\.\/[^"]*\/(\w+)\.ts"/g,
        (_import, file: string) => `from "seedquake${entryOf[file]}"`,
      );
      const compilerOptions = {
        strict: true,
        noEmit: true,
        module: "nodenext",
        types: ["node"],
        skipLibCheck: true,
        allowImportingTsExtensions: true,
      };
      writeFiles(join(project, "released"), {
        "program.ts": program,
        // The class has private members, so this compiles only if both entry points share its declaration.
        "shared.ts": `import * as main from "seedquake";\nimport * as vitest from "seedquake/vitest";
          export const recorder: main.HistoryRecorder = new vitest.HistoryRecorder();`,
        "tsconfig.json": JSON.stringify({ compilerOptions }),
      });
      expect(type(project, "npx", "tsc", "-p", "released")).toEqual({ status: 0, out: "" });
      rmSync(join(project, "released"), { recursive: true });
    });

    inFullRun("hosts an app, finds its bug, and writes a page about it", () => {
      const scenario = "node_modules/seedquake/scenarios/apps/counter";
      cpSync(join(project, scenario), join(project, "counter"), { recursive: true });
      const { status, out } = type(
        project,
        "npx",
        "seedquake",
        "run",
        "counter/counter.yaml",
        "--case",
        "not-synced",
        "--out",
        "counter/reports",
      );
      expect([status, out]).toEqual([0, expect.stringContaining("1 as expected")]);
      expect(readFileSync(join(project, "counter/reports/index.html"), "utf8")).toContain("<script");
      rmSync(join(project, "counter"), { recursive: true });
    });

    inGate("finds the schema where its scenario says it is", () => {
      const scenario = join(project, "scenarios", "mirror.yaml");
      const [, path] = /\$schema=(\S+)/.exec(readFileSync(scenario, "utf8"))!;
      expect(JSON.parse(readFileSync(join(dirname(scenario), path!), "utf8"))).toMatchObject({ title: "seedquake scenario" });
    });

    inFullRun("takes the protocol of docs/guides/protocols.md, types and all, and finds its bug", () => {
      const { code, scenario } = protocolExample();
      writeFileSync(join(project, "scenarios", "tickets.ts"), code);
      writeFileSync(join(project, "scenarios", "tickets.yaml"), scenario);
      expect(type(project, "npm", "run", "types")).toMatchObject({ status: 0 });
      const { status, out } = type(project, "npx", "seedquake", "run", "scenarios/tickets.yaml");
      expect([status, out]).toEqual([1, expect.stringContaining("unique numbers is violated")]);
    });

    inFullRun("makes further projects by itself", () => {
      expect(type(project, "npx", "seedquake", "init", "../second")).toMatchObject({ status: 0 });
      const second = join(folder, "second");
      expect(readdirSync(join(second, "vendor"))).toEqual([packed!.filename]);
      expect(existsSync(join(second, ".github", "workflows", "ci.yml"))).toBe(true);
    });
  });
});
