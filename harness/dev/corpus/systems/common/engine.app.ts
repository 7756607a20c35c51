/** A storage engine whose driver has no maintenance operation. */

import * as app from "seedquake/app";
import { operate } from "./client.ts";
import { driver } from "./driver.ts";

// Builds up to 0.7.0 lack this function, and get plain numbers.
const { largeValues }: Partial<typeof app> = { ...app };

export default app.defineApp({
  roles: { db: driver },
  timeoutMs: 500,
  operate: largeValues?.((op, asked) => operate(op, asked, String)) ?? operate,
});
