import { expect, it } from "vitest";
import { runPage } from "../testing/pages.ts";

it.each(["task.ts", "task.js"])(
  "a run has no verdict if the worker %s needs a constant of Vite's configuration",
  async (name) => {
    const files = {
      "index.html": '<script type="module" src="/page.js"></script>',
      "vite.config.js": "export default { define: { TEXT: '1', LOCAL: '1', __RELEASE__: '1' } };",
      [name]: '[0].map((LOCAL) => console.log("TEXT", LOCAL, { ...__RELEASE__ }));',
    };
    const { run } = await runPage({
      page: `import Task from "./${name}?worker"; new Task();`,
      role: { page: "./index.html" },
      files,
    });
    expect(run.unknown).toContain(`defines __RELEASE__, which the worker ${name} uses`);
  },
);

it("a page that only copies a constant of Vite's configuration to its window is refused", async () => {
  const files = {
    "index.html": '<script type="module" src="/page.js"></script>',
    "vite.config.js": "export default { define: { __RELEASE__: '1' } };",
  };
  const run = runPage({ page: "window.__RELEASE__ = __RELEASE__;", role: { page: "./index.html" }, files });
  await expect(run).rejects.toThrow("defines __RELEASE__, which the page uses");
});

const html = '<script type="module" src="./main.js"></script>';

/** Runs index.html, whose script prints an expression. */
function print(expression, config, { files = {}, env = {}, url = "https://app.test/" } = {}) {
  const project = {
    "index.html": html,
    "main.js": `console.log(${expression});`,
    "vite.config.js": `export default ${config};`,
    ".env": "VITE_A=a\nAPP_B=b\nOTHER=c",
    "settings/.env": "VITE_A=z",
  };
  return runPage({ page: "", role: { page: "./index.html", env, url }, files: { ...project, ...files } });
}

it.each([
  ["{}", "a,,"],
  ['{ envPrefix: "APP_" }', ",b,"],
  ['{ plugins: [plugin({ envPrefix: "APP_", envDir: "settings" })] }', "a,,"],
  ['{ envDir: "settings" }', "z,,"],
  ['{ envDir: new URL("settings", import.meta.url).pathname }', "z,,"],
  ['() => config; const config = { envDir: "settings" }', "z,,"],
  ['() => { let envPrefix = ["APP_"]; return { envPrefix, publicDir: false }; }', ",b,"],
  ['{ envDir: join(dirname(fileURLToPath(import.meta.url)), "settings") }', "z,,"],
  ['() => { const paths = { root: "..", envDir: "settings" }; return { base: paths.root }; }', "a,,"],
  ['() => { const config = { envDir: "settings" }; return config; }', "z,,"],
  ['{ envDir: fileURLToPath(new URL("./settings", import.meta.url)) }', "z,,"],
  ['{ envPrefix: ["VITE_", "APP_"] }', "a,b,"],
])("a page of the configuration %s sees the variables %s", async (config, expected) => {
  const { lines } = await print('["VITE_A", "APP_B", "OTHER"].map((name) => import.meta.env[name]).join()', config);
  expect(lines("tab")).toEqual([expected]);
});

it.each([
  ["envPrefix", '{ envPrefix: ["VITE_", prefix] }'],
  ["envPrefix", '() => { const envPrefix = ["VITE_"]; envPrefix.push("APP_"); return { envPrefix }; }'],
  ["envDir", '() => { let envDir = "."; if (isCi) envDir = ".."; return { envDir }; }'],
  ["envDir", "{ envDir: findWorkspace() }"],
])("a computed %s is refused only if the page reads variables", async (key, config) => {
  await expect(print("import.meta.env.APP_B", config)).rejects.toThrow(`vite.config.js computes the \`${key}\``);
  expect((await print("1", config)).run.verdict).toBe("valid");
});

it.each([
  ['{ define: { "import.meta.env.RELEASE": "1", "import.meta.env.UNUSED": "1" } }', "import.meta.env.RELEASE", "RELEASE"],
  ['{ define: { "process.env.RELEASE": "1" } }', "process.env.RELEASE", "RELEASE"],
  [
    '() => { const own = { "process.env.RELEASE": "1" }, define = { ...own }; return { define }; }',
    "process.env.RELEASE",
    "RELEASE",
  ],
  ['{ define: { "process.env": loadEnv() } }', "process.env.NODE_ENV && process.env.RELEASE", "RELEASE"],
  ['{ define: { "process.env": { ...process.env } } }', "(() => { const { VITE_A: a } = process.env; return a; })()", "VITE_A"],
  ['{ define: { "process.env": { RELEASE: "1" } } }', "process.env.RELEASE", "RELEASE"],
  ['{ define: { "import.meta.env.VITE_A": "1" } }', "(({ VITE_A }) => VITE_A)(import.meta.env)", "VITE_A"],
  ['{ define: { "process.env.A": "1", "process.env.B": "1" } }', "({ B: process.env.A }).B", "A"],
])("with the configuration %s, the role must give a value to %s", async (config, expression, name) => {
  const { run } = await print(expression, config);
  expect(run.unknown).toContain(`which seedquake does not run: ${name}; give each a value in the role's \`env\``);
  const given = await print(expression, config, { env: { [name]: "given" } });
  expect([given.run.verdict, ...given.lines("tab")]).toEqual(["valid", "given"]);
});

