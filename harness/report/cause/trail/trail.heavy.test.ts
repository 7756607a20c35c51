/** Stories follow a lost, repeated or revived value through real runs of devices, pages and programs. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { prepareFile, writeFiles } from "../../../hosts/nodejs/testing/project.ts";
import { maskingOf, withoutSecrets } from "../../../run/secrets.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { lastLinesOf } from "../../servers/failure/last-lines.ts";
import { causeOf } from "../cause.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-trail-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/seedquake"), "junction");

const secret = "k3y-of-the-device";
let count = 0;

/** `files` gets the name under which this case is written. */
async function tell(files: (name: string) => Readonly<Record<string, string>>, scenario: (name: string) => string) {
  const name = `case${++count}`;
  writeFiles(folder, { ...files(name), [`${name}.yaml`]: `format: 11\nseed: 1\nheal: 2s\nsettle: 3s\n${scenario(name)}` });
  const prepared = await prepareFile(join(folder, `${name}.yaml`));
  const run = await inMacrotask(() => runTraced(prepared, 1));
  const { headline, steps, nearest } = causeOf(
    withoutSecrets(run, maskingOf([{ KEY: secret }])),
    prepared.workload,
    undefined,
    true,
  )!;
  const told = steps.flatMap(({ who, text, details = [] }) => [text, ...details].map((line) => `${who} ${line}`)).join("\n");
  return { prepared, run, headline, told, ending: nearest };
}

const addition = "{ id: o1, client: c1, at: 1s, f: add, replica: device1, item: shyFly }";
const glue = (code: string, handlers = ""): string => `import { runNode } from "seedquake/node";
  runNode(async (ctx) => {
    let items = [];
    ${code}
    return { ${handlers} async onRequest(request) {
      if (request.op.f !== "read") await edit(request.op);
      ctx.reply(request, request.op.f === "read" ? items : null);
    } };
  });`;

function tellApp(device: string, server: string, { plan = addition, faults = "[]", role = "nodes: 2, entry" } = {}) {
  const nodes = role.includes("page") ? "" : "nodes: { device: [device1, device2], server: [server] }\n";
  return tell(
    (name) => ({
      [`${name}-device.mjs`]: device,
      [`${name}-server.mjs`]: server,
      [`${name}.app.mjs`]: `import { defineApp } from "seedquake/app";
        export default defineApp({ roles: { device: { ${role}: "./${name}-device.mjs" }, server: { entry: "./${name}-server.mjs" } } });`,
    }),
    (name) => `app: ./${name}.app.mjs\n${nodes}clients: { names: [c1] }\nnetwork: { latency: 3ms }
workload: { edits: { operations: 2, within: 2s } }\nfaults: ${faults}\nplan: [${plan}]`,
  );
}

/** It acknowledges each write, and passes nothing on. */
const forgetful = `import net from "node:net";
  net.createServer((socket) => socket.on("error", () => {}).on("data", () => socket.write('{"a":"ack"}'))).listen(3000);`;
const overSocket = (encode: string): string => `
  const { connect } = await import("node:net");
  const { deflateSync, inflateSync } = await import("node:zlib");
  const socket = connect(3000, "server").on("error", () => {}).resume();
  const edit = ({ item }) => { items.push(item); socket.write(${encode}); };`;
const compressed = overSocket("deflateSync(JSON.stringify({ item, again: item }))");

it("shows the message with a lost item and its response, by their names and without secrets", async () => {
  const { told, ending } = await tellApp(glue(overSocket(`JSON.stringify({ a: "put", key: "${secret}", item })`)), forgetful);
  expect(told).toMatch(/^device1 sends put \{key: "\$KEY", item: shyFly\} to server/m);
  expect(told).toMatch(/^server receives what device1 sent at 1000.*\nserver sends ack to device1/m);
  expect(ending).toMatch(
    /^shyFly last appears at 1003\S+ ms, when server received it from device1\. It was not found in any message that reached device2\.$/,
  );
});

it("shows the message of another edit that the failure needs", async () => {
  const device = glue(
    overSocket("JSON.stringify({ item })").replace(
      "items.push(item)",
      "if (item === 'calmElk') socket.write('reset'); else items.push(item)",
    ),
  );
  const plan = `${addition}, { id: o2, client: c1, at: 1.5s, f: add, replica: device1, item: calmElk }`;
  const { told } = await tellApp(device, forgetful, { plan });
  expect(told).toMatch(/^device1 sends a message \{item: shyFly\} to server/m);
  expect(told).toMatch(/^device1 sends a message \{item: calmElk\} to server/m);
});

