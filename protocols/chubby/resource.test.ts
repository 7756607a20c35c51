import { expect, it } from "vitest";
import type { Context } from "../../harness/protocol.ts";
import { Fixture } from "../lock-consensus/testing/fixture.ts";
import { server } from "./nodes.ts";
import { options } from "./testing/master.ts";

function resource(sequencers = true): Fixture {
  return new Fixture("resource", ["server1", "resource"], (ctx) => server(ctx as Context, { ...options, sequencers }));
}

function write(fixture: Fixture, generation: number, file = "f1"): string | undefined {
  const sequencer = { file, generation };
  return fixture
    .receives("c1", { type: "write", id: `${generation}`, session: "s1", sequencer, value: 7 })
    .takeEffects()
    .at(-1);
}

it("refuses an older sequencer than it has seen under the same lock, also after a restart", () => {
  const fixture = resource();
  expect(write(fixture, 2)).toBe("c1 <- accepted id=2");
  expect(write(fixture, 1)).toBe("c1 <- refused id=1");
  expect(write(fixture, 1, "f2")).toBe("c1 <- accepted id=1");
  expect(write(fixture.restarted(), 1)).toBe("c1 <- refused id=1");
});

it("lets a holder write again, whose answer may have been lost", () => {
  const fixture = resource();
  write(fixture, 2);
  expect(write(fixture, 2)).toBe("c1 <- accepted id=2");
});

it("takes everything where sequencers are not checked", () => {
  const fixture = resource(false);
  write(fixture, 2);
  expect(write(fixture, 1)).toBe("c1 <- accepted id=1");
});
