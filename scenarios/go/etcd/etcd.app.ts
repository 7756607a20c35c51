/** etcd, unchanged, with a client that uses its gRPC API. go.mod selects the release. */

import { defineApp, type GoRole } from "seedquake/app";

export const etcd = {
  go: "go.etcd.io/etcd/server/v3",
  cover: ["go.etcd.io/raft/v3/..."],
  nodes: 3,
  ports: { client: 2379, peer: 2380 },
  args: (node) => [
    `--name=${node.id}`,
    `--data-dir=${node.folder}/etcd`,
    `--listen-client-urls=http://${node.host}:${node.port("client")}`,
    `--listen-peer-urls=http://${node.host}:${node.port("peer")}`,
    `--advertise-client-urls=http://${node.address(node.id, "client")}`,
    `--initial-advertise-peer-urls=http://${node.address(node.id, "peer")}`,
    `--initial-cluster=${node.peers.map((peer) => `${peer}=http://${node.address(peer, "peer")}`).join(",")}`,
    `--initial-cluster-state=${node.joins ? "existing" : "new"}`,
    // A run lasts seconds, so elections, snapshots and compactions in several batches must come sooner than by default.
    "--heartbeat-interval=50",
    "--election-timeout=250",
    "--snapshot-count=40",
    // Otherwise the members change only when all have been connected for five seconds.
    "--strict-reconfig-check=false",
  ],
  // As variables, because releases differ in these names, and etcd ignores a variable that it does not know.
  env: {
    ETCD_SNAPSHOT_CATCHUP_ENTRIES: "10",
    ETCD_COMPACTION_BATCH_LIMIT: "2",
    ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: "2",
  },
} satisfies GoRole;

export default defineApp({
  description: "etcd as a key-value store",
  roles: { etcd },
  client: { go: "./client" },
  maintenance: ["compact", "delete-and-compact", "defragment", "snapshot", "transfer-leadership", "lease", "scan"],
  facts: {
    leader: /became leader at term (?<term>\d+)/,
    "applies-snapshot": /"applying snapshot"/,
    change: /^revision (?<revision>\d+) sets (?<what>.*)/,
    "key-outlives-lease": /has outlived its lease/,
    seen: /^sees revision (?<revision>\d+)/,
  },
  timeoutMs: 500,
});
