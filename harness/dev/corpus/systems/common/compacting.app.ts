/** A storage engine whose driver makes a compaction or a checkpoint on request. */

import { defineApp } from "seedquake/app";
import engine from "./engine.app.ts";

export default defineApp({ ...engine, maintenance: ["compact"] });
