/** The settings of the server: PostgreSQL's defaults, except where one process, little memory or the simulation needs another. */

/** There are no other processes than backends. These cannot be changed. */
export const fixedSettings: Readonly<Record<string, string>> = {
  exit_on_error: "false",
  io_method: "sync",
  max_worker_processes: "0",
  max_parallel_workers: "0",
  max_parallel_workers_per_gather: "0",
  max_parallel_maintenance_workers: "0",
  max_wal_senders: "0",
  autovacuum_worker_slots: "1",
  dynamic_shared_memory_type: "sysv",
  min_dynamic_shared_memory: "4MB",
  // A fail-over recovers from the whole log.
  wal_keep_size: "1GB",
  wal_recycle: "off",
  wal_init_zero: "off",
  // A replica is modelled outside PostgreSQL, which would wait for a real one.
  synchronous_standby_names: "",
};

/** Shared memory is copied often, so it is kept small. */
const usualSettings: Readonly<Record<string, string>> = {
  shared_buffers: "1MB",
  wal_buffers: "64kB",
  max_connections: "100",
  max_locks_per_transaction: "16",
  max_pred_locks_per_transaction: "10",
  max_pred_locks_per_relation: "31",
  max_files_per_process: "64",
  track_activity_query_size: "256",
  track_counts: "off",
  notify_buffers: "16",
  transaction_buffers: "16",
  serializable_buffers: "16",
  multixact_member_buffers: "16",
  log_min_messages: "fatal",
  log_line_prefix: "",
};

export function allSettings(own: Readonly<Record<string, string>> = {}): Record<string, string> {
  return { ...usualSettings, ...own, ...fixedSettings };
}
