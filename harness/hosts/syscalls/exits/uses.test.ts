import { expect, it } from "vitest";
import { MissingFeatures } from "./missing.ts";

it("takes a missing call for a use only after the start, and unless an earlier start has done without it", () => {
  const uses: string[] = [];
  const options = {
    onUnsupported: (what: string, isUse?: boolean) => void (isUse && uses.push(what)),
    survived: new Set<string>(),
  };
  const first = new MissingFeatures(options);
  first.record("before the port", 5_000);
  first.onListen(6_000);
  first.record("just after the port", 6_010);
  first.record("long after the port", 7_000);
  first.record("a system file", 7_000, true);
  const second = new MissingFeatures(options);
  second.onListen(10);
  second.onAccept(20);
  second.record("before the port", 30);
  second.record("for a request", 30);
  expect(uses).toEqual(["long after the port", "for a request"]);
});
