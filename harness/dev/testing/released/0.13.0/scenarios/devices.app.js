import { defineApp } from "seedquake/app";

export default defineApp({ roles: { device: { entry: "./client.js", nodes: 2 }, server: { entry: "./server.js" } } });
