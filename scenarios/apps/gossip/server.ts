/** A replica of a set. It tells its peers of each new element, and with RESEND of all that it has, again and again. */

import { createServer } from "node:http";

const elements = new Set<number>();
const peers = process.env["PEERS"]!.split(",");

function tell(values: readonly number[]): void {
  for (const peer of peers)
    fetch(`http://${peer}:3000/merge?${values.join(",")}`, { signal: AbortSignal.timeout(200) }).then(
      (response) => response.text(),
      () => {},
    );
}

createServer((request, response) => {
  const [path, list = ""] = request.url!.split("?");
  const values = list === "" ? [] : list.split(",").map(Number);
  for (const value of values) elements.add(value);
  if (path === "/add") tell(values);
  response.end(JSON.stringify([...elements]));
}).listen(3000);

if (process.env["RESEND"] === "yes") setInterval(() => tell([...elements]), 500);
