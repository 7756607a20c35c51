import { expect, it } from "vitest";
import { startProgress } from "./progress.ts";

it("counts a start as stuck only if no server has come up for long, or waiting cannot help", () => {
  const progressOf = startProgress(300_000);
  const at = (atMs: number, up: number, isRefused = false) => progressOf({ atMs, up, of: 3, isRefused });
  expect(at(50_000, 1)).toBe("1 of 3 servers are up");
  expect(at(100_000, 1)).toBe("1 of 3 servers are up");
  expect(at(110_000, 1)).toBe("");
  expect(at(120_000, 2)).toBe("2 of 3 servers are up");
  expect(at(121_000, 3, true)).toBe("");
});
