/** Probes of dedicated and shared workers. Their scripts are blobs, which need no server. */

import type { Probe, Step } from "./probe.ts";

/** The code for the URL of a script, in which `key` is that of the probe. */
const urlOf = (script: string): string =>
  `URL.createObjectURL(new Blob(["const key = " + JSON.stringify(key) + ";" + ${JSON.stringify(script)}], { type: "text/javascript" }))`;

/** The page sees what `my.w` posts. */
const start = (script: string, options = "{}"): string =>
  `my.w = new Worker(${urlOf(script)}, ${options}); my.w.onmessage = ({ data }) => see(data);`;

const ofWorker = (name: string, script: string, then = "return heard(1)", options?: string): Probe => ({
  name: `worker: ${name}`,
  steps: [["a", `${start(script, options)} ${then}`]],
});

const join = (name = "key"): string =>
  `my.w = new SharedWorker(localStorage[key], ${name}); my.w.port.onmessage = ({ data }) => see(data); return heard(1)`;
const share = (script: string): Step => ["a", `localStorage[key] = ${urlOf(script)}; ${join()}`];

/** Takes a lock, and keeps a transaction with a write open. Then it calls `ready`. */
const holding = `function hold(ready) {
  const request = indexedDB.open(key);
  request.onupgradeneeded = () => ["s", "t"].forEach((name) => request.result.createObjectStore(name));
  request.onsuccess = () => navigator.locks.request(key, () => new Promise(() => {
    const s = request.result.transaction("s", "readwrite").objectStore("s");
    const again = () => { s.get(0).onsuccess = again; };
    s.put(1, "x").onsuccess = () => { again(); ready(); };
  }));
}`;
const isHeld = "(await navigator.locks.query()).held.some(({ name }) => name === key)";
const findReleased: Step = ["c", `await until(async () => !${isHeld}); await connect(); return [${isHeld}, await storedKeys()]`];

const holder = `${holding} hold(() => postMessage("holds")); onmessage = () => close();`;
const counter = `let count = 0; onconnect = ({ ports: [port] }) => {
  port.postMessage(++count);
  port.onmessage = ({ data }) => (data === "close" ? close() : port.postMessage("has " + count));
};`;
const sharedHolder = `${holding} onconnect = ({ ports: [port] }) => { hold(() => port.postMessage("holds")); port.onmessage = () => close(); };`;
const ask = 'my.w.port.postMessage("ask"); return heard(1)';
const endings = ["reload", "close", "kill"];

