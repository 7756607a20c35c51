/** The errors for an incomplete user protocol, reported before any run. */

import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { faults } from "../faults/index.ts";
import { workloads } from "../web/workloads.ts";
import { findShapeError } from "./shapes.ts";

describe("the shape of what a file exports", () => {
  it("is valid for everything built in", () => {
    for (const protocol of protocols) expect(findShapeError("protocol", protocol)).toBeUndefined();
    for (const workload of workloads) expect(findShapeError("workload", workload)).toBeUndefined();
    for (const fault of faults) expect(findShapeError("fault", fault)).toBeUndefined();
    const [{ invariants, selectors }] = protocols.filter((protocol) => Object.keys(protocol.selectors ?? {}).length > 0) as [
      (typeof protocols)[number],
    ];
    for (const invariant of invariants) expect(findShapeError("invariant", invariant)).toBeUndefined();
    for (const selector of Object.values(selectors!)) expect(findShapeError("selector", selector)).toBeUndefined();
  });

  it.each([
    ["protocol", { ...protocols[0], create: undefined }, "`create` of its protocol to be a function, found nothing there"],
    ["protocol", { ...protocols[0], roles: {} }, "`roles` of its protocol to be a list, found object"],
    ["protocol", { ...protocols[0], transport: "tcp" }, '`transport` of its protocol to be "datagram" or "stream", found "tcp"'],
    ["protocol", { ...protocols[0], roles: [{ nme: "server", default: 3 }] }, "`roles[0]` of its protocol to have a name"],
    ["workload", { ...workloads[0], doc: 3 }, "`doc` of its workload to be a text, found number"],
    ["fault", { ...faults[0], schema: [] }, "`schema` of its fault to be a map, found a list"],
    ["invariant", { name: "x", states: "y" }, "`monitor` of its invariant to be a function, found nothing there"],
    ["selector", "leader", "its selector to be an object, found string"],
  ])("of a %s: %#", (kind, exported, sentence) => {
    expect(findShapeError(kind, exported)).toMatch(sentence);
  });
});
