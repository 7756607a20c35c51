/** Uses the app as a person would. An edit counts as saved once the page says so. */

import { runNode } from "seedquake/node";

const buttons = () => [...document.querySelectorAll("[title=Remove]")];

runNode(async (ctx) => {
  while (document.querySelector("form") === null) await ctx.sleep(10);
  return {
    async onRequest(request) {
      const { f, item } = request.op;
      if (f === "read")
        return ctx.reply(
          request,
          buttons().map(({ value }) => value),
        );
      const button = f === "add" ? document.querySelector("[type=submit]") : buttons().find(({ value }) => value === item);
      if (button === undefined) return ctx.reply(request, false);
      if (f === "add") document.querySelector("input").value = item;
      button.click();
      for (let tries = 0; tries < 100; tries++) {
        await ctx.sleep(10);
        if (document.querySelector("output").textContent === `Saved: ${f} ${item}`) return ctx.reply(request, null);
      }
    },
  };
});
