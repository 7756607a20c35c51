import { expect, it } from "vitest";
import { noPaint } from "../reporter.ts";
import { tableLines } from "./table.ts";

it("a table breaks its last column, and gives a cell that is too wide a line of its own", () => {
  const rows = [
    ["raft-calm.yaml", "raft", "three servers that nothing disturbs, and clients that read and write"],
    ["a-very-long-name-of-a-scenario-in-a-folder.yaml", "abd", "short"],
  ];
  expect(`\n${tableLines(["scenario", "protocol", "what it tries"], rows, 60, noPaint).join("\n")}\n`).toBe(`
scenario        protocol  what it tries
raft-calm.yaml  raft      three servers that nothing
                          disturbs, and clients that read
                          and write
a-very-long-name-of-a-scenario-in-a-folder.yaml  abd
                          short
`);
});
