import { defineApp } from "seedquake/app";
import { operateWith } from "./mqtt-client.js";

export default defineApp({ roles: { broker: { entry: "./aedes-server.js" } }, operate: operateWith(1) });
