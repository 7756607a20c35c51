/** `init` in projects of other languages and for named executables, and what becomes of the files that it writes. */

import { execSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { project } from "../../../hosts/live/testing/project.ts";

function foreignProject() {
  const own = project();
  rmSync(join(own.folder, "package.json"));
  return {
    ...own,
    async init(...args: string[]): Promise<string> {
      const { status, said } = await own.start("init", ...args).ended;
      expect(status, said).toBe(0);
      return said;
    },
    /** Runs the command that `init` has printed. */
    build: (said: string) => execSync(/\(cd scenarios && .*?\)/.exec(said)![0], { cwd: own.folder, stdio: "pipe" }),
    runOnce: (name: string, ...flags: string[]) => own.run(`scenarios/${name}.yaml`, "--runs", "1", "--shrink", "none", ...flags),
  };
}

const [cargo, cmake, maven, gradle, named] = [
  foreignProject(),
  foreignProject(),
  foreignProject(),
  foreignProject(),
  foreignProject(),
];

const javaServer = `package org.example.deep.down.in.the.tree;
  public class StoreServer { public static void main(String[] args) throws Exception { new java.net.ServerSocket(7000).accept(); } }`;
const javaFile = "src/main/java/org/example/deep/down/in/the/tree/StoreServer.java";

it("leads a Cargo project from its build to a verdict", async () => {
  for (const name of ["Cargo.toml", "src"])
    cpSync(join(import.meta.dirname, "../../../../scenarios/live/rust", name), join(cargo.folder, name), { recursive: true });
  cargo.write("src/bin/admin.rs", "fn main() {}");
  expect(await cargo.init()).toMatch(/also has these executables: \w+;/);
  const said = await cargo.init("--app", "counter");
  expect(await cargo.runOnce("counter")).toEqual({ status: 3, said: expect.stringContaining("run: cargo build --bin counter") });
  cargo.build(said);
  expect((await cargo.runOnce("counter")).said).toContain("usage: counter ADDRESS FOLDER");

  const app = "scenarios/counter.app.ts";
  cargo.write(app, cargo.read(app).replace("(node) => []", '(node) => [node.host + ":" + node.port(), node.folder]'));
  expect(await cargo.runOnce("counter")).toEqual({ status: 3, said: expect.stringContaining("now fill in operate") });
  const operate = `const response = await fetch("http://counter:8080/" + (op.value ?? ""), { method: op.value ? "POST" : "GET", signal });
    const total = await response.json();
    return op.f === "read" ? total : null;`;
  cargo.write(
    app,
    cargo
      .read(app)
      .replace(/throw new Error.*/, "")
      .replace(/throw new Error.*/, operate),
  );
  cargo.write("scenarios/counter.yaml", "app: ./counter.app.ts", "workload: { counter: { operations: 10, within: 1s } }");
  expect(await cargo.runOnce("counter")).toEqual({ status: 0, said: expect.stringContaining("1 as expected") });
  expect(await cargo.init("--app", "counter")).toContain(`kept ${app}, which you have written or changed`);
});

it("builds and starts the server of a CMake project", async () => {
  cmake.write(
    "CMakeLists.txt",
    "cmake_minimum_required(VERSION 3.10)",
    "project(Store C)",
    "# add_executable(server x.c)",
    "add_subdirectory(src)",
  );
  cmake.write("src/CMakeLists.txt", "add_executable(tool main.c)", `add_executable(\${PROJECT_NAME}-server main.c)`);
  cmake.write("src/main.c", "#include <stdio.h>", 'int main() { puts("--port is required"); return 2; }');
  cmake.build(await cmake.init());
  expect((await cmake.runOnce("store-server")).said).toContain("--port is required");
});

it("builds the server of a Maven project, and says on which port it listens", async () => {
  const properties =
    "<properties><maven.compiler.source>11</maven.compiler.source><maven.compiler.target>11</maven.compiler.target></properties>";
  maven.write(
    "pom.xml",
    `<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>b</artifactId><version>1</version>${properties}</project>`,
  );
  maven.write(javaFile, javaServer);
  maven.build(await maven.init());
  expect(await maven.runOnce("store-server")).toEqual({
    status: 3,
    said: expect.stringContaining("listens on port 7000, and not on 8080"),
  });
});

it("names the jars that a module of a Gradle project installs", async () => {
  gradle.write("settings.gradle.kts", 'include("store")');
  gradle.write("gradlew", "#!/bin/sh");
  gradle.write("store/build.gradle.kts", "plugins { java }");
  gradle.write(`store/${javaFile}`, javaServer);
  expect(await gradle.init()).toContain('plugin "application" in store/');
  expect(gradle.read("scenarios/store-server.app.ts")).toContain(
    '"../store/build/install/store/lib/*", "org.example.deep.down.in.the.tree.StoreServer"',
  );
  expect(await gradle.runOnce("store-server")).toEqual({ status: 3, said: expect.stringContaining("./gradlew installDist") });
});

it("takes an executable on the PATH, or by its path", async () => {
  await named.init("--app", "redis-server");
  expect((await named.runOnce("redis-server")).said).toContain("listens on port 6379, and not on 8080");
  named.write("bin/start it.sh", "#!/bin/sh");
  await named.init("--app", "bin/start it.sh");
  expect(named.read("scenarios/start-it.app.ts")).toContain('executable: "../bin/start it.sh"');
  expect((await named.start("init", "--app", "no-such-server").ended).status).toBe(2);
});

const jar = foreignProject();

it("runs a jar with java, and with the options that shorten its start", async () => {
  expect(await jar.start("init", "--app", "store-1.2.jar").ended).toEqual({
    status: 2,
    said: expect.stringContaining("build it first"),
  });
  jar.write("StoreServer.java", javaServer.replace(/^package .*/, "").replace("7000", "8080"));
  execSync("javac StoreServer.java && jar cfe store-1.2.jar StoreServer StoreServer.class", { cwd: jar.folder });
  await jar.init("--app", "store-1.2.jar");
  expect(jar.read("scenarios/store.app.ts")).toContain('"-XX:CICompilerCount=1", "-jar", "../store-1.2.jar"');
  expect(await jar.runOnce("store")).toEqual({ status: 3, said: expect.stringContaining("now fill in operate") });
});
