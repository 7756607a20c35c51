// Keeps its sum in a file. With SYNC it makes sure that the file is on the disk before it answers.
import { readFileSync } from "node:fs";
import { open, rename } from "node:fs/promises";
import express from "express";

let count = 0;
try {
  count = Number(readFileSync("/data/count", "utf8"));
} catch {}
let last = Promise.resolve();

async function save(next) {
  const file = await open("/data/count.new", "w");
  await file.writeFile(String(next));
  if (process.env.SYNC) await file.sync();
  await file.close();
  await rename("/data/count.new", "/data/count");
  if (!process.env.SYNC) return;
  const folder = await open("/data");
  await folder.sync();
  await folder.close();
}

const app = express();
app.use(express.json());
app.get("/counter", (_request, response) => response.json({ count }));
app.post("/counter/add", (request, response, next) => {
  last = last
    .then(async () => {
      await save(count + request.body.by);
      count += request.body.by;
      response.json({ count });
    })
    .catch(next);
});
app.listen(3000);
