/** Apps from Vite's own templates, from their sources and from their builds. The planted bug forgets an edit before the server has it. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { processOf } from "./command.ts";
import { installSet, packageSets } from "./packages.ts";

vi.setConfig({ testTimeout: 900_000, hookTimeout: 900_000 });

const fixtures = join(import.meta.dirname, "fixtures/packages/vite-apps");
const projects = mkdtempSync(join(tmpdir(), "seedquake-vite-apps-"));
afterAll(() => rmSync(projects, { recursive: true, force: true }));
beforeAll(() => {
  installSet(packageSets.viteApps, projects);
  symlinkSync(join(import.meta.dirname, "../../.."), join(projects, "node_modules/seedquake"), "junction");
});

function fromTemplate(template: string): string {
  const project = mkdtempSync(join(projects, `${template}-`));
  cpSync(join(projects, "node_modules/create-vite", `template-${template}`), project, { recursive: true });
  return project;
}

function build(cwd: string): void {
  const vite = join(projects, "node_modules/vite/bin/vite.js");
  execFileSync(process.execPath, [vite, "build", "--sourcemap"], { cwd, env: { ...process.env, NODE_ENV: "production" } });
}

function run(project: string, ...args: string[]) {
  const { status, out, err } = processOf(project, ["run", ...args, "--workers", "1", "--shrink", "none"]);
  return { status, output: out + err };
}

function listApp(template: string, html: string, hasBug: boolean): string {
  const project = fromTemplate(template);
  cpSync(join(fixtures, template.replace("-ts", "")), project, { recursive: true });
  cpSync(join(fixtures, "shared"), join(project, "src"), { recursive: true });
  const roles = { tab: { page: [html, "./src/glue.js"], profiles: 2 }, server: { entry: "./src/server.js" } };
  writeFiles(project, {
    ".env": `VITE_API=/api\nVITE_BUG=${hasBug ? "1" : ""}`,
    "list.app.js": `export default ${JSON.stringify({ roles })};`,
    "list.yaml": "{ app: ./list.app.js, workload: { edits: { operations: 20, within: 8s } }, faults: [tolerated], settle: 20s }",
  });
  if (html.includes("dist")) build(project);
  return project;
}

const idleScenario = (page: string) => ({
  "a.app.js": `export default { roles: { tab: { page: "${page}" } }, operate: () => 0 };`,
  "a.yaml": "{ app: ./a.app.js, workload: { counter: { operations: 1, within: 2s } }, check: invariants, faults: [] }",
});

const routes = [
  ["react-ts", "./index.html"],
  ["react-ts", "./dist/index.html"],
  ["vue", "./dist/index.html"],
];

it.each(routes)("finds the bug in %s with %s, and names its source line", (template, html) => {
  const { status, output } = run(listApp(template, html, true), "list.yaml", "--runs", "30", "--bail");
  expect(output).toContain("keeps-edits is violated");
  expect(output).toMatch(/outbox\.js:\d+,\s+called\s+from\s+(?:useItems\.ts|List\.vue):\d+/);
  expect(status).toBe(1);
});

it.each(routes)("passes the correct %s with %s", (template, html) => {
  const { status, output } = run(listApp(template, html, false), "list.yaml", "--runs", "5");
  expect(status, output).toBe(0);
});

it.each([
  ["chunk", 'import("./late.js");'],
  ["worker", 'import Late from "./late.js?worker"; new Late();'],
])("names the source line of an error in a built %s", (_, main) => {
  const project = fromTemplate("vanilla");
  writeFiles(project, {
    "src/main.js": main,
    "src/late.js": "const delayMs = 100;\n\nsetTimeout(() => self.none.remove(), delayMs);",
    ...idleScenario("./dist/index.html"),
  });
  build(project);
  const { status, output } = run(project, "a.yaml", "--runs", "1");
  expect(output).toContain("src/late.js:3");
  expect(status).toBe(1);
});

it("lets user-event type into an empty field after its form has been reset", () => {
  const project = fromTemplate("vanilla");
  writeFiles(project, {
    "src/main.js": `import { userEvent } from "@testing-library/user-event";
      document.body.innerHTML = "<form><input></form>";
      const [user, field] = [userEvent.setup({ delay: null }), document.querySelector("input")];
      await user.type(field, "a");
      field.form.reset();
      await user.type(field, "b");
      throw new Error(\`typed <\${field.value}>\`);`,
    ...idleScenario("./index.html"),
  });
  expect(run(project, "a.yaml", "--runs", "1").output).toContain("<b>");
});

it.each(["react-ts", "vue"])("init gives the template %s a scenario that asks for the glue", (template) => {
  const project = fromTemplate(template);
  const manifest = JSON.parse(readFileSync(join(project, "package.json"), "utf8"));
  writeFiles(project, {
    "package.json": JSON.stringify({ ...manifest, devDependencies: { ...manifest.devDependencies, seedquake: "*" } }),
  });
  const { out } = processOf(project, ["init"]);
  expect(out).toContain("added to package.json: devDependencies.@testing-library/dom");
  expect(out.includes("npx vite build --sourcemap")).toBe(template === "vue");
  if (template === "vue") build(project);
  const { status, output } = run(project, "--runs", "2");
  expect(output).toMatch(/needs an edit that counts as saved.*the glue/);
  expect(status, output).toBe(3);
});