const dedicated: Probe[] = [
  ofWorker(
    "a DOMException in a message",
    `const error = new DOMException("text", "ConstraintError"); postMessage([error, new Error("", { cause: error }), new Set([error])]);`,
    "const [[error, { cause }, [member]]] = await heard(1); return [error, cause, member].map((one) => [one instanceof DOMException, one.name, one.message])",
  ),
  ofWorker(
    "no SharedArrayBuffer without cross-origin isolation",
    `postMessage([typeof SharedArrayBuffer, "SharedArrayBuffer" in self, crossOriginIsolated, typeof Atomics])`,
    `return [await heard(1), typeof SharedArrayBuffer, "SharedArrayBuffer" in self]`,
  ),
  ofWorker(
    "its globals",
    `postMessage([typeof window, typeof document, typeof localStorage, typeof SharedWorker, typeof requestIdleCallback, typeof ofPage,
      typeof navigator.sendBeacon, typeof Worker, typeof indexedDB, typeof WebSocket, typeof navigator.locks, typeof BroadcastChannel,
      String(self), self instanceof WorkerGlobalScope, self === globalThis, name, location.protocol]); self.ofWorker = 1;`,
    "self.ofPage = 1; return [await heard(1), typeof ofWorker]",
    '{ name: "n" }',
  ),
  ...["classic", "module"].map((type) =>
    ofWorker(
      `the top level of a ${type} script`,
      `var a = 1; function b() {} let error = "none"; try { importScripts(); } catch ({ name }) { error = name; }
       postMessage([self.a, typeof self.b, this === self, error]);`,
      undefined,
      `{ type: "${type}" }`,
    ),
  ),
  ofWorker(
    "messages wait for its script, and keep their order",
    'onmessage = ({ data }) => postMessage(data); postMessage("first");',
    "for (const n of [1, 2, 3]) my.w.postMessage(n); return heard(4)",
  ),
  ofWorker(
    "a message is lost if the listener comes late",
    'setTimeout(() => { onmessage = ({ data }) => postMessage(data); postMessage("listens"); }, 100);',
    "my.w.postMessage(1); await until(() => seen.length > 0); my.w.postMessage(2); return heard(2)",
  ),
  ofWorker(
    "a buffer is transferred",
    "onmessage = ({ data }) => postMessage([...data]);",
    "const bytes = new Uint8Array([1, 2]); my.w.postMessage(bytes, [bytes.buffer]); return [bytes.length, await heard(1)]",
  ),
  ofWorker(
    "a port is transferred with its waiting messages",
    'onmessage = ({ data, ports }) => { const port = data.get("p"); port.onmessage = (e) => port.postMessage([e.data, port === ports[0]]); };',
    `const { port1, port2 } = new MessageChannel(); port1.onmessage = ({ data }) => see(data); port1.postMessage(1);
     my.w.postMessage(new Map([["p", port2]]), [port2]); port2.postMessage("old"); port1.postMessage(2); return heard(2)`,
  ),
  ofWorker(
    "what cannot be posted",
    "",
    `const { port1 } = new MessageChannel(); const post = (...args) => attempt(() => my.w.postMessage(...args));
     return [await post(() => {}), await post(port1), await post(0, [port1, port1]), await post(0, [port1]), await post(0, [port1])]`,
  ),
  ofWorker(
    "a buffer that has been transferred",
    "",
    `const bytes = new Uint8Array(2), { buffer } = bytes; const post = (...args) => attempt(() => my.w.postMessage(...args));
     return [await post(0, [bytes]), await post(0, [buffer, buffer]), await post(bytes, [buffer]), await post(0, [buffer]), await post(buffer), await post({ bytes })]`,
  ),
  ofWorker(
    "what cannot be posted beside a port",
    "",
    `const post = (value) => attempt(() => my.w.postMessage({ value }, [new MessageChannel().port1]));
     return Promise.all([new Proxy({}, {}), new Proxy([], {}), new Proxy(new Map(), {}), () => {}, new Headers(), Promise.resolve(), new (class {})()].map(post))`,
  ),
  ofWorker(
    "the second argument of postMessage",
    "",
    `const { port1, port2 } = new MessageChannel(), buffer = new ArrayBuffer(1); const post = (second) => attempt(() => my.w.postMessage(0, second));
     const results = await Promise.all(["*", 1, null, {}, [null], ["text"], [{}], { transfer: 1 }, port2, new Set([buffer])].map(post));
     return [results, buffer.byteLength, await attempt(() => port1.postMessage(0, "*"))]`,
  ),
  ofWorker(
    "FileReaderSync",
    `const reader = new FileReaderSync(), blob = new Blob([new Uint8Array([0x80]), new Blob(["a"])], { type: "text/plain" });
     let error; try { reader.readAsText("text"); } catch ({ name }) { error = name; }
     postMessage([reader.readAsText(blob), reader.readAsText(blob, "windows-1252"), reader.readAsBinaryString(blob.slice(1)),
       reader.readAsDataURL(blob), [...new Uint8Array(reader.readAsArrayBuffer(blob))], reader.readAsText(new Blob([])), error]);`,
    "return [await heard(1), typeof FileReaderSync]",
  ),
  ofWorker(
    "what it sends after close()",
    `onmessage = ({ ports: [port] }) => {
       const channel = new BroadcastChannel(key), send = (text) => { channel.postMessage("broadcast " + text); port.postMessage("port " + text); };
       send("before"); close(); send("after"); new BroadcastChannel(key).postMessage("new channel");
     };`,
    `const { port1, port2 } = new MessageChannel(); my.channel = new BroadcastChannel(key); my.channel.onmessage = port1.onmessage = ({ data }) => see(data);
     my.w.postMessage(0, [port2]); return (await heard(3)).sort()`,
  ),
  {
    name: "worker: it gets no events for the network",
    steps: [
      [
        "a",
        `${start(`for (const type of ["online", "offline"]) addEventListener(type, () => postMessage(type));
           onmessage = () => postMessage(navigator.onLine); postMessage(["ononline" in self, "onoffline" in self]);`)} return heard(1)`,
      ],
      ["a", "offline"],
      ["a", "await until(() => !navigator.onLine); await wait(100); my.w.postMessage(0); return heard(1)"],
      ["a", "online"],
      ["a", "await until(() => navigator.onLine); await wait(100); my.w.postMessage(0); return heard(1)"],
    ],
  },
  ofWorker(
    "an error goes to the worker, its object and the page",
    'onerror = (message) => { postMessage("own " + message); }; onmessage = () => postMessage("lives"); throw new Error("x");',
    `my.w.onerror = (event) => see(["object", event.message, event.error]);
     addEventListener("error", (event) => { see(["page", event.message]); event.preventDefault(); });
     await until(() => seen.length > 2); my.w.postMessage(0); return heard(4)`,
  ),
  ofWorker(
    "a rejection stays in the worker",
    'onunhandledrejection = (event) => { postMessage(event.reason); event.preventDefault(); }; Promise.reject("r");',
    'watch(my.w, "object", "error"); watch(self, "page", "error", "unhandledrejection"); return heard(1)',
  ),
  ofWorker(
    "close() ends it after the task",
    'setTimeout(() => postMessage("timer")); close(); postMessage("task"); Promise.resolve().then(() => postMessage("microtask"));',
  ),
  ofWorker(
    "nothing arrives after terminate()",
    "for (const n of [1, 2, 3]) postMessage(n);",
    'my.w.addEventListener("message", () => my.w.terminate()); return heard(1)',
  ),
  ofWorker(
    "a broadcast reaches its own page",
    'new BroadcastChannel(key).postMessage("b");',
    "my.channel = new BroadcastChannel(key); my.channel.onmessage = ({ data }) => see(data); return heard(1)",
  ),
  ofWorker("fetch", 'fetch(location.origin + "/cookie").then(({ status }) => postMessage(status));'),
  ofWorker(
    "Atomics.wait that need not block",
    "const array = new Int32Array(new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true }).buffer); postMessage([Atomics.wait(array, 0, 1), Atomics.wait(array, 0, 0, 0)]);",
  ),
  ...Object.entries({
    "terminate()": "my.w.terminate()",
    "close()": "my.w.postMessage(0)",
    ...Object.fromEntries(endings.map((how) => [`a ${how} of its tab`, how])),
  }).map(
    ([name, end]): Probe => ({
      name: `worker: ${name} releases its lock and aborts its transaction`,
      steps: [["a", `${start(holder)} return heard(1)`], ["c", `return ${isHeld}`], ["a", end], findReleased],
    }),
  ),
  {
    name: "worker: a nested one ends with its parent",
    steps: [
      ["a", `${start(`new Worker(${urlOf(holder)}).onmessage = ({ data }) => postMessage(data);`)} return heard(1)`],
      ["a", "my.w.terminate()"],
      findReleased,
    ],
  },
];

