/** Copies an example of scenarios/go for an older release of its server. The copy stays in reports/, so that its counterexamples can be replayed. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";

export type Example = "etcd" | "nats";

const servers = { etcd: "go.etcd.io/etcd/server/v3", nats: "github.com/nats-io/nats-server/v2" };
const older = "harness/dev/bench/go/older";

export function editFile(path: string, edit: (text: string) => string): void {
  writeFileSync(path, edit(readFileSync(path, "utf8")));
}

/** Returns the folder of the copy. */
export function moduleFor(example: Example, release: string): string {
  const folder = resolve(`reports/bench-${example}`, release);
  mkdirSync(folder, { recursive: true });
  // The reports of earlier searches stay.
  for (const name of readdirSync(folder)) if (name !== "reports") rmSync(join(folder, name), { recursive: true });
  const filter = (path: string): boolean => !["go.mod", "go.sum", "reports"].includes(basename(path));
  cpSync(join("scenarios/go", example), folder, { recursive: true, filter });
  if (example === "etcd" && release.startsWith("3.5.")) {
    cpSync(join(older, "etcd-3.5.go"), join(folder, "server/main.go"));
    editFile(join(folder, "etcd.app.ts"), (text) => text.replace("go.etcd.io/raft/v3", "go.etcd.io/etcd/raft/v3"));
  }
  if (example === "nats" && release.startsWith("2.10.")) {
    cpSync(join(older, "nats-2.10.go"), join(folder, "client/read.go"));
    editFile(join(folder, "client/main.go"), (text) => text.replace("func readUpTo(", "func readBatch("));
  }
  const commands = [`mod init example.com/${example}-test`, `get -tool ${servers[example]}@v${release}`];
  // Older servers require a client library that lacks what the client uses.
  if (example === "nats") commands.push("get github.com/nats-io/nats.go@v1.47.0");
  for (const command of [...commands, "mod tidy"]) execFileSync("go", command.split(" "), { cwd: folder, stdio: "pipe" });
  return folder;
}
