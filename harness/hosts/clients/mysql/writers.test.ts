import { expect, it } from "vitest";
import type { Query } from "../sql.ts";
import { channelsOf } from "./roles.ts";
import { Writers } from "./writers.ts";

interface Server {
  readonly source?: string;
  readonly threads?: "Yes" | "No" | "Connecting";
  readonly isReadOnly?: boolean;
  readonly sqlError?: number;
}

/** The names are the IDs. Returns the servers that get the client's writes. */
async function writersAmong(servers: Readonly<Record<string, Server>>, wasReadOnly = ""): Promise<string> {
  const queryOf =
    (name: string): Query =>
    async (sql) => {
      const { source, threads = "Yes", isReadOnly = false, sqlError = 0 } = servers[name]!;
      const state = { Slave_IO_Running: threads, Slave_SQL_Running: threads === "No" ? "No" : "Yes" };
      if (sql === "show all slaves status")
        return source ? [{ Master_Host: source, ...state, Last_IO_Errno: 0, Last_SQL_Errno: sqlError }] : [];
      if (sql !== "show processlist") return [{ id: name, read_only: Number(isReadOnly) }];
      return Object.values(servers).flatMap((one) => (one.source === name && !one.threads ? { Command: "Binlog Dump" } : []));
    };
  const writers = new Writers(async ({ host }) => queryOf(host));
  writers.wereReadOnly.add(wasReadOnly);
  const found: string[] = [];
  for (const name of Object.keys(servers).filter((one) => !servers[one]!.isReadOnly)) {
    const channels = (await channelsOf(queryOf(name)))!;
    if (!(await writers.isReplica(name, queryOf(name), channels, new AbortController().signal))) found.push(name);
  }
  return found.join();
}

it.each<[string, Record<string, Server>, string]>([
  ["a chain", { 3: {}, 2: { source: "3" }, 1: { source: "2" } }, "3"],
  ["a replica whose source is down", { 2: { source: "1", threads: "Connecting" } }, ""],
  ["a replica that has stopped", { 1: {}, 2: { source: "1", threads: "No" } }, "1"],
  ["a promoted server that another follows", { 2: { source: "1", threads: "No" }, 3: { source: "2" } }, "2"],
  ["a broken server that another follows", { 2: { source: "1", threads: "No", sqlError: 1062 }, 3: { source: "2" } }, ""],
  ["a ring", { 1: { source: "2" }, 2: { source: "3" }, 3: { source: "1" } }, "1"],
  ["a ring with a passive server", { 1: { source: "2", isReadOnly: true }, 2: { source: "1" } }, "2"],
])("chooses at most one writer in %s", async (_name, servers, expected) => expect(await writersAmong(servers)).toBe(expected));

it("takes a stopped replica for promoted once it has been made writable", async () => {
  expect(await writersAmong({ 2: { source: "1", threads: "No" } }, "2")).toBe("2");
});
