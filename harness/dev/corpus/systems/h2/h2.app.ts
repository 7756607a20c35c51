/** Driver.java in a JVM that starts quickly. */

import { defineApp } from "seedquake/app";
import { driver } from "./driver.ts";
import engine from "./engine.app.ts";

const args = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", "bin:release/*", "Driver"];

export default defineApp({ ...engine, roles: { db: { ...driver, executable: "java", args } } });
