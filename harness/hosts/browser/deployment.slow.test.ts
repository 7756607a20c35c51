import { describe, expect, it } from "vitest";
import { runPage } from "./testing/pages.ts";

describe.each(["./index.html", "./main.js"])("in an upgrade of the page %s", (entry) => {
  const register = 'navigator.serviceWorker.register("/sw.js"); const { active } = await navigator.serviceWorker.ready;';

  /** Upgrades one of two tabs, and returns what that tab has printed. */
  async function upgrade(filesOf) {
    const role = { page: entry, tabs: 2 };
    const common = {
      "package.json": '{ "type": "module" }',
      "index.html": '<script type="module" src="/main.js"></script>',
      "vite.config.js": "export default {};",
      "test.app.js": `import { defineApp } from "seedquake/app";
        export default defineApp({ roles: { tab: ${JSON.stringify(role)} }, operate: () => 0 });`,
    };
    const old = Object.entries({ ...common, ...filesOf("old") }).map(([name, text]) => [`old/${name}`, text]);
    const files = { ...common, ...filesOf("new"), ...Object.fromEntries(old) };
    const [faults, scenario] = [[{ upgrade: ["tab1"], at: "1500ms" }], { old: { app: "./old/test.app.js" } }];
    const { lines, run } = await runPage({ page: "", files, faults, scenario });
    return { lines: lines("tab1"), ofOldTab: lines("tab2"), run };
  }

  it("a worker gets the query that the page appends to its URL, and keeps its name in the trace", async () => {
    const { lines, run } = await upgrade((version) => ({
      "main.js": 'import url from "./task.js?worker&url"; new Worker(url + "?db=notes");',
      "task.js": `console.log("${version}", location.search);`,
    }));
    expect(lines).toEqual(["old ?db=notes", "new ?db=notes"]);
    expect(new Set(JSON.stringify(run.trace).match(/worker task[\w.-]*/g))).toEqual(new Set(["worker task.js"]));
  });

  it.each([
    ['import Task from "./task.js?sharedworker"; const { port } = new Task();'],
    ['const { port } = new SharedWorker(new URL("./task.js", import.meta.url), { type: "module" });'],
  ])("a new tab gets a shared worker of its own only if the code has changed, as in an import: %s", async (start) => {
    const filesOf = (version) => ({
      "main.js": `${start} port.onmessage = ({ data }) => console.log(data);`,
      "task.js":
        'import { version } from "./version.js"; let count = 0; onconnect = ({ source }) => source.postMessage(version + ++count);',
      "version.js": `export const version = "${version}";`,
    });
    expect((await upgrade(filesOf)).lines[1]).toBe("new1");
    expect((await upgrade(() => filesOf("same"))).lines[1]).toBe("same3");
  });

  it.each([
    'const url = new URL("./data.txt", import.meta.url);',
    `const url = new URL(\`./da\${location.hash ?? ""}.txt\`, import.meta.url);`,
    'import url from "./data.txt?url";',
    'import Inner from "./inner.js?worker"; const url = "/data.txt";',
  ])("the URL of a script changes with a file that it names: %s", async (declaration) => {
    const filesOf = (version) => ({
      "main.js": 'import url from "./task.js?worker&url"; console.log(url);',
      "task.js": `${declaration} fetch(url); self.Inner = typeof Inner;`,
      "inner.js": 'fetch(new URL("./data.txt", import.meta.url)); new Worker(new URL("./task.js", import.meta.url));',
      "data.txt": version,
    });
    expect(new Set((await upgrade(filesOf)).lines).size).toBe(2);
    expect(new Set((await upgrade(() => filesOf("same"))).lines).size).toBe(1);
  });

  it.each([
    ["new SharedWorker(url);", "VITE_USED", "unknown"],
    ["navigator.serviceWorker.register(url);", "VITE_USED", "unknown"],
    ["new SharedWorker(url);", "VITE_OTHER", "valid"],
    ["new SharedWorker(url);", "VITE_FLAG_A", "unknown"],
    ["new SharedWorker(url);", "VITE_MIRROR1", "unknown"],
    ["new Worker(url);", "VITE_USED", "valid"],
  ])("a run with %s in which only %s changes is %s", async (start, name, verdict) => {
    const { run } = await upgrade((version) => ({
      "main.js": `import url from "./task.js?worker&url"; ${start}`,
      "task.js":
        'console.log(import.meta.env.VITE_USED, import.meta.env["VITE_FLAG" + self.name], /^VITE_MIRROR/, "set the VITE_ variables, such as VITE_O");',
      ".env": `${name}=${version}`,
    }));
    expect(run.verdict).toBe(verdict);
    expect(run.unknown?.includes(`task.js differ only in the value of ${name}`) ?? false).toBe(verdict === "unknown");
  });

  it("a shared worker stays the same if only a comment or its folder has changed", async () => {
    const filesOf = (folder, comment, version = "same") => ({
      "main.js": `import Task from "./${folder}/task.js?sharedworker"; new Task().port.onmessage = ({ data }) => console.log(data);`,
      [`${folder}/task.js`]: `${comment}import url from "./data.txt?url"; import version from "./version.cjs"; let count = 0;
        self.options = {\n${comment} size: 1 };
        onconnect = ({ source }) => source.postMessage(version + ++count, void [url, import.meta.url].join());`,
      [`${folder}/version.cjs`]: `module.exports = "/api/${version}/";`,
      [`${folder}/data.txt`]: "data",
    });
    expect((await upgrade((version) => filesOf("src", version === "new" ? "// Counts.\n" : ""))).lines[1]).toBe("/api/same/3");
    expect((await upgrade((version) => filesOf(`src/${version}`, ""))).lines[1]).toBe("/api/same/3");
    expect((await upgrade((version) => filesOf(`src/${version}`, "", version))).lines[1]).toBe("/api/new/1");
  });

  it("a run has no verdict if both versions name the same files, and their roles give a shared worker different variables", async () => {
    const { run } = await upgrade((version) => {
      const tab = { page: version === "old" ? `.${entry}` : entry, tabs: 2, env: { HOST: version } };
      return {
        "test.app.js": `import { defineApp } from "seedquake/app";
          export default defineApp({ roles: ${JSON.stringify({ tab })}, operate: () => 0 });`,
        "main.js": 'import Task from "./task.js?sharedworker"; new Task();',
        "task.js": "console.log(import.meta.env.HOST);",
      };
    });
    expect(run.unknown).toContain("task.js differ only in the value of HOST");
  });

  it("a variable that differs only between roles does not cost the run its verdict", async () => {
    const roles = { tab: { page: entry, tabs: 2, env: { VITE_TAG: "a" } }, admin: { page: entry, env: { VITE_TAG: "b" } } };
    const { run } = await upgrade(() => ({
      "test.app.js": `import { defineApp } from "seedquake/app";
        export default defineApp({ roles: ${JSON.stringify(roles)}, operate: () => 0 });`,
      "main.js":
        'import url from "./task.js?worker&url"; setTimeout(() => new SharedWorker(url), import.meta.env.VITE_TAG === "a" ? 500 : 0);',
      "task.js": "console.log(import.meta.env.VITE_TAG);",
    }));
    expect(run.verdict).toBe("valid");
  });

  it("a worker whose code has not changed gets the files of its page's version", async () => {
    const { lines } = await upgrade((version) => ({
      "main.js": 'import Task from "./task.js?worker"; new Task();',
      "task.js": 'console.log(await (await fetch(new URL("./data" + ".txt", import.meta.url))).text());',
      "data.txt": version,
    }));
    expect(lines).toEqual(["old", "new"]);
  });

  it.each(["task.js?worker&url", "task.js?url", "data.txt?url", "assets/data.txt?url"])(
    "an old service worker caches the new contents of %s, whose URL a new page has sent",
    async (name) => {
      const { lines } = await upgrade((version) => ({
        "main.js": `import url from "./${name}"; ${register} active.postMessage(url);
          setTimeout(async () => console.log(await (await caches.match(url)).text()), 500);`,
        "public/sw.js": 'onmessage = (event) => event.waitUntil(caches.open("files").then((cache) => cache.add(event.data)));',
        "data.txt": "// namesake",
        "assets/data.txt": "// namesake",
        [name.split("?")[0]]: `// ${version}`,
      }));
      expect(lines).toEqual(["// old", "// new"]);
    },
  );

  it("an update finds nothing new at a URL that has a hash", async () => {
    const oldPage = `const registration = await navigator.serviceWorker.register(url, { scope: "/" });
      navigator.serviceWorker.onmessage = ({ data }) => console.log(data);
      setTimeout(() => registration.update(), 2000);
      setTimeout(() => registration.active.postMessage(0), 2800);`;
    const { ofOldTab } = await upgrade((version) => ({
      "main.js": `import url from "./sw.js?worker&url"; ${version === "old" ? oldPage : "console.log(url);"}`,
      "sw.js": `oninstall = () => skipWaiting(); onmessage = ({ source }) => source.postMessage("${version}");`,
    }));
    expect(ofOldTab).toEqual(["old"]);
  });

  it("a service worker is replaced if only a script beside it has changed, which it imports by URL", async () => {
    const { lines } = await upgrade((version) => ({
      "main.js": `import url from "./sw.js?worker&url"; ${register.replace('"/sw.js"', 'url, { scope: "/" }')}
        const registration = await navigator.serviceWorker.ready;
        navigator.serviceWorker.onmessage = ({ data }) => console.log(data);
        await registration.update();
        setTimeout(() => registration.active.postMessage(0), 500);`,
      "sw.js": `import url from "./version.js?url"; importScripts(url);
        oninstall = () => skipWaiting(); onmessage = ({ source }) => source.postMessage(self.version);`,
      "version.js": `self.version = "${version}";`,
    }));
    expect(lines).toEqual(["old", "new"]);
  });
});
