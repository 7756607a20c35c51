/** seedquake init --app: writes an app and a scenario for a server that is there, and changes nothing else. */

import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { UsageError } from "../usage.ts";

const folder = "scenarios";

/** `entry`: the server's first file. Returns the lines to print. @throws UsageError */
export function initApp(entry: string, project = "."): string[] {
  const path = resolve(project, entry);
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() !== true) {
    const what = found === undefined ? "nothing there" : "a folder";
    throw new UsageError(`--app ${entry}: expected the first file of a server, such as src/server.ts, found ${what}`, "init");
  }
  const name = nameOf(path);
  const [app, scenario] = [`${folder}/${name}.app.ts`, `${folder}/${name}.yaml`];
  const there = [app, scenario].filter((file) => existsSync(join(project, file)));
  if (there.length > 0) {
    throw new UsageError(
      `--app ${entry}: expected neither ${app} nor ${scenario}, found ${there.join(" and ")}; rename it`,
      "init",
    );
  }
  const seen = relative(join(resolve(project), folder), path).replaceAll("\\", "/");
  mkdirSync(join(project, folder), { recursive: true });
  writeFileSync(join(project, app), appText(seen, portOf(readFileSync(path, "utf8"))), { flag: "wx" });
  writeFileSync(join(project, scenario), scenarioText(name), { flag: "wx" });
  return [
    `wrote ${app}`,
    `wrote ${scenario}`,
    "",
    `first: change the two requests in ${app} to those that your server answers; as written they are only an example`,
    `next: npx seedquake run ${scenario}`,
  ];
}

/** What the server is called: its file, or the folder of an index, server, main or app. */
function nameOf(path: string): string {
  const plain = (text: string): string => text.replace(/\.[^.]*$/, "").replace(/[^\w-]+/g, "-");
  const own = plain(basename(path));
  const above = basename(dirname(path));
  return /^(?:index|main|app)$/.test(own) && !/^(?:src|lib|dist|)$/.test(above) ? plain(above) : own;
}

/** The port that appears in the text, if any. */
function portOf(text: string): number {
  return Number(
    /\blisten\(\s*(?:\{\s*port:\s*)?(\d{2,5})\b/.exec(text)?.[1] ?? /\bPORT\b\D{0,20}(\d{2,5})\b/i.exec(text)?.[1] ?? 3000,
  );
}

const appText = (entry: string, port: number): string => `import { defineApp } from "seedquake/app";

export default defineApp({
  // Your server as it is. It starts on an empty disk; \`env\` is its whole environment.
  roles: { api: { entry: ${JSON.stringify(entry)}, env: { PORT: "${port}" } } },

  // How a client performs one operation. Change the two requests to those of your server.
  async operate(op, { servers, signal }) {
    const url = \`http://\${servers[0]}:${port}\`;
    if (op.f === "read") {
      const response = await fetch(\`\${url}/counter\`, { signal });
      return (await response.json()).count;
    }
    const response = await fetch(\`\${url}/counter/add\`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ by: op.value }),
      signal,
    });
    // An error means that the outcome is unknown; \`throw new NotDone()\` means that the operation did not happen.
    if (!response.ok) throw new Error(\`status \${response.status}\`);
  },
});
`;

const scenarioText = (name: string): string => `# yaml-language-server: $schema=../node_modules/seedquake/schema.json
description: what ${name} has acknowledged survives power cuts
app: ./${name}.app.ts
clients: 2
# Clients read a counter and add to it. Other workloads: register, key-value, or one of your own.
workload: { counter: { operations: 25, within: 3s } }
faults:
  - { power-cut: api, every: 500ms..2s, back-after: 100ms..400ms }
runs: 50
`;
