/**
 * Well-known packages, installed from npm and hosted as they are: what is known to be wrong in them or in a server that uses them is found, and
 * what is right holds. `npm run test:apps`; with SEEDQUAKE_SEEDS=500 the correct ones run that many seeds.
 */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { AppRole } from "../../hosts/common/define.ts";
import { statelessPackages } from "../../hosts/nodejs/modules/stateless.ts";
import { printedBy, writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { installNewerNode, installSet, packageSets } from "./packages.ts";

const root = join(import.meta.dirname, "../../..");
const apps = join(root, "harness/dev/testing/fixtures/packages/apps");
const project = mkdtempSync(join(tmpdir(), "seedquake-packages-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));

function type(command: string, ...args: string[]): { readonly status: number | null; readonly out: string } {
  const { status, stdout, stderr } = spawnSync(command, args, {
    cwd: project,
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1" },
  });
  return { status, out: `${stdout}${stderr}` };
}

const seedquake = (...args: string[]) => type(process.execPath, join(root, "dist/harness/cli.js"), ...args);

beforeAll(() => {
  cpSync(apps, project, { recursive: true });
  installSet(packageSets.apps, project);
  symlinkSync(root, join(project, "node_modules/seedquake"), "junction");
});

const scenarios = ["aedes", "express", "fastify", "hono", "json-server", "liferaft", "nedb", "socketio", "swim", "ws", "yjs"];

const seeds = process.env["SEEDQUAKE_SEEDS"];
/** A second worker would load and compile every package again. */
const moreSeeds = seeds === undefined ? ["--slice", "--workers", "1"] : ["--runs", seeds];

it("coaty applies a late write twice, and the story shows that message", () => {
  const folder = join(project, "libraries");
  cpSync(join(apps, "../libraries"), folder, { recursive: true });
  installSet(packageSets.libraries, folder);
  const { status, out } = seedquake("run", "libraries/coaty.yaml", "--out", "reports-coaty", "--shrink", "all", "--workers", "1");
  expect(status, out).toBe(0);
  const [report] = readdirSync(join(project, "reports-coaty")).filter((name) => name.includes("coaty"));
  const story = readFileSync(join(project, "reports-coaty", report!, "story.txt"), "utf8");
  expect(story.replaceAll(/\s+/g, " ")).toMatch(/receives MsgProp[^;]* sent at [\d.]+ ms; sends MsgApp/);
}, 600_000);

describe("packages from npm, unchanged", () => {
  it.each(scenarios)(
    "%s does as expected",
    (name) => {
      const { status, out } = seedquake("run", `${name}.yaml`, "--out", `reports-${name}`, "--shrink", "none", ...moreSeeds);
      expect(status, out).toBe(0);
    },
    3_600_000,
  );

  it("gives the same runs in other processes, on this Node and on the newest release", () => {
    const nodes = [process.execPath, installNewerNode(project) ?? process.execPath];
    const named = ["express", "fastify", "hono", "socketio", "ws", "yjs"];
    const digests = Array.from({ length: 4 }, (_, i) => {
      const out = `digests-${i}`;
      // A process spends most of its time on loading packages, so only the first two load all of them.
      const own = i < 2 || seeds !== undefined ? named : ["ws", ...(i === 3 ? ["express"] : [])];
      type(
        nodes[i % 2]!,
        join(root, "dist/harness/cli.js"),
        "run",
        ...own.map((name) => `${name}.yaml`),
        "--runs",
        "2",
        "--out",
        out,
        "--shrink",
        "none",
        "--workers",
        String(i < 2 ? 1 : 2),
      );
      const { campaigns } = JSON.parse(readFileSync(join(project, out, "summary.json"), "utf8")) as {
        readonly campaigns: readonly { readonly scenario: { readonly name: string }; readonly digest: string }[];
      };
      return campaigns.map(({ scenario, digest }) => `${scenario.name} ${digest}`);
    });
    expect(digests[0]!.length).toBeGreaterThanOrEqual(named.length);
    expect(digests[1]).toEqual(digests[0]);
    for (const others of digests.slice(2)) {
      expect(others.length).toBeGreaterThan(0);
      expect(digests[0]).toEqual(expect.arrayContaining(others));
    }
  });

  it("shrinks a doubled note to the one that was sent twice", () => {
    const { out } = seedquake("run", "ws.yaml", "--case", "twice", "--out", "reports-shrunk", "--workers", "1");
    const [, operations, faults] = /operations -> (\d+), \d+ faults -> (\d+)/.exec(out) ?? [];
    expect([Number(operations) <= 3, Number(faults) <= 2], out).toEqual([true, true]);
    expect(out.replaceAll(/\s+/g, " ")).toMatch(
      /receives message \{f append, id c\d-\d+, note \d+\} from c\d, which had sent the same message at/,
    );
  });
});

describe("as in Node", () => {
  const probes = readdirSync(join(apps, "probes")).filter((name) => /(?<!^probe)\.js$/.test(name));
  const needs: Readonly<Record<string, Partial<AppRole>>> = {
    "express-middleware.js": { modules: ["ejs"], files: ["./probes/views"] },
    "fastify-autoload.js": { modules: ["./probes/routes"] },
  };

  it.each(probes)("%s", async (name) => {
    const cwd = mkdtempSync(join(project, "real-"));
    const { stdout, stderr } = spawnSync(process.execPath, [join(project, "probes", name)], {
      cwd,
      encoding: "utf8",
      env: { NODE_ENV: "production" },
    });
    const [result] = /^result .*/m.exec(stdout) ?? [];
    expect(result, stderr).toBeDefined();
    expect(await printedBy(project, { entry: `./probes/${name}`, ...needs[name] })).toContain(result);
  });

  it("every client of HTTP reaches a role by its public name and https", async () => {
    expect(await printedBy(project, { entry: "./https-clients.js", hosts: ["shop.example", "api.stripe.com"] })).toContain(
      'result ["hi","hi","hi","hi",200,"hi","hi","pi_1"]',
    );
  });

  it("NestJS finds a constructor's arguments by their types", async () => {
    writeFiles(project, {
      "nest/tsconfig.json":
        '{ "compilerOptions": { "target": "es2022", "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
      "nest/main.ts": `import "reflect-metadata";
        import { Controller, Get, Injectable, Module } from "@nestjs/common";
        import { NestFactory } from "@nestjs/core";
        @Injectable()
        class Counter { count = 4; }
        @Controller()
        class Api {
          constructor(private readonly counter: Counter) {}
          @Get() read() { return this.counter.count; }
        }
        @Module({ controllers: [Api], providers: [Counter] })
        class Root {}
        await (await NestFactory.create(Root)).listen(3000);
        console.log("result", await (await fetch("http://localhost:3000")).text());`,
    });
    expect(await printedBy(project, { entry: "./nest/main.ts" })).toContain("result 4");
  });

  it("decorated classes of a CommonJS project import each other, as entities do", async () => {
    const entity = (name: string, other: string): string =>
      `import "reflect-metadata";\nimport { ${other} } from "./${other}";\n@Reflect.metadata("b", 1)\nexport class ${name} {\n@Reflect.metadata("a", 1) other: ${other};\n}`;
    writeFiles(project, {
      "entities/package.json": "{}",
      "entities/tsconfig.json":
        '{ "compilerOptions": { "module": "commonjs", "target": "es2020", "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
      "entities/User.ts": `${entity("User", "Post")}\nconsole.log(Reflect.getMetadata("design:type", User.prototype, "other").name);`,
      "entities/Post.ts": entity("Post", "User"),
    });
    expect(await printedBy(project, { entry: "./entities/User.ts" })).toEqual(["Post"]);
  });
});

describe("a package that all processes share", () => {
  /** What frameworks do with each. A second run would print something else if the first one had left anything behind. */
  const uses: Readonly<Record<string, string>> = {
    "iconv-lite": '[it.getDecoder("utf8").write(Buffer.of(0xa4, 0xc3)), it.decode(it.encode("ä", "cp437"), "cp437")]',
    "mime-db": '[it["text/html"]]',
    "mime-types": '[it.contentType("html"), it.contentType("text/html; charset=latin1"), it.lookup("a.own"), it.types]',
    "object-inspect": "[it({ a: [1] }), it({ a: [1] }, { depth: 1 })]",
    qs: '[it.parse("a.b=1"), it.parse("a.b=1", { allowDots: true })]',
    statuses: '[it(404), it("gone"), { ...it }]',
  };

  it.each([...statelessPackages])("%s keeps nothing from one run to the next", async (name) => {
    writeFiles(project, {
      "node_modules/framework/index.js": `const it = require("${name}"); console.log(JSON.stringify(${uses[name]}));`,
    });
    expect(await printedBy(project, { entry: "framework" })).toEqual([expect.stringMatching(/^\[/)]);
  });

  it("is not shared by an app that could add to its tables", async () => {
    writeFiles(project, {
      "adds.js": 'import mime from "mime-types"; console.log(mime.lookup("a.own")); mime.types.own = "text/own";',
    });
    expect(await printedBy(project, { entry: "./adds.js" })).toEqual(["false"]);
  });
});
