/** A project of tiny protocols and apps that misbehave, for the tests of the harness itself. */

import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A module with a register of one node. `onRequest` runs before each answer, with `ctx` and `request`. */
export function protocolThat(onRequest: string, more = ""): string {
  return `export const protocol = {
  name: "toy", description: "", paper: "", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }], workloads: ["register"],
  client: { target: "any", tryMs: 100, timeoutMs: 500, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create: (ctx) => {
    let value = null;
    return { onMessage() {}, onRequest(request) { ${onRequest}; if (request.op.f === "write") value = request.op.value; ctx.reply(request, value); } };
  },
  ${more}
};`;
}

export function scenarioOf(file: string, more = "runs: 2"): string {
  return `protocol: ./${file}\nclients: 1\nworkload: { register: { operations: 5, within: 1s, mix: { read: 1, write: 1 } } }\n${more}\n`;
}

/** The files of an app whose server does `onRequest` before it answers. `n` counts its requests. */
export function appThat(name: string, onRequest: string, more = "runs: 1"): Record<string, string> {
  return {
    [`${name}.cjs`]: `let n = 0;\nrequire("http").createServer((_, response) => { n++; ${onRequest}; response.end(); }).listen(3000);`,
    [`${name}.app.js`]: `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "./${name}.cjs" } }, facts: { bad: /^BAD (?<what>.*)/ },
        async operate(_op, { servers, signal }) { await (await fetch(\`http://\${servers[0]}:3000/\`, { signal })).text(); } });`,
    [`${name}.yaml`]: `app: ./${name}.app.js\nclients: 1\nworkload: { requests: { operations: 4, within: 1s } }\n${more}\n`,
  };
}

/** Writes the files into a new folder, and returns it. */
export function projectOf(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-toys-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}
