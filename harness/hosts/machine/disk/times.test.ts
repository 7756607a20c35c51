import { expect, it } from "vitest";
import { Files } from "./files.ts";
import { makeImage } from "./image.ts";
import { memoryDisk } from "./memory-disk.ts";
import { Divergence } from "./stored.ts";

/** What a second user of a disk sees after the first has created a file at 1 ms, and set its times at 2 ms. */
function timesForOther() {
  const [disk, image] = [memoryDisk(), { ...makeImage(["/data"]), divergence: new Divergence([]) }];
  let nowMs = 1;
  const mount = (guest: string): Files => new Files(disk, "/", () => nowMs, image, { guest });
  const first = mount("a");
  const file = first.create("/data/alive", "file", 0o644);
  nowMs = 2;
  first.setTimes(file, { accessedMs: 70, changedMs: 80 });
  const second = mount("b");
  return second.timesOf(second.must("/data/alive"));
}

it("the containers of a volume see the times that one has set", () => {
  expect(timesForOther()).toEqual({ accessedMs: 70, changedMs: 80, statusChangedMs: 2 });
});
