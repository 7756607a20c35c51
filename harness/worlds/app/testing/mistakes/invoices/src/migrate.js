import { readdirSync, readFileSync } from "node:fs";
import { db } from "./db.js";

for (const name of readdirSync("migrations").sort()) db.exec(readFileSync(`migrations/${name}`, "utf8"));
db.close();
