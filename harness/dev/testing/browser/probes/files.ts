/** Probes of XMLHttpRequest, FileReader and OPFS. */

import type { Probe } from "./probe.ts";

const alone = (name: string, code: string): Probe => ({ name, steps: [["a", code]] });

/** `send` resolves to the events of a request, each with its state and status. */
const xhr = `const send = (method, url, body, prepare) => new Promise((resolve) => {
    const x = (my.x = new XMLHttpRequest()), events = [];
    for (const type of ["readystatechange", "loadstart", "progress", "load", "error", "abort", "timeout", "loadend"])
      x.addEventListener(type, () => events.push([type, x.readyState, x.status].join(" ")));
    x.onloadend = () => resolve(events);
    x.open(method, url);
    prepare?.(x, events);
    x.send(body);
  });`;

/** `read` resolves to the events and the result of a FileReader. */
const reader = `const read = (method, blob, ...more) => new Promise((resolve) => {
    const r = (my.r = new FileReader()), events = [];
    for (const type of ["loadstart", "progress", "load", "abort", "loadend"]) r.addEventListener(type, (e) => events.push(type + " " + r.readyState));
    r.onloadend = () => resolve([events, r.result instanceof ArrayBuffer ? [...new Uint8Array(r.result)] : r.result]);
    r[method](blob, ...more);
  });`;

const opfs = `const dir = await (await navigator.storage.getDirectory()).getDirectoryHandle(key, { create: true });
  const file = await dir.getFileHandle("f", { create: true });
  const text = async (handle = file) => (await handle.getFile()).text();
  const put = async (data, options) => { const s = await file.createWritable(options); await s.write(data); await s.close(); };`;

const requestProbes: readonly Probe[] = [
  alone(
    "the events of an XMLHttpRequest with a body",
    `${xhr} const events = await send("post", "/redirect", "sent", (x, events) => {
       x.setRequestHeader("x-note", "1"); x.setRequestHeader("X-Note", "2"); x.responseType = "json";
       for (const type of ["loadstart", "load", "loadend"]) x.upload.addEventListener(type, (e) => events.push("upload " + type + " " + e.total));
     });
     return [events, my.x.response, new URL(my.x.responseURL).pathname, await attempt(() => my.x.responseText), await attempt(() => my.x.send())];`,
  ),
  alone(
    "the upload of an XMLHttpRequest ends without a response",
    `${xhr} return send("POST", "/hang", "sent", (x, events) => {
       x.timeout = 500;
       for (const type of ["progress", "load", "timeout", "loadend"]) x.upload.addEventListener(type, () => events.push("upload " + type));
     });`,
  ),
  alone(
    "an XMLHttpRequest that fails, times out or gets an error status",
    `${xhr} await wait(100);
     return [await send("GET", "/break"), await send("GET", "/hang", null, (x) => (x.timeout = 50)), await send("GET", "/missing"), await send("GET", "/break?late"), my.x.responseText];`,
  ),
  alone(
    "an XMLHttpRequest that is aborted while it streams",
    `${xhr} const events = await send("GET", "/stream?key=" + key, null, (x) => (x.onprogress = () => { see([x.responseText, x.getResponseHeader("Content-Type")]); x.abort(); }));
     return [events, await heard(1), my.x.readyState, my.x.responseText, await recorded(1)];`,
  ),
  alone(
    "an XMLHttpRequest whose response is split within a character",
    `${xhr} await send("GET", "/split", null, (x) => (x.onprogress = () => seen.at(-1) === x.responseText || see(x.responseText)));
     await wait(200); return [seen[0], my.x.responseText];`,
  ),
  alone(
    "the boundary of a form",
    `const form = new FormData(); form.append("a", "b");
     const [, body, , type] = await (await fetch("/echo", { method: "POST", body: form })).json(), boundary = type.split("=")[1];
     return [boundary.slice(0, -16), body.replaceAll(boundary, "B")];`,
  ),
  alone(
    "text in windows-1252",
    `${reader} const bytes = new Uint8Array([0x80, 0x9f, 0xe9]);
     return [(await read("readAsText", new Blob([bytes]), "windows-1252"))[1], new TextDecoder("latin1").decode(bytes)];`,
  ),
  alone(
    "the results of a FileReader",
    `${reader} const blob = new Blob(["\\u00e9"], { type: "text/plain" });
     return [await read("readAsText", blob), await read("readAsText", blob, "latin1"), await read("readAsDataURL", new Blob(["a"])),
       await read("readAsArrayBuffer", blob), await read("readAsBinaryString", blob), await read("readAsText", new Blob([]))];`,
  ),
  alone(
    "a FileReader that is busy, and then aborted",
    `${reader} const done = read("readAsText", new Blob(["a"]));
     const second = attempt(() => my.r.readAsText(new Blob([])));
     my.r.abort();
     await wait(50);
     return [await second, await done, my.r.error?.name];`,
  ),
];

