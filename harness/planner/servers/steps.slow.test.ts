/** Faults at the steps of a real server on its disk. */

import { beforeAll, expect, it } from "vitest";
import { idProject } from "../../hosts/executables/testing/id-servers.ts";

const { build, define, write, search, read, replay, counterexampleIn, start } = idProject();

write(
  "ids.c",
  `#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
int main(void) {
  long last = 0;
  signal(SIGPIPE, SIG_IGN);
  chdir("/data");
  read(open("last", O_RDONLY), &last, sizeof last);
  int folder = open(".", O_RDONLY), listener = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in));
  listen(listener, 64);
  for (;;) {
    int client = accept(listener, NULL, NULL), draft = creat("draft", 0600);
    last++;
    if (write(draft, &last, sizeof last) < (int)sizeof last || fsync(draft) || close(draft)) abort();
    if (getenv("BUG")) unlink("last");
    if (rename("draft", "last") || fsync(folder)) abort();
    dprintf(client, "%ld", last);
    close(client);
  }
}`,
);
beforeAll(() => build("gcc -w -static ids.c -o ids"));

const role = { executable: "./ids" };
const general = ["supports: [persistence]", "faults: [tolerated]"];

it("finds a window between two calls, and shrinks to one crash at a named step", async () => {
  define(role, ...general, "env: { BUG: on }");
  const { said, status } = await search(40, "--workers", "1", "--strategy", "disk-crashes");
  expect(status, said).toBe(1);
  expect(said).toMatch(/faults -> 1,/);
  expect(read(counterexampleIn(said))).toMatch(/step: "ids: (rename draft after unlink last|sync data\/ after rename draft)"/);
  expect((await replay(counterexampleIn(said))).said).toContain("is violated");
});

it("says in a pass which profiles ran, and at how many steps they crashed", async () => {
  define(role, ...general);
  const { said, status } = await search(7, "--workers", "1", "--verbose");
  expect(said).toMatch(/runs by profile: 4 disk-crashes.*crashed at \d+ of the \d+ steps on disk that ran/);
  expect(status).toBe(0);
  expect(JSON.parse(read("reports/summary.json")).campaigns[0].metrics.search.steps.ran).toContain(
    "ids: rename draft after sync draft",
  );
});

it("fails the very call at which a disk error begins, and has a moment before a sync", async () => {
  const failedSync = '{ sync-error: ids, before: { step: "ids: sync draft after write draft", from: 150ms }, for: 1us }';
  define(role, `faults: [${failedSync}, { kill: ids, before: { sync: any }, for: 1ms }]`);
  const { said } = await search(1, "--workers", "1");
  expect(said).toContain("after fsync failed with EIO");
  expect(said).toContain("2 of 2 faults had an effect");
});

it("lists the steps that a fault can wait for, as the message for a step that never came says", async () => {
  const waitFor = (moment: string) => {
    define(role, `faults: [{ kill: ids, before: { ${moment} }, for: 1ms }]`);
    return search(1, "--workers", "1");
  };
  expect((await waitFor("step: rename")).said).toContain("`seedquake points`");
  const { said } = await start("points", "ids.yaml").ended;
  const steps = said.match(/step: "[^"]+"/g) ?? [];
  expect(steps).toContain('step: "ids: rename draft after sync draft"');
  expect((await waitFor(steps[0]!)).said).toContain("1 of 1 fault");
});

it("is inconclusive with a profile that does not apply", async () => {
  define(role, ...general);
  const { said, status } = await search(1, "--strategy", "reactive");
  expect(said).toContain("no run had the profile reactive");
  expect(status).toBe(3);
});
