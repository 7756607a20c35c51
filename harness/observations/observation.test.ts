import { expect, it } from "vitest";
import { foldObservations } from "./observation.ts";

it("has one text for the observations that differ only in their items", () => {
  const used = (who: string, item: string) => ({ text: `${who} has used ${item} twice`, item });
  const folded = foldObservations([used("db", "/proc/a"), { text: "db is slow" }, used("web", "/proc/a"), used("db", "$&")]);
  expect(folded.map(({ text }) => text)).toEqual(["db has used /proc/a, $& twice", "db is slow", "web has used /proc/a twice"]);
});
