/**
 * Runs the same probes in the simulation and in the real thing: those of a page that need no network and those of forms in Chromium, and those
 * of timers in Node.js. The probes are outside data.
 */

import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runPage } from "../../../../hosts/browser/testing/pages.ts";
import { extrasIn } from "../../../../hosts/clients/http/forms.ts";
import { writeFiles } from "../../../../hosts/nodejs/testing/project.ts";
import { alone } from "../../../../sim/testing/async-world.ts";
import { executable, missing } from "../tabs.ts";
import { ChromiumProfile } from "./chromium.ts";
import { filesOfWs } from "./simulated.ts";

const source = join(import.meta.dirname, "../../../../../../shared/reference/prototypes/runtime-probes/probes");
const isPresent = existsSync(join(source, "probes.js"));
if (!isPresent) console.warn(`skipped: there are no probes in ${source}`);

/** The outcome of each probe, by its name. */
type Outcomes = Record<string, unknown>;

const read = (name: string): string => readFileSync(join(source, name), "utf8");
const toOutcomes = (json: string): Outcomes => Object.fromEntries(JSON.parse(json) as [string, unknown][]);

/** Runs the probes of a page that network.slow.test.ts leaves out. `p` is their module. */
const pageCall =
  "p.run(Object.fromEntries(Object.entries(p.page).filter(([name]) => !/^sse |connection|cookie|HttpOnly|fetch|Response/.test(name))))";

/** What the simulation does instead, on purpose. */
const differences: Readonly<Record<"page" | "role" | "protocol", Outcomes>> = {
  page: {
    // No time passes during a task.
    "clock steps": false,
    // Chromium computes a digest at once. The standard demands a later task.
    "idb request after crypto.subtle": "TransactionInactiveError",
  },
  role: {},
  // Reports show the fields of a node's state, so a handle has none.
  protocol: { "private fields of a handle": [[null, null]] },
};

/** `call`: an expression that runs probes of the module `file`, which it knows as `p`. */
async function simulate(file: string, call: string, role: object): Promise<Outcomes> {
  const page = `import * as p from "./${file}";
    setTimeout(async () => { for (const one of await ${call}) console.log("outcome", JSON.stringify(one)); }, 1000);
    setInterval(() => {}, 1e6);`;
  const faults = [{ pause: "tab", at: "30s", for: "1ms" }];
  const { lines } = await runPage({ page, role, files: { [file]: read(file) }, forMs: 30_000, faults });
  return toOutcomes(`[${lines("tab").flatMap((line) => /^outcome (.*)/.exec(line)?.[1] ?? [])}]`);
}

// The probes wait for fixed times, which a busy machine can exceed on the real side.
describe.skipIf(!isPresent)("outside data", { retry: 2 }, () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "seedquake-runtimes-"));
    cpSync(source, folder, { recursive: true });
    writeFiles(folder, { ...filesOfWs(), "package.json": '{ "type": "module" }' });
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  describe.skipIf(missing !== undefined)("as in Chromium", () => {
    let profile: ChromiumProfile;
    beforeAll(() => {
      profile = new ChromiumProfile([]);
      return profile.start(executable, join(folder, "server.js"));
    });
    afterAll(() => profile.stop());

    it("a page has events, timers, locks and transactions", async () => {
      const real = toOutcomes(await profile.evaluate(`${pageCall}.then(JSON.stringify)`));
      expect(Object.keys(real)).toHaveLength(21);
      expect(await simulate("probes.js", pageCall, {})).toEqual({ ...real, ...differences.page });
    });

    it("a form is sent with its other fields", async () => {
      // The forms are part of a script that does more.
      const definitions = /^const f = .*?^};$/ms.exec(read("real-more.js"))![0];
      const forms = Object.entries(new Function(`${definitions} return forms;`)() as Record<string, string>);
      expect(forms).toHaveLength(19);
      for (const [name, html] of forms) {
        const real = await profile.evaluate<unknown>(`{
          document.body.innerHTML = ${JSON.stringify(html)};
          const form = document.querySelector("#own") ?? document.forms[0];
          const data = new FormData(form, form.querySelector("button:not([type])"));
          // A browser normalizes line breaks when it encodes the fields.
          const fields = [...data].map(([name, value]) => [name, value.replace(/\\r?\\n/g, "\\r\\n")]);
          [form.enctype === "multipart/form-data", fields.filter(([name]) => name !== "title")];
        }`);
        const { files, fields } = extrasIn(html, "/new", name.startsWith("query") ? "/add?/create" : "/add", ["title"]);
        expect.soft([files !== undefined, fields.filter(([field]) => field !== "title")], name).toEqual(real);
      }
    });
  });

  describe("as in Node.js", () => {
    /**
     * In Node.js 20, 24 and 26, 10 of 1,200 timers were early, and on a busy machine none may be. A simulated chain of timers is early only
     * once, which an earlier probe may have used up. builtins/timers.test.ts demands that some are.
     */
    const early = { "early by Date.now, of 400": expect.toSatisfy((count: number) => count < 20) };
    const url = (): string => pathToFileURL(join(folder, "timers.js")).href;
    async function inNode(): Promise<Outcomes> {
      const code = `import(${JSON.stringify(url())}).then((p) => p.run()).then((all) => console.log(JSON.stringify(all)))`;
      const real = toOutcomes((await promisify(execFile)(process.execPath, ["--no-warnings", "-e", code])).stdout);
      expect(Object.keys(real)).toHaveLength(23);
      return real;
    }

    it("a role has timers", async () => {
      const simulated = await simulate("timers.js", "p.run()", { page: undefined, entry: "./page.js" });
      expect(simulated).toEqual({ ...(await inNode()), ...early, ...differences.role });
    });

    it("a protocol has timers", async () => {
      const { run } = (await import(url())) as { run(): Promise<unknown> };
      let json = "[]";
      const onStart = async (): Promise<void> => {
        json = JSON.stringify(await run());
      };
      const cluster = await alone(onStart, undefined, { trace: false }, 10_000);
      expect(cluster.stop).toBeUndefined();
      expect(toOutcomes(json)).toEqual({ ...(await inNode()), ...early, ...differences.protocol });
    });
  });
});
