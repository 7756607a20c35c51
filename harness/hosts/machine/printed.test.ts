import { expect, it } from "vitest";
import { lastLineIn, printedAt } from "./printed.ts";
import { failedRecovery } from "./restart-invariant.ts";

/** Each text is one write. */
function exitAfter(...texts: string[]) {
  const lines = texts.flatMap((text) =>
    text.split("\n").map((line, i) => ({ masked: line, unmasked: line, isContinuation: i > 0 })),
  );
  return { code: 1, ...lastLineIn(lines) };
}

const warning = '7:M 01 Jan 2026 00:00:01.250 # Unrecoverable error: corrupted cluster config file "a1 :0 master';

it("quotes the whole of a message of several lines, and keeps its last line for baselines", () => {
  const exit = exitAfter(`7:M 01 Jan 2026 00:00:01.250 * Starting\n${warning}\n".`);
  expect(printedAt(exit)).toBe('Unrecoverable error: corrupted cluster config file "a1 :0 master ".');
  expect(exit.lastLine).toBe('".');
});

it("joins no lines that were printed separately, or that follow mere information", () => {
  expect(printedAt(exitAfter(warning, "bind failed"))).toBe("bind failed");
  expect(printedAt(exitAfter("[INFO] starting\nbind failed"))).toBe("bind failed");
});

it("quotes both ends of a long line, and keeps its beginning for the digest and for baselines", () => {
  const line = `cannot start: ${"while creating a bean: ".repeat(30)}the lock is taken`;
  const exit = exitAfter(line);
  expect(printedAt(exit)).toMatch(/^cannot start: .{136}\.\.\. \(421 characters truncated\) \.\.\..{133}the lock is taken$/);
  expect(failedRecovery(exit, 2).error).toBe(`code 1: ${line.slice(0, 300)}... (421 more characters truncated)`);
});

it("quotes the line before a last line that is a single word", () => {
  const quoteOf = (...lines: string[]) =>
    printedAt({ code: 1, ...lastLineIn(lines.map((masked) => ({ masked, unmasked: masked }))) });
  expect(quoteOf("A server is already running.", "Exiting")).toBe("A server is already running. Exiting");
  expect(quoteOf("listening", "no such file")).toBe("no such file");
});
