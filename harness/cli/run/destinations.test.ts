import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { pathsFromRoot } from "./ci.ts";
import { destinations } from "./destinations.ts";

const shown = (words: readonly string[], env: Readonly<Record<string, string>> = {}) => {
  const { terminal, beside, files } = destinations(words, env);
  return {
    terminal: terminal.name,
    beside: beside.map(({ name }) => name),
    files: files.map(({ reporter, file }) => `${reporter.name} > ${file}`),
  };
};

describe("--reporter", () => {
  it("accepts one reporter for the terminal (default: console) and any number with a file each", () => {
    expect(shown(["console"])).toEqual({ terminal: "console", beside: [], files: [] });
    expect(shown(["dots", "junit:out/junit.xml", "gitlab:quality.json"])).toEqual({
      terminal: "dots",
      beside: [],
      files: ["junit > out/junit.xml", "gitlab > quality.json"],
    });
    expect(shown(["tap:C:\\out.tap"])).toEqual({ terminal: "console", beside: [], files: ["tap > C:\\out.tap"] });
    expect(shown(["github"])).toEqual({ terminal: "console", beside: ["github"], files: [] });
  });

  it("adds GitHub's annotations on its runners, but never to a document on standard output", () => {
    const env = { GITHUB_ACTIONS: "true" };
    expect(shown(["console"], env).beside).toEqual(["github"]);
    expect(shown(["dots", "github"], env).beside).toEqual(["github"]);
    expect(shown(["json"], env).beside).toEqual([]);
    expect(shown(["console"], { GITHUB_ACTIONS: "false" }).beside).toEqual([]);
  });

  it.each([
    [["junti"], "unknown-name", '"junit"'],
    [["dots", "scenarios/raft"], "unknown-name", "--reporter scenarios/raft"],
    [["junit:"], "reporters", "junit:out/report.txt"],
    [["tap:x", "junit:x"], "reporters", "same file x"],
    [["console", "junit"], "reporters", "junit:out/junit.xml"],
    [["tap", "github"], "reporters", "tap:out/tap.txt"],
  ])("%j is rejected with a message that says what to do", (words, code, way) => {
    expect(() => destinations(words, {})).toThrow(expect.objectContaining({ code, message: expect.stringContaining(way) }));
  });
});

it.each([
  [{}, "/repo/tools", "a.yaml", "a.yaml"],
  [{ GITHUB_WORKSPACE: "/repo" }, "/repo", "./a.yaml", "a.yaml"],
  [{ GITHUB_WORKSPACE: "/repo" }, "/repo/tools/sim", "a.yaml", "tools/sim/a.yaml"],
  [{ CI_PROJECT_DIR: "/repo" }, "/repo/tools/sim", "/repo/tools/sim/a.yaml", "tools/sim/a.yaml"],
  [{ CI_PROJECT_DIR: "/repo" }, "/repo/tools/sim", "../a.yaml", "tools/a.yaml"],
  [{ CI_PROJECT_DIR: "/repo" }, "/elsewhere", "a.yaml", "a.yaml"],
])("names files from the root of the repository that a CI server states: %j in %s, %s", (env, here, file, expected) => {
  expect(pathsFromRoot(env, here)(file)).toBe(expected);
});

it("names files from the root of the checkout elsewhere", () => {
  const root = mkdtempSync(join(tmpdir(), "seedquake-checkout-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, ".git"));
  expect(pathsFromRoot({}, join(root, "tools", "sim"))("a.yaml")).toBe("tools/sim/a.yaml");
});
