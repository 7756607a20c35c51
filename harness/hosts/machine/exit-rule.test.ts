import { expect, it } from "vitest";
import { type Circumstances, judgeExit } from "./exit-rule.ts";

it("excuses a failed assertion after a disk error in a server, and never in a test", () => {
  const exit = { code: 134, crash: { message: "SIGABRT", sourceLine: undefined, isAssertion: true }, diskError: "fsync failed" };
  const node = { expectedExits: [] } as unknown as Circumstances;
  expect(judgeExit(exit, node).kind).toBe("legitimate");
  expect(judgeExit(exit, { ...node, isTest: true, expectedExits: [/SIGABRT/] }).kind).toBe("violation");
});

it("does not excuse a segmentation fault by a disk error", () => {
  const exit = { code: 139, crash: { message: "SIGSEGV", sourceLine: undefined, isAccidental: true }, diskError: "fsync failed" };
  expect(judgeExit(exit, { expectedExits: [] } as unknown as Circumstances).kind).toBe("violation");
});
