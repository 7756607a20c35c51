import { Redis } from "ioredis";
import Redlock from "redlock";

const [ann, bob] = [0, 1].map(() => new Redlock([new Redis("redis://cache")], { retryCount: 2, retryDelay: 20 }));
const lock = await ann.acquire(["door"], 60_000);
const refused = await bob.acquire(["door"], 60_000).catch((error) => error.name);
await (await lock.extend(90_000)).release();
console.log("result", refused, await bob.using(["door"], 60_000, async () => "entered"));
