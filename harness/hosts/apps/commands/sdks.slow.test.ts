/** The same program with each of the real SDKs. */

import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { sdkLibraryPath } from "../../executables/files/sdk-library.ts";
import { installedFiles, writeArchive } from "../../images/testing/build.ts";
import { commandProject } from "./testing/project.ts";

const { folder, write, build, check, run } = commandProject();
beforeAll(() => cpSync(join(import.meta.dirname, "testing/sdks"), folder, { recursive: true }));

const failure = 'the assertion "the stock is never negative" failed on shop, with {"stock":-1}';

/** Returns the output of the pass. */
async function expectVerdicts(shop: object, sourceLine?: string): Promise<string> {
  const failed = await check({ shop }, { env: { STOCK: "-1" }, strategy: "random" });
  expect(failed.said).toContain(failure);
  if (sourceLine !== undefined) expect(failed.said).toContain(sourceLine);
  expect(failed.status).toBe(1);
  const passed = await check({ shop }, { env: { STOCK: "1" }, strategy: "random" });
  expect(passed.said).toContain('never true: "the stock runs out"');
  expect(passed.status).toBe(0);
  return passed.said;
}

it("Go, as a role and as an executable", { timeout: 600_000 }, async () => {
  write("go.mod", "module shop", "go 1.27", "require github.com/antithesishq/antithesis-sdk-go v0.9.0");
  build("go mod tidy && go build -o shop .");
  await expectVerdicts({ go: "." }, "main.go:14");
  await expectVerdicts({ executable: "./shop" }, "main.go:14");
});

it("Python", async () => {
  build("python3 -m venv venv && venv/bin/pip install --quiet antithesis==0.4.0");
  await expectVerdicts({ executable: "./venv/bin/python", args: ["stock.py"], files: ["stock.py"] }, "stock.py:8");
});

it("Rust, also in an image whose library would swallow the assertions", { timeout: 600_000 }, async () => {
  write(
    "Cargo.toml",
    'package = { name = "stock", version = "0.1.0", edition = "2024" }',
    'bin = [{ name = "stock", path = "stock.rs" }]',
    'dependencies = { antithesis_sdk = "=0.4.0", serde_json = "1" }',
  );
  build("cargo build --quiet");
  const said = await expectVerdicts({ executable: "./target/debug/stock" }, "stock.rs:8");
  expect(said).toContain('"the store is full"');
  expect(said).not.toContain("no catalog");

  build("echo 'void fuzz_json_data() {} void fuzz_flush() {} void fuzz_get_random() {}' | gcc -shared -xc - -o silent.so");
  const program = join(folder, "target/debug/stock");
  const library = { name: sdkLibraryPath.slice(1), body: readFileSync(join(folder, "silent.so")) };
  await writeArchive(join(folder, "images.tar"), [{ name: "shop:1", layers: [[...installedFiles([program]), library]] }]);
  write(
    "compose.yaml",
    JSON.stringify({
      services: { shop: { image: "shop:1", command: [program], read_only: true, environment: { STOCK: "-1" } } },
    }),
  );
  write("image.yaml", "compose: ./compose.yaml", "images: [./images.tar]", "workload: { commands: {} }", "runs: 1");
  expect((await run("image.yaml", "--workers", "1", "--shrink", "none")).said).toContain(failure);
});

it("Java", { timeout: 600_000 }, async () => {
  const coordinates = (group: string, version: string): string =>
    `<groupId>${group}</groupId><artifactId>sdk</artifactId><version>${version}</version>`;
  const dependencies = `<dependencies><dependency>${coordinates("com.antithesis", "1.4.4")}</dependency></dependencies>`;
  write("pom.xml", `<project><modelVersion>4.0.0</modelVersion>${coordinates("test", "1")}${dependencies}</project>`);
  build("mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib && javac -cp 'lib/*' -d lib Stock.java");
  await expectVerdicts({ executable: "java", args: ["-cp", "lib:lib/*", "Stock"], readable: ["./lib"] });
});
