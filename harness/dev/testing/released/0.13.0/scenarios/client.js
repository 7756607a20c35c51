// A device or a page. It confirms an edit at once and sends it only once, so an outage loses the edit.
import { runNode } from "seedquake/node";

const exchange = async (edits) => {
  const options = { method: "POST", body: JSON.stringify(edits), signal: AbortSignal.timeout(1_000) };
  return (await fetch("http://server:3000/", options)).json();
};

runNode((ctx) => {
  let log = [];
  let outbox = [];
  setInterval(async () => {
    const sent = [...outbox];
    const answer = await exchange(sent).catch(() => undefined);
    if (answer !== undefined) log = answer;
    if (answer !== undefined || process.env.BUG !== "fixed") outbox = outbox.filter((edit) => !sent.includes(edit));
  }, 1_100);
  return {
    onRequest(request) {
      const { f, item } = request.op;
      if (f !== "read") outbox.push({ f, item });
      const all = [...log, ...outbox];
      const items = new Set(all.map((edit) => edit.item));
      for (const edit of all) if (edit.f === "remove") items.delete(edit.item);
      ctx.reply(request, f === "read" ? [...items] : null);
    },
  };
});
