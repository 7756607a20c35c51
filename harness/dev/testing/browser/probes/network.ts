/** Probes of fetch, cookies, WebSocket and EventSource, against server.js. */

import type { Probe } from "./probe.ts";

const alone = (name: string, code: string): Probe => ({ name, steps: [["a", code]] });
const watchSocket = `socket.onclose = (e) => see(["close", e.code, e.reason, e.wasClean, socket.readyState]); watch(socket, "socket", "open", "error");`;

export const networkProbes: readonly Probe[] = [
  alone(
    "fetch with a relative URL, a redirect and an error status",
    `const response = await fetch("/redirect", { method: "POST", body: "sent", headers: { "x-note": "1" } });
     const missing = await fetch(new Request("/missing"));
     return [response.status, response.redirected, new URL(response.url).pathname, await response.json(), missing.ok, missing.status];`,
  ),
  alone(
    "a streamed response, which is then aborted",
    `const controller = new AbortController();
     const response = await fetch("/stream?key=" + key, { signal: controller.signal });
     const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
     const { value } = await reader.read();
     controller.abort();
     return [value, await attempt(() => reader.read()), await recorded(1)];`,
  ),
  alone(
    "a connection that breaks before and during the response",
    `const message = (error) => error.name + ": " + error.message;
     const before = await fetch("/break").catch(message);
     return [before, await attempt(async () => (await fetch("/break?late")).text()), await attempt(() => fetch("/hang", { signal: AbortSignal.timeout(50) }))];`,
  ),
  alone(
    "the messages for a body that breaks off",
    `const response = await fetch("/break?late");
     const [copy, reader] = [response.clone(), (await fetch("/break?late")).body.getReader()];
     const reads = [response.body && response.json(), copy.text(), reader.read().then(() => reader.read())];
     return Promise.all(reads.map((read) => read.catch(String)));`,
  ),
  {
    name: "cookies belong to the profile",
    steps: [
      [
        "a",
        `const response = await fetch("/cookie?set=" + key + "=1; HttpOnly");
         await fetch("/cookie?set=" + key + "b=2; Path=/elsewhere");
         await fetch("/cookie?set=" + key + "c=3", { credentials: "omit" });
         return response.headers.get("set-cookie");`,
      ],
      [
        "b",
        `const socket = new WebSocket(socketUrl("cookies"));
         socket.onmessage = ({ data }) => see(data.includes(key + "=1"));
         return [await cookies(), await cookies({ credentials: "omit" }), await heard(1)];`,
      ],
      ["b", `await fetch("/cookie?set=" + key + "=; Max-Age=0")`],
      ["a", "return cookies()"],
    ],
  },
  alone(
    "a WebSocket's text and binary messages, and a close by the server",
    `const socket = new WebSocket(socketUrl(""), ["first", "second"]);
     ${watchSocket}
     const early = await attempt(() => socket.send("early"));
     socket.onmessage = ({ data }) => { see(typeof data === "string" ? data : data.constructor.name); };
     await until(() => seen.length);
     socket.send("text");
     socket.send(new Uint8Array(2));
     await until(() => seen.length === 3);
     socket.binaryType = "arraybuffer";
     socket.send(new Blob(["x"]));
     socket.send("close");
     return [early, socket.protocol, await heard(5), await attempt(() => socket.send("late"))];`,
  ),
  alone(
    "a WebSocket that the page closes",
    `const socket = new WebSocket(socketUrl(""));
     ${watchSocket}
     await until(() => seen.length);
     const refused = await attempt(() => socket.close(1001));
     socket.close(1000, "done");
     return [refused, socket.readyState, await heard(2)];`,
  ),
  alone(
    "a WebSocket whose connection breaks",
    `const socket = new WebSocket(socketUrl("")); ${watchSocket} socket.onopen = () => socket.send("break"); return heard(2)`,
  ),
  alone("a WebSocket that is refused", `const socket = new WebSocket(socketUrl("refuse")); ${watchSocket} return heard(2)`),
  alone(
    "an EventSource reconnects with the last id, until it is refused",
    `const source = new EventSource("/events");
     source.onopen = source.onerror = ({ type }) => see(type + source.readyState);
     source.onmessage = (e) => see([e.data, e.lastEventId]);
     source.addEventListener("named", (e) => see(["named", e.data]));
     return heard(8);`,
  ),
  {
    name: "going offline and online reaches all tabs",
    steps: [
      ["a", `watch(window, "a", "offline", "online")`],
      ["b", `watch(window, "b", "offline", "online")`],
      ["a", "offline"],
      [
        "a",
        `return [await heard(1), navigator.onLine, await fetch("/echo").catch((error) => error.name + ": " + error.message)]`,
      ],
      ["a", "online"],
      ["b", `return [await heard(2), navigator.onLine, (await fetch("/echo")).status]`],
    ],
  },
];
