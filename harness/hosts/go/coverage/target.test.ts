import { expect, it } from "vitest";
import { matches } from "./target.ts";

it("matches import paths as `go list` does", () => {
  const paths = ["go.io/raft", "go.io/raft/v3", "go.io/rafts", "goxio/raft"];
  const matchedBy = (pattern: string): string[] => paths.filter((path) => matches(pattern, path));
  expect(matchedBy("go.io/raft")).toEqual(["go.io/raft"]);
  expect(matchedBy("go.io/raft/...")).toEqual(["go.io/raft", "go.io/raft/v3"]);
  expect(matchedBy("go.io/raft...")).toEqual(["go.io/raft", "go.io/raft/v3", "go.io/rafts"]);
});
