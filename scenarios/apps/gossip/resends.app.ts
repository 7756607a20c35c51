/** Replicas that send again what a partition may have lost. */

import { defineApp } from "seedquake/app";
import { gossip } from "./replicas.ts";

export default defineApp(gossip("yes"));
