/** The same server with rewrites of its log. Redis 5 has another bug there: it does not sync the rename of the new log. */

import { defineApp } from "seedquake/app";
import redis from "./redis.app.ts";

export default defineApp({ ...redis, maintenance: ["BGREWRITEAOF"] });