it("shows the page of changes that skipped the item, and no rename without the sync before it", async () => {
  const server = `import { createServer } from "node:http";
    const rows = [];
    createServer(async (request, response) => {
      if (request.method === "GET") {
        const after = Number(request.url.split("=")[1]);
        const page = rows.slice(after).filter((row) => after > 0 || row.item !== "shyFly");
        return response.end(JSON.stringify({ rows: page, cursor: rows.length }));
      }
      for await (const chunk of request) rows.push(JSON.parse(chunk), { item: null });
      response.end(JSON.stringify({ rows }));
    }).listen(3000);`;
  const device = glue(`
    const fs = await import("node:fs");
    let cursor = 0;
    const save = (data) => {
      const file = fs.openSync("/data/items.new", "w");
      fs.writeSync(file, JSON.stringify(data));
      fs.fsyncSync(file);
      fs.closeSync(file);
      fs.renameSync("/data/items.new", "/data/items");
    };
    save([]);
    setInterval(async () => {
      const page = await (await fetch("http://server:3000/rows?after=" + cursor)).json();
      items.push(...page.rows.flatMap(({ item }) => item ?? []));
      cursor = page.cursor;
    }, 700);
    const edit = async ({ item }) => {
      items.push(item);
      save(items);
      await fetch("http://server:3000/rows", { method: "POST", body: JSON.stringify({ item }) });
    };`);
  const { told } = await tellApp(device, server);
  expect(told).toMatch(/^server responds to GET \/rows\?after=0 from device\d without shyFly: .*cursor: 2/m);
  expect(told).not.toMatch(/writes \[shyFly\] to [^;]*; renames/);
});

it("shows the empty page of a server that never sends the item, and does not blame the glue for one item", async () => {
  const server = `import { createServer } from "node:http";
    createServer((request, response) => request.resume().on("end", () => response.end('{"rows":[]}'))).listen(3000);`;
  const device = glue(`setInterval(() => fetch("http://server:3000/changes"), 700);
    const edit = async ({ item }) => {
      items.push(item);
      await fetch("http://server:3000/rows", { method: "POST", body: JSON.stringify({ item }) });
    };`);
  const { told, run } = await tellApp(device, server);
  expect(told).toMatch(/^server responds to GET \/changes from device2 without shyFly: \{rows: \[\]\}/m);
  expect(run.violation!.sentence).toMatch(/^diverged: .* unlike device1\.$/);
});

it("shows a write in a shared helper with its caller", async () => {
  writeFiles(folder, {
    "files.mjs": `import { writeFileSync } from "node:fs";
      export const save = (name, data) => writeFileSync("/data/" + name, JSON.stringify(data));`,
  });
  const device = glue(`const { save } = await import("./files.mjs");
    save("settings", {});
    const edit = ({ item }) => save("items", items = [item]);`);
  const { told } = await tellApp(device, forgetful);
  expect(told).toMatch(/^device1 writes \[shyFly\] to \/data\/items \(files\.mjs:2, called from case\d+-device\.mjs:6\)/m);
});

it("does not take a longer word for the item", async () => {
  const { ending } = await tellApp(glue(overSocket("JSON.stringify({ item: item + 's' })")), forgetful);
  expect(ending).toBe("shyFly was not found in any message or write.");
});

it.each([
  ["base64 inside a text", "'42' + JSON.stringify(['put', btoa('\\x01' + item)])"],
  ["base64 without padding", "JSON.stringify({ u: Buffer.from('\\x01' + item).toString('base64url') })"],
  ["hexadecimal", "JSON.stringify({ u: Buffer.from(item).toString('hex') })"],
  ["a list of bytes", "JSON.stringify([1, ...Buffer.from(item)])"],
  ["a byte array that JSON has made an object", "JSON.stringify(new TextEncoder().encode(item))"],
  ["escaped JSON inside a text", "'42' + JSON.stringify(['a\\n' + item])"],
  ["a form", "'doc=' + encodeURIComponent(JSON.stringify([item]))"],
])("finds an item in %s", async (_, encode) => {
  const { ending } = await tellApp(glue(overSocket(encode)), forgetful);
  expect(ending).toMatch(/^shyFly last appears at 1003\S+ ms, when server received it from device1\./);
});

