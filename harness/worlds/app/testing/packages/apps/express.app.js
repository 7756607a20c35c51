import { defineApp } from "seedquake/app";
import { operate } from "./counter.js";

export default defineApp({ roles: { api: { entry: "./express-server.js", env: {} } }, operate });
