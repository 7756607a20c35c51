/** `effects` with a worker that is a Linux server. It keeps a mark on disk for each order, and one for each charge. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type } from "../../../../dev/testing/command.ts";
import { writeFiles } from "../../../../hosts/nodejs/testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "jobs-"));
afterAll(() => rmSync(folder, { recursive: true }));

writeFiles(folder, {
  "package.json": '{ "type": "module" }',
  "a.app.js": `import { defineApp, httpStub } from "seedquake/app";
    export default defineApp({
      roles: {
        api: { executable: "./worker", ports: { http: 3000 } },
        provider: httpStub({ hosts: ["pay.test"], effects: { charged: "POST /charges" } }),
      },
      async operate({ job }, { signal }) {
        await fetch("http://api:3000/" + job, { signal });
      },
    });`,
  "worker.c": String.raw`#include <dirent.h>
    #include <fcntl.h>
    #include <netdb.h>
    #include <signal.h>
    #include <stdio.h>
    #include <stdlib.h>
    #include <string.h>
    #include <unistd.h>
    char text[999];
    char *name(char *kind, int job) { sprintf(text, "%s-%d", kind, job); return text; }
    void mark(char *file) { close(creat(file, 0600)); int folder = open(".", O_RDONLY); fsync(folder); close(folder); }
    void charge(int job) {
      while (access(name("charged", job), F_OK)) {
        struct addrinfo *found;
        if (getaddrinfo("pay.test", "80", &(struct addrinfo){.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, &found)) { sleep(1); continue; }
        int provider = socket(AF_INET, SOCK_STREAM, 0);
        setsockopt(provider, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0}, sizeof(struct timeval));
        connect(provider, found->ai_addr, found->ai_addrlen);
        dprintf(provider, "POST /charges HTTP/1.1\r\nHost: pay.test\r\n%s: %d\r\nContent-Length: 16\r\n\r\n{\"job\":%8d}", getenv("HEADER"), job, job);
        int isOk = read(provider, text, 900) > 12 && !strncmp(text + 9, "200", 3);
        close(provider);
        if (isOk) mark(name("charged", job)); else usleep(200000);
      }
    }
    int main(void) {
      int job, listener = socket(AF_INET, SOCK_STREAM, 0);
      signal(SIGPIPE, SIG_IGN);
      chdir("/data");
      setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
      bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(3000)}, sizeof(struct sockaddr_in));
      listen(listener, 64);
      DIR *folder = opendir(".");
      for (struct dirent *entry; (entry = readdir(folder));) if (sscanf(entry->d_name, "order-%d", &job) == 1) charge(job);
      for (;;) {
        int client = accept(listener, NULL, NULL);
        setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0}, sizeof(struct timeval));
        int isOrder = read(client, text, 900) > 12 && sscanf(text, "GET /%d", &job) == 1;
        if (isOrder) mark(name("order", job)), dprintf(client, "HTTP/1.1 204 OK\r\nConnection: close\r\n\r\n");
        close(client);
        if (isOrder) charge(job);
      }
    }`,
});
beforeAll(() => void execFileSync("gcc", ["-w", "worker.c", "-o", "worker"], { cwd: folder }));

async function run(header: string): Promise<{ status: number | null; text: string }> {
  const workload = "workload: { jobs: { operations: 3, within: 1s, effects: [charged] } }";
  const faults = "supports: [persistence]\nfaults: [tolerated]";
  writeFiles(folder, { "a.yaml": `app: ./a.app.js\n${workload}\n${faults}\nruns: 16\nenv: { HEADER: ${header} }` });
  const { status, out, err } = await type(folder, "run", "a.yaml", "--bail", "--workers", "1", "--shrink", "none");
  return { status, text: `${out} ${err}`.replace(/\s+/g, " ") };
}

it("finds a charge without a key, and shows both charges of that job and no other job", async () => {
  const { status, text } = await run("X-Other");
  const [story, job] = /job (\d+) was charged twice.* ms done-once is violated/.exec(text) ?? [text];
  expect(story).toMatch(/charged \{job.* is killed.* charged \{job/);
  expect([status, new Set(story.match(/(?<=job:? )\d+/g))]).toEqual([1, new Set([job])]);
});

it("passes with a key, and strikes the charge with each fault", async () => {
  const { status, text } = await run("Idempotency-Key");
  expect([status, text]).toEqual([0, expect.stringMatching(/ charged(?: [1-9]){9} /)]);
  expect(text).not.toContain("never occurred");
});
