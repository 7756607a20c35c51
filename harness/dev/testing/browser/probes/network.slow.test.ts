/**
 * Runs the same probes of `fetch`, WebSocket, EventSource and cookies in a simulated page and in Chromium, and in a simulated role and in
 * Node.js. The probes and their server are outside data.
 */

import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runPage } from "../../../../hosts/browser/testing/pages.ts";
import { writeFiles } from "../../../../hosts/nodejs/testing/project.ts";
import { executable, missing } from "../tabs.ts";
import { ChromiumProfile } from "./chromium.ts";
import { filesOfWs } from "./simulated.ts";

const source = join(import.meta.dirname, "../../../../../../shared/reference/prototypes/runtime-probes/probes");
const isPresent = existsSync(join(source, "probes.js"));
if (!isPresent) console.warn(`skipped: there are no probes in ${source}`);

/** The outcome of each probe, by its name. */
type Outcomes = Record<string, unknown>;
type Platform = "page" | "role";

/** Expressions that run probes, where `p` is their module. */
const calls = {
  page: "p.run({ ...p.net, ...Object.fromEntries(Object.entries(p.page).filter(([name]) => /^sse |connection|cookie|HttpOnly|fetch|Response/.test(name))) })",
  role: "p.run(p.net)",
  timeouts: "p.run(p.slow, true)",
};

/** What the simulation does instead, on purpose. */
const differences: Readonly<Record<Platform, Outcomes>> = {
  page: {},
  role: {
    // Node.js fires both events inside `close()`. The standard demands a later task.
    "ws close while connecting": ["returned 2", "error", "close 1006"],
    // Node.js fires the messages of one packet in one task. The standard demands one for each.
    "ws microtasks between messages": ["1", "after 1", "2", "after 2", "3", "after 3"],
  },
};

/** The probes of timeouts take seven minutes. These outcomes are of Chromium 156 and Node.js 24, in seconds. */
const recordedTimeouts: Readonly<Record<Platform, Outcomes>> = {
  page: {
    "fetch without a response": "nothing in 400 s",
    "body that stalls": "nothing in 400 s",
    "ws close() without a reply": [["close 1006 false"], 60],
    "ws handshake without a reply": 240,
  },
  role: {
    "fetch without a response": ["TypeError UND_ERR_HEADERS_TIMEOUT", 300],
    "body that stalls": ["TypeError UND_ERR_BODY_TIMEOUT", 300],
    "ws close() without a reply": "nothing in 400 s",
    "ws handshake without a reply": 300,
  },
};

const read = (name: string): string => readFileSync(join(source, name), "utf8");
const toOutcomes = (json: string): Outcomes => Object.fromEntries(JSON.parse(json) as [string, unknown][]);

/** Real timers are late by a second or more. */
const roundedDown = (outcomes: Outcomes): Outcomes =>
  JSON.parse(JSON.stringify(outcomes), (_, value: unknown) => (typeof value === "number" ? value - (value % 20) : value));

async function simulate(platform: Platform, call: string, forMs: number): Promise<Outcomes> {
  const page = `import * as p from "./probes.js";
    globalThis.BASE = "http://server:3000";
    setTimeout(async () => { for (const one of await ${call}) console.log("outcome", JSON.stringify(one)); }, 1000);
    setInterval(() => {}, 1e6);`;
  const role = platform === "role" ? { page: undefined, entry: "./page.js" } : { url: "http://server:3000/" };
  const files = { ...filesOfWs(), "probes.js": read("probes.js") };
  const { lines } = await runPage({ page, role, server: read("server.js"), files, forMs, faults: [lastsUntil(forMs)] });
  return toOutcomes(`[${lines("tab").flatMap((line) => /^outcome (.*)/.exec(line)?.[1] ?? [])}]`);
}

/** A fault that only keeps the run going. */
const lastsUntil = (ms: number): object => ({ pause: "server", at: `${ms}ms`, for: "1ms" });

// The probes wait for fixed times, which a busy machine can exceed on the real side.
describe.skipIf(!isPresent)("outside data", { timeout: 600_000, retry: 2 }, () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "seedquake-network-"));
    cpSync(source, folder, { recursive: true });
    writeFiles(folder, { ...filesOfWs(), "package.json": '{ "type": "module" }' });
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  async function inChromium(call: string): Promise<Outcomes> {
    const profile = new ChromiumProfile([]);
    try {
      await profile.start(executable, join(folder, "server.js"));
      return toOutcomes(await profile.evaluate(`${call}.then(JSON.stringify)`));
    } finally {
      await profile.stop();
    }
  }

  async function inNode(...args: string[]): Promise<Outcomes> {
    const { stdout } = await promisify(execFile)(process.execPath, ["real-node.js", ...args], { cwd: folder });
    return toOutcomes(stdout);
  }

  it.skipIf(missing !== undefined)("a page's network does what Chromium's does", async () => {
    const real = await inChromium(calls.page);
    expect(Object.keys(real)).toHaveLength(53);
    expect(await simulate("page", calls.page, 60_000)).toEqual({ ...real, ...differences.page });
  });

  it("a role's network does what that of Node.js does", async () => {
    const real = await inNode();
    expect(Object.keys(real)).toHaveLength(40);
    // Over HTTP, Node.js sends this header only to a loopback address. The real server has one, and the simulated one is another host.
    const headers = { "request headers": String(real["request headers"]).replace(" sec-fetch-mode", "") };
    expect(await simulate("role", calls.role, 60_000)).toEqual({ ...real, ...headers, ...differences.role });
  });

  it("a role sends the headers of Node.js to a loopback address", async () => {
    const page = `import "./own-server.js";
      import { net } from "./probes.js";
      globalThis.BASE = "http://127.0.0.1:3000";
      setTimeout(async () => console.log("headers", await net["request headers"]()), 1000);`;
    const files = { ...filesOfWs(), "probes.js": read("probes.js"), "own-server.js": read("server.js") };
    const { lines } = await runPage({ page, role: { page: undefined, entry: "./page.js" }, files });
    expect(lines("tab")).toContain(`headers ${(await inNode())["request headers"]}`);
  });

  it.each(["page", "role"] as const)("a %s has the recorded timeouts", async (platform) => {
    expect(await simulate(platform, calls.timeouts, 430_000)).toEqual(recordedTimeouts[platform]);
  });

  if (process.env["SEEDQUAKE_ALL"])
    it.skipIf(missing !== undefined)("Chromium and Node.js still have the recorded timeouts", async () => {
      const [page, role] = await Promise.all([inChromium(calls.timeouts), inNode("slow")]);
      expect({ page: roundedDown(page), role: roundedDown(role) }).toEqual(recordedTimeouts);
    });
});
