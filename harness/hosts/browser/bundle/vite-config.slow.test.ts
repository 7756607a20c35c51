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
  ['{ envPrefix: ["VITE_", "APP_"], publicDir: false }', "a,b,"],
  ['{ envDir: "settings" }', "z,,"],
  ["{ envDir: false }", ",,"],
  ['{ plugins: [{ name: "own", config: () => ({ envPrefix: "APP_" }) }] }', ",b,"],
  ['({ command }) => (command === "build" ? { envDir: "settings" } : { envPrefix: "APP_" })', "z,,"],
  ['process.env.VITEST || process.env.NODE_ENV !== "production" ? {} : { envDir: "settings" }', "z,,"],
  ['shared; import shared from "./shared.js"; console.log("noise")', "z,,"],
])("a page of the configuration %s sees the variables %s", async (config, expected) => {
  const files = { "shared.js": 'export default { envDir: "settings" };' };
  const { lines } = await print('["VITE_A", "APP_B", "OTHER"].map((name) => import.meta.env[name]).join()', config, { files });
  expect(lines("tab")).toEqual([expected]);
});

it("the configuration gets the mode of the role", async () => {
  const config = '({ mode }) => (mode === "development" ? { envDir: "settings" } : {})';
  expect((await print("import.meta.env.VITE_A", config, { env: { NODE_ENV: "development" } })).lines("tab")).toEqual(["z"]);
});

it.each([
  ['{ store: import.meta.dirname + "/real/store.js" }', "store", "real"],
  ['{ "@": "/real" }', "@/store", "real"],
  ['{ "./store.js": "./real/store.js" }', "./store.js", "real"],
  ['[{ find: /^#(\\w+)$/i, replacement: "/real/$1.js" }]', "#store", "real"],
  ['{ sto: "/real" }', "store", "package"],
])("with the aliases %s, the import of %s gives %s", async (aliases, name, expected) => {
  const files = {
    "main.js": `import value from "${name}"; console.log(value);`,
    "store.js": 'export default "beside";',
    "real/store.js": 'export default "real";',
    "node_modules/store/index.js": 'export default "package";',
  };
  expect((await print("", `{ resolve: { alias: ${aliases} } }`, { files })).lines("tab")).toEqual([expected]);
});

it.each(["@/store.ts", "/src/store.ts"])("the file %s keeps its tsconfig.json and its lines", async (name) => {
  const files = {
    "main.js": `import { Store } from "${name}"; console.log(Object.keys(new Store()).length); new Store().fail();`,
    "src/store.ts": "type Id = string;\n\nexport class Store {\n  id?: Id;\n\n  fail() { throw new Error(); }\n}",
    "tsconfig.json": '{ "compilerOptions": { "useDefineForClassFields": false } }',
  };
  const { lines, run } = await print("", '{ resolve: { alias: { "@": import.meta.dirname + "/src" } } }', { files });
  expect(lines("tab")[0]).toBe("0");
  expect(JSON.stringify(run.violation)).toContain("src/store.ts:6");
});

it.each([
  [undefined, "1"],
  ["{}", "0"],
  ['{ "compilerOptions": { "target": "es2022" } }', "1"],
])("with the tsconfig.json %s, an object has %s declared fields, as in Vite", async (tsconfig, expected) => {
  const files = {
    "main.js": 'import "./a.ts";',
    "a.ts": "console.log(Object.keys(new (class { id?: string })()).length);",
    ...(tsconfig && { "tsconfig.json": tsconfig }),
  };
  expect((await print("", "{}", { files })).lines("tab")).toEqual([expected]);
});

it.each([
  ['{ jsx: { runtime: "automatic", importSource: "view" } }', "automatic"],
  [`{ jsx: { runtime: "classic", pragma: "h" }, jsxInject: 'import { h } from "view/jsx-runtime"' }`, "classic"],
])("the JSX options %s override those of tsconfig.json", async (oxc, expected) => {
  const files = {
    "main.js": 'import "./a.tsx";',
    "a.tsx": "console.log(<p />);",
    "tsconfig.json": '{ "compilerOptions": { "jsx": "react" } }',
    "node_modules/view/jsx-runtime.js": 'export const jsx = () => "automatic", h = () => "classic";',
  };
  expect((await print("", `{ oxc: ${oxc} }`, { files })).lines("tab")).toEqual([expected]);
});

it.each([
  ["{}", "typeof global", "undefined"],
  [
    "{}",
    "(() => { try { return global || 1; } catch (error) { return String(error); } })()",
    "ReferenceError: global is not defined",
  ],
  ["{}", "(window.global = window, global === window)", "true"],
  ['{ define: { global: "globalThis" } }', "global === window", "true"],
])("with the configuration %s, %s is %s", async (config, expression, expected) => {
  expect((await print(expression, config)).lines("tab")).toEqual([expected]);
});

