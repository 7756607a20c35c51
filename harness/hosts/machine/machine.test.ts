/** The life of a process on a machine. */

import { expect, it } from "vitest";
import { boot, cutPower, runUntil } from "./testing/scripted.ts";

it("a kill keeps unsynced files, and only its fault starts the next process", () => {
  const seen: string[] = [];
  const cluster = boot(({ files }, start) => {
    if (start === 1) files.write(files.create("/data/a", "file", 0o644), 0, Buffer.from("unsynced"));
    else seen.push(files.read(files.must("/data/a")).toString());
  });
  cluster.at(1_000, () => cluster.crash("kill", "n1", "process"));
  runUntil(cluster, 5_000);
  expect(seen).toEqual([]);
  cluster.restart("kill", "n1", "process");
  runUntil(cluster, 5_001);
  expect(seen).toEqual(["unsynced"]);
});

it("a process that fails is restarted within a second", () => {
  const startsMs: number[] = [];
  const cluster = boot(
    function* (host, start) {
      startsMs.push(host.elapsed());
      yield 200;
      return start === 1 ? { code: 1 } : undefined;
    },
    { firstFaultUs: () => 0 },
  );
  runUntil(cluster, 10_000);
  expect(startsMs).toHaveLength(2);
  expect(startsMs[1]).toBeGreaterThanOrEqual(700);
  expect(startsMs[1]).toBeLessThanOrEqual(1_200);
});

it("a job runs again only after a power cut, and only its first run is a first start", () => {
  const firstStarts: boolean[] = [];
  const cluster = boot(function* (host) {
    firstStarts.push(host.isFirstStart);
    yield 1;
    return { code: 0 };
  });
  runUntil(cluster, 5_000);
  expect(firstStarts).toEqual([true]);
  cutPower(cluster, 6_000);
  expect(firstStarts).toEqual([true, false]);
});

it("SIGTERM ends a process that does not handle it at once", () => {
  let ticks = 0;
  const cluster = boot(function* () {
    for (; ; ticks++) yield 10;
  });
  const endsUs: number[] = [];
  cluster.at(35_000, () => cluster.terminate("term", "n1", 10_000_000, () => endsUs.push(cluster.nowUs)));
  runUntil(cluster, 1_000);
  expect([ticks, endsUs]).toEqual([3, [35_000]]);
});

it("a broken invariant of the machine ends the run without a violation", () => {
  const cluster = boot(function* () {
    yield Number.NaN;
  });
  expect(() => runUntil(cluster, 1)).toThrow(/not the program's fault.*the next task of a machine has a time/);
  expect(cluster.stop?.family).toBe("budget");
});
