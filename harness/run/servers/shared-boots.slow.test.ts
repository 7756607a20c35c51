/** Seeds share an expensive boot, and still each names one run. */

import { expect, it } from "vitest";
import type { Recording } from "../../check/checkers/recording.ts";
import { idProject } from "../../hosts/executables/testing/id-servers.ts";
import { measuredSeed } from "./healthy.ts";
import { bootSeedOf, bootSharingOf } from "./shared-boots.ts";

const { write, build, define, run, search, read, replay, counterexampleIn } = idProject();

/** It counts in memory, so a restart repeats its ids. Its arguments are the system calls of its first start, and the flags of a mapping. */
write(
  "server.c",
  `#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
int main(int count, char **args) {
  if (mkdir("/data/started", 0700) == 0) for (int i = atoi(args[1]); i > 0; i--) getppid();
  int *next = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_ANONYMOUS | atoi(args[2]), -1, 0);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {AF_INET, htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  bind(listener, (void *)&address, sizeof address);
  listen(listener, 16);
  for (;; ++*next) {
    int client = accept(listener, 0, 0);
    dprintf(client, "%d", *next);
    dprintf(1, "process %d\\n", getpid());
    usleep(getpid() % 1000);
    close(client);
  }
}`,
);
build("gcc -O1 server.c -o server");

const [MAP_SHARED, MAP_PRIVATE] = [1, 2];
const server = (calls: number, flags: number) => ({ executable: "./server", args: [String(calls), String(flags)] });
const kill = ["faults: [{ kill: ids, at: 150ms, for: 10ms }]", "strategy: random"];

it("gives the first three seeds three boots, and later blocks new ones", () => {
  expect([1, 2, 3].map((seed) => bootSeedOf(seed)).sort()).toEqual([measuredSeed, 2, 3]);
  expect(new Set(Array.from({ length: 120 }, (_, i) => bootSeedOf(i + 1))).size).toBe(6);
});

it("gives ten seeds in a row the same boot if that is very long", () => {
  const sharingOf = (reusableBootUs: number) => bootSharingOf({ reusableBootUs } as Recording);
  expect([1e5, 1.5e6, 1e7].map(sharingOf)).toEqual([undefined, "in turn", "in a row"]);
  expect([1, 10, 11, 21].map((seed) => bootSeedOf(seed, "in a row"))).toEqual([measuredSeed, measuredSeed, 2, 3]);
});

it("makes the same runs from a kept boot as from new processes, and counts that boot once", async () => {
  define(server(8_000, MAP_SHARED));
  const { status, said } = await run("ids.yaml", "--runs", "6", "--check-determinism", "--verbose");
  expect(status).toBe(0);
  expect(said).toContain("6 runs shared 3 boots");
  expect(said).not.toContain("certainty");
});

it("writes the boot into the counterexample, which replays in another process", async () => {
  define(server(8_000, MAP_PRIVATE), ...kill);
  const file = counterexampleIn((await search(1, "--seed", "3")).said);
  const text = read(file);
  expect(text).toContain(`\nboot-seed: ${measuredSeed}\n`);
  const digestOf = async (): Promise<string> => /(?<=digest )[0-9a-f]{16}/.exec((await replay(file)).said)![0];
  const summary = read("reports/summary.json");
  expect(summary).toContain(await digestOf());
  write(file, text.replace(/boot-seed.*/, ""));
  expect(summary).not.toContain(await digestOf());
});

it.each([
  ["is cheap", server(10, MAP_PRIVATE), ""],
  ["the scenario has chosen", server(8_000, MAP_PRIVATE), "start: warm"],
])("does not share a boot that %s", async (_, role, start) => {
  define(role, start, ...kill);
  expect(read(counterexampleIn((await search(1, "--shrink", "none")).said))).not.toContain("boot-seed");
});

it("traces a slow failure from its kept boot, and that run replays from a full one", async () => {
  const calls = 400_000;
  define(server(calls, MAP_PRIVATE), ...kill);
  const { said } = await search(1, "--shrink", "none");
  const summary = read("reports/summary.json");
  expect(JSON.parse(summary).campaigns[0].timing.simulations.trace.roundTrips).toBeLessThan(calls / 10);
  expect(summary).toContain(/(?<=digest )[0-9a-f]{16}/.exec((await replay(counterexampleIn(said))).said)![0]);
});