it("does not say that compressed data in base64 lacks the item", async () => {
  const encode = "JSON.stringify({ u: deflateSync(JSON.stringify({ item, again: item })).toString('base64') })";
  const { ending } = await tellApp(glue(overSocket(encode)), forgetful);
  expect(ending).toMatch(/^shyFly was not found in any readable message or write\. It could not be seen in 1 message /);
});

it("gives the size that a binary message had before its secret was masked", async () => {
  const { told } = await tellApp(glue(overSocket(`"\\x01" + item + "\\x01${secret}"`)), forgetful);
  expect(told).toMatch(/^device1 sends a message \(25 bytes: shyFly \.\. \$KEY\) to server/m);
});

it("says that a message never arrives, and names the fault in the headline", async () => {
  const faults = "[{ partition: [[device1], [device2, server]], at: 500ms, for: 1s }, { disconnect: device1, at: 1.1s }]";
  const { told, headline, run, prepared } = await tellApp(glue(overSocket("JSON.stringify({ item })")), forgetful, { faults });
  expect(told).toMatch(/^device1 sends a message \{item: shyFly\} to server, which never arrives/m);
  expect(headline).toMatch(/ The failure needs the partition at 500\.000 ms and the disconnect at 1100\.000 ms\.$/);
  // Once final requests are in the plan, shrinking may keep a fault only because the signature has it.
  const adopted = { ...run, plan: { ...run.plan, finalRound: 1 } };
  expect(causeOf(adopted, prepared.workload, undefined, true)!.headline).not.toContain("The failure needs");
});

it("does not say that a compressed message lacks the item, also if the decoder throws", async () => {
  const { told, ending } = await tellApp(glue(compressed, "decodeMessage() { throw new Error('no'); },"), forgetful);
  expect(told).toMatch(/^device1 sends a message \(\d+ bytes.*; decodeMessage threw Error: no\) to server/m);
  expect(ending).toBe(
    "shyFly was not found in any readable message or write. It could not be seen in 1 message since its addition, which is binary or cut off.",
  );
});

it("shows what the glue decodes, which changes nothing in the run", async () => {
  const decoder = `decodeMessage(bytes, from) {
    items.length = 0;
    try { console.log(Date.now()); } catch {}
    return { type: "zipped", from, ...JSON.parse(inflateSync(bytes)), again: undefined, id: "${secret}" };
  },`;
  const { told, run, prepared } = await tellApp(glue(compressed, decoder), forgetful);
  expect(told).toMatch(/^device1 sends zipped \{from: device1, item: shyFly, id: "\$KEY"\} to server/m);
  const untraced = await inMacrotask(() => runOnce(prepared, 1));
  expect([untraced.digest, untraced.violation!.sentence]).toEqual([run.digest, run.violation!.sentence]);
});

it("shows both HTTP requests with an item that is repeated", async () => {
  const server = `import http from "node:http"; import { json } from "node:stream/consumers";
    const items = [];
    http.createServer(async (request, response) => { items.push(...(await json(request))); response.end(JSON.stringify(items)); }).listen(3000);`;
  const device = glue(`
    const push = async (added) => { items = await (await fetch("http://server:3000/push", { method: "POST", body: JSON.stringify(added) })).json(); };
    setInterval(push, 700, []);
    const edit = async ({ item }) => { await push([item]); await push([item]); };`);
  const { told, ending } = await tellApp(device, server);
  expect(told).toMatch(/^device1 sends POST \/push \[shyFly\] to server/m);
  expect(ending).toMatch(/^server received shyFly a second time at \S+ ms, from device1\.$/);
});

it("shows where a revived item comes back into a state", async () => {
  const device = glue(
    `const edit = ({ f, item }) => { items = f === "add" ? [item] : []; };
    setTimeout(() => (items = ["shyFly"]), 1800);`,
    "inspect: () => ({ items }),",
  );
  const plan = `${addition}, { id: o2, client: c1, at: 1.5s, f: remove, replica: device1, item: shyFly }`;
  const { told, ending } = await tellApp(device, forgetful, { plan });
  expect(told).toMatch(/^device1 no longer has shyFly in its state$[\s\S]*^device1 has shyFly in its state again$/m);
  expect(ending).toMatch(/^shyFly came back into the state of device1 at /);
});

