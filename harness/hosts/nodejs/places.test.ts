import { expect, it } from "vitest";
import { lineOfAssignment, noteSource } from "./places.ts";

it("does not take a script in a string for an assignment", () => {
  noteSource("/shop/app.js", 'db.eval("local leaked = 1");\nshared["kept"] = "a=b";', undefined);
  noteSource("/shop/node_modules/driver/index.js", "leaked = 2;", undefined);
  expect(lineOfAssignment("leaked")?.isPackage).toBe(true);
  expect(lineOfAssignment("kept")?.text).toContain("app.js:2");
});
