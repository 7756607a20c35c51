import { describe, expect, it } from "vitest";
import { classOf } from "../../observations/allow.ts";
import { observationNotes } from "../../observations/notes.ts";
import { groupNotes } from "../../text/notes.ts";
import { runPage } from "./testing/pages.ts";

const invariants = [{ never: "uncaught-error" }];
const failing = (test: string): string => `console.log(${test});${"\n".repeat(5)}throw new Error("lost");`;

describe("an API that a page has looked for", () => {
  it("is listed beside a violation, however it was tested", async () => {
    const page = failing('typeof Notification, "usb" in navigator, "AudioContext" in self, navigator.hid?.x, "ours" in self');
    const { run } = await runPage({ page, scenario: { invariants } });
    const notes = observationNotes(
      run.observations!.map((one) => ({ ...one, class: classOf(one) })),
      [],
      false,
    );
    expect(run.verdict).toBe("invalid");
    expect(groupNotes(notes).listed[0]).toMatch(/^not found: .* Notification, navigator.usb, AudioContext, navigator.hid, which/);
  });

  it.each(["typeof RTCPeerConnection", '"cookieStore" in self'])("makes a violation inconclusive after %s", async (test) => {
    const { run } = await runPage({ page: failing(test), scenario: { invariants } });
    expect(run.verdict).toBe("unknown");
    expect(run.unknown).toMatch(/looked for \w+, which every browser has.*also violates/);
  });

  it("does not prevent a pass, nor a violation if it is allowed", async () => {
    const { run } = await runPage({ page: "console.log(typeof WebTransport);" });
    expect([run.verdict, run.observations?.map(({ code }) => code)]).toEqual(["valid", ["absent-feature"]]);
    const scenario = { invariants, allow: [{ code: "absent-data-api", at: "WebTransport" }] };
    expect((await runPage({ page: failing("typeof WebTransport"), scenario })).run.verdict).toBe("invalid");
  });

  it("gives no verdict if the page uses it", async () => {
    const { run } = await runPage({ page: "new RTCPeerConnection();" });
    expect(run.unknown).toContain("the page needs RTCPeerConnection (");
  });
});
