/** The same cluster without power cuts, which lose messages through nats-4410. */

import { defineApp } from "seedquake/app";
import app from "./nats.app.ts";

export default defineApp({ ...app, doesNotTolerate: ["power-cut"] });
