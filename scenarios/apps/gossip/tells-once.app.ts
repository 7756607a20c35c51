/** The same replicas, but each element is sent once. */

import { defineApp } from "seedquake/app";
import { gossip } from "./replicas.ts";

export default defineApp(gossip("no"));
