import { defineApp } from "seedquake/app";
import { operate } from "./ws-client.js";

export default defineApp({ roles: { notes: { entry: "./ws-server.js", env: {} } }, operate });
