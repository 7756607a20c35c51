import { describe, expect, it } from "vitest";
import { Story } from "../../testing/story.ts";
import { keysAreGivenBack, leasesAreConfirmed } from "./clients.ts";
import { commandsAreObeyed } from "./servers.ts";

const cluster = { nodes: ["r1", "r2", "r3"], role: () => "redis" };
const of = (type: string, owner = "a") => ({ type, owner, leaseMs: 600 });

describe("a server whose key belongs to a for 600 ms", () => {
  const grants = (s: Story, owner: string): Story => s.fact("r1", "granted", { owner, leaseMs: 600, atMs: 0 });
  const asked = (ms: number, type: string, owner: string): Story =>
    grants(new Story(commandsAreObeyed, cluster), "a").at(ms).receive("c1", "r1", of(type, owner));

  it.each([
    [600, "set-nx", "b", "b", []],
    [599, "set-nx", "b", "b", ["not-free"]],
    [599, "set-nx", "b", "a", ["not-asked"]],
    [599, "extend-if-mine", "a", "a", []],
    [600, "extend-if-mine", "a", "a", ["revived"]],
  ])("at %i ms, on %s of %s, grants to %s: %j", (ms, type, owner, to, codes) => {
    expect(grants(asked(ms, type, owner), to).codes).toEqual(codes);
  });

  it.each([
    [599, "set-nx", "b", "taken", []],
    [600, "set-nx", "b", "taken", ["refused-free"]],
    [599, "extend-if-mine", "a", "not-yours", ["refused-owner"]],
    [599, "delete-if-mine", "b", "released", []],
    [599, "delete-if-mine", "a", "released", ["not-released"]],
  ])("at %i ms, on %s of %s, only answers %s: %j", (ms, type, owner, answer, codes) => {
    expect(asked(ms, type, owner).send("r1", "c1", of(answer, owner)).codes).toEqual(codes);
  });
});

describe("a client", () => {
  const holds = (leftMs: number, ...granters: string[]): Story =>
    granters
      .reduce(
        (s, server) => s.receive(server, "c1", of("granted")),
        new Story(leasesAreConfirmed("majority"), cluster).send("c1", "r1", of("set-nx")).at(100),
      )
      .fact("c1", "acquired", { owner: "a", leaseMs: 600, leftMs });

  it("counts its lease from its request, and each server once", () => {
    expect([holds(500, "r1", "r2").codes, holds(600, "r1", "r2").codes, holds(500, "r1", "r1").codes]).toEqual([
      [],
      ["not-confirmed"],
      ["not-confirmed"],
    ]);
  });

  it("keeps its key, and does not write once a majority is out of reach", () => {
    const refusedOnce = () => holds(500, "r1", "r2").receive("r1", "c1", of("not-yours"));
    expect(refusedOnce().send("c1", "resource", of("write")).send("c1", "r2", of("delete-if-mine")).codes).toEqual([
      "deleted-while-held",
    ]);
    expect(refusedOnce().receive("r2", "c1", of("not-yours")).send("c1", "resource", of("write")).codes).toEqual(["no-holder"]);
  });

  it("releases at a silent server, and again when that one grants after all", () => {
    const asked = () =>
      new Story(keysAreGivenBack("majority"), cluster)
        .send("c1", "r1", of("set-nx"))
        .send("c1", "r2", of("set-nx"))
        .receive("r1", "c1", of("taken"));
    const releases = (s: Story) => s.send("c1", "r2", of("delete-if-mine"));
    const retries = (s: Story) => s.send("c1", "r1", of("set-nx", "b"));
    expect(retries(asked()).codes).toEqual(["not-released"]);
    expect(retries(releases(asked())).receive("r2", "c1", of("granted"), releases).codes).toEqual([]);
    expect(retries(releases(asked())).receive("r2", "c1", of("granted")).codes).toEqual(["not-released"]);
  });
});