const shared: Probe[] = [
  {
    name: "shared worker: its globals and its event",
    steps: [
      share(`onconnect = (event) => event.source.postMessage([String(self), name === key, typeof postMessage, typeof document,
        typeof requestAnimationFrame, event.data, event.ports.length, event.source === event.ports[0]]);`),
    ],
  },
  {
    name: "shared worker: FileReaderSync, and what it sends after close()",
    steps: [
      ["a", "my.channel = new BroadcastChannel(key); my.channel.onmessage = ({ data }) => see(data)"],
      share(`onconnect = ({ ports: [port] }) => { const channel = new BroadcastChannel(key);
        close(); channel.postMessage("broadcast"); port.postMessage([typeof FileReaderSync, "ononline" in self]); };`),
    ],
  },
  {
    name: "shared worker: a long task of the tab that has started it",
    steps: [share(counter), ["b", join()], ["a", "stop"], ["b", ask], ["a", "resume"]],
  },
  {
    name: "shared worker: one for each URL and name",
    steps: [share(counter), ["b", join()], ["b", join('"other"')], ["a", ask]],
  },
  {
    name: "shared worker: another type of script is an error",
    steps: [
      share(counter),
      ["b", 'watch(new SharedWorker(localStorage[key], { name: key, type: "module" }), "object", "error"); return heard(1)'],
    ],
  },
  ...["reload", "close"].map(
    (how): Probe => ({
      name: `shared worker: it outlives a ${how} of the tab that has started it`,
      steps: [share(counter), ["b", join()], ["a", how], ["b", ask]],
    }),
  ),
  {
    name: "shared worker: a kill of the tab that has started it",
    steps: [share(counter), ["b", join()], ["a", "kill"], ["b", 'my.w.port.postMessage("ask"); await wait(500); return seen']],
    permitted: {
      outcomes: [[[1], [2], ["has 2"]]],
      reason:
        "The specification keeps it while a page uses it. Chromium may run it in the process of the first tab, and lose both.",
    },
  },
  {
    name: "shared worker: it outlives a kill of another tab",
    steps: [share(counter), ["b", join()], ["b", "kill"], ["a", ask]],
  },
  {
    name: "shared worker: it starts again after close()",
    steps: [share(counter), ["a", 'my.w.port.postMessage("close"); await wait(500)'], ["b", join()]],
  },
  ...Object.entries({
    "close()": "my.w.port.postMessage(0)",
    ...Object.fromEntries(endings.map((how) => [`a ${how} of its last tab`, how])),
  }).map(
    ([name, end]): Probe => ({
      name: `shared worker: ${name} releases its lock and aborts its transaction`,
      steps: [share(sharedHolder), ["c", `return ${isHeld}`], ["a", end], findReleased],
    }),
  ),
];

export const workerProbes: readonly Probe[] = [...dedicated, ...shared];
