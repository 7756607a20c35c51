/** etcd, unchanged, with a client that uses its gRPC API. go.mod selects the release. */

import { defineApp } from "seedquake/app";

export default defineApp({
  description: "etcd as a key-value store",
  roles: {
    etcd: {
      go: "go.etcd.io/etcd/server/v3",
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
        // A run lasts seconds, so elections, snapshots and compactions in several batches must come sooner than by default.
        "--heartbeat-interval=50",
        "--election-timeout=250",
        "--snapshot-count=40",
      ],
      // As variables, because releases differ in these names, and etcd ignores a variable that it does not know.
      env: {
        ETCD_SNAPSHOT_CATCHUP_ENTRIES: "10",
        ETCD_COMPACTION_BATCH_LIMIT: "2",
        ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: "2",
      },
    },
  },
  client: { go: "./client" },
  facts: {
    leader: /became leader at term (?<term>\d+)/,
    change: /^revision (?<revision>\d+) sets (?<what>.*)/,
    seen: /^sees revision (?<revision>\d+)/,
  },
  timeoutMs: 500,
});
