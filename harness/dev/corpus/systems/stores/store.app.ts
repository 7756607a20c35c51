/** The small store that the scenario names as STORE. */

import { defineApp } from "seedquake/app";
import { operate } from "./client.ts";
import { port } from "./exchange.ts";

export default defineApp({
  roles: { db: { executable: (node) => `./bin/${node.env["STORE"]}`, ports: { client: port } } },
  timeoutMs: 200,
  operate,
});