it.each([
  ["{}", "nested"],
  ['{ dedupe: ["store"] }', "top"],
  ['{ dedupe: ["store"], conditions: ["source"] }', "source"],
])("with the options %s for imports, a package gets the %s copy of another", async (options, expected) => {
  const files = {
    "main.js": 'import value from "view"; console.log(value);',
    "node_modules/view/index.js": 'export { default } from "store";',
    "node_modules/view/node_modules/store/index.js": 'export default "nested";',
    "node_modules/store/package.json": '{ "exports": { "source": "./source.js", "default": "./index.js" } }',
    "node_modules/store/index.js": 'export default "top";',
    "node_modules/store/source.js": 'export default "source";',
  };
  expect((await print("", `{ resolve: ${options} }`, { files })).lines("tab")).toEqual([expected]);
});

it("without a configuration, a CommonJS package has `global`", async () => {
  const files = {
    "index.html": html,
    "main.js": 'import value from "old"; console.log(value, typeof global);',
    "node_modules/old/package.json": "{}",
    "node_modules/old/index.js": "module.exports = global === window;",
  };
  expect((await runPage({ page: "", role: { page: "./index.html" }, files })).lines("tab")).toEqual(["true undefined"]);
});

it.each([
  [undefined, "undefined"],
  [{ build: "vite build" }, "undefined"],
  [{ build: "parcel build", test: "vitest" }, "object"],
])("a project without a configuration gets Vite's defaults unless another tool builds it: %j", async (scripts, expected) => {
  const files = {
    "package.json": JSON.stringify({ type: "module", scripts, devDependencies: { vite: "*" } }),
    "index.html": html,
    "main.js": 'import value from "old"; console.log(value);',
    "node_modules/old/package.json": "{}",
    "node_modules/old/index.js": "module.exports = typeof global;",
  };
  expect((await runPage({ page: "", role: { page: "./index.html" }, files })).lines("tab")).toEqual([expected]);
});

it("a source is refused if it would lack the metadata of its decorators, or an injected name", async () => {
  const files = {
    "main.js": 'import "./a.tsx";',
    "a.tsx": "const mark = () => {}; class A { @mark id: string }",
    "tsconfig.json": '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
  };
  await expect(print("", "{}", { files })).rejects.toThrow("a.tsx: this cannot be bundled with `emitDecoratorMetadata`");
  const injects = '{ build: { rolldownOptions: { transform: { inject: { Buffer: ["buffer", "Buffer"] } } } } }';
  await expect(print("Buffer.name", injects)).rejects.toThrow("has the plugin inject");
});

it.each([
  [{ build: "tsc && vite build --config vite.web.js" }, "--config vite.web.js"],
  [{ dev: "vite", build: "vite build --mode=web" }, "--mode=web"],
  [{ client: "vite build --mode prod", server: "vite build --ssr server.js" }, "--mode prod"],
  [{ build: "vite build -c ./vite.config.js --mode production" }, undefined],
  [{ build: "vite build", stage: "vite build -m stage", test: "vitest -c other.js" }, undefined],
])("a source is refused if no script builds it plainly: %j", async (scripts, option) => {
  const run = print("1", "{}", { files: { "package.json": JSON.stringify({ type: "module", scripts }) } });
  if (option === undefined) expect((await run).lines("tab")).toEqual(["1"]);
  else await expect(run).rejects.toThrow(`the project's scripts build with ${option},`);
});

it("each file has its own tsconfig file", async () => {
  const fields = "console.log(Object.keys(new (class { id?: string })()).length);";
  const files = {
    "main.js": 'import "./src/a.ts"; import "./lib/b.ts";',
    "src/a.ts": fields,
    "lib/b.ts": fields,
    "tsconfig.json": '{ "files": [], "references": [{ "path": "./app.json" }] }',
    "app.json": '{ "include": ["src", "lib"], "compilerOptions": { "target": "es2022" } }',
    "lib/tsconfig.json": "{}",
  };
  expect((await print("", "{}", { files })).lines("tab")).toEqual(["1", "0"]);
});

it("an error of the bundle names the line of a TypeScript file", async () => {
  const files = {
    "main.js": 'import "./a.ts";',
    "a.ts": 'type A = 1;\n\nimport { absent } from "./b.js"; absent();',
    "b.js": "export const present = 1;",
  };
  await expect(print("", "{}", { files })).rejects.toThrow("a.ts:3:10: this cannot be bundled");
});

it("a page is refused if its `global` would be an empty object", async () => {
  await expect(print("global.fetch", "{ define: { global: {} } }")).rejects.toThrow("defines global, which the page uses");
});

it("an alias that is a function is refused", async () => {
  await expect(print("1", '{ resolve: { alias: [{ find: "a", replacement: () => "b" }] } }')).rejects.toThrow("the plugin alias");
});

it("a variable of an env file need not be given if the configuration only copies it", async () => {
  const config = '{}; import { loadEnv } from "vite"; process.env = { ...process.env, ...loadEnv("production", ".") }';
  expect((await print("import.meta.env.VITE_A", config)).lines("tab")).toEqual(["a"]);
});

