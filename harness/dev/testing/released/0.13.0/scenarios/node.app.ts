import { defineApp } from "seedquake/app";
import { operate } from "./operate.ts";

export default defineApp({ roles: { ids: { entry: "./ids.cjs", nodes: 3 } }, operate });
