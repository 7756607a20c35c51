import { Redis } from "ioredis";

const redis = new Redis("redis://:secret@cache/2");
await redis.set("count", 1001, "EX", 600);
const [[, count], [, items]] = await redis.multi().incr("count").rpush("list", "a", "b").exec();
const wrong = await redis.lpush("count", 1002).catch((error) => error.message.split(" ")[0]);
redis.defineCommand("twice", { numberOfKeys: 1, lua: "return redis.call('incrby', KEYS[1], ARGV[1] * 2)" });
console.log("result", count, items, wrong, await redis.twice("count", 1003));