it("the variables of a worker count too", async () => {
  const files = { "task.js": "console.log(import.meta.env.RELEASE);" };
  const start = 'new Worker(new URL("./task.js", import.meta.url), { type: "module" })';
  const { run } = await print(start, '{ define: { "import.meta.env.RELEASE": "1" } }', { files });
  expect(run.unknown).toContain("does not run: RELEASE;");
});

it.each([
  ['{ root: "admin" }', "/assets/@project/app/admin"],
  ['{ root: resolve(import.meta.dirname, "admin") }', "/assets/@project/app/admin"],
  ['{ build: { rollupOptions: { input: ["index.html", "admin/index.html"] } } }', "/assets/@project/app/admin"],
  ['{ build: { rollupOptions: { input: resolve(__dirname, "admin", "index.html") } } }', "/assets/@project/app/admin"],
  ['{ build: { outDir: "admin", rollupOptions: { input: "index.html" } } }', ""],
  ["{ build: { rollupOptions: { input: findPages() } } }", "/assets/@project/app/admin"],
  ['{ build: { outDir: "admin", rollupOptions: { input: findPages() } } }', ""],
  ['{ plugins: [{ closeBundle: () => copy("admin/index.html", "404.html") }] }', ""],
])("a page in a subfolder is a source only if the configuration builds it: %s", async (config, folder) => {
  const files = {
    "admin/index.html": html,
    "admin/main.js": "console.log(import.meta.url);",
    "vite.config.js": `export default ${config};`,
  };
  const { lines } = await runPage({ page: "", role: { page: "./admin/index.html" }, files });
  expect(lines("tab")).toEqual([`https://app.test${folder}/main.js`]);
});

it.each(["https://app.test/", "https://app.test/admin/"])(
  "a second page at %s has the files of the project's root",
  async (url) => {
    const files = {
      "src/admin/index.html": '<script type="module" src="/main.js"></script>',
      "src/main.js": 'console.log(import.meta.env.VITE_A, await (await fetch("/data.txt")).text());',
      "src/.env": "VITE_A=a",
      "static/data.txt": "data",
      "vite.config.js": `const root = path.join(__dirname, "/src");
      export default { root, publicDir: "../static", build: { rollupOptions: { input: { admin: resolve(root, "admin/index.html") } } } };`,
    };
    const { lines } = await runPage({ page: "", role: { page: "./src/admin/index.html", url }, files });
    expect(lines("tab")).toEqual(["a data"]);
  },
);

it("a second page finds the first one, but no public file in its own folder", async () => {
  const files = {
    "admin/index.html": html,
    "admin/main.js":
      'for (const name of ["own.txt", "/", "data.txt"]) console.log(await fetch(name).then(({ ok }) => ok, () => false));',
    "admin/own.txt": "",
    "index.html": html,
    "public/data.txt": "",
    "vite.config.js": 'export default { build: { rollupOptions: { input: "admin/index.html" } } };',
  };
  const { lines } = await runPage({ page: "", role: { page: "./admin/index.html", url: "https://app.test/admin/" }, files });
  expect(lines("tab")).toEqual(["true", "true", "false"]);
});

it("a computed public folder is refused", async () => {
  await expect(print("1", "{ publicDir: findAssets() }")).rejects.toThrow("does not give `publicDir` as a string");
});

it.each([
  ['{ base: "/todo/" }', "https://app.test/todo/", "/todo/"],
  ['{ base: "/todo/" }', "https://app.test/", "/"],
  ["{}", "https://app.test/lists/7", "/"],
  ['{ base: "./" }', "https://app.test/todo/", "./"],
  ["{ base: findBase() }", "https://app.test/", "/"],
])("with the configuration %s, BASE_URL at %s is %s", async (config, url, expected) => {
  expect((await print("import.meta.env.BASE_URL", config, { url })).lines("tab")).toEqual([expected]);
});

it("the role must give BASE_URL if the base is computed, and the URL's folder may be a route", async () => {
  const runWith = (env) => print("import.meta.env.BASE_URL", "{ base: findBase() }", { env, url: "https://app.test/lists/7" });
  expect((await runWith({})).run.unknown).toContain("does not run: BASE_URL;");
  expect((await runWith({ BASE_URL: "/" })).lines("tab")).toEqual(["/"]);
});
