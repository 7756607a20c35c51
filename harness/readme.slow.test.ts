/** The README's app runs with its PostgreSQL, has its bug found, and prints what the page shows. `npm run docs` rewrites that. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type } from "./dev/testing/command.ts";
import { correctedServer, readmeExample } from "./dev/testing/examples-in-docs.ts";
import { writeFiles } from "./worlds/app/testing/project.ts";

const file = join(import.meta.dirname, "..", "README.md");
const folder = mkdtempSync(join(tmpdir(), "seedquake-readme-"));
afterAll(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(dirname(file), "node_modules/pg"), join(folder, "node_modules/pg"), "junction");

/** Returns the text between two markers, after replacing it if SEEDQUAKE_UPDATE is set. */
function between(name: string, now: string): string {
  const readme = readFileSync(file, "utf8");
  const [begin, end] = [`<!-- ${name}: begin -->\n`, `<!-- ${name}: end -->`];
  const from = readme.indexOf(begin) + begin.length;
  const to = readme.indexOf(end);
  if (process.env["SEEDQUAKE_UPDATE"] !== undefined) {
    writeFileSync(file, readme.slice(0, from) + now + readme.slice(to));
    return now;
  }
  return readme.slice(from, to);
}

const withoutTiming = (text: string): string => text.replace(/\d+(?:\.\d)? m?s(?=$| elapsed|; reports)/gm, "0.0 s");

describe("README.md", () => {
  const run = (server: string, ...options: string[]) => {
    writeFiles(folder, { ...readmeExample(), "src/server.ts": server });
    return type(folder, "run", "scenarios/shop.yaml", "--workers", "1", ...options);
  };
  const expectShown = (name: string, out: string): void => {
    const transcript = `\`\`\`\n$ npx seedquake run scenarios/shop.yaml\n${out}\`\`\`\n`;
    expect(withoutTiming(between(name, transcript))).toBe(withoutTiming(transcript));
  };
  const wrong = readmeExample()["src/server.ts"]!;

  it("shows an app with a bug, which is found, printed as shown, and repeated", async () => {
    const { status, out } = await run(wrong, "--futures", "1");
    expect([status, out]).toEqual([1, expect.stringContaining("linearizable")]);
    expectShown("transcript", out);
    // The paragraph below the transcript says that the payment was charged twice, and is not rewritten with it.
    expect(out.replace(/\s+/g, " ")).toContain("api ran insert into payments twice");
    const again = await type(folder, .../npx seedquake (replay \S+)/.exec(out)![1]!.split(" "), "--futures", "1");
    expect([again.status, again.out]).toEqual([1, expect.stringContaining("the digest matches")]);
  });

  it("shows the corrected server, which passes", async () => {
    const { status, out } = await run(correctedServer());
    expect(status).toBe(0);
    expectShown("corrected", `${out.split("\n").find((line) => line.startsWith("✓"))}\n`);
  });
});
