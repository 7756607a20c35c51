/** The counter as it should be: the file is synced before it gets its name, and the folder before anybody hears of it. */

import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { file, serveCounter } from "./serve.ts";

async function syncFolder(): Promise<void> {
  const folder = await open(dirname(file));
  await folder.sync();
  await folder.close();
}

// A process that was killed just after its rename has left a sum that is not durable yet, and clients are about to read it.
await syncFolder();

await serveCounter(async (count) => {
  const written = await open(`${file}.new`, "w");
  await written.writeFile(String(count));
  await written.sync();
  await written.close();
  await rename(`${file}.new`, file);
  await syncFolder();
});
