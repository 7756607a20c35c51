import { expect, it } from "vitest";
import { tiny } from "../../run/testing/tiny.ts";

it.each([
  ["delay", /for a delay, write one of bandwidth, hold, .*slow-link/],
  ["network-latency", /for a delay/],
  ["reboot", /to restart a node, write crash\./],
  ["explode", /expected one of (?!.*(delay-thread|power-cut|recreate)).*partition/],
])("suggests the faults of a protocol for %s", (word, advice) => {
  expect(() => tiny({}, `faults: [{ ${word}: any }]`)).toThrow(advice);
});
