/** A small sync engine: three devices that can be edited offline, and a server that puts their edits into one order. */

import { defineApp } from "seedquake/app";

export default defineApp({
  roles: { device: { entry: "./device.ts", nodes: 3 }, server: { entry: "./server.ts" } },
});
