import { Redis } from "ioredis";
import { RateLimiterRedis } from "rate-limiter-flexible";

const limiter = new RateLimiterRedis({ storeClient: new Redis("redis://cache"), points: 2, duration: 600, blockDuration: 900 });
const tries = await Promise.allSettled([1, 2, 3].map(() => limiter.consume("ann")));
const { msBeforeNext } = await limiter.get("ann");
await limiter.delete("ann");
console.log(
  "result",
  ...tries.map(({ status }) => status),
  Math.round(msBeforeNext / 1e4),
  (await limiter.consume("ann")).remainingPoints,
);
