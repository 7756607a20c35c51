/** A timed campaign of a Linux server is killed, and continued. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readJournal } from "../../../campaign/journal/journal.ts";
import { idProject } from "../../../hosts/executables/testing/id-servers.ts";

/** After a restart it often hangs in one place, and seldom in another. */
const source = `#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <sys/random.h>
#include <unistd.h>
static void replay_log(void) { for (;;) usleep(100000); }
static void load_index(void) { for (;;) usleep(100000); }
int main(void) {
  unsigned long id;
  getrandom(&id, sizeof id, 0);
  if (access("/data/log", F_OK) == 0 && id % 16 < 8) replay_log();
  if (access("/data/log", F_OK) == 0 && id % 16 == 8) load_index();
  creat("/data/log", 0600);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  bind(listener, (struct sockaddr *)&address, sizeof address);
  listen(listener, 64);
  for (;;) {
    int client = accept(listener, NULL, NULL);
    getrandom(&id, sizeof id, 0);
    dprintf(client, "%lu", id);
    close(client);
  }
}`;

const { folder, build, define, write, read, start, leftOver } = idProject();
const reports = join(folder, "reports");
const patience = { timeout: 280_000, interval: 100 };

const entries = () => (existsSync(join(reports, "journal.jsonl")) ? [...readJournal(reports).entries.values()].flat() : []);
const shrunkSeeds = (): number[] =>
  entries().flatMap(({ part }) => part.kinds.flatMap(([, one]) => (one.shrunk ? one.first.seed : [])));
const childrenOf = (pid: number): string[] =>
  readdirSync(`/proc/${pid}/task`).flatMap(
    (task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? [],
  );

function isRunning(pid: string): boolean {
  try {
    return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

it("keeps its failures through a SIGKILL, and resumes with them and with the time that is left", {
  timeout: 600_000,
}, async () => {
  write("server.c", source);
  build("gcc -g -w server.c -o server");
  define({ executable: "./server" }, "faults: [{ kill: ids, at: 100ms, for: 50ms }]", "strategy: random", "start: warm");
  const { child, ended } = start("run", "ids.yaml", "--workers", "1", "--time", "8h");
  let children: string[];
  try {
    await expect.poll(() => shrunkSeeds().length, patience).toBe(2);
    await expect.poll(() => entries().some(({ to, part }) => to > 10 && part.unconfirmed !== undefined), patience).toBe(true);
    children = childrenOf(child.pid!);
  } finally {
    child.kill("SIGKILL");
  }
  expect((await ended).said).toContain("the search goes on");
  await expect.poll(() => children.filter(isRunning), patience).toEqual([]);
  const seeds = shrunkSeeds();
  for (const seed of seeds)
    expect(readdirSync(join(reports, `ids-${seed}`))).toEqual(expect.arrayContaining(["report.html", "counterexample.yaml"]));
  const counterexamples = (): string[] => seeds.map((seed) => read(`reports/ids-${seed}/counterexample.yaml`));
  const saved = counterexamples();
  const { to: runs, elapsedMs } = entries().at(-1)!;
  expect(leftOver()).toHaveLength(1);

  // The whole time has passed, so no further seed runs.
  const { status, said } = await start("run", "ids.yaml", "--workers", "1", "--time", `${elapsedMs}ms`, "--resume").ended;
  expect(status, said).toBe(1);
  expect(said).not.toContain("Before shrinking");
  expect(counterexamples()).toEqual(saved);
  const [campaign] = JSON.parse(read("reports/summary.json")).campaigns;
  expect(campaign).toMatchObject({ runs, discoveries: { lastSeed: runs, lastNew: { failure: Math.max(...seeds) } } });
  expect(campaign.failures.map(({ violation }: { violation: { waitsIn: string } }) => violation.waitsIn).sort()).toEqual([
    "load_index",
    "replay_log",
  ]);
  expect(campaign.unknown).toBeGreaterThan(0);
  for (const text of [said, read("reports/summary.md")]) {
    expect(text).toMatch(/runs? probably had the failure of seed \d+/);
    expect(text).toMatch(/the search .* of seeds 1 to \d+: the last new/);
  }
  expect(leftOver()).toEqual([]);
});
