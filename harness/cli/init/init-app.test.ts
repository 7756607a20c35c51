import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { initApp } from "./init-app.ts";

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), "init-app-"));
  mkdirSync(join(project, "src"));
  writeFileSync(join(project, "src/server.ts"), "createServer(answer).listen(8080);\n");
});
afterEach(() => rmSync(project, { recursive: true }));

describe("seedquake init --app", () => {
  it("writes an app and a scenario beside the server, and nothing else", () => {
    expect(initApp("src/server.ts", project)).toContain("next: npx seedquake run scenarios/server.yaml");
    expect(readdirSync(project).sort()).toEqual(["scenarios", "src"]);
    expect(readdirSync(join(project, "scenarios")).sort()).toEqual(["server.app.ts", "server.yaml"]);
    const app = readFileSync(join(project, "scenarios/server.app.ts"), "utf8");
    expect(app).toContain('entry: "../src/server.ts", env: { PORT: "8080" }');
    expect(readFileSync(join(project, "scenarios/server.yaml"), "utf8")).toContain("app: ./server.app.ts");
  });

  it("overwrites nothing", () => {
    initApp("src/server.ts", project);
    expect(() => initApp("src/server.ts", project)).toThrow(
      /found scenarios\/server\.app\.ts and scenarios\/server\.yaml; rename/,
    );
  });

  it.each([
    ["src/sever.ts", "nothing there"],
    ["src", "a folder"],
  ])("refuses %s in a sentence", (entry, what) => {
    expect(() => initApp(entry, project)).toThrow(`expected the first file of a server, such as src/server.ts, found ${what}`);
  });
});