const streamProbes: readonly Probe[] = [
  alone(
    "each way to read a File whose file has changed",
    `${opfs} await put("old"); const old = await file.getFile(), form = new FormData(); form.append("f", old);
     const send = async (body) => (await (await fetch("/echo", { method: "POST", body })).json())[1].includes("old");
     const ways = [() => old.slice(1).text(), async () => (await old.stream().getReader().read()).value.length, () => send(old), () => send(form)];
     const tryAll = async () => { const all = []; for (const way of ways) all.push(await way().catch(() => "fails")); return all; };
     const before = await tryAll(); await wait(1100); await put("newer");
     return [before, await tryAll(), await attempt(() => send(old))];`,
  ),
  alone(
    "the directories of OPFS",
    `${opfs} const sub = await dir.getDirectoryHandle("d", { create: true }), inner = await sub.getFileHandle("g", { create: true });
     const names = [];
     for await (const [name, handle] of dir) names.push(name + " " + handle.kind);
     for (const work of [() => dir.getFileHandle("none"), () => dir.getFileHandle("d"), () => dir.getDirectoryHandle("f"), () => dir.getFileHandle("a/b"),
       () => dir.resolve(inner), () => sub.resolve(file), () => dir.removeEntry("d"), () => dir.removeEntry("d", { recursive: true }), () => inner.getFile(),
       () => dir.removeEntry("d"), async () => file.isSameEntry(await dir.getFileHandle("f"))]) see(await attempt(work));
     return [names.sort(), seen, "createSyncAccessHandle" in file, typeof FileSystemSyncAccessHandle, file instanceof FileSystemHandle];`,
  ),
  alone(
    "a writable stream of OPFS takes effect when it is closed",
    `${opfs} await put("abcdef");
     const [old, s] = [await file.getFile(), await file.createWritable({ keepExistingData: true })];
     await s.seek(1); await s.write(new Blob(["X"])); await s.truncate(4); await s.write({ type: "write", position: 5, data: new Uint8Array([89]) });
     see([await text(), await attempt(() => dir.removeEntry("f")), await attempt(() => file.move("g"))]);
     await wait(30); await s.close();
     see([await text(), await attempt(() => old.text()), await attempt(() => s.write("late"))]);
     const aborted = await file.createWritable();
     await aborted.write("never"); await aborted.abort(); await wait(50);
     return [seen, await text()];`,
  ),
  alone(
    "a file of OPFS is moved over another",
    `${opfs} await put("new"); const other = await dir.getFileHandle("g", { create: true });
     await file.move("g");
     return [file.name, await text(other), await attempt(() => dir.getFileHandle("f"))];`,
  ),
  ...["reload", "close", "kill"].map(
    (ending): Probe => ({
      name: `an open stream of OPFS at a ${ending}`,
      steps: [
        ["a", `${opfs} await put("old"); my.s = await file.createWritable(); await my.s.write("new");`],
        ["b", `${opfs} return attempt(() => file.createWritable({ mode: "exclusive" }));`],
        ["a", ending],
        [
          "b",
          `${opfs} const left = await text(); await until(async () => (await attempt(() => file.remove())) === "ok"); return [left, await attempt(text)];`,
        ],
      ],
    }),
  ),
];

