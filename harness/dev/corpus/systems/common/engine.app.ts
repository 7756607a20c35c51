/** A storage engine whose driver has no maintenance operation. */

import { defineApp } from "seedquake/app";
import { operate } from "./client.ts";
import { driver } from "./driver.ts";

export default defineApp({ roles: { db: driver }, timeoutMs: 500, operate });
