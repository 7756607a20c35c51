import { defineApp } from "seedquake/app";
import { operate } from "./operate.ts";

export default defineApp({ roles: { ids: { executable: "./ids", ports: { client: 7000 }, nodes: 3 } }, operate });
