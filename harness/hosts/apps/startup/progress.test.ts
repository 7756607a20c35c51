import { expect, it } from "vitest";
import { startProgress } from "./progress.ts";

it("quotes the obstacle only if no server has come up for long, or waiting cannot help", () => {
  const progressOf = startProgress(300_000);
  const at = (atMs: number, up: number, isRefused = false) => progressOf({ atMs, up, of: 3, isRefused }, () => "db is unready");
  expect(at(50_000, 1)).toBe("1 of 3 servers are up");
  expect(at(100_000, 1)).toBe("1 of 3 servers are up");
  expect(at(110_000, 1)).toBe("db is unready");
  expect(at(120_000, 2)).toBe("2 of 3 servers are up");
  expect(at(121_000, 3, true)).toBe("db is unready");
});
