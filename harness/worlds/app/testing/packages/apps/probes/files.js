import { once } from "node:events";
import { text } from "node:stream/consumers";
import fs from "fs-extra";
import { glob } from "glob";
import { JSONFilePreset } from "lowdb7/node";
import lockfile from "proper-lockfile";
import writeAtomic from "write-file-atomic";
import { finish } from "./probe.js";

await fs.outputJson("store/a.json", [1]);
const release = await lockfile.lock("store/a.json");
const second = await lockfile.lock("store/a.json").catch((error) => error.code);
await writeAtomic("store/a.json", "[2]");
await release();
await (await JSONFilePreset("store/a.json", [])).update((list) => list.push(3));
await once(fs.createWriteStream("store/b").end("b"), "close");
await fs.copy("store", "copy");
finish(second, await fs.readJson("copy/a.json"), await text(fs.createReadStream("copy/b")), (await glob("copy/**")).sort());
