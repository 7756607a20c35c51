import { expect, it } from "vitest";
import { begin, log, storyText } from "../../../testing/server-stories.ts";
import { shortLinks } from "./links.ts";

/** "ab" is the link a -> b. */
const list = (links: string): string[] => links.split(" ").map(([from, to]) => `${from} -> ${to}`);

it.each([
  ["ab ac ad ba ca da", "a is cut off from the other servers"],
  ["ba ab ca ac da ad", "a is cut off from the other servers"],
  ["ab ac ad ax ba ca da xa", "a is cut off from the other servers and x"],
  ["xa xb xc xd ax bx cx dx", "x is cut off from all servers"],
  ["ab ac ba ca", "a is cut off from b, c"],
  ["ac ad bc bd ca da cb db", "a, b are cut off from the other servers"],
  ["ab ac ad", "a -> the other servers"],
  ["ba ca da", "the other servers -> a"],
  ["ab ac ad ba ca", "[a <-> b, a <-> c, a -> d]"],
  ["ab bc ca", "[a -> b, b -> c, c -> a]"],
  ["ab ba", undefined],
])("describes a partition of the links %s", (links, expected) => {
  expect(shortLinks(list(links), [..."abcd"], true)).toBe(expected);
});

it("says of no other fault that it cuts a node off", () => {
  const starts = [..."abc"].map((node) => ({ kind: "start", node }));
  const item = { slow: list("ab ac ba ca"), clients: "keep", share: "100%", by: "1.0004s" };
  expect(storyText([...starts, { ...begin("f", "slow"), item }, log("idle")])).toContain(
    "slow: a <-> the other servers, by: 1 s\n",
  );
});
