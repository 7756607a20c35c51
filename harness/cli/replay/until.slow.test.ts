/** replay --until: what had happened by then, and a debugger that stops there. */

import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { command, type } from "../../dev/testing/command.ts";
import { firstStop } from "../../dev/testing/debugger.ts";

const root = join(import.meta.dirname, "..", "..", "..");
const replay = ["replay", "scenarios/two-phase-commit-calm.yaml", "--seed", "3"];

describe("replay --until", () => {
  it("shows the events up to a record, and the state of every node there", async () => {
    const { status, out } = await type(root, ...replay, "--until", "30");
    expect(status).toBe(0);
    expect(out).toMatch(/states at \d+.*, after record 30 of \d+\n {2}coordinator {2}\{/);
    const later = await type(root, ...replay, "--until", "5s");
    expect(later.status).toBe(0);
    expect(later.out.length).toBeGreaterThan(out.length);
  });

  it("says which moments there are", async () => {
    const complaint = async (...args: string[]): Promise<string> => {
      const { status, err } = await type(root, ...replay, ...args);
      return `${status}: ${err}`;
    };
    expect(await complaint("--until", "soon")).toMatch(/^2: .*such as 812ms/);
    expect(await complaint("--until", "999s")).toMatch(/^2: .*expected a time before .*, when the run ends/);
    expect(await complaint("--until", "999999")).toMatch(/^2: .*expected a record from 1 to \d+/);
    expect(await complaint("--inspect-brk")).toMatch(/^2: .*expected --until <moment> as well/);
  });
});

describe("replay --until --inspect-brk", () => {
  const counter = ["replay", "scenarios/apps/counter/counter.yaml", "--case", "not-synced", "--seed", "3"];

  /** Replays with a debugger attached, and expects the same run as without it. */
  async function debug(run: readonly string[], until: string) {
    const child = spawn(process.execPath, [command, ...run, "--until", until, "--inspect-brk", "127.0.0.1:0"], { cwd: root });
    const status = new Promise((resolve) => child.on("close", resolve));
    let out = "";
    child.stdout.on("data", (piece: Buffer) => {
      out += piece.toString();
    });
    const port = await new Promise<number>((resolve) => {
      let said = "";
      child.stderr.on("data", (piece: Buffer) => {
        said += piece.toString();
        const [, found] = /ws:\/\/127\.0\.0\.1:(\d+)\//.exec(said) ?? [];
        if (found !== undefined) resolve(Number(found));
      });
    });
    const stop = await firstStop(port);
    expect([await status, out]).toEqual([0, expect.stringContaining("the same run")]);
    return { ...stop, out };
  }

  /** The time at which the timeline first shows this text. */
  async function timeOf(text: string, run = counter): Promise<string> {
    const { out } = await type(root, ...run, "--until", "1s");
    return `${Number.parseFloat(out.split("\n").find((line) => line.includes(text))!)}ms`;
  }

  it.each([
    ["30", /^on(?:Message|Request|Timer) < (?:handleMessage|fireTimer)\b/],
    ["0ms", /^onStart </],
  ])("pauses in the handler of a protocol at %s", async (until, expected) => {
    const { stack, out } = await debug(replay, until);
    expect(stack?.join(" < ")).toMatch(expected);
    expect(out).not.toContain("did not pause");
  });

  it.each([
    ["at the start of a request's handler", "<- c2 POST", "serve.ts", "response.setHeader("],
    ["where it continues after an await", "writes count.new", "server.ts", "await rename("],
  ])("pauses in an app's own source %s", async (_where, event, file, statement) => {
    const [url, line] = (await debug(counter, await timeOf(event))).place!;
    expect(fileURLToPath(url)).toBe(join(root, "scenarios/apps/counter", file));
    expect(readFileSync(new URL(url), "utf8").split("\n")[line - 1]).toContain(statement);
  });

  it("pauses in a bundle that is one line, and one long function", async () => {
    const folder = mkdtempSync(join(tmpdir(), "seedquake-debug-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const respond = `({ src, dest, body }) => console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", echo: body.echo, in_reply_to: body.msg_id } }))`;
    const serve = `require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => (${respond})(JSON.parse(line)));`;
    writeFileSync(join(folder, "echo.cjs"), `(() => { ${"Math.abs(1); ".repeat(3_000)}${serve} })();`);
    writeFileSync(join(folder, "echo.yaml"), "program: ./echo.cjs\nnodes: 1\nworkload: { echo: { operations: 10, within: 1s } }");
    const { place } = await debug(["replay", join(folder, "echo.yaml"), "--seed", "1", "--out", folder], "300ms");
    expect(place).toEqual([expect.stringMatching(/echo\.cjs$/), 1]);
  });

  it("pauses in a page's own source, although its bundle begins with other code", async () => {
    const tabs = ["replay", "scenarios/apps/tabs/tabs.yaml", "--case", "correct", "--seed", "3"];
    const [url, line] = (await debug(tabs, await timeOf("* loads", tabs))).place!;
    expect(fileURLToPath(url)).toMatch(/apps\/tabs\/(?:page|storage)\.js$/);
    expect(readFileSync(new URL(url), "utf8").split("\n")[line - 1]).toMatch(/^(?:export )?const /);
  });

  it("pauses in a file that the app loads after the moment", async () => {
    expect((await debug(counter, "0ms")).place?.[0]).toMatch(/apps\/counter\/server\.ts$/);
  });
});
