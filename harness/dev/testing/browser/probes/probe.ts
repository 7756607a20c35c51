/**
 * Probes: short programs for several tabs of one profile, which run both in Chromium and in the simulation.
 *
 * A step names a tab, and either an action or the body of an async function that runs in the page. A tab is opened at its first
 * step, and again after it has ended. The outcome of a probe is the list of the values that its steps return. For example:
 *
 *     { name: "...", steps: [["a", `localStorage.setItem(key, "1")`], ["a", "kill"], ["b", `return localStorage.getItem(key)`]] }
 */

export const actions = [
  "reload",
  "close",
  "kill",
  "await reload",
  "stop",
  "resume",
  "hide",
  "show",
  "offline",
  "online",
  "fill disk",
  "free disk",
  "kill service worker",
  "stay idle",
] as const;
/** How long the action "stay idle" lasts, in ms. */
export const idleMs = 40_000;
export type Action = (typeof actions)[number];
export type TabName = "a" | "b" | "c";
export type Step = readonly [tab: TabName, codeOrAction: string];

export interface Probe {
  readonly name: string;
  readonly steps: readonly Step[];
  /** Whether timing decides the outcome in Chromium, so that it is recorded more often. */
  readonly isRace?: boolean;
  /** Outcomes that Chromium has not shown in the recording, and why they are allowed. */
  readonly permitted?: { readonly outcomes: readonly unknown[]; readonly reason: string };
}

export function isAction(text: string): text is Action {
  return (actions as readonly string[]).includes(text);
}

/** What the code of a step can use, besides the globals of a page. */
const helpers = `
/** A name that no other run of a probe uses. */
let key;
/** For values that later steps of this load need. */
const my = {};
const seen = [];
const see = (value) => void seen.push(value);
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
/** Waits for something that should happen. */
async function until(holds) {
  for (let tries = 0; tries < 500 && !(await holds()); tries++) await wait(10);
}
/** Returns what has been seen, once it is this much, and nothing more has come for a moment. */
async function heard(count) {
  await until(() => seen.length >= count);
  await wait(150);
  return seen.splice(0);
}
async function attempt(work) {
  try {
    return (await work()) ?? "ok";
  } catch (error) {
    return error.name;
  }
}
const result = (request) =>
  new Promise((resolve, reject) => {
    request.addEventListener("success", () => resolve(request.result));
    request.addEventListener("error", () => reject(request.error));
  });
const ending = (transaction) =>
  new Promise((resolve) => {
    transaction.addEventListener("complete", () => resolve("complete"));
    transaction.addEventListener("abort", () => resolve("abort " + transaction.error?.name));
  });
/** Opens the probe's database, which has the object stores "s" and "t". */
async function connect() {
  const request = indexedDB.open(key);
  request.onupgradeneeded = () => ["s", "t"].forEach((name) => request.result.createObjectStore(name));
  my.db = await result(request);
}
const store = (mode = "readwrite", name = "s") => my.db.transaction(name, mode).objectStore(name);
const storedKeys = () => result(store("readonly").getAllKeys());
/** Keeps a transaction open until my.isDone. */
function hold(s) {
  if (!my.isDone) s.get(0).onsuccess = () => hold(s);
}
const socketUrl = (query) => location.origin.replace("http", "ws") + "/socket?" + query;
/** What the server has recorded for this probe, once it is this much. */
async function recorded(count) {
  let entries;
  await until(async () => (entries = await (await fetch("/recorded?key=" + key)).json()).length >= count);
  return entries;
}
/** The cookies of this probe that a request has. */
async function cookies(options) {
  const all = await (await fetch("/cookie", options)).text();
  return all.split("; ").filter((cookie) => cookie.startsWith(key)).map((cookie) => cookie.slice(key.length));
}
function watch(target, name, ...types) {
  for (const type of types) target.addEventListener(type, () => see(name + " " + type));
}
// For the probes of service workers.
const container = navigator.serviceWorker;
const register = (query = "") => container.register("/service-worker.js?key=" + key + "&" + query);
const reach = async (worker, state) => (await until(() => worker.state === state), worker.state);
const install = async (query, state = "activated") => reach((await register(query)).installing, state);
const get = (name, init) => attempt(async () => (await fetch("/echo?sw=" + name, init)).text());
const ask = (worker, command) => new Promise((resolve) => {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = ({ data }) => resolve(data);
  worker.postMessage(command, [port2]);
});
const places = async () => {
  const found = await container.getRegistration();
  return found ? [found.installing, found.waiting, found.active].map((worker) => worker?.state ?? null) : "none";
};
const follow = (worker, name = "") => worker.addEventListener("statechange", () => see(name + worker.state));
`;

/** The code of all steps. The page calls it by its place in this list. */
export function codeOf(probes: readonly Probe[]): string[] {
  return [...new Set(probes.flatMap(({ steps }) => steps.map(([, text]) => text).filter((text) => !isAction(text))))];
}

/** The script of the page. It defines `runStep(index, key)`, which resolves to JSON, or to nothing if the step returns nothing. */
export function pageScript(code: readonly string[]): string {
  return `${helpers}
const steps = [${code.map((body) => `async () => {\n${body}\n}`).join(",\n")}];
globalThis.runStep = (index, name) => {
  key = name;
  return steps[index]().then(JSON.stringify, (error) => JSON.stringify("the step threw " + error));
};
`;
}

/** The form in which outcomes are compared. */
export function outcomeOf(results: readonly (string | undefined)[]): string {
  return `[${results.filter((result) => result !== undefined).join(",")}]`;
}
