/** Drafts the files for an app that Vite builds. They load it in tabs under faults; only the user knows how to edit and read its data. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { writeGenerated } from "../generated.ts";
import type { Written } from "../init-app.ts";
import type { Codebase } from "../survey/codebase.ts";

const guide = "node_modules/seedquake/docs/guides/web-apps.md";
const testingLibrary = { "@testing-library/dom": "10.4.2", "@testing-library/user-event": "14.6.15" };

/** Plugins that change nothing in a simulated page. */
const harmless = /^(?:@vitejs\/plugin-react|@tailwindcss\/|vite-tsconfig-paths$|vite-plugin-(?:checker|inspect|mkcert)$)/;

export const isViteApp = (base: Codebase): boolean => base.uses("vite").length > 0 && base.kindOf("index.html") === "file";

/** The packages that the configuration imports, and that may transform the app's code. */
function pluginsOf(base: Codebase): string[] {
  const configs = base.entriesOf(".").filter((name) => /^vite\.config\.[cm]?[jt]s$/.test(name));
  const names = configs.flatMap((file) => [
    ...base.text(file).matchAll(/\bfrom\s*["']((?:@[\w.-]+\/)?\w[\w.-]*)(?:\/[^"']*)?["']/g),
  ]);
  return base.uses(...names.map(([, name]) => name!)).filter((name) => !/^vite(?:st)?$/.test(name) && !harmless.test(name));
}

const appText = (html: string): string => `import { defineApp } from "seedquake/app";

export default defineApp({
  roles: {
    // The glue runs after the app's own scripts. The tabs of one profile share their storage.
    tab: { page: ["${html}", "./page.glue.mjs"], profiles: 1, tabs: 2 },
    // The app's relative requests go to this role. With a server, also write \`profiles: 2\`.
    // server: { entry: "../server.js" },
  },
});
`;

const glueText = `// Uses the app as a person would. Adapt the three functions: see ${guide}
import { screen } from "@testing-library/dom";
import { userEvent } from "@testing-library/user-event";
import { runNode } from "seedquake/node";

const user = userEvent.setup({ delay: null });

// Set this to true when the functions below fit your app. Until then no edit is made, so a run can find a crash, but cannot pass.
const isAdapted = false;

const actions = {
  async add(item) {
    await user.type(screen.getByRole("textbox"), \`\${item}{Enter}\`);
    return null;
  },
  // Returns false if the item is not shown.
  async remove(item) {
    const button = screen.queryByRole("button", { name: \`Remove \${item}\` });
    if (button === null) return false;
    await user.click(button);
    return null;
  },
  // Returns the items that the page shows.
  read: () => screen.queryAllByRole("listitem").map((element) => element.textContent),
};

runNode(async (ctx) => {
  // Wait here until the app has loaded its data.
  while (document.body.textContent.trim() === "" && document.querySelector("input, button") === null) await ctx.sleep(10);
  // A person does one thing at a time.
  let last = Promise.resolve();
  return {
    async onRequest(request) {
      const { f, item } = request.op;
      if (!isAdapted) return f === "read" ? ctx.reply(request, []) : ctx.fail(request, "adapt scenarios/page.glue.mjs");
      last = last.then(() => actions[f](item));
      ctx.reply(request, await last);
    },
  };
});
`;

const scenarioText = `description: the app neither crashes nor loses an edit when its tabs are reloaded, closed, hidden and offline
app: ./page.app.mjs
# page.glue.mjs performs these operations. The result is inconclusive until you have adapted that file.
workload: { edits: { operations: 20, within: 8s } }
faults: [tolerated]
runs: 20
`;

/** `project`: the folder of the package. */
export function initViteApp(project: string, base: Codebase): Written {
  const plugins = pluginsOf(base);
  const texts = {
    "scenarios/page.app.mjs": appText(plugins.length === 0 ? "../index.html" : "../dist/index.html"),
    "scenarios/page.glue.mjs": glueText,
    "scenarios/page.yaml": scenarioText,
  };
  mkdirSync(join(project, "scenarios"), { recursive: true });
  const files = Object.entries(texts).flatMap(([path, text]) => (writeGenerated(join(project, path), text) ? path : []));
  const lines = [
    "found an app that Vite builds; scenarios/page.yaml loads it in two tabs, and finds crashes",
    `it cannot pass until it also checks that no edit is lost: adapt scenarios/page.glue.mjs, and add your server to scenarios/page.app.mjs; see ${guide}`,
    ...(plugins.length === 0
      ? []
      : [`the app needs ${plugins.join(", ")}, so its build is tested; build it before each run, also in CI`]),
  ];
  const packages = Object.fromEntries(Object.entries(testingLibrary).filter(([name]) => base.uses(name).length === 0));
  const build = plugins.length === 0 ? {} : { build: "npx vite build --sourcemap" };
  return { files, lines, scenario: "scenarios/page.yaml", packages, isRunnable: true, ...build };
}