it("follows an item through the storage of a page, until it is overwritten", async () => {
  const page = glue(`
    const db = await new Promise((resolve) => {
      const request = indexedDB.open("notes");
      request.onupgradeneeded = () => request.result.createObjectStore("docs");
      request.onsuccess = () => resolve(request.result);
    });
    const save = (list) => db.transaction("docs", "readwrite").objectStore("docs").put({ list: new Set(list) }, "doc");
    const edit = ({ item }) => {
      localStorage.setItem("draft", JSON.stringify([item]));
      save([item]);
      setTimeout(save, 200, []);
    };`);
  const { told, ending } = await tellApp(page, forgetful, { role: "profiles: 1, tabs: 2, page" });
  expect(told).toMatch(/^device1 .*shyFly.*localStorage|^device1 .*localStorage.*shyFly/m);
  expect(told).toMatch(/^device1 writes \{list: \[shyFly\]\} to "doc" in docs/m);
  expect(told).toMatch(/^device1 overwrites "doc" in docs, which had shyFly, with \{list: \[\]\}/m);
  expect(ending).toMatch(/when device1 wrote it to "doc" in docs\. It left "doc" in docs at /);
});

/** A node passes each value on, with numbers that look like values. Its peer ignores the second one. */
function tellProgram(encode: string, handlers = "") {
  const program = `import { runNode } from "seedquake/node";
    runNode((ctx) => {
      const items = [];
      return { ${handlers}
        onStart: () => ctx.broadcast({ a: "hello", version: 2 }),
        onMessage(from, message) { if (message.a !== "hello" && items.length === 0) items.push(1); },
        onRequest(request) {
          const { f, value } = request.op;
          if (f === "add") items.push(value), ctx.broadcast(${encode});
          ctx.reply(request, f === "read" ? items : null);
        },
      };
    });`;
  return tell(
    (name) => ({ [`${name}.mjs`]: program }),
    (name) => `program: ./${name}.mjs\nnodes: [n0, n1]\nclients: { names: [c1], target: leader }\nnetwork: { latency: 1ms }
workload: { g-set: { operations: 2, within: 2s } }\ncheck: [converges]
plan: [{ id: o1, client: c1, at: 1s, f: add, value: 1 }, { id: o2, client: c1, at: 1.5s, f: add, value: 2 }]`,
  );
}

