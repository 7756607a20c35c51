/** The words of a printed command reach the program unchanged, in each shell. PowerShell is its build for Linux, and cmd is Wine's. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { shellQuote } from "../../../report/words/names.ts";
import { type Computer, runNode, windows } from "./computers.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-shells-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const forAll = [
  ...[
    "a/b-1.yaml",
    "my files/it's.yaml",
    "C:\\my files\\a.yaml",
    "raft-*.yaml",
    "nodes=3,loss=5%",
    "a,b",
    "@a",
    "=a",
    "1e3",
    "1.10",
  ],
  ...["a&b|c", "(a);<b>", "{a,b}", "#a", "~a", "a^b", "a%20b%20c", "a%PATH%", "a/$PATH.yaml", "./$a b/(c) $ d$", "1$a", "a'$b'"],
];
/** These get single quotes. */
const forSh = ["$a", "a$(b)", "a`b", 'a"b', "a!b", "it's!"];

writeFiles(folder, {
  "echo.cjs": "console.log(JSON.stringify(process.argv.slice(2)));",
  // In PowerShell, npx is such a script.
  "npx.ps1": "& node echo.cjs $args",
});

function received(computer: Computer, start: string, words: readonly string[]): unknown {
  const { text } = runNode(computer, folder, `${start} ${words.map(shellQuote).join(" ")}`);
  expect(text).toMatch(/^\[/);
  return JSON.parse(text);
}

it.each(["sh", "bash", "zsh"])("%s reads every word", (shell) => {
  expect(received({ node: [shell, "-c"] }, "node echo.cjs", [...forAll, ...forSh])).toEqual([...forAll, ...forSh]);
});

it("PowerShell reads the words without single quotes", () => {
  const env = { POWERSHELL_TELEMETRY_OPTOUT: "1", POWERSHELL_UPDATECHECK: "Off" };
  for (const start of ["node echo.cjs", "./npx.ps1"])
    expect(received({ node: ["pwsh", "-NoProfile", "-Command"], env }, start, forAll), start).toEqual(forAll);
});

it("cmd reads the words without single quotes", () => {
  const { node, env = {} } = windows(folder);
  // Wine would quote the line again if it were an argument of cmd itself.
  const inCmd = 'child_process.spawnSync(process.argv[1], { shell: true, stdio: "inherit" })';
  expect(received({ node: [...node, "-e", inCmd], env }, "C:\\node.exe echo.cjs", forAll)).toEqual(forAll);
});
