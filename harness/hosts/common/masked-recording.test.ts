import { expect, it } from "vitest";
import { Secrets } from "../../text/secrets.ts";
import type { PlayedRecording } from "../../worlds/world.ts";
import { masked } from "./masked-recording.ts";

it("keeps the name of a server in a remark, although a secret is a part of it", () => {
  const observations = [{ code: "possible-cause", text: "inventory-db-0 cannot open inventory" }] as const;
  const recording: Partial<PlayedRecording> = { trace: [], history: [], observations };
  const { mask } = new Secrets([{ DB: "inventory" }]);
  const textWith = (names: string[]): string => masked(recording as PlayedRecording, mask, names).observations![0]!.text;
  expect(textWith([])).toBe("$DB-db-0 cannot open $DB");
  expect(textWith(["inventory-db-0"])).toBe("inventory-db-0 cannot open $DB");
});

it("masks what a page stores", () => {
  const pageWith = (text: string) => ({ text: `sets "session" in localStorage to ${text}`, contents: [{ text }] });
  const recording = { trace: [{ kind: "fact", page: pageWith("k3x9q7w2z8v4") }], history: [] };
  const { trace } = masked(recording as never, (text) => text.replaceAll("k3x9q7w2z8v4", "***"));
  expect(trace).toEqual([{ kind: "fact", page: pageWith("***") }]);
});
