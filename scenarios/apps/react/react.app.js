import { defineApp } from "seedquake/app";

export default defineApp({
  description: "a React app whose service worker keeps edits in an outbox",
  roles: { tab: { page: ["./index.html", "./glue.js"], profiles: 2 }, server: { entry: "./server.js" } },
});
