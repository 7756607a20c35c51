/** What the simulator guarantees to programs with reliable links and to the sockets and files of apps, under every combination of faults. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { stringify } from "yaml";
import { writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { catalogueFor } from "../../../project/load.ts";
import { assertForAll, faultLists, ofConnections, ofLinks, ofNodes, ofProcesses, target } from "./fault-lists.ts";
import { assertIdleWhileStopped, assertSyncsSurvive } from "./traces.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-guarantees-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/seedquake"), "junction");

async function load(name: string, keys: object) {
  const file = join(folder, name);
  writeFiles(folder, { [name]: stringify(keys) });
  return [await catalogueFor(new URL("../../../registry.ts", import.meta.url).href, [file]), file, keys] as const;
}

const program = (startMs: number) => `
  import { runNode } from "seedquake/node";
  runNode(async (ctx) => {
    // Messages before the first connection belong to it. Those between two connections have the number -1, and must be lost.
    const links = new Map(ctx.peers.map((peer) => [peer, { sent: 0, got: 0, state: "first" }]));
    const send = (peer) => ctx.send(peer, { type: "tick", number: links.get(peer).state === "closed" ? -1 : ++links.get(peer).sent });
    let waiting = [];
    setInterval(() => ctx.peers.forEach(send), 80);
    await ctx.sleep(${startMs});
    return {
      onConnect(peer) {
        const link = links.get(peer);
        if (link.state === "open") throw new Error("a second onConnect");
        links.set(peer, { sent: link.state === "first" ? link.sent : 0, got: 0, state: "open" });
        send(peer);
      },
      onDisconnect(peer) {
        if (links.get(peer).state !== "open") throw new Error("onDisconnect without a connection");
        links.get(peer).state = "closed";
      },
      onMessage(from, { number }) {
        const link = links.get(from);
        if (link.state !== "open") throw new Error("a message without a connection");
        if (number !== ++link.got) throw new Error("message " + number + " in place of " + link.got);
        for (const { request, unheard } of waiting) if (unheard.delete(from) && unheard.size === 0) ctx.reply(request, request.op.value);
        waiting = waiting.filter(({ unheard }) => unheard.size > 0);
      },
      onRequest: (request) => void waiting.push({ request, unheard: new Set(ctx.peers) }),
    };
  });`;

/** Two kills during one pause, and a kill between the effects of another node. Fewer than 1 in 200 generated lists have these. */
const rareLists = [
  [
    { kill: "n1", every: "100ms..700ms", for: "1ms" },
    { pause: "n1", every: "100ms..700ms", for: "900ms" },
  ],
  [{ kill: "n3", before: { send: "any", by: "n1", nth: 21 }, for: "1ms" }],
];

it.each([0, 700])("a reliable link delivers once and in order to a program that takes %i ms to start", async (startMs) => {
  writeFiles(folder, { [`node-${startMs}.mjs`]: program(startMs) });
  const nodes = ["n1", "n2", "n3"];
  const scenario = await load(`program-${startMs}.yaml`, {
    program: `./node-${startMs}.mjs`,
    nodes,
    clients: 1,
    network: { reliable: true },
    workload: { echo: { operations: 2, within: "2s" } },
  });
  const templates = [...ofLinks, ...ofNodes, ...ofConnections, ...ofConnections, ...ofProcesses, { "half-open": target }];
  const lists = faultLists(templates, nodes, ["send", "timer"]);
  await assertForAll(...scenario, lists, 40, ({ trace }) => assertIdleWhileStopped(trace, ["connect", "disconnect"]), rareLists);
});

const app = (entry: string) => `
  import { defineApp } from "seedquake/app";
  export default defineApp({ roles: { app: { entry: "./${entry}", nodes: 2 } }, operate: (op) => op.value });`;
const appNodes = ["app1", "app2"];
const appKeys = { clients: 1, workload: { echo: { operations: 2, within: "2s" } } };

it("a socket delivers once and in order, a synced write survives, and a stopped process does nothing", async () => {
  writeFiles(folder, {
    "numbers.app.mjs": app("numbers.mjs"),
    "numbers.mjs": `
      import fs from "node:fs";
      import net from "node:net";
      const file = fs.openSync("/data/count", "a+");
      fs.fsyncSync(fs.openSync("/data", "r"));
      console.log("recovered " + fs.fstatSync(file).size);
      setInterval(() => {
        try {
          fs.writeSync(file, "x");
          fs.fsyncSync(file);
          console.log("synced " + fs.fstatSync(file).size);
        } catch {}
      }, 150);

      function number(socket) {
        const own = Math.random();
        let [sent, got, rest, peer, isClosed] = [0, 0, "", undefined, false];
        const timer = setInterval(() => socket.writable && socket.write(own + " " + ++sent + "\\n"), 80);
        socket.on("error", () => {}).on("close", () => {
          isClosed = true;
          clearInterval(timer);
        });
        socket.on("data", (data) => {
          if (isClosed) throw new Error("data after close");
          const lines = (rest + data).split("\\n");
          rest = lines.pop();
          for (const line of lines) {
            peer ??= line.split(" ")[0];
            if (line !== peer + " " + ++got) throw new Error(line + " in place of " + peer + " " + got);
          }
        });
        return socket;
      }
      net.createServer(number).listen(3000);
      const dial = () => number(net.connect(3000, process.env.HOSTNAME === "app1" ? "app2" : "app1")).on("close", () => setTimeout(dial, 50));
      dial();`,
  });
  const scenario = await load("numbers.yaml", { app: "./numbers.app.mjs", ...appKeys });
  const templates = [...ofLinks, ...ofNodes, ...ofConnections, ...ofProcesses, { "full-disk": target }, { "slow-sync": target }];
  await assertForAll(
    ...scenario,
    faultLists(templates, appNodes, ["send", "timer", "write", "sync"]),
    50,
    ({ trace }) => {
      assertIdleWhileStopped(trace, ["write", "append"]);
      assertSyncsSurvive(trace);
    },
    [["kill", "power-cut"].map((word) => ({ [word]: "app1", before: { sync: "any", by: "app1", nth: 3 } }))],
  );
});

it("data reaches a process that nothing else wakes, as long as its connection lasts", async () => {
  writeFiles(folder, {
    "token.app.mjs": app("token.mjs"),
    "token.mjs": `
      import net from "node:net";
      const pass = (socket) => socket.on("error", () => console.log("broken")).on("data", (data) => {
        if (Number(data) === 40) console.log("done");
        else socket.write(String(Number(data) + 1));
      });
      net.createServer(pass).listen(3000);
      if (process.env.HOSTNAME === "app2") setTimeout(() => pass(net.connect(3000, "app1")).write("1"), 20);`,
  });
  const scenario = await load("token.yaml", {
    app: "./token.app.mjs",
    ...appKeys,
    workload: { echo: { operations: 2, within: "60s" } },
  });
  const lists = faultLists([...ofLinks, ...ofNodes], appNodes, ["send"], [1, 30, 150, 400]).map((list) =>
    list.filter((item) => !("every" in item)),
  );
  await assertForAll(...scenario, lists, 50, ({ trace }) =>
    expect(trace.flatMap((record) => (record.kind === "log" ? record.message : [])).join()).toMatch(/done|broken/),
  );
});
