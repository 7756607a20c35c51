/** A device keeps each edit in its outbox until Redis has acknowledged it. Redis has a set of all edits, so sending one twice does no harm. */

import { type EditOperation, runNode } from "seedquake/node";
import { send } from "../redis-sentinel/resp.ts";

runNode<never, EditOperation>((ctx) => {
  let stored: readonly string[] = [];
  const outbox = new Set<string>();

  async function synchronize(): Promise<void> {
    const signal = AbortSignal.timeout(2_000);
    const sent = [...outbox];
    if (sent.length > 0) await send("redis", 6379, `SADD edits ${sent.join(" ")}`, signal);
    stored = (await send("redis", 6379, "SMEMBERS edits", signal)) as string[];
    for (const edit of sent) outbox.delete(edit);
  }
  const repeat = (): Promise<unknown> =>
    synchronize()
      .catch(() => {})
      .then(() => setTimeout(repeat, 1_000));
  void repeat();

  return {
    onRequest(request) {
      const { op } = request;
      if (op.f === "add" || op.f === "remove") outbox.add(`${op.f}:${op.item}`);
      const edits = new Set([...stored, ...outbox]);
      const added = [...edits].flatMap((edit) => (edit.startsWith("add:") ? edit.slice("add:".length) : []));
      ctx.reply(request, op.f === "read" ? added.filter((item) => !edits.has(`remove:${item}`)) : null);
    },
  };
});
