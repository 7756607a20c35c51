import { expect, it } from "vitest";
import { CrashLoop } from "./crash-loop.ts";

const exitWith = (lastLine: string) => ({ code: 1, lastLine, hasListened: false, uptimeMs: 5, wasTerminating: false });
const isCalm = () => false;

function after(...lines: string[]): CrashLoop {
  const loop = new CrashLoop();
  for (const [i, line] of lines.entries()) loop.onFailedStart(exitWith(line), i, "files");
  return loop;
}

it("skips a start only after three failures with one error, while nothing has changed, and before the deadline", () => {
  expect(after("locked", "locked").repeatedExit(isCalm)).toBeUndefined();
  expect(after("refused", "locked", "locked").repeatedExit(isCalm)).toBeUndefined();
  const loop = after("refused", "locked by 1", "locked by 2", "locked by 3");
  expect(loop.repeatedExit((sinceUs) => sinceUs < 1)).toBeDefined();
  expect(loop.repeatedExit((sinceUs) => sinceUs < 2)).toBeUndefined();
  loop.onDeadline();
  expect(loop.repeatedExit(isCalm)).toBeUndefined();
});

it.each<[string, (loop: CrashLoop) => void, boolean]>([
  ["fails alike", (loop) => loop.onFailedStart(exitWith("locked"), 9, "files"), false],
  ["leaves other files", (loop) => loop.onFailedStart(exitWith("locked"), 9, "others"), true],
  ["fails in another way", (loop) => loop.onFailedStart(exitWith("refused"), 9, "files"), true],
  ["succeeds", (loop) => loop.onChange(), true],
  ["is never made", () => {}, true],
])("after a skip, the last start %s", (_name, act, isInDoubt) => {
  const loop = after("locked", "locked", "locked");
  loop.onSkip();
  act(loop);
  expect(loop.isInDoubt).toBe(isInDoubt);
});
