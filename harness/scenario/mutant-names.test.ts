import { describe, expect, it } from "vitest";
import { findMutant, mutantNames } from "./mutant-names.ts";

const mutants = [{ name: "vote-not-persisted", id: "R02" }, { name: "commits-without-copies" }, { name: "local-reads" }];

describe("a mutant's names", () => {
  it("include its id", () => {
    const found = ["vote-not-persisted", "R02", "r02"].map((name) => findMutant(mutants, name)?.name);
    expect(found).toEqual(["vote-not-persisted", "vote-not-persisted", undefined]);
  });

  it("give a current name precedence over an old one", () => {
    expect(findMutant(mutants, "local-reads")).toBe(mutants[2]);
  });

  it("are suggested without the old ones", () => {
    expect(mutantNames(mutants)).toEqual(["vote-not-persisted", "R02", "commits-without-copies", "local-reads"]);
  });
});
