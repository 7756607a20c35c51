import { defineApp } from "seedquake/app";

export default defineApp({ roles: { tab: { page: "./client.js", profiles: 2 }, server: { entry: "./server.js" } } });