/** Starts `my.worker`, which runs `code` with the probe's file, and resolves to the result. Its message "close" makes it close itself. */
function inWorker(code: string): string {
  const script = `const attempt = async (work) => { try { return (await work()) ?? "ok"; } catch (error) { return error.name; } };
    const bytes = (text) => new TextEncoder().encode(text);
    onmessage = async ({ data: key }) => {
      if (key === "close") return close();
      if (key === "throw") throw new Error("uncaught");
      ${opfs} postMessage(await attempt(async () => { ${code} }));
    };`;
  return `await new Promise((resolve) => {
    my.worker = new Worker(URL.createObjectURL(new Blob([${JSON.stringify(script)}], { type: "text/javascript" })));
    my.worker.onmessage = ({ data }) => resolve(data);
    my.worker.onerror = (event) => event.preventDefault();
    my.worker.postMessage(key);
  })`;
}

const ownerEndings: Readonly<Record<string, string>> = {
  "its tab is reloaded": "reload",
  "its tab is closed": "close",
  "its tab is killed": "kill",
  "its worker is terminated": "my.worker.terminate();",
  "its worker closes itself": 'my.worker.postMessage("close");',
  "its worker has an uncaught error": 'my.worker.postMessage("throw");',
};

const handleProbes: readonly Probe[] = [
  alone(
    "the cursor and the size of a synchronous handle",
    `return ${inWorker(`const h = await file.createSyncAccessHandle(), into = new Uint8Array(8);
      const seen = [h.write(bytes("abc")), h.write(bytes("d").buffer), h.write(bytes("f"), { at: 5 }), h.getSize(), h.read(into, { at: 2 }), [...into], h.read(into)];
      h.truncate(2); h.write(bytes("Z")); h.truncate(4); h.flush();
      seen.push(await text(), h.read(into, { at: 100 }), await attempt(() => h.read(into, { at: -1 })), await attempt(() => h.write("text")));
      h.close(); h.close();
      return [seen, await attempt(() => h.getSize()), await attempt(() => h.flush())];`)};`,
  ),
  alone(
    "what a synchronous handle excludes",
    `return ${inWorker(`const h = await file.createSyncAccessHandle(), seen = [];
      for (const work of [() => file.createSyncAccessHandle(), () => file.createWritable(), () => dir.removeEntry("f"), () => file.move("g"),
        async () => (await navigator.storage.getDirectory()).removeEntry(key, { recursive: true })]) seen.push(await attempt(work));
      h.close();
      const [reader] = [await file.createSyncAccessHandle({ mode: "read-only" }), await file.createSyncAccessHandle({ mode: "read-only" })];
      return [seen, await attempt(() => reader.write(bytes("a"))), await attempt(() => file.createSyncAccessHandle({ mode: "readwrite-unsafe" }))];`)};`,
  ),
  ...Object.entries(ownerEndings).map(
    ([name, ending]): Probe => ({
      name: `a synchronous handle with an unflushed write when ${name}`,
      steps: [
        ["a", `return ${inWorker('self.h = await file.createSyncAccessHandle(); return h.write(bytes("kept"));')};`],
        ["b", `${opfs} return attempt(() => file.createWritable());`],
        ["a", ending],
        [
          "b",
          `await wait(1000); return ${inWorker("return [await attempt(async () => (await file.createSyncAccessHandle()).getSize()), await text()];")};`,
        ],
      ],
    }),
  ),
];

export const fileProbes: readonly Probe[] = [...requestProbes, ...streamProbes, ...handleProbes];
