/** Commands point to `seedquake explain`, which finds the explanation of a code or a message. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { codes } from "../../codes.ts";
import { type } from "../../dev/testing/command.ts";
import { readPage } from "../../dev/testing/transcripts.ts";
import { catalogueFrom } from "../../project/load.ts";
import { registry } from "../command.ts";
import { meaningsByName } from "./meanings.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-explain-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const seedquake = (...args: string[]) => type(folder, ...args);

const idle = `
protocol: abd-register
workload: { register: { operations: 10, within: 1s } }
faults:
  - { name: never, crash: any, when: { fact: moon }, for: 1s }
runs: 2
`;

describe("seedquake explain", () => {
  it("lists every code with one line", async () => {
    const { status, out } = await seedquake("explain");
    expect(status).toBe(0);
    expect([...out.matchAll(/^ {2}(\S+) {2,}\S/gm)].map(([, code]) => code)).toEqual(codes);
    expect(out).toMatch(/^ {2}invariant +an invariant was violated$/m);
  });

  it("explains codes and pasted messages, quoted or not", async () => {
    const byCode = await seedquake("explain", "no-effect");
    expect(byCode.status).toBe(0);
    for (const part of ["no-effect: a fault", "Usual causes", "What to do", "`seedquake points <scenario>`", "For example"])
      expect(byCode.out).toContain(part);
    const sentence = "  scenarios/x.yaml: the fault cut was never planned: the campaign\n  shows nothing about it";
    expect((await seedquake("explain", sentence)).out).toBe(byCode.out);
    expect((await seedquake("explain", ...sentence.trim().split(/\s+/))).out).toBe(byCode.out);
    const two = (await seedquake("explain", "not-answered", "no-effect")).out;
    expect(two).toContain("not-answered: ");
    expect(two).toContain(byCode.out.trim());
  });

  it("explains the codes that mention a name", async () => {
    const headings = async (name) =>
      [...(await seedquake("explain", name)).out.matchAll(/^([a-z-]+): .*\n\n/gm)].map(([, code]) => code);
    expect(await headings("starts")).toEqual(["invariant"]);
    expect(await headings("converges")).toContain("anomaly");
    expect(await headings("settle")).toContain("liveness");
    expect((await seedquake("explain", "starts")).out.replace(/\s+/g, " ")).toContain(
      "a server did not recover (docs/violations.md#every-server-must-recover)",
    );
  });

  it("explains a check, and each meaning of a key", async () => {
    expect((await seedquake("explain", "keeps-edits")).out).toMatch(/^keeps-edits: a check of edits\n {2}\S/m);
    expect((await seedquake("explain", "swizzle")).out).toMatch(/^swizzle: a key of faults\n {2}\S/);
    const { out } = await seedquake("explain", "disk");
    expect(out).toMatch(/^disk: a key\n/m);
    expect(out).toMatch(/^disk: a key of faults\.crash.*\n {2}keep \(default\)/m);
  });

  it("explains a key of a suite and a rule of baselines", async () => {
    expect((await seedquake("explain", "was")).out).toMatch(/^was: a key of suite\.regressions\n {2}A note/);
    expect((await seedquake("explain", "earlier-version")).out).toMatch(/^earlier-version: .* inconclusive\n {2}\S/m);
  });

  it("knows every key and every check that the reference shows", async () => {
    const meanings = meaningsByName(await catalogueFrom(registry));
    const page = readPage("docs/reference/scenarios.md");
    const reference = page.split("## Protocols")[0];
    const named = [...page.match(/^\| key \|.*\n(?:\|.*\n)+/gm), ...reference.match(/^### .*\n/gm)].join("");
    const keys = [...named.matchAll(/^(?:\| |### )`([a-z-]+)`/gm)].map(([, key]) => key);
    const checks = [
      ...reference.matchAll(/[Jj]udged by `([a-z-]+)`/g),
      ...readPage("docs/violations.md").matchAll(/\| `([a-z-]+)` \|$/gm),
    ];
    expect(keys.length).toBeGreaterThan(200);
    expect(checks.length).toBeGreaterThan(5);
    expect([...new Set([...keys, ...checks.map(([, check]) => check)])].filter((name) => !meanings.has(name))).toEqual([]);
  });

  it("asks whether another code was meant", async () => {
    expect(await seedquake("explain", "no-efect")).toMatchObject({
      status: 2,
      err: 'expected a code, a check, a key or a message of seedquake, found "no-efect"; did you mean "no-effect"?\n',
      codes: [],
    });
    expect((await seedquake("explain", "what", "now")).err).toContain("`seedquake explain` lists the codes");
  });
});

describe("at the end of a command", () => {
  it("names the codes of unexpected results", async () => {
    writeFileSync(join(folder, "idle.yaml"), idle);
    const run = ["run", "idle.yaml", "--workers", "1", "--out", "reports"];
    expect(await seedquake(...run)).toMatchObject({ status: 3, err: "", codes: ["no-effect"] });
    expect(await seedquake("run", "--sede", "3")).toMatchObject({ status: 2, codes: ["command-line"] });
    expect(await seedquake("run", "nowhere")).toMatchObject({ status: 2, codes: ["no-such-file"] });
    expect(await seedquake("replay", "idle.yaml")).toMatchObject({ status: 2, codes: ["seed-needed"] });
    expect(await seedquake("replay", "idle.yaml", "--seed", "1", "--out", "reports")).toMatchObject({ status: 0, codes: [] });
  });

  it("names at most three codes, and none with --json", async () => {
    const wrong =
      "protocol: abd-register\nnodes: 5.5\nwrokload: 3\nfaults: [{ crsh: any }, { crash: any, at: 2s..1s, for: 0s }]\n";
    writeFileSync(join(folder, "wrong.yaml"), wrong);
    expect((await seedquake("run", "wrong.yaml")).codes.length).toBe(3);
    writeFileSync(
      join(folder, "stale.jsonl"),
      ["invoke", "ok"]
        .map((type) => `${JSON.stringify({ process: 0, type, f: "read", value: type === "ok" ? 7 : null })}\n`)
        .join(""),
    );
    const check = ["check", "stale.jsonl", "--model", "register"];
    expect(await seedquake(...check)).toMatchObject({ status: 1, codes: ["linearizable"] });
    expect(await seedquake(...check, "--json")).toMatchObject({ status: 1, err: "", codes: [] });
    expect(await seedquake("check", "wrong.yaml", "--model", "register")).toMatchObject({ status: 2, codes: ["history-format"] });
  });
});
