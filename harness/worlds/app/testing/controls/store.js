// A counter in a log file, correct under every fault that a single disk can survive. One line of TCP in, one line out.
// BUG plants one of the mistakes of kernel.yaml.
import { appendFileSync, closeSync, fsyncSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";
import { createServer } from "node:net";
import { createInterface } from "node:readline";

const { BUG } = process.env;

// After an error of the disk nothing is known of the file, so the process starts over and reads it again.
process.on("uncaughtException", (error) => {
  if (error.code !== "ENOSPC" && error.code !== "EIO") throw error;
  process.exit(1);
});

const log = openSync("/data/log", "a+");
const [whole] = (BUG === "trusts-tail" ? /^.*/s : /^(?:-?\d+\n)*/).exec(readFileSync(log, "utf8"));
ftruncateSync(log, whole.length);
// A killed process may have left a line that is not durable yet, and it is about to be read.
fsyncSync(log);
const folder = openSync("/data");
fsyncSync(folder);
closeSync(folder);
let count = whole.split("\n").reduce((sum, line) => sum + (Number(line) || 0), 0);

createServer((socket) => {
  const lines = createInterface({ input: socket }).on("error", () => {});
  socket.on("error", () => {});
  lines.on("line", (line) => {
    if (line !== "") {
      (BUG === "writes-once" ? writeSync : appendFileSync)(log, `${line}\n`);
      try {
        fsyncSync(log);
      } catch (error) {
        if (BUG !== "syncs-again") throw error;
        fsyncSync(log);
      }
      count += Number(line);
    }
    socket.end(`${count}\n`);
  });
}).listen(7000);
