/** What every node here shares: it reads messages from its standard input, and writes its own to the standard output. */

import { createInterface } from "node:readline";

export const node = { id: "", all: [], peers: [] };
const waiting = new Map();
let sent = 0;

export function send(dest, body) {
  console.log(JSON.stringify({ src: node.id, dest, body }));
}

/** Settles with the answer, which may be an error. */
export function ask(dest, body) {
  send(dest, { ...body, msg_id: ++sent });
  return new Promise((resolve) => waiting.set(sent, resolve));
}

/** `handlers`: by the type of a request, a function that returns the fields of its answer. */
export function serve(handlers) {
  const init = ({ node_id, node_ids }) =>
    void Object.assign(node, { id: node_id, all: node_ids, peers: node_ids.filter((id) => id !== node_id) });
  createInterface({ input: process.stdin }).on("line", async (line) => {
    const { src, body } = JSON.parse(line);
    if (body.in_reply_to !== undefined) {
      waiting.get(body.in_reply_to)?.(body);
      waiting.delete(body.in_reply_to);
      return;
    }
    const fields = await { init, ...handlers }[body.type](body, src);
    if (body.msg_id !== undefined) send(src, { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id });
  });
}
