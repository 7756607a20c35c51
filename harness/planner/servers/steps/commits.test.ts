import { expect, it } from "vitest";
import { Commits } from "./commits.ts";

/** Each text is a statement, one µs after the last. A leading "b " gives it another connection. */
function firstVerb(untilUs: number, ...texts: readonly string[]): string | undefined {
  const commits = new Commits();
  for (const [atUs, given] of texts.entries()) {
    const text = given.replace(/^b /, "");
    const verb = text.split(" ")[0]!;
    const writes = ["INSERT", "UPDATE"].includes(verb) ? { writes: ["orders"] } : {};
    commits.add("db", { language: "sql", verb, text, from: "api", connection: text === given ? 1 : 2, ...writes }, atUs);
  }
  return commits.firstOf(1001, untilUs)?.name;
}

it("finds the statement that first makes a write of the job durable", () => {
  expect(firstVerb(9, "SELECT 1001", "UPDATE 10011", "INSERT (1001)", "UPDATE 1001")).toBe("INSERT");
  expect(firstVerb(9, "BEGIN", "INSERT (1001)", "COMMIT", "UPDATE 1001")).toBe("COMMIT");
  expect(firstVerb(9, "BEGIN", "INSERT (1001)", "b UPDATE 1001", "COMMIT")).toBe("UPDATE");
  expect(firstVerb(9, "BEGIN", "INSERT (1001)", "ROLLBACK", "UPDATE 1001")).toBe("UPDATE");
  expect(firstVerb(0, "SELECT 1001", "INSERT (1001)")).toBeUndefined();
});
