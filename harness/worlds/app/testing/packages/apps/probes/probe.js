// Each probe prints one result, which must be the same in Node and in the simulator.
import { once } from "node:events";

export async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

export function finish(...result) {
  console.log(`result ${JSON.stringify(result)}`);
  process.exit();
}