it("finds a small number only in the field that has the submitted values", async () => {
  const { told, ending } = await tellProgram('{ a: "put", version: 3 - value, insert: value }');
  expect(told).toMatch(/^n\d sends put \{version: 1, insert: 2\} to n\d$/m);
  expect(told).not.toMatch(/^n\d sends (?:hello|put) \{version: 2/m);
  expect(ending).toMatch(
    /^2 last appears at 150\S+ ms, when n\d received it from n\d\. So short a value was sought only in the field `insert`\.$/,
  );
});

it("says nothing of a small number that it cannot find", async () => {
  expect((await tellProgram("Uint8Array.of(value)")).ending).toBeUndefined();
});

it("shows what the glue of a program decodes", async () => {
  const decoder = 'decodeMessage: (message) => (message.a ? undefined : { type: "put", insert: message[0] }),';
  const { told } = await tellProgram("Uint8Array.of(value)", decoder);
  expect(told).toMatch(/^n\d receives put \{insert: 2\} from n\d/m);
});

it("does not say that an item last appears when it enters a state that keeps it", async () => {
  const device = glue("const edit = ({ item }) => items.push(item);", "inspect: () => ({ items }),");
  const { ending } = await tellApp(device, forgetful);
  expect(ending).toMatch(/^shyFly came into the state of device1 at 1000\S+ ms\./);
  expect(ending).not.toMatch(/last appears|It left/);
});

it("says which tabs got the broadcast of an item", async () => {
  const page = glue(`const channel = new BroadcastChannel("edits");
    const edit = ({ item }) => { items.push(item); channel.postMessage(item); };`);
  const { ending } = await tellApp(page, forgetful, { role: "tabs: 2, page" });
  expect(ending).toMatch(/^shyFly last appears at \S+ ms, when device1 broadcast it to device2\./);
});

it("decodes the bytes of a protocol for its story, with the same digest", async () => {
  const protocol = (decoder: string): string => `export const protocol = {
    name: "flipped", description: "", transport: "datagram", roles: [{ name: "server", default: 2, min: 2 }], workloads: ["edits"],
    client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
    ${decoder}
    create(ctx) {
      const items = [];
      return { onMessage() {}, onRequest(request) {
        const { f, item } = request.op;
        if (f === "add") items.push(item), ctx.broadcast({ bytes: new TextEncoder().encode(item).map((byte) => ~byte) });
        ctx.reply(request, f === "read" ? [...items] : null);
      } };
    },
  };`;
  const tellWith = (decoder: string) =>
    tell(
      (name) => ({ [`${name}.mjs`]: protocol(decoder) }),
      (name) => `protocol: ./${name}.mjs\nnodes: [n1, n2]\nclients: { names: [c1] }\nnetwork: { latency: 3ms }
workload: { edits: { operations: 2, within: 2s } }\nfaults: []\nplan: [${addition.replace("device1", "n1")}]`,
    );
  const plain = await tellWith("");
  const decoded = await tellWith(
    'decodeMessage: ({ bytes }) => ({ type: "put", item: new TextDecoder().decode(bytes.map((byte) => ~byte)) }),',
  );
  expect(plain.ending).toContain("could not be seen");
  expect(decoded.ending).toMatch(/^shyFly last appears at \S+ ms, when n2 received it from n1/);
  expect(decoded.told).toMatch(/put \{item: shyFly\}/);
  expect(decoded.run.digest).toBe(plain.run.digest);
});

it("shows the read that found nothing, and the line that called the helper of a request", async () => {
  const server = `import http from "node:http";
    http.createServer((request, response) => request.resume().on("end", () => response.end(request.method === "GET" ? '{"items":[]}' : "ok"))).listen(3000);`;
  const device = glue(`
    const call = (method, body) => fetch("http://server:3000/items", { method, body }).then((response) => response.text());
    setInterval(() => call("GET"), 700);
    const edit = ({ item }) => call("POST", JSON.stringify({ items: [item] }));`);
  const { told } = await tellApp(device, server);
  expect(told).toMatch(/^device1 sends POST \/items \{items: \[shyFly\]\} to server \(\S+:5, called from \S+:7\)$/m);
  expect(told).toMatch(/^server responds to GET \/items from device\d without shyFly: \{items: \[\]\}/m);
});

it("does not say that a response lacks a short item that it has in another field", async () => {
  const protocol = `export const protocol = {
    name: "noted", description: "", transport: "datagram", roles: [{ name: "server", default: 2, min: 2 }], workloads: ["edits"],
    client: { target: "any", tryMs: 100, timeoutMs: 300, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
    create(ctx) {
      const items = [];
      const next = { put: { type: "ack", note: "ok" }, ack: { type: "get", entry: 1 }, get: { type: "got", item: null, note: "ab" } };
      return { onMessage(from, { type }) { if (next[type]) ctx.send(from, next[type]); }, onRequest(request) {
        const { f, item } = request.op;
        if (f === "add") items.push(item), ctx.send("n2", { type: "put", entry: 1, item });
        ctx.reply(request, f === "read" ? [...items] : null);
      } };
    },
  };`;
  const { told } = await tell(
    (name) => ({ [`${name}.mjs`]: protocol }),
    (name) => `protocol: ./${name}.mjs\nnodes: [n1, n2]\nclients: { names: [c1] }\nnetwork: { latency: 3ms }
workload: { edits: { operations: 2, within: 2s } }\nfaults: []\nplan: [{ id: o1, client: c1, at: 1s, f: add, replica: n1, item: ab }]`,
  );
  expect(told).toContain("n2 responds to get {entry: 1} from n1: got {note: ab}");
});

it("quotes the error that only the wrong replica printed", async () => {
  const device = glue(`console.log("starting");
    if (ctx.id === "device2") setTimeout(() => console.error("consumer name already in use"), 50);
    const edit = ({ item }) => items.push(item);`);
  const { run } = await tellApp(device, forgetful);
  expect(lastLinesOf(run).join("\n")).toMatch(
    /^\nunusual lines that device2 printed last:\n.* ms: consumer name already in use$/,
  );
});

it("does not say that compressed text in localStorage lacks the item", async () => {
  const page = glue(`const edit = ({ item }) => localStorage.setItem("notes", "\\x01" + [...item].reverse().join(""));`);
  const { ending } = await tellApp(page, forgetful, { role: "tabs: 2, page" });
  expect(ending).toMatch(/^shyFly was not found in any readable message or write\. It could not be seen in 1 write /);
});

it("counts a pause that holds back only the rest of a handler", async () => {
  const page = glue(`const edit = ({ item }) => localStorage.setItem("notes", item);`);
  const faults = "[{ name: held, pause: storage-commit, when: { fact: storage-commit, nth: 1 }, for: 1ms }]";
  const { run, headline } = await tellApp(page, forgetful, { role: "tabs: 2, page", faults });
  expect(run.effects["held"]).toBeGreaterThan(0);
  expect(headline).toContain("after the faults had ended");
});
