import { defineApp } from "seedquake/app";

export default defineApp({
  description: "an offline list in IndexedDB, which one tab of each profile synchronizes with a server",
  roles: { tab: { page: "./page.js", profiles: 2, tabs: 2 }, server: { entry: "./server.js" } },
});
