import { expect, it } from "vitest";
import { lastWithHeading } from "../servers/failure/last-lines.ts";

const shown = (...lines: string[]) => lastWithHeading(lines.map((line) => ({ line }))).map(({ line }) => line);

it("keeps the error above the frames with which the last lines begin", () => {
  expect(shown("start", "error", " a", " b", " c", " d", " e", "exit")).toEqual(["error", " b", " c", " d", " e", "exit"]);
  expect(shown(..."abcdefg")).toEqual([..."cdefg"]);
});
