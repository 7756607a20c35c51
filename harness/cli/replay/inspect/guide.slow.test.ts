/** Follows "Find the faulty line" in docs/guides/server.md. `npm run docs` rewrites its outputs. */

import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { command, environment } from "../../../dev/testing/command.ts";
import { blocksOf, expectShown } from "../../../dev/testing/transcripts.ts";
import { unsupportedPlatform } from "../../../hosts/executables/limits.ts";
import { hasPrograms } from "../../../hosts/executables/testing/id-servers.ts";
import { project } from "../../../hosts/live/testing/project.ts";
import { debug } from "./testing/debugging.ts";

const guide = "docs/guides/server.md";
const { folder, start, read, write } = project();
const lines = blocksOf(guide).flatMap(({ language, code }) => (language === "sh" ? code.split("\n") : []));
const lineWith = (text: string): string => lines.find((line) => line.includes(text))!;

function shell(line: string): string {
  const own = line.replace("npx seedquake", `"${process.execPath}" "${command}"`);
  const { status, signal, stdout, stderr } = spawnSync(own, { shell: true, cwd: folder, env: environment, encoding: "utf8" });
  expect(signal ?? status, `${line}\n${stdout}${stderr}`).toBe(0);
  return stdout.trimEnd();
}

it.skipIf(unsupportedPlatform() !== undefined || !hasPrograms("gcc", "gdb", "busybox"))(
  "leads from a story to the faulty line",
  async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/live/quorum"), folder, { recursive: true });
    shell(lineWith("gcc -g"));
    const story = shell(lineWith("quorum.yaml"));
    expectShown(guide, "story", /^c1's read returned 1 on db3[\s\S]*? ms +linearizable is violated$/m.exec(story)![0]);

    const versions = shell(lineWith("--exec"));
    expect(versions).toBe("11 2\n11 2\n11 1");
    expectShown(guide, "versions", versions);
    expect(shell(`${lineWith("--exec").replace("1100ms --exec db3", "580ms --exec db2")} || true`)).toBe("21 2\n21 2");

    const typed = ["break save if state.value == 2", "continue", "print state", "up", "print offered"];
    const args = lineWith("--gdb").replace("db2", "db2:0").split(" ").slice(2);
    const { shown } = await debug(start(...args), [...typed.flatMap((one) => [`echo (gdb) ${one}\\n`, one]), "echo END"]);
    const session = shown.slice(shown.indexOf("(gdb)"), shown.indexOf("\nEND"));
    expect(session).toMatch(/\$1 = \{version = 11, value = 2\}\n[\s\S]*server\.c:31\n[\s\S]*\$2 = \{version = 21, value = 2\}/);
    const essentials = session
      .replace(/^(?:\[Switching.*|Breakpoint 1 at.*|)\n/gm, "")
      .replace(/0x\w+ in /g, "")
      .replaceAll("\t", "  ");
    expectShown(guide, "gdb", essentials);

    write("quorum.yaml", read("quorum.yaml").replace(/^expect.*/m, ""));
    shell("npx seedquake run quorum.yaml --seed 4 --runs 1 --workers 1 --shrink none || true");
    const source = read("server.c").split("\n");
    write("server.c", ...source.with(30, source[31]!).with(31, source[30]!));
    shell(lineWith("gcc -g"));
    const noteOf = (what: string): string => shell(`npx seedquake replay ${what} --until 1s --exec db1 -- true 2>&1`);
    expect(noteOf("reports/quorum-4")).toMatch(/^note: changed since .*server.*; the saved plan passes/);
    expect(noteOf("quorum.yaml --seed 4")).toMatch(/^note: this is not the run of .* has no violation/);
    expect(shell("npx seedquake run quorum.yaml --runs 6 --workers 1")).toMatch(/^✓/m);
  },
);
