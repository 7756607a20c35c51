/** The same app with a main package of its own, which makes the segments of the write-ahead log small. Even a short outage needs a snapshot. */

import { defineApp } from "seedquake/app";
import app, { etcd } from "./etcd.app.ts";

export default defineApp({
  ...app,
  roles: {
    etcd: {
      ...etcd,
      go: "./server",
      cover: ["go.etcd.io/etcd/server/v3/...", ...etcd.cover],
      args: (node) => etcd.args(node).map((flag) => flag.replace(/(?<=--snapshot-count=).*/, "8")),
      env: { ...etcd.env, ETCD_SNAPSHOT_CATCHUP_ENTRIES: "3" },
    },
  },
});
