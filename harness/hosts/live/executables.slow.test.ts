/** One app file with executables, in the simulation and on real processes. */

import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { checkIsolation } from "./isolation/availability.ts";
import { project } from "./testing/project.ts";

const { folder, write, read, leftOver, ...commands } = project();
const run = (...args: string[]) => commands.run(...args, "--shrink", "none");
const outside = mkdtempSync(join(tmpdir(), "seedquake-outside-"));
afterAll(() => rmSync(outside, { recursive: true }));
writeFileSync(join(outside, "far.txt"), "far\n");

for (const version of ["old", "new"])
  write(
    `${version}.sh`,
    "#!/bin/sh",
    "set -e",
    `echo "started ${version} with $(cat "$1") $(cat "$2") $(cat library/near.txt) as $(id -u), set up at $(cat "$STORE/stamp")"`,
    'echo "earlier starts: $(cat "$STORE/starts" 2>/dev/null | wc -l)"',
    'echo >> "$STORE/starts"',
    "(echo changed > library/near.txt) 2>/dev/null || true",
    'exec redis-server "$3"',
  );
write("library/near.txt", "near");
write(
  "client.pl",
  "#!/usr/bin/perl",
  "use IO::Socket::INET; $| = 1;",
  "while (<STDIN>) {",
  '  my ($type, $id, $src, $value) = (/"type":"(\\w+)"/, /"msg_id":(\\d+)/, /"src":"(\\w+)"/, /"value":(\\d+)/, 0);',
  '  $address = $1 if /"addresses":\\{"\\w+":"(.*?)"/;',
  "  my $total = 0;",
  '  if ($type ne "init") {',
  "    my $socket = IO::Socket::INET->new($address) or next;",
  '    print $socket "INCRBY n $value\\r\\n";',
  "    ($total) = <$socket> =~ /^:(\\d+)/ or next;",
  "  }",
  '  print qq({"src":"db","dest":"$src","body":{"type":"$type\\_ok","in_reply_to":$id,"value":$total}}\\n);',
  "}",
);

const role = `executable: (node) => "./" + node.version + ".sh", ports: { client: 6379 },
  readable: ["library", ${JSON.stringify(outside)}], env: { STORE: "/data/store" },
  setup: { executable: "sh", args: ["-c", "mkdir /data/store && date +%s%N >/data/store/stamp"] },
  config: (node) => ({ "/data/version.txt": node.version + "-config",
    "etc/redis.conf": ["dir /data/store", "bind " + node.host, "port " + node.port(), "protected-mode no", "appendonly yes", "appendfsync always", ""].join("\\n") }),
  args: ["/data/version.txt", ${JSON.stringify(join(outside, "far.txt"))}, "/data/etc/redis.conf"]`;

function scenario(name: string, { fields = role, isolation = false }, ...lines: string[]): string {
  write(
    `${name}.app.ts`,
    'import { defineApp } from "seedquake/app";',
    `export default defineApp({ roles: { db: { ${fields} } }, client: { executable: "./client.pl" }, timeoutMs: 500, isolation: ${isolation},`,
    "  facts: { old: /^started old with old-config far near/, new: /^started new with new-config far near/, again: /^earlier starts: 1/ } });",
  );
  return write(
    `${name}.yaml`,
    `app: ./${name}.app.ts`,
    "workload: { counter: { operations: 15, within: 1s } }",
    "clients: 1",
    ...lines,
  );
}
/** A file of each live run of a scenario. */
const recorded = (name: string, file: string): string[] =>
  readdirSync(join(folder, "reports/live"))
    .filter((one) => one.startsWith(`${name}-`))
    .map((one) => read(`reports/live/${one}/${file}`));

