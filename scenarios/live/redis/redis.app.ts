/** One Redis server with an append-only file, as a counter. APPENDFSYNC sets how often it syncs that file. */

import { defineApp } from "seedquake/app";
import { send } from "../redis-sentinel/resp.ts";

export default defineApp({
  roles: {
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
  async operate(op, { server, signal }) {
    if (op.f === "read") return Number(await send(server, 6379, "GET total", signal));
    return void (await send(server, 6379, `INCRBY total ${op["value"]}`, signal));
  },
});
