import { once } from "node:events";
import { createAdapter, createShardedAdapter } from "@socket.io/redis-adapter";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { Server } from "socket.io";
import { io } from "socket.io-client";

/** A message of one server reaches the client of another. */
async function relay(port, adapter) {
  const [one, other] = [new Server(port, { adapter: await adapter() }), new Server(port + 1, { adapter: await adapter() })];
  other.on("connection", (socket) => socket.join("room"));
  const client = io(`http://localhost:${port + 1}`, { transports: ["websocket"] });
  await once(client, "connect");
  await new Promise((done) => setTimeout(done, 100));
  const { length } = await one.in("room").fetchSockets();
  one.to("room").emit("news", `${length} heard`);
  return (await once(client, "news"))[0];
}

const connected = () => createClient({ url: "redis://cache" }).connect();
const plain = await relay(3000, () => createAdapter(new Redis("redis://cache"), new Redis("redis://cache")));
console.log("result", plain, await relay(4000, async () => createShardedAdapter(await connected(), await connected())));