it.each([
  '{ plugins: [{ name: "own", writeBundle: { handler() {} } }] }',
  '{ plugins: [false, Promise.resolve([{ name: "own", transform() {} }])] }',
  '{ plugins: [{ name: "own", transformIndexHtml() {} }] }',
  '{ build: { rollupOptions: { plugins: [{ name: "own", load() {} }] } } }',
  '{ worker: { plugins: () => [{ name: "own", resolveId() {} }] } }',
])("a source is refused if a plugin may change it: %s", async (config) => {
  await expect(print("1", config)).rejects.toThrow("vite.config.js has the plugin own, which may change the page");
});

it("a plugin of the development server does not count", async () => {
  expect((await print("1", '{ plugins: [{ name: "own", apply: "serve", transform() {} }] }')).lines("tab")).toEqual(["1"]);
});

it.each([
  ['{}; throw new Error("no API\\nsecret")', /Vite's settings: it throws an error; run/],
  ['{}; import { execSync } from "node:child_process"; execSync("echo")', /it may not start a program/],
  ["{}; process.exit(0)", /it ended its process/],
  ['{}; import { rmSync } from "node:fs"; rmSync("main.js")', /it may not change .*main\.js/],
])("a source is refused if its configuration fails, and a build is not: %s", async (config, message) => {
  await expect(print("1", config)).rejects.toThrow(message);
  const files = {
    "sub/index.html": html,
    "sub/main.js": "console.log(1);",
    "main.js": "",
    "vite.config.js": `export default ${config};`,
  };
  const runWith = (more) => runPage({ page: "", role: { page: "./sub/index.html" }, files: { ...files, ...more } });
  await expect(runWith({})).rejects.toThrow(message);
  const map = JSON.stringify({ version: 3, sources: ["../main.js"], mappings: "AAAA" });
  expect((await runWith({ "sub/main.js.map": map })).lines("tab")).toEqual(["1"]);
});

it.each([
  ['{ define: { "import.meta.env.RELEASE": "1", "import.meta.env.UNUSED": "1" } }', "import.meta.env.RELEASE", "RELEASE"],
  ['{}; process.env.VITE_A = "own"', "import.meta.env.VITE_A", "VITE_A"],
  ['{ define: { "process.env.RELEASE": "1" } }', "process.env.RELEASE", "RELEASE"],
  ['{ plugins: [{ config: () => ({ define: { "process.env.RELEASE": "1" } }) }] }', "process.env.RELEASE", "RELEASE"],
  ['{ define: { "process.env": "window.settings" } }', "process.env.NODE_ENV && process.env.RELEASE", "RELEASE"],
  [
    '{ define: { "process.env": JSON.stringify({ VITE_A: 1 }) } }',
    "(() => { const { VITE_A: a } = process.env; return a; })()",
    "VITE_A",
  ],
  ['{ define: { "process.env": { RELEASE: "1" } } }', "process.env.RELEASE", "RELEASE"],
  ['{ define: { "import.meta.env.VITE_A": "1" } }', "(({ VITE_A }) => VITE_A)(import.meta.env)", "VITE_A"],
  ['{ define: { "process.env.A": "1", "process.env.B": "1" } }', "({ B: process.env.A }).B", "A"],
])("with the configuration %s, the role must give a value to %s", async (config, expression, name) => {
  const { run } = await print(expression, config);
  expect(run.unknown).toContain(`seedquake does not take: ${name}; give each a value in the role's \`env\``);
  const given = await print(expression, config, { env: { [name]: "given" } });
  expect([given.run.verdict, ...given.lines("tab")]).toEqual(["valid", "given"]);
});

it("the variables of a worker count too", async () => {
  const files = { "task.js": "console.log(import.meta.env.RELEASE);" };
  const start = 'new Worker(new URL("./task.js", import.meta.url), { type: "module" })';
  const { run } = await print(start, '{ define: { "import.meta.env.RELEASE": "1" } }', { files });
  expect(run.unknown).toContain("does not take: RELEASE;");
});

it.each([
  ['{ root: "admin" }', "/assets/@project/app/admin"],
  ['{ root: ["ad", "min"].join("") }', "/assets/@project/app/admin"],
  ['{ build: { rollupOptions: { input: ["index.html", "admin/index.html"] } } }', "/assets/@project/app/admin"],
  ['{ build: { rollupOptions: { input: { admin: import.meta.dirname + "/admin/index.html" } } } }', "/assets/@project/app/admin"],
  ['{ build: { outDir: "admin", rollupOptions: { input: "index.html" } } }', ""],
  ['{ build: { rolldownOptions: { input: "admin/index.html" } } }', "/assets/@project/app/admin"],
  ['{ input: "admin/index.html" }', "/assets/@project/app/admin"],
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
      "vite.config.js": `import { resolve } from "node:path";
      const root = resolve("src");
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

it.each([
  ['{ base: "/todo/" }', "https://app.test/todo/", "/todo/"],
  ['{ base: "/todo/" }', "https://app.test/todo/lists/7", "/todo/"],
  ["{}", "https://app.test/lists/7", "/"],
  ['{ base: "./" }', "https://app.test/todo/", "./"],
  ['{ base: "" }', "https://app.test/todo/", "./"],
])("with the configuration %s, BASE_URL at %s is %s", async (config, url, expected) => {
  expect((await print("import.meta.env.BASE_URL", config, { url })).lines("tab")).toEqual([expected]);
});
