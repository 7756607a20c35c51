/** Two devices that share a list through an unchanged Redis. APPENDFSYNC sets how often Redis syncs its append-only file. */

import { defineApp } from "seedquake/app";

export default defineApp({
  roles: {
    device: { entry: "./device.ts", nodes: 2, persistent: false },
    redis: {
      executable: "redis-server",
      install: "sudo apt-get install redis-server",
      ports: { client: 6379 },
      args: (node) => [
        ...["--bind", node.host, "--port", node.port(), "--protected-mode", "no", "--dir", node.folder],
        ...["--appendonly", "yes", "--appendfsync", node.env["APPENDFSYNC"] ?? "everysec"],
      ],
    },
  },
});