describe("an app of executables", () => {
  const upgrade = [
    "old: { env: { UNUSED: old } }",
    "faults: [{ upgrade: db, at: 400ms }]",
    "reach: [old, new, again]",
    "runs: 1",
  ];

  it("is upgraded in the simulation, to the executable and the configuration of the new version", async () => {
    const { status, said } = await run(scenario("simulated", {}, ...upgrade));
    expect(status, said).toBe(0);
  });

  it("is upgraded on real processes, from another app file", async () => {
    scenario("earlier", { fields: role.replace('"./" + node.version + ".sh"', '"./old.sh"') });
    const fields = role.replace('"./" + node.version + ".sh"', '"./new.sh"');
    const file = scenario("upgraded", { fields }, "old: { app: ./earlier.app.ts }", ...upgrade.slice(1));
    for (const flags of [[], ["--live"]]) {
      const { status, said } = await run(file, ...flags);
      expect(status, said).toBe(0);
    }
    expect(recorded("upgraded", "logs/db.log")[0]).toMatch(/started old with old-config.*started new with new-config/s);
  });

  it.each([0o700, 0o755])("starts each live run from a copy of one setup, not as root, in a project of mode %d", async (mode) => {
    chmodSync(folder, mode);
    const name = `mode${mode}`;
    const hadData = existsSync("/data");
    const faults = "faults: [{ partition: db, at: 200ms, for: 700ms }]";
    const { status, said } = await run(scenario(name, {}, faults, "reach: [new]", "runs: 2"), "--live");
    expect(status, said).toBe(0);
    const logs = recorded(name, "logs/db.log");
    const starts = logs.map((log) => /started new with new-config far near as [1-9]\d*, set up at \d+/.exec(log)?.[0]);
    expect(starts).toEqual([expect.any(String), starts[0]]);
    for (const log of logs) expect(log).toContain("earlier starts: 0");
    // The proxy has recognized the client.
    expect(recorded(name, "history.jsonl")[0]).toContain('"info"');
    expect(read("library/near.txt")).toBe("near\n");
    expect(existsSync("/data")).toBe(hadData);
    expect(leftOver()).toEqual([]);
  });

  it("repeats a setup that is given a port, which differs between live runs", async () => {
    const fields = role.replace('args: ["-c", "mkdir', 'args: (node) => ["-c", ": " + node.port() + "; mkdir');
    const { status, said } = await run(scenario("ported", { fields }, "runs: 2"), "--live");
    expect(status, said).toBe(0);
    expect(new Set(recorded("ported", "logs/db.log").map((log) => /set up at \d+/.exec(log)![0])).size).toBe(2);
  });

  it("is not started live if its disk has a folder that would be a real one", async () => {
    const fields = 'executable: "true", ports: {}, empty: ["/data/own/", "/var/lib/store/"]';
    const { status, said } = await run(scenario("real-folder", { fields }), "--live");
    expect(said).toContain("lists /var/lib/store/ under `empty`, which without isolation is a path of this computer");
    expect(status).toBe(2);
  });

  it.skipIf(checkIsolation() !== undefined)("reads its `readable` folders in isolation", async () => {
    const file = scenario("isolated", { isolation: true }, ...upgrade);
    const { status, said } = await run(file, "--live");
    expect(status, said).toBe(0);
  });

  it.each([[[]], [["--live"]]])("is skipped if a program is missing, with the command that installs it: %j", async (flags) => {
    const unbuilt = scenario("unbuilt", { fields: 'executable: "./server", install: "make server", ports: {}' });
    const { status, said } = await run(unbuilt, ...flags);
    expect(said).toMatch(/skipping unbuilt.yaml: the role db needs the program .\/server, .* run: make server/);
    expect(said).toContain("nothing was tested");
    expect(status).toBe(3);
  });

  it("lets the other scenarios of a folder pass with --no-fail-on-skip, unless the skipped one is named", async () => {
    write("mixed/a.yaml", "protocol: abd-register", "workload: { register: { operations: 5, within: 1s } }", "runs: 1");
    scenario("jars", { fields: 'executable: "sh", readable: ["jars"], install: "mvn package"' });
    write("mixed/b.yaml", "app: ../jars.app.ts", "workload: { counter: { operations: 5, within: 1s } }");
    const said = expect.stringMatching(/skipping mixed\/b.yaml: .* run: mvn package/);
    expect(await run("mixed")).toEqual({ status: 3, said });
    expect(await run("mixed", "--no-fail-on-skip")).toEqual({ status: 0, said });
    expect((await run("mixed/a.yaml", "mixed/b.yaml", "--no-fail-on-skip")).status).toBe(3);
  });
});
