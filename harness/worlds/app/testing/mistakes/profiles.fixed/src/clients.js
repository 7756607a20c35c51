import Redis from "ioredis";
import pg from "pg";

export const db = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", console.error);
export const cache = new Redis({
  host: process.env.REDIS_HOST,
  port: Number(process.env.REDIS_PORT),
  reconnectOnError: ({ message }) => (message.startsWith("READONLY") ? 2 : false),
}).on("error", console.error);
