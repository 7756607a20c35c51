/** The service worker of the probes. The query of its URL chooses what it does in its life cycle. */

const query = new URL(location.href).searchParams;
const [key, version] = [query.get("key"), query.get("v") ?? "1"];
const record = (text) => fetch(`/record?key=${key}`, { method: "POST", body: text });
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const forever = new Promise(() => {});
const attempt = async (work) => {
  try {
    return (await work()) ?? "ok";
  } catch (error) {
    return error.name;
  }
};
/** It is lost when the worker ends. */
let count = 0;
let release;
let navigation;

addEventListener("error", (event) => event.preventDefault());
if (query.has("throw")) throw new Error("on purpose");
if (query.has("fresh-import")) importScripts(`/imported.js?${crypto.randomUUID()}`);

const behaviours = {
  reject: (event) => event.waitUntil(Promise.reject(new Error("on purpose"))),
  hang: (event) => event.waitUntil(record(`${event.type} hangs`).then(() => forever)),
  slow: (event) => event.waitUntil(wait(300).then(() => count++)),
  skip: () => skipWaiting(),
  claim: (event) => event.waitUntil(clients.claim()),
  "claim-slowly": (event) => event.waitUntil(clients.claim().then(() => wait(300).then(() => count++))),
  import: () => importScripts("/imported.js"),
  "try-claim": (event) => event.waitUntil(attempt(() => clients.claim()).then(record)),
  throw() {
    throw new Error("on purpose");
  },
};
for (const type of ["install", "activate"]) addEventListener(type, (event) => behaviours[query.get(type)]?.(event));

const streamOf = (start) => new Response(new ReadableStream({ start }));
const bytes = (text) => new TextEncoder().encode(text);
const responses = {
  count: () => new Response(`v${version} ${++count}`),
  made: () => new Response("made", { status: 201, statusText: "Made", headers: { "x-note": "n" } }),
  async request({ request, clientId }) {
    const { method, mode, credentials, destination, headers } = request;
    const { type } = await clients.get(clientId);
    return Response.json([method, mode, credentials, destination, headers.get("x-note"), await request.text(), type]);
  },
  network: ({ request }) => fetch(request),
  redirect: () => Response.redirect(`${location.origin}/echo`, 307),
  relative: () => Response.redirect("echo", 307),
  async headers({ request }) {
    const requests = [request, request.clone(), new Request(request)];
    return Response.json(await Promise.all(requests.map(({ headers }) => attempt(() => headers.set("x-note", "n")))));
  },
  reject: () => Promise.reject(new Error("on purpose")),
  error: () => Response.error(),
  nothing: () => "text",
  async used() {
    const response = new Response("used");
    await response.text();
    return response;
  },
  stream: () => streamOf((controller) => controller.enqueue(bytes("first"))),
  hang: async ({ request }) => record(`got ${await request.text()}`).then(() => forever),
  async "hang-once"({ request }) {
    const isFirst = !(await caches.has(key));
    await caches.open(key);
    await record(`got ${await request.text()}`);
    return isFirst ? forever : new Response("second");
  },
};

async function navigate({ request, clientId, resultingClientId }) {
  const { method, mode, credentials, destination, redirect, headers } = request.clone();
  void clients.get(resultingClientId).then(() => count++);
  await wait(50);
  const isListed = (await clients.matchAll()).some(({ id }) => id === resultingClientId);
  const response = await fetch(request);
  const accepted = headers.get("accept").split(",")[0];
  navigation = [method, mode, credentials, destination, redirect, accepted, clientId !== resultingClientId, isListed, count];
  navigation.push(response.status, response.headers.get("content-type"));
  return response;
}

addEventListener("fetch", (event) => {
  const name = new URL(event.request.url).searchParams.get("sw");
  if (event.request.mode === "navigate" && query.has("navigate")) event.respondWith(navigate(event));
  else if (name === "cancel") event.preventDefault();
  else if (name === "late") setTimeout(() => attempt(() => event.respondWith(new Response())).then(record));
  else if (name !== null) event.respondWith(responses[name](event));
});

const commands = {
  count: () => `v${version} ${++count}`,
  navigation: () => navigation,
  skip: () => skipWaiting(),
  source: ({ source, origin }) => [source.type, source.frameType, source.visibilityState, origin === location.origin],
  state: () => [serviceWorker.state, registration.active === serviceWorker, typeof document, typeof Worker, typeof localStorage],
  clients: async () => (await clients.matchAll()).length,
  broadcast: async () => (await clients.matchAll()).forEach((client) => void client.postMessage("to all")),
  lock: () => new Promise((resolve) => navigator.locks.request(key, () => resolve() ?? forever)),
  hold: (event) => event.waitUntil(new Promise((resolve) => (release = resolve))),
  release: () => release(),
  "late-wait": (event) => wait(20).then(() => event.waitUntil(wait(1))),
  import: () => importScripts("/imported.js"),
  "import-with-query": () => importScripts("/imported.js?other"),
  origin: ({ source, origin }) => source.postMessage(0, origin),
  globals: () => [typeof FileReaderSync, "ononline" in self],
  unregister: () => registration.unregister(),
  cached: async () => (await caches.match(`/${key}`)).text(),
};
addEventListener("message", (event) =>
  attempt(() => commands[event.data](event)).then((result) => event.ports[0].postMessage(result)),
);

addEventListener("sync", (event) => {
  const recorded = record(`${event.tag} ${event.lastChance}`);
  const again = () => count++ === 0 && registration.sync.register("again");
  const then = { fail: () => Promise.reject(new Error("on purpose")), hang: () => forever, again }[event.tag];
  event.waitUntil(recorded.then(then));
});
