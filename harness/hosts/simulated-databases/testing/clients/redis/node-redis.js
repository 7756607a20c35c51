import { createClient } from "redis";

const redis = await createClient({ url: "redis://default:secret@cache" }).connect();
await redis.hSet("user", { name: "ann", visits: 1001 });
await redis.watch("user");
const [visits] = await redis.multi().hIncrBy("user", "visits", 1).zAdd("top", { score: 1.5, value: "ann" }).exec();
await redis.xAdd("events", "1002-0", { kind: "visit" });
const [{ messages }] = await redis.xRead({ key: "events", id: "0" });
console.log("result", visits, await redis.zScore("top", "ann"), messages[0].message.kind);
