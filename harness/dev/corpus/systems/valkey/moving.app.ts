/** The same cluster, in which a client asks to migrate the slot of a key before each write to it. */

import { defineApp } from "seedquake/app";
import keys, { migrate } from "./keys.app.ts";

export default defineApp({
  ...keys,
  maintenance: [],
  async operate(op, asked) {
    if (op.f === "write") await Promise.allSettled([migrate(String(op["key"]), asked)]);
    return keys.operate!(op, asked);
  },
});
