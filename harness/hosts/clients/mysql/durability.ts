/** What a commit on MySQL obtains, and which setting would make it safer. */

import type { ServerStatus } from "../../common/define.ts";
import { adviceOf, counted } from "../status.ts";

/** Global variables and status variables, by their names in lower case. */
export type Variables = Readonly<Record<string, string | undefined>>;

/** No run lasts as long, so a longer timeout of semi-synchronous replication never expires. */
const longTimeoutMs = 3_600_000;

/** Describes the copies that a commit on a source waits for, if any. */
function semiSyncOf(variables: Variables): { readonly copies?: string; readonly advice?: string } {
  const { version = "" } = variables;
  // MySQL 8.0.26 renamed the plugins, and has the variables of the one that is installed.
  const isOld = "rpl_semi_sync_master_enabled" in variables || /^(?:5\.|8\.0\.(?:1?\d|2[0-5])\b)/.test(version);
  const [source, replica] = isOld ? ["master", "slave"] : ["source", "replica"];
  const own = (name: string): string | undefined => variables[`rpl_semi_sync_${source}_${name}`];
  if (own("status") !== "ON" || own("clients") === "0") {
    const start = own("enabled") === undefined ? "With the plugins for semi-synchronous replication, set" : "Set";
    const names = [
      own("enabled") !== "ON" && `rpl_semi_sync_${source}_enabled`,
      `rpl_semi_sync_${replica}_enabled on the replicas`,
    ];
    return { advice: `${start} ${names.filter(Boolean).join(" and ")}, so that a commit waits for a replica.` };
  }
  const copies = `a copy on ${counted(Number(own(`wait_for_${replica}_count`) ?? 1), "replica")}`;
  const timeoutMs = Number(own("timeout"));
  if (timeoutMs >= longTimeoutMs) return { copies: `${copies} (semi-synchronous replication)` };
  return {
    copies: `${copies} (semi-synchronous replication, unless that takes ${timeoutMs} ms)`,
    advice: `Raise rpl_semi_sync_${source}_timeout, since after ${timeoutMs} ms a commit is acknowledged without a replica.`,
  };
}

export function durabilityOf(
  variables: Variables,
  role: ServerStatus["role"],
  isInGroup: boolean,
): Pick<ServerStatus, "guarantee" | "advice"> {
  const { innodb_flush_log_at_trx_commit: flush, log_bin: hasBinlog, sync_binlog: syncBinlog } = variables;
  // MariaDB also has the value 3, which syncs more often than 1.
  const lacksSync = flush === "0" || flush === "2";
  let replication: ReturnType<typeof semiSyncOf> = {};
  if (variables["wsrep_on"] === "ON") replication = { copies: "a copy received by all members of the Galera cluster" };
  else if (isInGroup) replication = { copies: "a copy received by a majority of the group" };
  else if (role === "primary" || role === "peer") replication = semiSyncOf(variables);
  const disk = `${lacksSync ? "no" : "a"} sync to the server's disk`;
  const guarantee = replication.copies === undefined ? `${disk}, and no confirmed copy` : `${replication.copies}, and ${disk}`;
  const missing = [lacksSync && "innodb_flush_log_at_trx_commit", hasBinlog === "ON" && syncBinlog !== "1" && "sync_binlog"];
  const set = (names: string) => names !== "" && `Set ${names} to 1, so that a commit waits until it is on disk.`;
  return {
    ...((role === "primary" || role === "peer") && flush !== undefined && { guarantee }),
    advice: adviceOf({
      failover: replication.advice,
      restart: flush === "0" && set("innodb_flush_log_at_trx_commit"),
      "power-cut": set(missing.filter(Boolean).join(" and ")),
    }),
  };
}
